// Writes an export in the format of docs/reference/export_format.md.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "apps/caucus/import/chat_export.hpp"

namespace caucus::cli {

inline constexpr std::uint64_t export_format_version = 1;

struct export_summary {
  std::uint64_t users = 0;
  std::uint64_t conversations = 0;
  std::uint64_t messages = 0;
  std::uint64_t files = 0;
  /// Operators, whose private account data a service key cannot read.
  std::uint64_t operators = 0;
  line_list lost{}; // what could not be exported, and why
};

/// Creates the directory `directory` with mode 0700, and exports the data of
/// `user`, or of all users if `user` is empty. On failure, throws
/// std::runtime_error with a user-facing message, and writes no `export.json`.
[[nodiscard]] export_summary write_export(const node_api& node,
                                          const std::string& directory,
                                          const std::string& user);

} // namespace caucus::cli
