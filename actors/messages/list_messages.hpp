// Lists whose rows are spread over all shards. They are read a page at a time.
// These messages go to other nodes, so the rule of support/codec.hpp holds.
#pragma once

#include "model/frames/frame.hpp"
#include "support/cancel_token.hpp"
#include "support/large_variant.hpp"

#include <string>
#include <variant>
#include <vector>

namespace caucus {

// -- the lists ----------------------------------------------------------------
// A query names its reply as `page`: a struct with exactly two fields, a vector
// of rows and the string `next`. Its loader is in
// actors/reading/lists/loaders.hpp.

/// All users, by id.
struct all_users_query {
  static constexpr unsigned wire_id = 0;
  using page = frame::user_page;

  bool with_second_factor = false; // fills `user_row::has_second_factor`

  static constexpr std::tuple added_fields{
    added_field{&all_users_query::with_second_factor, 4}};
};

/// Users whose id or name matches, also disabled ones and services.
struct matching_users_query {
  static constexpr unsigned wire_id = 1;
  using page = frame::user_page;

  std::string text{};
  bool with_second_factor = false; // fills `user_row::has_second_factor`

  static constexpr std::tuple added_fields{
    added_field{&matching_users_query::with_second_factor, 4}};
};

/// People whose id or name matches.
struct people_query {
  static constexpr unsigned wire_id = 2;
  using page = frame::search_page;

  std::string text{};
  std::optional<std::vector<user_id>> among{}; // sorted; absent: everybody
  bool with_restricted = false;                // `among` always includes them
  bool with_disabled = false;
};

/// The profiles of these users, by id.
struct profiles_query {
  static constexpr unsigned wire_id = 3;
  using page = frame::profile_page;

  std::vector<user_id> users{}; // without duplicates
};

/// Groups whose title matches.
struct groups_query {
  static constexpr unsigned wire_id = 4;
  using page = frame::group_page;

  std::string text{};
  bool with_closed = false;
  bool with_direct = false; // every conversation, by id
};

/// Invite links, by code. Each of the first three fields narrows the list.
struct invites_query {
  static constexpr unsigned wire_id = 5;
  using page = frame::invite_page;

  std::string code{}; // or only its id; never together with the next two
  user_id creator{};  // ignored if `viewer` is an admin of `conv`
  conv_id conv{};
  user_id viewer{}; // rows have this user's membership and reservation
  unix_ms now_ms = 0;
};

/// Incoming hooks, by id: those of `conv`, or the one with this `token`.
struct hooks_query {
  static constexpr unsigned wire_id = 19;
  using page = frame::hook_page;

  conv_id conv{};
  user_id viewer{}; // only this creator's rows have their tokens
  std::string token{};
};

/// The people who are kept out of `conv` at this time, by id.
struct bans_query {
  static constexpr unsigned wire_id = 43;
  static constexpr version_number added_in = 3;
  using page = frame::ban_page;

  conv_id conv{};
  unix_ms now_ms = 0;
};

/// Open reports, by conversation and message.
struct reports_query {
  static constexpr unsigned wire_id = 6;
  using page = frame::report_page;

  conv_id conv{}; // not empty: only the reports of the message `seq` in it
  message_seq seq{};
};

/// Messages that match, the newest first. storage/search/finder.hpp reads these
/// rows.
struct messages_query {
  static constexpr unsigned wire_id = 11;
  using page = frame::match_page; // also has `incomplete`

  std::string text{};
  frame::search_filter filter{};
  user_id viewer{};
  std::vector<conv_id> convs{}; // those without `viewer` are skipped
};

/// Messages that mention `viewer`, the newest first.
struct mentions_query {
  static constexpr unsigned wire_id = 42;
  static constexpr version_number added_in = 3;
  using page = frame::mention_page;

  user_id viewer{};
  std::vector<conv_id> convs{}; // those without `viewer` are skipped
};

/// These files by id, without unknown and released ones.
struct files_query {
  static constexpr unsigned wire_id = 8;
  using page = frame::file_page;

  std::vector<file_id> ids{}; // valid, and without duplicates
  user_id viewer{};           // only for `readable_as`
};

/// The files that count for a user's quota. The rows have only their ids.
struct charged_files_query {
  static constexpr unsigned wire_id = 9;
  static constexpr version_number added_in = 3;
  using page = frame::file_page;

  user_id owner{};
};

using list_query = large_variant<type_list<
  all_users_query, matching_users_query, people_query, profiles_query,
  groups_query, invites_query, reports_query, files_query, charged_files_query,
  messages_query, hooks_query, mentions_query, bans_query>>;

// -- reading a page -----------------------------------------------------------

/// The router answers the query's `page`. A reader answers a `list_part`.
struct read_list {
  list_query query{};
  std::string after{};            // the `next` of the page before
  std::uint32_t limit = 0;        // 0: limits::list_page_max
  std::vector<shard_id> shards{}; // empty: all that may have rows
  user_id user{};                 // whose turn it is at a reader
  cancel_token by{};
};

/// The first rows of one node's shards.
struct list_part {
  frame::reply_content page{};          // without `next`
  std::vector<std::string> positions{}; // of the rows, ascending
  /// The last position that the node looked at. Empty: it got to the end.
  std::string stopped_at{};
  reading work{};
};

} // namespace caucus
