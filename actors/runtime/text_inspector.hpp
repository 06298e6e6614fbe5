// The inspector with which CAF turns a message into text, for its log lines.
#pragma once

#include <caf/detail/stringification_inspector.hpp>

namespace caucus {

using text_inspector = caf::detail::stringification_inspector;

} // namespace caucus
