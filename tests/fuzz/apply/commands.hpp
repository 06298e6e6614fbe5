// Builds Raft commands of every type from a fuzzer's bytes.
#pragma once

#include "model/log/command.hpp"

namespace caucus::apply_fuzz {

/// The shard of all generated ids.
inline constexpr shard_id data_shard{1};

/// Commands draw their ids from small pools, so that they meet existing rows.
[[nodiscard]] const std::vector<user_id>& user_pool();
[[nodiscard]] const std::vector<conv_id>& conv_pool();

/// Builds the command with this `wire_id`, if there is one. Each field consumes
/// about one byte, in declaration order, and missing bytes count as zero.
/// `ids` has the message ids of the earlier commands, and receives new ones.
[[nodiscard]] std::optional<command> make_command(unsigned wire_id,
                                                  std::string_view bytes,
                                                  std::vector<message_id>& ids);

/// The commands that create the state from which each input starts.
[[nodiscard]] std::vector<command> make_setup(std::vector<message_id>& ids);

} // namespace caucus::apply_fuzz
