// Validation that runs after a command's fields are decoded. These rules
// inspect JSON or Unicode content, which the field schema in a command's
// `describe` method cannot express.
#pragma once

#include "net/protocol/field_reader.hpp"

namespace caucus::net {

void apply_rules(field_reader& in, frame::msg_send& send);
void apply_rules(field_reader& in, frame::msg_edit& edit);
void apply_rules(field_reader& in, frame::msg_append& append);
void apply_rules(field_reader& in, frame::msg_react& react);
void apply_rules(field_reader& in, frame::msg_import& batch);
void apply_rules(field_reader& in, frame::msg_report& report);
void apply_rules(field_reader& in, frame::conv_update& update);
void apply_rules(field_reader& in, frame::conv_roles& roles);
void apply_rules(field_reader& in, frame::push_register& push);
void apply_rules(field_reader& in, frame::file_begin& file);
void apply_rules(field_reader& in, frame::file_link& link);

} // namespace caucus::net
