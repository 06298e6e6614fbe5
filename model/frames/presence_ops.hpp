// Commands for presence and contacts.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

#include <optional>

namespace caucus::frame {

struct presence_set {
  static constexpr unsigned wire_id = 8;

  presence_status status = presence_status::online;

  static constexpr declaration declared{.name = "presence.set",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::signals,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about("Sets the caller's presence status.");
    d.method("setStatus(status)");
    d.required("status", status, api::own_status);
  }

  void named_rights(auto&) const {}

  /// The rate-limit cost of broadcasting the presence change depends on the
  /// user, and is charged afterwards: see `presence_units`.
  [[nodiscard]] static quota_cost cost() { return {10, 0}; }
};

struct presence_get {
  static constexpr unsigned wire_id = 99;
  static constexpr version_number added_in = 3;

  std::vector<user_id> users{};
  std::optional<presence_status> unless{};

  static constexpr declaration declared{.name = "presence.get",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct presence_list;

  void describe(auto& d) {
    d.about("Retrieves the presence of the given users.",
            "The response has one item per existing user, sorted by user id. "
            "Without the `find` permission, it includes only users who share a "
            "conversation with the caller.");
    d.method("presence(users)");
    d.required("users", users, api::rows);
    d.optional("unless", unless, api::status,
               "Omits users who have this status. After reconnecting, pass the "
               "last known status to receive only changes.");
  }

  void named_rights(auto&) const {}

  [[nodiscard]] quota_cost cost() const {
    return {1 + users.size() / rows_per_unit, 0};
  }
};

struct presence_watch {
  static constexpr unsigned wire_id = 16;

  std::vector<user_id> users;
  conv_id conv{};
  conv_id replaces{};

  static constexpr std::tuple added_fields{
    added_field{&presence_watch::replaces, 4}};

  static constexpr declaration declared{.name = "presence.watch",
                                        .where = runs_at::connection,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  static constexpr bool is_ordered = true;
  using response = struct presence_list;

  void describe(auto& d) {
    d.about(
      "Subscribes to presence changes of users or of a group's members.",
      "The subscription lasts until the connection closes. A connection can "
      "watch up to 100 users and 20 groups. With `users`, the response has the "
      "current presence of each existing user, sorted by user id. With `conv`, "
      "call `conv.members` for the current presence. "
      "Watch a group while it is on screen, because only subscribers receive "
      "its presence and typing events.");
    d.check(d.has("users") || d.has("conv"), "`users` or `conv` is missing");
    d.exclusive("users", "conv");
    d.either({"users"}, {"conv"});
    d.optional("users", users, api::watched);
    d.optional("conv", conv);
    d.optional("replaces", replaces,
               "A group to unsubscribe from first, which saves a "
               "`presence.unwatch`.");
    d.error(
      errc::too_large,
      "The connection would exceed the limit on watched users or groups.");
  }

  void named_rights(auto& need) const {
    // The `find` permission is required even to watch the presence of a user in
    // a shared conversation, because the subscription would continue after
    // either user leaves.
    need.own(right::find, !users.empty(), "with `users`");
  }

  [[nodiscard]] quota_cost cost() const {
    return {1 + users.size() / rows_per_unit, 0};
  }
};

struct presence_unwatch {
  static constexpr unsigned wire_id = 36;

  std::vector<user_id> users;
  conv_id conv{};

  static constexpr declaration declared{.name = "presence.unwatch",
                                        .where = runs_at::connection,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::signals,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  static constexpr bool is_ordered = true;
  using response = struct done;

  void describe(auto& d) {
    d.about(
      "Unsubscribes from the presence of users or of a group.",
      "Omit both `users` and `conv` to cancel all presence subscriptions.");
    d.exclusive("users", "conv");
    d.optional("users", users, api::watched);
    d.optional("conv", conv);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] quota_cost cost() const {
    return {1 + users.size() / rows_per_unit, 0};
  }
};

struct contact_add {
  static constexpr unsigned wire_id = 17;

  user_id user;

  static constexpr declaration declared{.name = "contact.add",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct presence_row;

  void describe(auto& d) {
    d.about(
      "Adds a contact.",
      "The contact list is shared by all of the caller's devices. The added "
      "user is not notified. The response contains the contact's presence.");
    d.method("addContact(user)");
    d.required("user", user);
    d.error(errc::user_not_found, "The user does not exist.");
    d.error(errc::too_large, "The caller has too many contacts.");
  }

  void named_rights(auto& need) const { need.own(right::find); }

  [[nodiscard]] static quota_cost cost() { return {2, row_bytes}; }
};

struct contact_remove {
  static constexpr unsigned wire_id = 37;

  user_id user;

  static constexpr declaration declared{.name = "contact.remove",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about("Removes a contact.");
    d.method("removeContact(user)");
    d.required("user", user);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct contact_list {
  static constexpr unsigned wire_id = 18;

  std::string after; // the previous page's `next`, or empty
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "contact.list",
                                        .where = runs_at::own_user,
                                        .sender = user_role::member,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct contact_page;

  void describe(auto& d) {
    d.about("Lists the caller's contacts.");
    d.method("contacts()");
    d.optional("after", after, api::after(limits::user_bytes_max));
    d.optional("limit", limit, api::limit);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {}; }
};

using presence_ops
  = type_list<presence_set, presence_watch, presence_unwatch, contact_add,
              contact_remove, contact_list, presence_get>;

} // namespace caucus::frame
