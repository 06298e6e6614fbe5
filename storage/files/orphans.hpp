// Orphaned uploads are objects in the file store whose metadata rows were lost
// in a restore, recovery or repair (decision 0109).
#pragma once

#include "model/files/file.hpp"
#include "model/limits/file_store.hpp"
#include "storage/files/digest.hpp"

#include <optional>

namespace caucus::files {

/// Names the node metadata in which a restore records the id of the old
/// cluster's file store. Empty once that store has been scanned for orphans. No
/// other store is scanned, because its files may belong to an unrelated
/// cluster.
inline constexpr std::string_view fact_unscanned_store = "unscanned_store";

/// The inverse of `object_name`. Returns nullopt for any other name.
[[nodiscard]] inline std::optional<file_id>
parse_object_name(std::string_view name) {
  if (name.find('-') != sha256_digits
      || !valid_file_id(name.substr(sha256_digits + 1)))
    return std::nullopt;
  return file_id{std::string{name.substr(sha256_digits + 1)}};
}

/// Builds a row that makes garbage collection delete the object `name` later.
/// Commit it with `begin_file`, which never changes an existing row.
[[nodiscard]] inline file_row make_orphan_row(std::string_view name,
                                              unix_ms now_ms) {
  return {.id = parse_object_name(name).value(),
          .expires_ms = now_ms + in_ms(limits::orphan_lifetime),
          .state = file_state::collected,
          .sha256 = std::string{name.substr(0, sha256_digits)}};
}

} // namespace caucus::files
