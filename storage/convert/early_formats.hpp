// Decodes the rows and Raft commands of the two builds before 1.0.0-rc.1
// (docs/guides/convert.md). Their keys and table numbers are today's. Most of
// their rows and commands are a prefix of today's struct, which is frozen, so
// they are decoded into it and the later fields keep their defaults.
#pragma once

#include "model/log/command.hpp"
#include "model/log/log.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

enum class early_schema : std::uint8_t {
  fixed_width = 4, // commit 1182425cd: little-endian numbers, no field lengths
  varint = 6,      // commit 7de1931e: the encoding of support/codec.hpp
};

enum class early_entry_kind : std::uint8_t {
  message = 1,
  edited = 2,
  deleted = 3,
  reaction = 4,
  members_added = 5,
  members_removed = 6,
  roles = 7,
  updated = 8,
  pinned = 9,
  first = message,
  last = pinned,
};

/// An entry of a conversation. The fields are in the order of schema 6.
struct early_entry {
  message_seq seq{}; // in the key
  message_id id{};
  user_id from{};
  std::string cid{};
  /// A message's latest body, which is empty after its deletion. For `updated`,
  /// the conversation's `data`.
  std::string body{};
  std::vector<user_id> mentions{};
  early_entry_kind kind = early_entry_kind::message;
  std::uint64_t ordinal = 0;
  message_id changed{}; // a message's latest edit or its deletion, or 0
  std::vector<reaction_row> reactions{};
  message_seq target{};
  std::string text{}; // a reaction or a title
  /// Whether a reaction or pin was added, a group is open, or a message was
  /// imported.
  bool on = false;
  std::vector<user_id> users{};
  member_role role = member_role::member;
  unix_ms ts = 0;
  unix_ms changed_ts = 0;
};

struct early_log_entry {
  log_term term{};
  entry_kind kind = entry_kind::command;
  std::string payload{};
};

/// Returns nullopt if the value is corrupt. Fields in the key are not filled
/// in. The end of early_formats.cpp lists the row types.
template <class Row>
[[nodiscard]] std::optional<Row> decode_early_row(early_schema schema,
                                                  std::string_view value);

/// Returns the commands that have the same effect today as the payload of an
/// old Raft log entry, or nullopt if it is corrupt. Omits commands that only
/// maintain what a conversion rebuilds or reports as not converted.
[[nodiscard]] std::optional<std::vector<command>>
translate_early_batch(early_schema schema, std::string_view payload);

[[nodiscard]] imported_message to_imported(const early_entry& message);

} // namespace caucus::storage
