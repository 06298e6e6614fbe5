// Commands, responses and events for user profiles and the searchable directory
// of users and groups.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

namespace caucus {

void describe(auto& d, std::derived_from<custom_status> auto& status) {
  d.object("CustomStatus",
           "A status that other users see next to the name. In `profile.set`, "
           "an object without `text` and `emoji` removes the status.");
  d.optional("text", status.text, api::line(0, limits::status_characters_max));
  d.optional("emoji", status.emoji, api::label(0, limits::reaction_bytes_max));
  d.optional("until", status.until_ms, api::until,
             "When the status ends, in Unix milliseconds. No event announces "
             "that, so hide the status at this time.");
}

} // namespace caucus

namespace caucus::frame {

struct profile_set {
  static constexpr unsigned wire_id = 50;

  std::optional<std::string> name{};
  std::optional<std::string> about{};
  std::optional<file_id> avatar{}; // an empty id removes the avatar
  std::optional<custom_status> custom{};

  static constexpr std::tuple added_fields{
    added_field{&profile_set::custom, 6}};

  static constexpr declaration declared{.name = "profile.set",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct profile;

  void describe(auto& d) {
    d.about("Updates the caller's display name, bio, avatar or status.");
    d.method("setProfile()");
    d.optional("name", name, api::line(1, limits::name_characters_max));
    d.optional("about", about, api::about);
    d.optional("avatar", avatar, api::avatar);
    d.optional("custom_status", custom);
    d.error(errc::message_not_found,
            "`avatar` is not one of the caller's uploads.");
    d.error(errc::conflict,
            "The `avatar` upload is incomplete or already in use.");
  }

  void named_rights(auto& need) const {
    need.own(right::profile);
    need.not_denied(right::send,
                    sets_text() || avatar.value_or(file_id{}) != file_id{},
                    "when setting a name or a non-empty bio, avatar or status");
  }

  [[nodiscard]] bool sets_text() const {
    return name || !about.value_or("").empty()
           || (custom && !custom->is_empty());
  }

  /// Setting a name, a bio (`about`) or a status counts against the write
  /// quota, because it adds a record to the event feed. Clearing the bio does
  /// not count. Broadcasting the change is charged afterwards
  /// (`presence_units`).
  [[nodiscard]] quota_cost cost() const {
    return {10, sets_text() ? 2 * row_bytes : 0};
  }
};

struct profile_get {
  static constexpr unsigned wire_id = 51;

  std::vector<user_id> users{};
  /// The connection's recently used conversations, set by the server. Without
  /// the `find` permission, the caller sees only users who share a conversation
  /// with them, and these conversations are searched first.
  std::vector<conv_id> recent{};

  static constexpr declaration declared{.name = "profile.get",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  static constexpr bool is_ordered = true;
  using response = struct profile_page;

  void describe(auto& d) {
    d.about("Retrieves the profiles of the given users.");
    d.method("profiles(users)");
    d.required("users", users, api::rows);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct user_search {
  static constexpr unsigned wire_id = 52;

  std::string text{};
  conv_id conv{}; // if set, searches only this conversation's members
  std::uint32_t limit = 0;
  bool with_disabled = false;

  static constexpr declaration declared{.name = "user.search",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  static constexpr bool is_ordered = true;
  using response = struct search_page;

  void describe(auto& d) {
    d.about("Searches for users by name or id prefix, for autocompletion.");
    d.method("searchUsers()");
    d.optional("text", text, api::search_text);
    d.optional("conv", conv,
               "Restricts the search to members of this conversation.");
    d.optional("with_disabled", with_disabled,
               "If true, a search with `conv` also returns disabled members.");
    d.optional("limit", limit, api::limit,
               "The maximum number of results per page. Defaults to 20.");
  }

  void named_rights(auto& need) const {
    need.own(right::find, conv.value().empty(), "without `conv`");
  }

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct group_list {
  static constexpr unsigned wire_id = 53;

  std::string text{};
  bool all = false; // includes private groups; admins and services only
  std::string after{};
  std::uint32_t limit = 0;
  bool with_direct = false; // lists all conversations by id; ignores `text`
  user_id involving{};

  static constexpr std::tuple added_fields{
    added_field{&group_list::involving, 6}};

  [[nodiscard]] std::string_view field_for_services() const {
    if (!involving.value().empty())
      return "`involving`";
    return with_direct ? "`with_direct`" : "";
  }

  static constexpr declaration declared{.name = "group.list",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct group_page;

  void describe(auto& d) {
    d.about("Lists public groups.");
    d.method("groups()");
    d.optional("text", text, api::prose(0, limits::title_bytes_max),
               api::search_text.about);
    d.optional("all", all,
               "If true, also lists private groups. Only services and admins "
               "may set this field.");
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
    d.optional(
      "with_direct", with_direct,
      "If true, lists all conversations, including direct conversations, "
      "sorted by id. Only services may set this field.");
    d.optional("involving", involving,
               "Omits conversations in which this user is not a member and has "
               "no message, reaction or vote. Some of them may still be "
               "listed. Only services may set this field.");
  }

  void named_rights(auto& need) const { need.own(right::find); }

  [[nodiscard]] static quota_cost cost() { return {}; }
};

using directory_ops
  = type_list<profile_set, profile_get, user_search, group_list>;

// -- responses and events -----------------------------------------------------

struct profile {
  static constexpr unsigned wire_id = 27;

  user_id user{};
  std::string name{};
  std::string about{};
  bool removed = false;
  file_id avatar{};
  bool disabled = false;
  bool is_bot = false;
  bool is_guest = false;
  std::optional<custom_status> custom{};

  static constexpr std::tuple added_fields{added_field{&profile::is_bot, 4},
                                           added_field{&profile::is_guest, 5},
                                           added_field{&profile::custom, 6}};

  void describe(auto& d) const {
    d.object("Profile", "A user's public profile.");
    d.required("user", user);
    d.required("name", name, api::display_name);
    d.required("about", about, api::about);
    d.optional("avatar", avatar, api::avatar);
    d.optional(
      "removed", removed,
      "True if the account was deleted. Display the user as a former member.");
    d.optional("disabled", disabled,
               "True if the account is disabled and cannot log in.");
    d.optional(
      "bot", is_bot,
      "True for a bot with a member key. Display a label next to the name.");
    d.optional("guest", is_guest,
               "True for a guest. Display a label next to the name.");
    d.optional("custom_status", custom);
  }
};

[[nodiscard]] inline profile profile_of(const user_row& row) {
  return {row.user,   row.name,
          row.about,  row.removal.has_value(),
          row.avatar, row.disabled && !row.removal,
          row.is_bot, row.is_guest,
          row.custom};
}

/// The part of a profile that clients display next to a message.
struct author_profile {
  static constexpr version_number added_in = 4;

  std::string name{};
  file_id avatar{};

  void describe(auto& d) const {
    d.object("AuthorProfile",
             "The display name and avatar of a message's author.");
    d.required("name", name, api::display_name);
    d.optional("avatar", avatar, api::avatar);
  }
};

struct profile_page {
  static constexpr unsigned wire_id = 28;

  std::vector<profile> profiles{};
  std::string next{}; // always empty: the result is never paginated

  void describe(auto& d) const {
    d.object("ProfileList", "The response to `profile.get`.");
    d.required("profiles", profiles, api::rows);
  }
};

struct search_page {
  static constexpr unsigned wire_id = 29;

  std::vector<profile> profiles{};
  std::string next{}; // exposed to clients only as the flag `more`

  void describe(auto& d) const {
    d.object("ProfilePage", "The response to `user.search`.");
    d.required("profiles", profiles, api::rows);
    d.required("more", !next.empty());
  }
};

struct group_brief {
  conv_id conv{};
  std::string title{};
  std::uint32_t members = 0;
  bool open = false;
  unix_ms created_ms = 0;
  std::string topic{};
  read_only_mode read_only{};
  bool is_group_dm = false;

  static constexpr std::tuple added_fields{
    added_field{&group_brief::read_only, 5},
    added_field{&group_brief::is_group_dm, 5}};

  void describe(auto& d) const {
    d.object("ListedGroup", "A group in the group directory.");
    d.required("conv", conv);
    d.required("title", title, api::title);
    d.optional("topic", topic, api::topic);
    d.required("members", members);
    d.required("open", open, api::open);
    d.optional("read_only", read_only, api::read_only);
    d.optional("group_dm", is_group_dm, api::group_dm);
    d.required("created", created_ms, api::time);
  }
};

struct group_page {
  static constexpr unsigned wire_id = 30;

  std::vector<group_brief> groups{};
  std::string next{};

  void describe(auto& d) const {
    d.object("GroupPage", "The response to `group.list`.");
    d.required("groups", groups, api::rows);
    d.optional("next", next, api::next);
  }
};

struct profile_event {
  profile changed{};

  void describe(auto& d) const {
    d.event("profile", "A user's profile changed.",
            "This event is not stored, and may be delivered twice.");
    d.include(changed);
  }
};

} // namespace caucus::frame
