// Single commands and lists, for callers that stop when the node refuses.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "support/encoding/json_view.hpp"
#include "support/encoding/json_writer.hpp"

namespace caucus::cli {

/// The answer to one command. Its views point into it.
struct node_answer {
  std::string json;

  [[nodiscard]] json_view ok() const { return json_view::parse(json)["ok"]; }
  [[nodiscard]] std::string error(std::string_view field) const {
    return json_view::parse(json)["err"][field].text();
  }
};

/// A JSON object that grows: `json_object{}.set("op", "user.list")`.
class json_object {
public:
  template <class Value>
  json_object& set(std::string_view name, const Value& value) {
    json_fields{text_}.entry(name, value);
    return *this;
  }

  /// Sets a list of texts that are JSON already, unless it is empty.
  json_object& set_list(std::string_view name,
                        const std::vector<std::string>& items);

  /// Copies these fields of `from`, except those that are absent, false or "".
  json_object& copy(json_view from,
                    std::initializer_list<std::string_view> names);

  [[nodiscard]] std::string text() const { return text_ + '}'; }

private:
  std::string text_{'{'};
};

[[nodiscard]] inline json_object make_op(std::string_view op) {
  return json_object{}.set("op", op);
}

using row_sink = std::function<void(json_view)>;

/// Throws `node_refusal` for every error code but `allowed_error`.
node_answer call_node(const node_api& node, const json_object& command,
                      std::string_view allowed_error = {});

/// Requests all pages, and calls `take` for each row of their field `list`.
void read_all_rows(const node_api& node, const json_object& command,
                   std::string_view list, const row_sink& take);

/// Passes on the messages and notices after the seq `after`. Returns the last
/// seq that it has covered.
std::uint64_t read_all_entries(const node_api& node, const std::string& conv,
                               std::uint64_t after, const row_sink& take);

/// The same without notices.
std::uint64_t read_all_messages(const node_api& node, const std::string& conv,
                                std::uint64_t after, const row_sink& take);

} // namespace caucus::cli
