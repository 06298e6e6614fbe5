// Finds records in the audit log, in time order across all nodes' files.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::storage {

class audit_store;

/// The sort key of a record, which also serves as the pagination cursor.
struct audit_position {
  unix_ms time_ms = 0;
  std::string file{};
  std::uint64_t offset = 0;

  [[nodiscard]] static std::optional<audit_position>
  parse(std::string_view text);
  [[nodiscard]] std::string text() const;

  auto operator<=>(const audit_position&) const = default;
};

struct audit_query {
  audit_position from{};        // inclusive
  unix_ms until_ms = INT64_MAX; // exclusive
  std::string user{};           // empty: all
};

struct audit_match {
  audit_position position{};
  node_id node{};
  /// Always has `outcome=`, which is `unknown` if no result was recorded.
  std::string fields{};
};

struct audit_matches {
  std::vector<audit_match> records{};
  std::optional<audit_position> next{};
  std::vector<std::string> damage{}; // why records may be missing
};

/// Returns one page, which may be empty although it has a `next`.
[[nodiscard]] audit_matches search_audit_log(audit_store& store,
                                             const audit_query& query);

} // namespace caucus::storage
