// Prints the API's operations, events, errors and schemas as one JSON object,
// from which the reference and the SDKs are generated.
#include "apps/caucusd/api/access_responses.hpp"
#include "apps/caucusd/api/audit_responses.hpp"
#include "apps/caucusd/api/cluster_responses.hpp"
#include "apps/caucusd/api/diagnosis_responses.hpp"
#include "apps/caucusd/api/scrub_responses.hpp"
#include "model/frames/frame.hpp"
#include "net/http/operations/operation.hpp"
#include "scripts/contract/json_schema.hpp"

#include <cctype>
#include <cstdio>

namespace caucus::api {

/// Splits a string such as "conv.member_added" or "pin(conv, seq)" into words.
strings split(std::string_view text, const char* separators) {
  strings result;
  while (!text.empty()) {
    const auto word = text.substr(0, text.find_first_of(separators));
    if (!word.empty())
      result.emplace_back(word);
    text.remove_prefix(std::min(text.size(), word.size() + 1));
  }
  return result;
}

std::string pascal_case(std::string_view name) {
  std::string result;
  for (const auto& word : split(name, "._"))
    result += static_cast<char>(std::toupper(word[0])) + word.substr(1);
  return result;
}

/// `names` lists all enumerators in order, separated by spaces.
template <class Enum>
json name_of(Enum value, std::string_view names) {
  const auto all = split(names, " ");
  if (all.size() != static_cast<std::size_t>(Enum::last) + 1)
    throw std::logic_error{"a value is missing in: " + std::string{names}};
  return quote(all[static_cast<std::size_t>(value)]);
}

// -- operations ---------------------------------------------------------------

/// Collects the permissions that a command may need. Unlike its counterpart in
/// model/rights/needed_rights.cpp, it also lists those that are needed only
/// under some condition.
struct right_list {
  user_id sender;
  strings rows;

  void own(right needed, bool = true, const char* when = "") {
    add_row(needed, "own", when);
  }
  void not_denied(right needed, bool = true, const char* when = "") {
    add_row(needed, "own", when);
  }
  void in_conversation(right needed, bool = true, const char* when = "") {
    add_row(needed, "conversation", when);
  }
  void for_body(std::string_view) {
    in_conversation(right::custom, true,
                    "unless the body contains only `text`");
  }
  void add_row(right needed, const char* scope, const char* when) {
    rows.push_back(object_of({{"right", quote(to_string(needed))},
                              {"scope", quote(scope)},
                              {"when", quote(when)}}));
  }
};

struct operation {
  std::string_view name;
  json declared;
  description request{};
  description response{};
  right_list rights{};
  strings methods{};
};

std::vector<operation> operations;
strings declarations; // one per struct; an operation may have two

json effect_json(effect does) {
  return name_of(does, "reads signals stores takes_away");
}

json declaration_json(const declaration& declared) {
  json result = "{}";
  add(result, "transport",
      quote(declared.where == runs_at::connection ? "websocket" : "any"));
  add(result, "name", quote(declared.name));
  add(result, "sender", quote(to_string(declared.sender)));
  add(result, "paged", to_json(declared.is_paged));
  add(result, "runs_at",
      name_of(declared.where,
              "session conversation own_user named_user all_shards"));
  add(result, "needs",
      name_of(declared.rank, "nothing open_group member author author_or_admin "
                             "admin_unless_open admin owner"));
  add(result, "effect", effect_json(declared.does));
  add(result, "overlap",
      name_of(declared.overlap, "never with_reads with_sends with_appends "
                                "with_later_commands not_even_marks"));
  add(result, "audit",
      name_of(declared.audit, "always unless_service never everyone grant "
                              "service_grant login"));
  return result;
}

json declaration_json(const http_ops::declaration& declared) {
  using enum http_ops::access;
  const auto sender = declared.sender;
  strings security;
  if (sender == user || sender == service_keys)
    security.emplace_back("session");
  if (is_privileged(sender))
    security.emplace_back("operator");
  return object_of(
    {{"transport", quote("http")},
     {"name", quote(declared.name)},
     {"sender",
      name_of(declared.sender,
              "anybody visitor user operators admin_keys service_keys")},
     {"security", quote_all(security)},
     {"tag",
      name_of(sender,
              "accounts accounts accounts operators operators webhooks")},
     {"effect", effect_json(declared.does)},
     {"price", name_of(declared.cost, "request login sign_on")},
     {"audit", name_of(declared.audit, "no yes by_handler afterwards grant")}});
}

json method_json(const std::string& signature, description& request) {
  const auto parts = split(signature, "(, )");
  strings positional(parts.begin() + 1, parts.end());
  strings options;
  for (const auto& one : request.properties)
    if (std::count(positional.begin(), positional.end(), one.name) == 0)
      options.push_back(one.name);
  for (auto& name : positional) {
    const auto* found = request.find(name);
    if (found == nullptr)
      throw std::logic_error{signature + " names an unknown field"};
    name += found->is_required ? "" : "?";
  }
  return object_of({{"name", quote(parts[0])},
                    {"summary", quote(request.summary)},
                    {"positional", quote_all(positional)},
                    {"options", quote_all(options)}});
}

void add_operation(operation added) {
  const auto name = added.name;
  if (added.request.summary.empty())
    throw std::logic_error{std::string{name} + " lacks `about`"};
  declarations.push_back(added.declared);
  added.request.name = pascal_case(name) + "Fields";
  if (!operations.empty() && operations.back().name == name)
    operations.back().request.merge(added.request);
  else
    operations.push_back(added);
  for (const auto& signature : added.request.signatures)
    operations.back().methods.push_back(method_json(signature, added.request));
}

template <class Command>
void add_command() {
  operation added{Command::declared.name, declaration_json(Command::declared)};
  description::is_request = true;
  added.request = describe_struct<Command>();
  description::is_request = false;
  added.response = describe_struct<typename Command::response>();
  if constexpr (requires { Command{}.named_rights(added.rights); })
    Command{}.named_rights(added.rights);
  add_operation(added);
}

template <class List>
void add_operations() {
  []<class... Commands>(type_list<Commands...>) {
    (add_command<Commands>(), ...);
  }(List{});
}

json operation_json(const operation& one) {
  one.request.define_schema();
  one.response.define_schema();
  auto result = one.declared;
  add(result, "summary", quote(one.request.summary));
  add(result, "description", quote(one.request.details));
  add(result, "request", quote(one.request.name));
  add(result, "response", quote(one.response.name));
  add(result, "methods", array_of(one.methods));
  add(result, "routes", array_of(one.request.routes));
  add(result, "errors", array_of(one.request.errors));
  add(result, "rights", array_of(one.rights.rows));
  return result;
}

// -- errors -------------------------------------------------------------------

/// Adds the schema constraint that an error's `code` determines its `retry`
/// field.
description with_retry_rule(description failure) {
  strings codes;
  for (const auto code : choices_of<errc>(error_code))
    if (retryable(code))
      codes.push_back(quote(to_string(code)));
  failure.rules.push_back(object_of({{"if", has_value("code", codes)},
                                     {"then", has_value("retry", {"true"})},
                                     {"else", has_value("retry", {"false"})}}));
  return failure;
}

json errors_json() {
  with_retry_rule(describe_struct<frame::failure>()).define_schema();
  strings rows;
  for (const auto code : choices_of<errc>(error_code))
    rows.push_back(object_of({{"code", quote(to_string(code))},
                              {"retry", to_json(retryable(code))},
                              {"text", quote(describe(code))}}));
  return array_of(rows);
}

json health_checks_json() {
  strings rows;
  for (const auto& check : cluster::check_table::rows)
    rows.push_back(object_of(
      {{"name", quote(check.name)},
       {"severity", quote(to_string(check.severity))},
       {"cause", quote(check.cause)},
       {"advice", quote(check.advice)},
       {"delay_s", std::to_string(check.delay.count())},
       {"discounts_replicas",
        to_json(check.on_stop == cluster::stop_effect::discounts_replicas)},
       {"forbids_stop",
        to_json(check.on_stop == cluster::stop_effect::forbids_stop)}}));
  return array_of(rows);
}

// -- events -------------------------------------------------------------------

std::vector<description> events;

void add_event(description added) {
  added.name = pascal_case(added.event_name) + "Event";
  if (!events.empty() && events.back().name == added.name)
    events.back().merge(added);
  else
    events.push_back(added.event_name == "error" ? with_retry_rule(added)
                                                 : added);
}

/// Adds all events except `entry_event`. That one represents conversation
/// entries (messages, edits, ...), which `describe_entry_events` adds by kind.
template <class... Events>
void add_other_events(type_list<frame::entry_event, Events...>) {
  (add_event(describe_struct<Events>()), ...);
}

void define_union(const char* name, const char* about, const strings& refs) {
  define(name,
         object_of({{"description", quote(about)}, {"oneOf", array_of(refs)}}));
}

json events_json() {
  describe_entry_events<description>(add_event);
  const auto entry_count = events.size();
  add_other_events(frame::event::types{});
  strings rows;
  strings refs;
  for (const auto& one : events) {
    const bool is_entry = rows.size() < entry_count;
    const bool in_feed
      = is_entry || std::ranges::count(other_feed_events, one.event_name) > 0;
    refs.push_back(one.define_schema());
    rows.push_back(object_of({{"name", quote(one.event_name)},
                              {"summary", quote(one.summary)},
                              {"description", quote(one.details)},
                              {"schema", quote(one.name)},
                              {"entry", to_json(is_entry)},
                              {"feed", to_json(in_feed)}}));
  }
  define_union("Event", "Any event. `ev` holds the event type.", refs);
  refs.resize(entry_count);
  refs.front() = struct_schema<conv_entry>();
  define_union(
    "Entry",
    "An item in a conversation's history (`messages`). An item without `ev` is "
    "a message in its current state. An item with `ev` is a stored event of "
    "that type, such as an edit or a membership change.",
    refs);
  return array_of(rows);
}

json contract_json() {
  schema_of<std::uint64_t>(
    number(0).named("Rid", "A client-chosen request id, up to 2^64-1. The "
                           "response returns it as `re`."));
  schema_of<user_id>(user.named(
    "As", "The user on whose behalf a service acts, with only that user's "
          "permissions. Only services may set this field."));
  strings rows;
  for (const auto& one : operations)
    rows.push_back(operation_json(one));
  auto result = object_of({{"operations", array_of(rows)},
                           {"declarations", array_of(declarations)},
                           {"events", events_json()},
                           {"errors", errors_json()},
                           {"health_checks", health_checks_json()}});
  json schemas = "{}";
  for (const auto& [name, body] : named_schemas)
    add(schemas, name, body);
  add(result, "schemas", schemas);
  return result;
}

} // namespace caucus::api

int main() try {
  using namespace caucus;
  api::add_operations<frame::op::types>();
  api::add_operations<http_ops::operation::types>();
  std::puts(api::contract_json().c_str());
} catch (const std::logic_error& error) {
  std::fprintf(stderr, "invalid declaration: %s\n", error.what());
  return 1;
}
