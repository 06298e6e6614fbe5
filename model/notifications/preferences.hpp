// What users decide for themselves: whom they block, which messages notify
// them, and what they want to read again. These structs are stored
// (support/codec.hpp).
#pragma once

#include "model/ids.hpp"
#include "model/limits/preferences.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace caucus {

/// Which messages notify a member. Numbers are on disk: never renumber.
enum class notify_level : std::uint8_t {
  all = 0,
  mentions = 1,
  nothing = 2,
  last = nothing,
};

[[nodiscard]] constexpr std::string_view
to_string(notify_level level) noexcept {
  switch (level) {
    case notify_level::all: return "all";
    case notify_level::mentions: return "mentions";
    case notify_level::nothing: return "nothing";
  }
  return "unknown";
}

/// A level ends without a timer or a command: its readers look at the clock.
struct notify_rule {
  notify_level level = notify_level::all;
  unix_ms until_ms = 0;                  // 0: `level` has no end
  notify_level then = notify_level::all; // from `until_ms` on

  bool operator==(const notify_rule&) const = default;
};

[[nodiscard]] inline notify_level
level_at(const std::optional<notify_rule>& rule, unix_ms now) noexcept {
  if (!rule)
    return notify_level::all;
  return rule->until_ms != 0 && now >= rule->until_ms ? rule->then
                                                      : rule->level;
}

/// Where a member keeps a conversation. Numbers are on disk: never renumber.
enum class conv_folder : std::uint8_t {
  main = 0,
  favourites = 1,
  archive = 2,
  last = archive,
};

[[nodiscard]] constexpr std::string_view
to_string(conv_folder folder) noexcept {
  switch (folder) {
    case conv_folder::main: return "main";
    case conv_folder::favourites: return "favourites";
    case conv_folder::archive: return "archive";
  }
  return "unknown";
}

/// Up to which entries a member's earlier levels have silenced these.
struct silenced_seqs {
  message_seq messages{};
  message_seq mentions{};

  bool operator==(const silenced_seqs&) const = default;
};

/// A member wants to read again from the entry `from` on.
struct unread_mark {
  message_seq from{};
  std::uint64_t read_ordinal = 0; // of the entry before `from`

  bool operator==(const unread_mark&) const = default;
};

/// A message, and who wrote it.
struct authored_seq {
  user_id from{};
  message_seq seq{};
  bool by_hook = false; // `from` has created the hook that has posted it
  message_seq target{}; // not 0: the entry `seq` has changed this message
  bool is_here = false; // a mention by `mention_scope::here`

  static constexpr std::tuple added_fields{
    added_field{&authored_seq::by_hook, 3},
    added_field{&authored_seq::target, 3},
    added_field{&authored_seq::is_here, 3}};

  [[nodiscard]] bool is_edit() const { return target != message_seq{}; }
  [[nodiscard]] message_seq message() const { return is_edit() ? target : seq; }

  /// An `author_list` has only one of two such messages. An edit may concern a
  /// message that the member cannot see, so it replaces only other edits.
  [[nodiscard]] bool replaces(const authored_seq& other) const {
    return from == other.from && by_hook == other.by_hook
           && is_here == other.is_here && is_edit() == other.is_edit();
  }

  bool operator==(const authored_seq&) const = default;
};

/// The newest message of each of the last few authors, the oldest first. With
/// only one, a blocked person's message would hide the one before it.
using author_list = std::vector<authored_seq>;

inline void note_author(author_list& authors, const authored_seq& message) {
  std::erase_if(authors,
                [&](const auto& known) { return message.replaces(known); });
  if (authors.size() >= limits::listed_authors_max)
    authors.erase(authors.begin());
  authors.push_back(message);
}

inline void drop_up_to(author_list& authors, message_seq seq) {
  std::erase_if(authors, [seq](const auto& known) { return known.seq <= seq; });
}

/// The user of an outbox row has blocked somebody, or no longer does.
struct block_change {
  static constexpr unsigned wire_id = 5; // in outbox_row

  user_id blocked{};
  bool on = false;

  bool operator==(const block_change&) const = default;
};

} // namespace caucus
