// Incoming webhook commands and their responses.
#pragma once

#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "model/integrations/hook.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

struct hook_create {
  static constexpr unsigned wire_id = 81;

  conv_id conv{};
  std::string name{};

  static constexpr declaration declared{.name = "hook.create",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  using response = struct hook_info;

  void describe(auto& d) {
    d.about("Creates an incoming webhook.");
    d.method("createHook(conv, name)");
    d.required("conv", conv);
    d.required("name", name, api::line(1, limits::name_characters_max),
               "The webhook's name. Names are unique within a group, so a "
               "retry returns the same webhook.");
    d.error(errc::conflict,
            "Another user's incoming webhook already has this name.");
    d.error(errc::too_large,
            "The group has reached the incoming webhook limit.");
  }

  void named_rights(auto& need) const {
    need.in_conversation(right::send);
    need.in_conversation(right::invite);
  }
  static constexpr bool is_compound = true;

  [[nodiscard]] quota_cost cost() const {
    return {4, 2 * entry_bytes(conv) + name.size()};
  }
};

/// Lists a chat group's incoming webhooks. The conversation actor only checks
/// the caller's role. The connection actor then reads the webhooks.
struct hook_list {
  static constexpr unsigned wire_id = 82;

  conv_id conv{};

  static constexpr declaration declared{.name = "hook.list",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::reads,
                                        .is_paged = false,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::always};
  using response = struct hook_page;

  void describe(auto& d) {
    d.about("Lists a group's incoming webhooks.");
    d.method("hooks(conv)");
    d.required("conv", conv);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct hook_revoke {
  static constexpr unsigned wire_id = 83;

  conv_id conv{};
  std::string id{};

  static constexpr declaration declared{.name = "hook.revoke",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about("Revokes an incoming webhook.");
    d.method("revokeHook(conv, id)");
    d.required("conv", conv);
    d.required("id", id, api::text(1, limits::cid_bytes_max));
  }

  void named_rights(auto&) const {}
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

struct hook_adopt {
  static constexpr unsigned wire_id = 214;
  static constexpr version_number added_in = 5;

  conv_id conv{};
  std::string id{};

  static constexpr declaration declared{.name = "hook.adopt",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::admin,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::grant};
  using response = struct hook_info;

  void describe(auto& d) {
    d.about("Makes the caller the creator of an inactive incoming webhook.",
            "The webhook becomes active again, and keeps its URL, which its "
            "former creator still knows.");
    d.method("adoptHook(conv, id)");
    d.required("conv", conv);
    d.required("id", id, api::text(1, limits::cid_bytes_max));
    d.error(errc::conflict,
            "The webhook is still active, or depends on a revoked API key.");
  }

  void named_rights(auto& need) const { hook_create{}.named_rights(need); }
  static constexpr bool is_compound = true;

  [[nodiscard]] static quota_cost cost() { return {3, 0}; }
};

struct user_hooks {
  static constexpr unsigned wire_id = 215;
  static constexpr version_number added_in = 5;

  user_id user{};
  std::string after{};

  static constexpr declaration declared{.name = "user.hooks",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::admin,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::unless_service};
  using response = struct hook_page;

  void describe(auto& d) {
    d.about("Lists the incoming webhooks that a user has created.",
            "These webhooks stop working if the user is disabled.");
    d.method("userHooks(user)");
    d.required("user", user);
    d.optional("after", after, api::list_after);
  }

  void named_rights(auto&) const {}

  [[nodiscard]] static quota_cost cost() { return {2, 0}; }
};

using hook_ops
  = type_list<hook_create, hook_list, hook_revoke, hook_adopt, user_hooks>;

// -- responses ----------------------------------------------------------------

struct hook_info {
  static constexpr unsigned wire_id = 56;

  hook_row hook{}; // `token` may be truncated to the webhook id
  bool is_active = false;

  void describe(auto& d) const {
    d.object(
      "Hook",
      "An incoming webhook: a secret URL for posting messages to a group.");
    d.required("id", hook.id());
    d.required("name", hook.name);
    d.optional("conv", hook.conv, "The group that the webhook posts to.");
    d.optional("path",
               api::when(hook.token.size() > hook_id_size,
                         std::string{hooks_prefix} + hook.token),
               "The secret URL path, `/hooks/TOKEN`. Returned only to the "
               "webhook's creator. A server admin may need a recent login.");
    d.required("creator", hook.creator);
    d.required("created", hook.created_ms, api::time);
    d.required("active", is_active,
               "False if the creator no longer has the permissions that the "
               "webhook requires.");
    d.optional("refused", hook.rejected_ms, api::time);
    d.optional("refusal", api::when(hook.rejected_ms != 0, hook.rejection),
               "The error message from the last time that a post to this "
               "webhook was rejected. The `refused` field holds that time.");
  }
};

struct hook_page {
  static constexpr unsigned wire_id = 57;

  std::vector<hook_info> hooks{};
  std::string
    next{}; // empty for `hook.list`: a group's webhooks fit in one page

  void describe(auto& d) const {
    d.object("HookList", "The response to `hook.list` and `user.hooks`.");
    d.required("hooks", hooks);
    d.optional("next", next, api::list_after);
  }
};

} // namespace caucus::frame
