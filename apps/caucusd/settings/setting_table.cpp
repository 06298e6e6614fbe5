// The table of cluster-wide settings, and the parsers for their values.
#include "apps/caucusd/settings/setting_table.hpp"

#include "model/accounts/display_name.hpp"
#include "model/limits/retention.hpp"
#include "support/suggestion.hpp"
#include "support/text.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace caucus::node {

namespace {

using namespace std::chrono_literals;

/// Resolves `member` in `settings` or in one of its nested structs.
template <class Part, class Field>
Field& field_in(server_settings& settings, Field Part::*member) {
  if constexpr (std::is_same_v<Part, client_limits>)
    return settings.clients.*member;
  else if constexpr (std::is_same_v<Part, invite_policy>)
    return settings.invites.*member;
  else
    return settings.*member;
}

/// A setting type backed by one field, whose initial value is the default.
template <class Member, class Parse, class Print>
setting_type scalar_type(const char* placeholder, Member member, Parse parse,
                         Print print) {
  server_settings defaults;
  const auto read = [=](const setting_input& input, parsed_settings& into) {
    return print(field_in(into, member) = parse(input.text));
  };
  return {.read = read,
          .default_text = print(field_in(defaults, member)),
          .placeholder = placeholder};
}

// -- numeric settings ---------------------------------------------------------

using unit = std::pair<std::string_view, std::uint64_t>;

constexpr unit time_units[]{{"d", 86'400}, {"h", 3600}, {"m", 60}, {"s", 1}};
constexpr unit age_units[]{{"d", 86'400}, {"h", 3600}, {"s", 1}};
constexpr unit size_units[]{{"G", 1 << 30}, {"M", 1 << 20}, {"K", 1 << 10}};

/// Uses the largest unit that divides `count`.
std::string with_unit(std::uint64_t count, std::span<const unit> units) {
  for (const auto& [name, size] : units)
    if (count != 0 && count % size == 0)
      return fmt::format("{}{}", count / size, name);
  return std::to_string(count);
}

std::uint32_t parse_count(const std::string& text, std::uint32_t max) {
  const auto count = parse_number<std::uint32_t>(text);
  if (!count || *count > max)
    throw bad_setting{
      fmt::format("{} is not a number from 0 to {}", text, max)};
  return *count;
}

setting_type time_type(std::chrono::seconds server_settings::*member,
                       std::chrono::seconds min, std::chrono::seconds max) {
  return scalar_type(
    "DURATION", member, [=](auto& text) { return parse_time(text, min, max); },
    time_text);
}

setting_type keep_messages_type() {
  const auto parse = [](const std::string& text) {
    // Reject `m` (minutes): an operator who meant months would lose all
    // messages.
    if (text.ends_with('m'))
      throw bad_setting{
        text + " could be minutes or months; use s, h or d, such as 180d"};
    return text == "forever" ? 0s
                             : parse_time(text, limits::keep_messages_min,
                                          limits::keep_messages_max);
  };
  return scalar_type(
    "DURATION", &server_settings::keep_messages, parse, [](auto time) {
      return time == 0s ? "forever" : with_unit(time.count(), age_units);
    });
}

setting_type replace_after_type() {
  return scalar_type(
    "DURATION", &server_settings::replace_after,
    [](auto& text) {
      return text == "off" ? 0s
                           : parse_time(text, 1s, limits::replace_after_max);
    },
    [](auto time) { return time == 0s ? "off" : time_text(time); });
}

setting_type feed_days_type() {
  return scalar_type(
    "N", &server_settings::keep_events,
    [](auto& text) { return parse_count(text, limits::feed_days_max) * 24h; },
    [](auto time) { return std::to_string(time / 24h); });
}

setting_type limit_type(std::uint32_t client_limits::*member) {
  return scalar_type(
    "N", member, [](auto& text) { return parse_count(text, 1'000'000'000); },
    [](auto count) { return std::to_string(count); });
}

template <class Part>
setting_type size_type(std::uint64_t Part::*member) {
  const auto parse = [](const std::string& text) {
    // Sizes are sent to clients, and JSON integers are exact only below 2^53.
    if (const auto size = size_of(text); size && *size < 1ULL << 53)
      return *size;
    throw bad_setting{text + " is not a size such as 500M or 2G"};
  };
  return scalar_type("SIZE", member, parse,
                     [](auto size) { return with_unit(size, size_units); });
}

// -- enum, boolean and list settings ------------------------------------------

enum class strictest { first, last };

/// An enumerated setting. `names[i]` is the name of the field value `i`.
template <class Part, class Field>
setting_type choice_type(Field Part::*member, std::vector<std::string> names,
                         strictest end) {
  const auto parse = [names](const std::string& text) {
    const auto found = std::ranges::find(names, text);
    if (found == names.end())
      throw bad_setting{
        fmt::format("{} is not one of {}", text, fmt::join(names, ", "))};
    return static_cast<Field>(found - names.begin());
  };
  auto type = scalar_type("VALUE", member, parse, [names](Field value) {
    return names.at(static_cast<std::size_t>(value));
  });
  type.stricter = [parse, end](const auto& one, const auto& other) {
    return (parse(one) < parse(other)) == (end == strictest::first) ? one
                                                                    : other;
  };
  type.choices = std::move(names);
  return type;
}

setting_type switch_type(bool server_settings::*member, setting_form form) {
  const auto parse = [](const std::string& text) {
    if (bool is_on = false; CLI::detail::lexical_cast(text, is_on))
      return is_on;
    throw bad_setting{text + " is not on or off"};
  };
  auto type = scalar_type("VALUE", member, parse,
                          [](bool is_on) { return is_on ? "on" : "off"; });
  type.form = form;
  type.choices = {"off", "on"};
  return type;
}

std::set<std::string> split_list(std::string_view text) {
  std::set<std::string> items;
  for (auto rest = text == no_value ? "" : text; !rest.empty();)
    items.emplace(trimmed(take_part(rest, ',')));
  if (items.size() > limits::option_values_max)
    throw bad_setting{"has too many values"};
  return items;
}

std::string list_text(const std::set<std::string>& items) {
  return items.empty() ? std::string{no_value}
                       : fmt::to_string(fmt::join(items, ","));
}

std::string unite_lists(const std::string& one, const std::string& other) {
  auto items = split_list(one);
  items.merge(split_list(other));
  return list_text(items);
}

std::string read_denied(const setting_input& input, parsed_settings& into) {
  const auto names = split_list(input.text);
  right_set denied;
  for (const auto& name : names) {
    const auto found = find_right(name);
    if (!found)
      throw bad_setting{fmt::format("{} is not one of {}", name,
                                    fmt::join(all_rights.names(), ", "))};
    denied = denied | *found;
  }
  into.denied_rights = denied;
  return list_text(names);
}

std::string read_origins(const setting_input& input, parsed_settings& into) {
  const auto names = split_list(input.text);
  net::allowed_origins origins;
  for (const auto& name : names)
    if (!origins.add(name))
      throw bad_setting{name
                        + " is not an origin such as https://app.example, "
                          "https://*.app.example or capacitor://localhost"};
  into.origins = std::move(origins);
  return list_text(names);
}

std::string read_server_name(const setting_input& input,
                             parsed_settings& into) {
  if (make_display_name(input.text) != input.text)
    throw bad_setting{fmt::format("must be plain text of at most {} characters",
                                  limits::name_characters_max)};
  into.welcome.server_name = input.text == no_value ? "" : input.text;
  return input.text;
}

std::string read_default_groups(const setting_input& input,
                                parsed_settings& into) {
  const auto ids = split_list(input.text);
  if (ids.size() > limits::default_groups_max)
    throw bad_setting{
      fmt::format("accepts at most {} groups", limits::default_groups_max)};
  into.welcome.default_groups.clear();
  for (const auto& id : ids) {
    if (!valid_conv_id(id) || is_direct(conv_id{id}))
      throw bad_setting{id + " is not a group id such as a:general"};
    into.welcome.default_groups.emplace_back(id);
  }
  return list_text(ids);
}

// -- identity providers and push services -------------------------------------

template <class T>
T value_or_refuse(expected<T> result) {
  if (!result)
    throw bad_setting{result.error()};
  return std::move(*result);
}

/// A setting type that defaults to `none`. `read` parses all other values.
setting_type optional_type(void (*read)(const setting_input&, parsed_settings&),
                           setting_form form,
                           const char* placeholder = "KEY=VALUE,...") {
  const auto read_unless_off
    = [read](const setting_input& input, parsed_settings& into) {
        if (input.text != no_value)
          read(input, into);
        return input.text;
      };
  return {.read = read_unless_off, .form = form, .placeholder = placeholder};
}

void read_issuers(const setting_input& input, parsed_settings& into) {
  if (input.files.size() > limits::jwt_issuers_max)
    throw bad_setting{"has too many values"};
  for (std::string_view rest = input.text; !rest.empty();) {
    const auto options
      = value_or_refuse(auth::parse_issuer(take_part(rest, '\n')));
    if (std::ranges::count(into.issuers, options.issuer, &auth::issuer::name))
      throw bad_setting{options.issuer + " is listed twice"};
    into.issuers.push_back(value_or_refuse(
      auth::load_issuer(options, input.files.at(into.issuers.size()))));
  }
  into.has_issuers = true;
}

void read_oidc(const setting_input& input, parsed_settings& into) {
  auto options = value_or_refuse(auth::oidc::parse_options(input.text));
  for (const auto& file : input.files) {
    options.secret = file.substr(0, file.find_last_not_of("\r\n") + 1);
    if (options.secret.empty())
      throw bad_setting{"the secret= file is empty"};
  }
  into.invites.sign_on_needs_invite = options.needs_invite;
  into.oidc = std::move(options);
}

void read_contact(const setting_input& input, parsed_settings& into) {
  if (!input.text.starts_with("mailto:") && !input.text.starts_with("https://"))
    throw bad_setting{input.text + " is not a mailto: or https: URL"};
  into.push_accounts.contact = input.text;
}

/// Parses push service credentials: the `needed` fields, and an optional `url`.
std::map<std::string, std::string>
account_fields(std::string_view text, const std::set<std::string>& needed) {
  std::map<std::string, std::string> fields;
  while (!text.empty()) {
    auto value = take_part(text, ',');
    const std::string name{take_part(value, '=')};
    if ((name != "url" && !needed.contains(name))
        || !fields.emplace(name, value).second)
      throw bad_setting{name + "= is an unknown or duplicate field"};
  }
  for (const auto& name : needed)
    if (fields[name].empty())
      throw bad_setting{name + "= is missing"};
  return fields;
}

void read_fcm(const setting_input& input, parsed_settings& into) {
  auto fields = account_fields(input.text, {"key"});
  into.push_accounts.fcm
    = outbound::read_fcm_account(input.files.at(0), fields["url"]);
  if (!into.push_accounts.fcm)
    throw bad_setting{
      "the file does not contain a Firebase service account key"};
  into.has_fcm = true;
}

void read_apns(const setting_input& input, parsed_settings& into) {
  auto fields = account_fields(input.text, {"key", "id", "team", "topic"});
  auto key = outbound::signing_key::read(input.files.at(0));
  if (!key || key->algorithm() != "ES256")
    throw bad_setting{"the file does not contain an APNs key (ES256)"};
  auto& account = into.push_accounts.apns.emplace(outbound::apns_account{
    std::move(*key), fields["id"], fields["team"], fields["topic"]});
  if (!fields["url"].empty())
    account.base = fields["url"];
  into.has_apns = true;
}

// -- the table of all settings ------------------------------------------------

const std::vector<setting> setting_table = {
  {"registration",
   "Who can register with a password: open (anyone), invite (requires an "
   "invite link or `caucus admin invite`) or closed (no one). If no value was "
   "ever set, configuring jwt-issuer or oidc sets it to closed",
   choice_type(&invite_policy::mode,
               {registration_names.begin(), registration_names.end()},
               strictest::last)},
  {"second-factor",
   "Who must use two-factor authentication (2FA) for password logins: optional "
   "(no one), admins or all. Affected users without 2FA are logged out "
   "immediately and enrol at their next login",
   choice_type(&server_settings::second_factor, {"optional", "admins", "all"},
               strictest::last)},
  {.name = "session-lifetime",
   .help = "Idle time after which a session started with a password expires, "
           "such as 12h or 90d",
   .type
   = time_type(&server_settings::session_lifetime, limits::session_lifetime_min,
               limits::session_lifetime_max),
   .added_in = version_1_1},
  {"server-name",
   "Name shown in the web client, including on the login screen",
   {.read = read_server_name, .placeholder = "NAME"}},
  {"default-groups",
   "Ids of public or private groups that new users join automatically. Does "
   "not apply to restricted users",
   {.read = read_default_groups,
    .form = setting_form::list,
    .placeholder = "GROUP,..."}},
  {"invites", "Who can create invite links that allow new users to register",
   choice_type(&invite_policy::members_invite, {"admins", "members"},
               strictest::first)},
  {"directory",
   "What users can find in the user directory: all (all users and public "
   "groups), shared (only users in their conversations) or off",
   choice_type(&server_settings::directory,
               {directory_mode_names.begin(), directory_mode_names.end()},
               strictest::last)},
  {"deny",
   "Permissions that members are denied by default, such as edit,delete. See "
   "docs/reference/permissions.md",
   {.read = read_denied,
    .form = setting_form::list,
    .stricter = unite_lists,
    .placeholder = "PERMISSION,..."}},
  {"oidc",
   "OpenID Connect provider for single sign-on (SSO), as "
   "issuer=URL,client_id=ID. See docs/guides/single_sign_on.md",
   optional_type(read_oidc, setting_form::fields)},
  {"jwt-issuer",
   "Identity providers whose JWTs are also accepted, each as "
   "issuer=NAME,key=FILE. See docs/guides/accounts.md",
   optional_type(read_issuers, setting_form::field_lines)},
  {"provider-users",
   "Access level for new users who log in through jwt-issuer or oidc: "
   "ordinary, or restricted to "
   "the conversations that they are added to",
   choice_type(&server_settings::restricts_provider_users,
               {"ordinary", "restricted"}, strictest::last)},
  {"allow-origin",
   "Origins that may call the server (CORS) and embed conversations in an "
   "iframe, such as https://app.example, https://*.app.example or "
   "capacitor://localhost. * allows any origin, but only if the node listens "
   "on loopback",
   {.read = read_origins,
    .form = setting_form::list,
    .placeholder = "ORIGIN,..."}},

  {"keep-messages",
   "Message retention period, such as 24h or 365d. Older messages and their "
   "files are deleted permanently",
   keep_messages_type(), "forever"},
  {"feed-days",
   "Number of days that events stay in the event feed for backends. 0 disables "
   "the feed",
   feed_days_type(), std::to_string(limits::feed_days_max)},
  {"purge-interval",
   "Maximum time until deleted text is purged from the disks of all nodes, "
   "such as 30m, 12h or 7d",
   time_type(&server_settings::purge_interval, limits::purge_interval_min,
             limits::purge_interval_max)},
  {"search",
   "Maintain a full-text index so that users can search their messages",
   switch_type(&server_settings::has_search, setting_form::word)},
  {"link-previews",
   "Whose messages get link previews, which the node fetches from the "
   "internet: off, "
   "people (human users) or all (also backends and bots)",
   choice_type(&server_settings::link_previews, {"off", "people", "all"},
               strictest::first)},
  {"push-text",
   "Include the start of the message in Web Push notifications, which are "
   "encrypted",
   switch_type(&server_settings::has_push_text, setting_form::word)},
  {"max-file", "Maximum size of an uploaded file. 0 disables uploads",
   size_type(&server_settings::max_file)},
  {"file-quota", "File storage quota per user. 0 means unlimited",
   size_type(&server_settings::file_quota)},
  // The minimum is 5 s, because the SDKs send a keepalive append every 2 s.
  {"stream-silence",
   "Idle timeout for streamed messages: a stream fails if nothing is appended "
   "for this long",
   time_type(&server_settings::stream_silence, 5s, limits::stream_silence_max)},
  {"replace-after",
   "How long a node can be down before its shards are re-replicated to other "
   "nodes. The value off pauses self-healing",
   replace_after_type()},

  {"commands-per-second",
   "Maximum commands per second per connection. 0 means unlimited",
   limit_type(&client_limits::commands_per_second)},
  {"user-commands-per-second",
   "Rate limit per user on each node, in cost units per second: a small "
   "command costs 1, and creating a group of 5000 members costs 5000. 0 means "
   "unlimited",
   limit_type(&client_limits::user_commands_per_second)},
  {"user-bytes-per-day",
   "Cluster-wide write quota per user per day (UTC), such as 500M or 2G. 0 "
   "means unlimited",
   size_type(&client_limits::user_bytes_per_day)},
  {"connections-per-user",
   "Maximum connections per user on each node. 0 means unlimited",
   limit_type(&client_limits::connections_per_user)},
  {"connections-per-address",
   "Maximum connections per IPv4 address or IPv6 /64. 0 means unlimited",
   limit_type(&client_limits::connections_per_address)},
  {"connects-per-second",
   "Maximum new connections per second per IP address. 0 means unlimited",
   limit_type(&client_limits::connects_per_second)},
  {"logins-per-minute",
   "Maximum logins, registrations and password changes per minute per IP "
   "address. 0 means unlimited",
   limit_type(&client_limits::logins_per_minute)},

  {"push-contact",
   "Contact URL (mailto: or https:) sent to Web Push services. If none is set, "
   "the host of --client-url is used",
   optional_type(read_contact, setting_form::word, "URL")},
  {"push-fcm",
   "Firebase service account for mobile push notifications through FCM, as "
   "key=FILE",
   optional_type(read_fcm, setting_form::fields)},
  {"push-apns",
   "Apple credentials for mobile push notifications through APNs, as "
   "key=FILE,id=ID,team=ID,topic=BUNDLE",
   optional_type(read_apns, setting_form::fields)},
  {"webhook-private",
   "Allow webhooks, including moderation webhooks, to use private IP addresses "
   "and plain HTTP",
   switch_type(&server_settings::webhook_private, setting_form::flag)},
  {"push-private",
   "Allow push endpoints and webhooks to use private IP addresses and plain "
   "HTTP. Any user can then make "
   "the node send requests into your private network",
   switch_type(&server_settings::push_private, setting_form::flag)},
};

} // namespace

std::span<const setting> all_settings() {
  return setting_table;
}

const setting* find_setting(std::string_view name) {
  const auto found = std::ranges::find(setting_table, name, &setting::name);
  return found == setting_table.end() ? nullptr : &*found;
}

std::string describe_unknown_setting(std::string_view name) {
  std::vector<std::string> names;
  for (const auto& declared : setting_table)
    names.push_back(declared.name);
  const auto hint = did_you_mean(name, names);
  return "there is no such setting"
         + (hint.empty() ? "; `caucus admin settings` lists all settings"
                         : hint);
}

std::string read_setting_value(const setting& declared,
                               const setting_input& input, bool is_loopback,
                               parsed_settings& into) {
  const bool has_lines = declared.type.form == setting_form::field_lines;
  if (input.text.empty())
    throw bad_setting{"needs a value, such as " + declared.type.default_text};
  if (std::ranges::any_of(input.text, [=](unsigned char c) {
        return std::iscntrl(c) != 0 && !(has_lines && c == '\n');
      }))
    throw bad_setting{"must not contain control characters"};
  auto changed = into;
  auto text = declared.type.read({hide_paths(input), input.files}, changed);
  // Other nodes parse the normalised `text`, so it must still name one path per
  // credential file. `hide_paths` throws otherwise.
  (void)hide_paths({text, input.files});
  if (changed.origins.has_all() && !is_loopback)
    throw bad_setting{"* is allowed only if the node listens on loopback: list "
                      "the origins instead, such as https://app.example"};
  into = std::move(changed);
  return text;
}

std::string join_values(const setting& declared,
                        const std::vector<std::string>& values) {
  return fmt::to_string(fmt::join(
    values, declared.type.form == setting_form::field_lines ? "\n" : ","));
}

std::optional<std::uint64_t> size_of(std::string text) {
  if (text.empty() || text.front() < '0' || text.front() > '9')
    return std::nullopt; // CLI11 would wrap -1 around to the maximum
  try {
    if (!CLI::AsSizeValue{false}(text).empty())
      return std::nullopt;
  } catch (const CLI::Error&) {
    return std::nullopt;
  }
  return parse_number<std::uint64_t>(text);
}

std::string time_text(std::chrono::seconds time) {
  return with_unit(time.count(), time_units);
}

std::chrono::seconds parse_time(const std::string& text,
                                std::chrono::seconds min,
                                std::chrono::seconds max) {
  const auto count
    = parse_number<std::uint32_t>(text.substr(0, text.size() - 1));
  for (const auto& [name, size] : time_units)
    if (const std::chrono::seconds time(count.value_or(0) * size);
        text.ends_with(name) && time >= min && time <= max)
      return time;
  throw bad_setting{text + " is not a duration from " + time_text(min) + " to "
                    + time_text(max) + "; the units are s, m, h and d"};
}

} // namespace caucus::node
