// How operators give and take access: service keys, reset links and webhooks.
// Their answers are in apps/caucusd/api/.
#pragma once

#include "model/integrations/webhook.hpp"
#include "model/limits/checks.hpp"
#include "model/limits/feed.hpp"
#include "net/http/operations/declaration.hpp"
#include "support/host_port.hpp"

namespace caucus::http_ops {

// -- keys and reset links -----------------------------------------------------

struct key_list {
  static constexpr declaration declared{
    "key.list", access::operators, effect::reads, price::request, logged::yes};
  using answer = struct shown_keys;

  void describe(auto& d) {
    d.about("Lists the service keys.");
    d.route("GET", "/api/v1/admin/keys", "keys");
  }
};

struct key_add {
  std::string name;
  user_role role = user_role::service;
  std::uint32_t expires_s = 0;

  static constexpr declaration declared{
    "key.add", access::operators, effect::signals, price::request, logged::yes};
  using answer = struct new_key;

  void describe(auto& d) {
    d.about("Makes a service key. Only this answer shows it.");
    d.route("POST", "/api/v1/admin/keys", "addKey");
    constexpr std::chrono::seconds life_max{limits::key_life_max};
    d.required(
      "name", name,
      api::text(1, limits::user_bytes_max).matching("^[a-z0-9][a-z0-9_.-]*$"),
      "Also the user as whom the program acts.");
    d.optional("role", role,
               api::one_of({user_role::service, user_role::admin}),
               "Default: `service`.");
    d.optional(
      "expires_s", expires_s, api::number(0, life_max.count()),
      "How many seconds the key is valid. 0 or absent: until it is removed.");
    d.error(errc::conflict, "A key has this name.");
    d.error(errc::user_exists, "A person has this name.");
  }

  void audit(audit_line& line) const {
    line.add("key", name);
    line.add("new_role", to_string(role));
  }
};

struct named_key {
  std::string name;

  void describe(auto& d) {
    d.required("name", name, api::text(1, limits::user_bytes_max));
    d.error(errc::user_not_found, "There is no such key.");
  }

  void audit(audit_line& line) const { line.add("key", name); }
};

struct key_remove : named_key {
  static constexpr declaration declared{"key.remove", access::operators,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct shown_keys;

  void describe(auto& d) {
    d.about("Removes a service key, and ends its sessions on all nodes.");
    d.route("DELETE", "/api/v1/admin/keys/{name}", "removeKey");
    named_key::describe(d);
  }
};

struct key_rotate : named_key {
  std::uint32_t expires_s = 0;

  static constexpr declaration declared{"key.rotate", access::operators,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct new_key;

  void describe(auto& d) {
    d.about("Gives a service key a new secret. Only this answer shows it.",
            "The old secrets work until `key.retire`.");
    d.route("POST", "/api/v1/admin/keys/{name}/rotate", "rotateKey");
    named_key::describe(d);
    constexpr std::chrono::seconds life_max{limits::key_life_max};
    d.optional("expires_s", expires_s, api::number(0, life_max.count()),
               "How many seconds the new secret is valid. 0 or absent: it "
               "expires with the old one.");
  }
};

struct key_retire : named_key {
  static constexpr declaration declared{"key.retire", access::operators,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct shown_keys;

  void describe(auto& d) {
    d.about("Ends the old secrets of a service key, and their sessions.");
    d.route("POST", "/api/v1/admin/keys/{name}/retire", "retireKey");
    named_key::describe(d);
  }
};

struct key_trace : named_key {
  user_id after;

  static constexpr declaration declared{
    "key.trace", access::operators, effect::reads, price::request, logged::yes};
  using answer = struct trace_page;

  void describe(auto& d) {
    d.about(
      "Lists what keys with this name have made, also after their removal.");
    d.route("GET", "/api/v1/admin/keys/{name}/trace", "traceKey");
    named_key::describe(d);
    d.optional("after", after, after_user);
  }
};

struct key_revoke : named_key {
  user_id after;

  static constexpr declaration declared{"key.revoke", access::operators,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct trace_page;

  void describe(auto& d) {
    d.about("Removes the key, and revokes one page of what it has made.",
            "`after` may also be in the query.");
    d.route("POST", "/api/v1/admin/keys/{name}/revoke", "revokeKey");
    named_key::describe(d);
    d.optional("after", after, after_user);
  }
};

struct token_key_rotate {
  bool ends_older = false;

  static constexpr declaration declared{"token_key.rotate", access::operators,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct new_token_key;

  void describe(auto& d) {
    d.about("Gives all nodes a new key of tokens.",
            "The older keys stay valid for `session-lifetime`, and at least 7 "
            "days, so nobody is logged out.");
    d.route("POST", "/api/v1/admin/token-key/rotate", "rotateTokenKey");
    d.optional(
      "now", ends_older,
      "Ends the older keys at once, with all their tokens and sessions.");
  }

  void audit(audit_line& line) const {
    line.add("now", ends_older ? "true" : "false");
  }
};

struct reset_create {
  user_id user;

  static constexpr declaration declared{"reset.create", access::operators,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct new_reset_link;

  void describe(auto& d) {
    d.about("Makes a link with which the user chooses a new password.");
    d.route("POST", "/api/v1/admin/users/{user}/reset", "makeResetLink");
    d.required("user", user);
    d.error(errc::user_not_found, "There is no such user.");
  }

  void audit(audit_line& line) const {
    line.text = "op=user.reset"; // one search finds this and the command
    line.add("user", user.value());
  }
};

// -- webhooks -----------------------------------------------------------------

struct webhook_list {
  static constexpr declaration declared{"webhook.list", access::service_keys,
                                        effect::reads, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Lists the programs that get the event feed as HTTP requests.");
    d.route("GET", "/api/v1/webhooks", "webhooks");
  }
};

struct named_webhook : webhook {
  void describe(auto& d) {
    d.required("name", name,
               api::text(1, limits::webhook_name_bytes_max)
                 .matching("^[a-z0-9][a-z0-9_.-]*$"));
    d.check(valid_own_name(name),
            "a webhook's name has letters a-z, digits and _ . -");
  }

  /// Has only the host of the address, whose path may be a secret.
  void audit(audit_line& line) const {
    line.add("webhook", name);
    if (!url.empty())
      line.add("host", host_in(url));
  }
};

struct check_options : check_policy {
  check_options() : check_policy{limits::check_timeout_ms_default} {}

  void describe(auto& d) {
    d.object("CheckOptions", "The webhook gets no events. It decides about "
                             "messages before they are stored.");
    d.optional("timeout_ms", timeout_ms,
               api::number(1, limits::check_timeout_ms_max), "Default: 2000.");
    d.optional("on_failure", on_failure, api::all_but({check_action::replace}),
               "Default: `refuse`.");
  }
};

struct webhook_put : named_webhook {
  static constexpr declaration declared{"webhook.put", access::service_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Creates a webhook, or changes it.",
            "It gets the events from now on. Only this answer has a new "
            "webhook's `secret`.");
    d.route("PUT", "/api/v1/webhooks/{name}", "putWebhook");
    named_webhook::describe(d);
    d.required("url", url, api::url(1, limits::webhook_url_bytes_max));
    d.optional("types", types, api::event_types,
               "Names of stored events. Without it, all are sent.");
    for (const auto& type : types)
      d.check(
        type != "mark" && type != "typing" && type != "presence",
        ("a webhook gets only stored events, so not `" + type + '`').c_str());
    d.optional("conversations", conversations,
               api::list(0, limits::webhook_conversations_max),
               "Without it, the events of all are sent.");
    std::optional<check_options> options;
    d.optional("check", options);
    check = options;
    d.check(!check || (types.empty() && conversations.empty()),
            "a check has no `types` or `conversations`: name it in `conv.put` "
            "instead");
  }
};

struct webhook_remove : named_webhook {
  static constexpr declaration declared{"webhook.remove", access::service_keys,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Removes a webhook.");
    d.route("DELETE", "/api/v1/webhooks/{name}", "removeWebhook");
    named_webhook::describe(d);
  }
};

struct webhook_rotate : named_webhook {
  static constexpr declaration declared{"webhook.rotate", access::service_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Gives a webhook a new secret. Only this answer shows it.",
            "Until `webhook.retire`, requests also have a signature for each "
            "old secret.");
    d.route("POST", "/api/v1/webhooks/{name}/rotate", "rotateWebhook");
    named_webhook::describe(d);
  }
};

struct webhook_retire : named_webhook {
  static constexpr declaration declared{"webhook.retire", access::service_keys,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Stops signing with the old secrets of a webhook.");
    d.route("POST", "/api/v1/webhooks/{name}/retire", "retireWebhook");
    named_webhook::describe(d);
  }
};

struct webhook_rewind : named_webhook {
  unix_ms to_ms = 0;

  static constexpr declaration declared{"webhook.rewind", access::service_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct shown_webhooks;

  void describe(auto& d) {
    d.about("Sends all events since a time again.");
    d.route("POST", "/api/v1/webhooks/{name}/rewind", "rewindWebhook");
    named_webhook::describe(d);
    d.required("to", to_ms, "Milliseconds since 1970-01-01 UTC.");
  }
};

} // namespace caucus::http_ops
