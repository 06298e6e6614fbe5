// Builds the REST API's route table from the command declarations, and extracts
// a request's fields.
#pragma once

#include "model/contract/visitor.hpp"
#include "net/http/http_message.hpp"
#include "support/expected.hpp"
#include "support/type_list.hpp"

namespace caucus::net {

/// Specifies the JSON type of a path or query parameter.
struct route_field {
  std::string_view name;
  bool is_text = false; // a string, even if it looks like a number
  bool is_list = false;
};

struct command_route {
  http_method method = http_method::other;
  std::string_view path;
  std::string_view op{};
  unsigned status = 200; // HTTP status on success
  std::size_t index = 0; // the command's index in its variant
  std::vector<route_field> fields{};
};

class route_collector : public api::visitor<route_collector> {
public:
  template <class... Commands>
  std::vector<command_route> collect(type_list<Commands...>) {
    (add<Commands>(), ...);
    return std::move(all_);
  }

  void route(const char* method, const char* path, const char* id,
             unsigned status = 200);

  template <class T>
  void visit(const api::field& field, const T&) {
    add_field<T>(field.name, false);
  }

private:
  template <class Command>
  void add() {
    include(Command{});
    finish_command(Command::declared.name);
  }

  template <class T>
  void add_field(std::string_view name, bool is_list) {
    if constexpr (api::optional_type<T> || api::list_type<T>)
      add_field<typename T::value_type>(name, api::list_type<T>);
    else
      add_field({name, api::text_type<T>, is_list});
  }

  void add_field(route_field field);
  void finish_command(std::string_view op);

  std::vector<command_route> all_; // sorted by HTTP method
  // The routes and fields collected so far for the current command.
  std::vector<command_route> routes_;
  std::vector<route_field> fields_;
  std::size_t index_ = 0;
};

/// The routes of all commands in a `type_list`.
template <class List>
[[nodiscard]] std::vector<command_route> routes_of() {
  return route_collector{}.collect(List{});
}

/// Merges the query parameters, the body (except for GET) and the path
/// parameters into one JSON object, without validating the fields.
expected<std::string> read_route_fields(const http_request& request,
                                        const command_route& route,
                                        bool reads_query);

} // namespace caucus::net
