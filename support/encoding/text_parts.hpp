// Finds where to split text that is too long for one message.
#pragma once

#include <cstddef>
#include <string_view>

namespace caucus {

/// Returns the size of the longest prefix of `text` that fits in `bytes_max`
/// after JSON escaping. Splits at a newline or space if the second half of the
/// prefix has one.
[[nodiscard]] std::size_t find_part_size(std::string_view text,
                                         std::size_t bytes_max);

} // namespace caucus
