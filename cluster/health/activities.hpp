// What the threads do that the health checks watch for hanging I/O.
#pragma once

#include <string_view>

namespace caucus::activities {

inline constexpr std::string_view client_reads = "reads and searches";
inline constexpr std::string_view search_index = "search indexing";
inline constexpr std::string_view pushes = "push notifications";
inline constexpr std::string_view file_store = "the file store";

} // namespace caucus::activities
