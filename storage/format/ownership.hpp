// The rules of table_list.hpp: what happens to a table's rows when their owner
// goes (docs/internals/decisions/0092-a-table-names-its-owners.md). For
// example,
//
//   .conversation = erased,
//   .person = by_sweep.except("in direct conversations")
//
// says: the rows go at once with their conversation. When a person is removed,
// the sweep takes their rows later, but leaves those in direct conversations.
//
// Only `erased` and `by_handler` make apply/cascade.cpp act. The other rules
// describe code elsewhere, and owners_test.cpp checks that they are true.
#pragma once

#include "model/version.hpp"
#include "storage/format/keys.hpp"

namespace caucus::storage {

/// Who removes an owner's rows. The constants below explain the values.
enum class fate { none, erased, by_handler, by_command, by_sweep, with, kept };

struct owner_rule {
  fate how = fate::none; // `none`: the rows have no such owner
  /// For the reference: what stays, or why. Empty: nothing may stay.
  std::string_view remains{};
  data_table parent{};         // only for `fate::with`
  version_number added_in = 0; // older log entries skip the rule

  [[nodiscard]] constexpr bool is_set() const { return how != fate::none; }
  /// Says in words what the rule leaves behind. Does not change what it does.
  [[nodiscard]] constexpr owner_rule except(std::string_view text) const {
    return {how, text, parent, added_in};
  }
  /// A new rule for a released table needs this, or replicas would differ.
  [[nodiscard]] constexpr owner_rule since(version_number version) const {
    return {how, remains, parent, version};
  }
};

/// Which older versions of a table's rows a purge must take out of the files.
enum class purged {
  with_text,   // if erased, or overwritten in a batch that removes text
  always,      // if erased or overwritten: the row has a copy of a name
  when_erased, // an edit or a deletion overwrites the row, but not its text
  never,       // the rows change all the time, and only point to text
};

/// One rule for each way in which an owner goes.
struct ownership {
  owner_rule conversation{};
  owner_rule deleted_message{};
  owner_rule expired_message{};
  owner_rule person{};
  bool of_shard = false; // the rows have no other owner
  purged purge = purged::with_text;
};

namespace owner_rules {

/// Apply deletes all rows whose keys begin with the owner.
inline constexpr owner_rule erased{fate::erased};
/// Apply calls the table's function `on` in apply/cascade.cpp.
inline constexpr owner_rule by_handler{fate::by_handler};
/// The command that removes the owner changes these rows itself.
inline constexpr owner_rule by_command{fate::by_command};
/// The leader's `shard_sweep` finds the rows, and sends commands.
inline constexpr owner_rule by_sweep{fate::by_sweep};
/// A row goes when its row in `parent` does, or soon afterwards.
constexpr owner_rule with(data_table parent) {
  return {fate::with, {}, parent};
}
/// The rows outlive their owner.
constexpr owner_rule kept(std::string_view reason) {
  return {fate::kept, reason};
}

} // namespace owner_rules

/// The rules that table_list.hpp gives `table`.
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

/// A table must have either an owner or `of_shard`, and a rule for each owner
/// that its key names.
template <class... Parts>
constexpr bool has_all_rules(const ownership& owners,
                             key_layout<void(Parts...)>) {
  const bool has_conv = (std::is_same_v<Parts, conv_id> || ...);
  const bool has_user = (std::is_same_v<Parts, user_id> || ...);
  const bool has_seq = (std::is_convertible_v<message_seq, Parts> || ...);
  const bool has_owner = owners.conversation.is_set() || owners.person.is_set();
  return has_owner != owners.of_shard
         && (!has_conv || owners.conversation.is_set())
         && (!has_user || owners.person.is_set())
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
