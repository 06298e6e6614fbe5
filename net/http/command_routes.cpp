// Builds the route table, and merges a request's path, query and body into
// JSON.
#include "net/http/command_routes.hpp"

#include "support/encoding/json_reader.hpp"
#include "support/encoding/json_writer.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <ranges>

namespace caucus::net {

namespace {

route_field find_route_field(const command_route& route,
                             std::string_view name) {
  const auto found = std::ranges::find(route.fields, name, &route_field::name);
  return found != route.fields.end() ? *found : route_field{name, name == "as"};
}

/// Writes a path or query parameter as JSON: `limit=5` becomes a number, and a
/// list field becomes a one-element array.
void write_route_field(const route_field& field, std::string_view value,
                       json_fields& put) {
  if (field.is_list)
    put.entry(field.name, std::vector{value});
  else if (!field.is_text && validate_json(value, limits::json_depth_max - 1))
    put.entry(field.name, raw_json{value});
  else
    put.entry(field.name, value);
}

/// Returns false if an escape is malformed.
bool write_query(const command_route& route, std::string_view target,
                 json_fields& put) {
  take_part(target, '?');
  while (!target.empty()) {
    auto pair = take_part(target, '&');
    const auto name = url_decoded(take_part(pair, '='));
    const auto value = url_decoded(pair);
    if (!name || !value)
      return false;
    // An empty value counts as absent. An empty `as` (the user to act on behalf
    // of) must fail instead, or the request would run with the backend's own
    // permissions.
    if (value->empty() && *name != "as")
      continue;
    if (const auto field = find_route_field(route, *name); field.is_list) {
      std::vector<std::string_view> items;
      for (const auto item : std::views::split(std::string_view{*value}, ','))
        items.emplace_back(item.begin(), item.end());
      put.entry(*name, items);
    } else {
      write_route_field(field, *value, put);
    }
  }
  return true;
}

/// Returns false if a path segment is malformed.
bool write_path(const command_route& route, std::string_view path,
                json_fields& put) {
  for (auto pattern = route.path; !pattern.empty();) {
    auto name = take_part(pattern);
    const auto part = path_decoded(take_part(path));
    if (!part)
      return false;
    if (name.starts_with('{')) {
      name.remove_prefix(name.find_last_of("{:") + 1);
      name.remove_suffix(1);
      write_route_field(find_route_field(route, name), *part, put);
    }
  }
  return true;
}

} // namespace

void route_collector::route(const char* method, const char* path, const char*,
                            unsigned status) {
  using enum http_method;
  for (const auto known : {get, post, put, del, patch})
    if (method_name(known) == method)
      routes_.push_back({.method = known, .path = path, .status = status});
}

void route_collector::add_field(route_field field) {
  fields_.push_back(field);
}

void route_collector::finish_command(std::string_view op) {
  for (const auto& one : routes_)
    all_.insert(
      std::ranges::upper_bound(all_, one.method, {}, &command_route::method),
      {one.method, one.path, op, one.status, index_, fields_});
  routes_.clear();
  fields_.clear();
  ++index_;
}

expected<std::string> read_route_fields(const http_request& request,
                                        const command_route& route,
                                        bool reads_query) {
  constexpr auto no_object = "the body must be a JSON object";
  std::string json = "{";
  json_fields put{json};
  if (reads_query && !write_query(route, request.target, put))
    return unexpected{"the query is malformed"};
  if (request.method != http_method::get && !request.body.empty()) {
    if (!validate_json(request.body, limits::json_depth_max))
      return unexpected{no_object};
    const auto body = json_root(request.body);
    if (body.kind != json_kind::object)
      return unexpected{no_object};
    if (json_walk{body}.next())
      put.inner(body.raw);
  }
  // If a JSON key occurs twice, the last value wins. Path parameters are
  // written last, so that the body cannot override them.
  if (!write_path(route, path_of(request.target), put))
    return unexpected{"the path is malformed"};
  json.push_back('}');
  return json;
}

} // namespace caucus::net
