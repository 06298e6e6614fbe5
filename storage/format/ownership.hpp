// The cascading delete rules used in table_list.hpp: what happens to a table's
// rows when the conversation, message or user that owns them is deleted
// (docs/internals/decisions/0035-deletion-and-purges.md). For example,
//
//   .conversation = erased,
//   .person = by_sweep.except("in direct conversations")
//
// means that the rows are deleted together with their conversation. After an
// account deletion, a background sweep deletes the user's rows, except those in
// direct conversations.
//
// apply/cascade.cpp executes only `erased` and `by_handler`. The other rules
// document code elsewhere, and owners_test.cpp verifies them.
#pragma once

#include "model/version.hpp"
#include "storage/format/keys.hpp"

namespace caucus::storage {

/// What happens to a table's rows when the conversation, message or user that
/// owns them is deleted. See the constants below.
enum class fate { none, erased, by_handler, by_command, by_sweep, with, kept };

struct owner_rule {
  fate how = fate::none; // `none`: the rows have no such owner
  /// Text for the reference documentation: which rows survive the cascading
  /// delete, or why. If empty, no row may remain.
  std::string_view remains{};
  data_table parent{};         // only for `fate::with`
  version_number added_in = 0; // first cluster version with this rule

  [[nodiscard]] constexpr bool is_set() const { return how != fate::none; }
  /// Documents which rows the cascading delete rule leaves behind. Has no
  /// effect on behaviour.
  [[nodiscard]] constexpr owner_rule except(std::string_view text) const {
    return {how, text, parent, added_in};
  }
  /// Enables the cascading delete rule from a cluster version on. A new rule
  /// for a released table needs this, or old and new replicas would diverge.
  [[nodiscard]] constexpr owner_rule since(version_number version) const {
    return {how, remains, parent, version};
  }
};

/// When a purge, which erases deleted text from disk, must remove a row's
/// obsolete versions from RocksDB's files.
enum class purged {
  with_text,   // if deleted, or overwritten in a batch that removes text
  always,      // if deleted or overwritten: the row has a copy of a name
  when_erased, // only if deleted: overwrites keep the row's text
  with_key,    // if deleted, including the tombstone: the key has user text
  never,       // the rows change constantly, and contain no user text
};

/// A table's cascading delete rules, one for each kind of deletion.
struct ownership {
  owner_rule conversation{};
  owner_rule deleted_message{};
  owner_rule expired_message{};
  owner_rule user{};
  bool of_shard = false; // the rows belong only to the shard
  purged purge = purged::with_text;
};

namespace owner_rules {

/// The state machine deletes all rows whose keys begin with the id of the
/// deleted conversation, message or user.
inline constexpr owner_rule erased{fate::erased};
/// The state machine calls the table's `on` handler in apply/cascade.cpp.
inline constexpr owner_rule by_handler{fate::by_handler};
/// The Raft command that deletes the owning conversation, message or user
/// updates these rows itself.
inline constexpr owner_rule by_command{fate::by_command};
/// A background scan on the leader (`shard_sweep`) finds the rows, and proposes
/// Raft commands to delete them.
inline constexpr owner_rule by_sweep{fate::by_sweep};
/// A row is deleted together with the corresponding row in the table `parent`,
/// or soon afterwards.
constexpr owner_rule with(data_table parent) {
  return {fate::with, {}, parent};
}
/// The rows are kept when the conversation, message or user that owns them is
/// deleted.
constexpr owner_rule kept(std::string_view reason) {
  return {fate::kept, reason};
}

} // namespace owner_rules

/// Returns the cascading delete rules that table_list.hpp declares for `table`.
constexpr ownership owners_of(data_table table) {
  using namespace owner_rules;
  switch (table) {
#define CAUCUS_TABLE(number, name, row, key, ...)                              \
  case data_table::name:                                                       \
    return {__VA_ARGS__};
#include "storage/format/table_list.hpp"
  }
  return {};
}

/// Checks that a table declares what owns its rows (a conversation, message or
/// user, or else the shard), and that it has a delete rule for each
/// conversation id, user id or seq in its key.
template <class... Parts>
constexpr bool has_all_rules(const ownership& owners,
                             key_layout<void(Parts...)>) {
  const bool has_conv = (std::is_same_v<Parts, conv_id> || ...);
  const bool has_user = (std::is_same_v<Parts, user_id> || ...);
  const bool has_seq = (std::is_convertible_v<message_seq, Parts> || ...);
  const bool has_owner = owners.conversation.is_set() || owners.user.is_set();
  return has_owner != owners.of_shard
         && (!has_conv || owners.conversation.is_set())
         && (!has_user || owners.user.is_set())
         && (!has_seq
             || (owners.deleted_message.is_set()
                 && owners.expired_message.is_set()));
}

#define CAUCUS_TABLE(number, name, row, key, ...)                              \
  static_assert(                                                               \
    has_all_rules(owners_of(data_table::name), key_layout<void key>{}),        \
    "the table " #name                                                         \
    " must declare what happens when its owners are deleted");
#include "storage/format/table_list.hpp"

} // namespace caucus::storage
