// Decodes the operations that exist only over HTTP.
#include "net/http/operations/operation.hpp"

#include "net/protocol/field_decoder.hpp"
#include "support/encoding/json_writer.hpp"
#include "support/encoding/utf8.hpp"

#include <algorithm>

namespace caucus::http_ops {

namespace {

struct operation_kind {
  declaration declared;
  void (*decode)(net::field_reader&, call&);
  bool ignores_body;
};

template <class Op>
void decode_operation(net::field_reader& in, call& into) {
  auto& op = into.op.emplace<Op>();
  net::decode_fields(in, op);
  if constexpr (requires { op.audit(into.line); })
    op.audit(into.line);
}

template <class Op>
concept ignores_request_body = Op::ignores_body;

template <class... Ops>
constexpr auto kinds_of(type_list<Ops...>) {
  return std::array{operation_kind{Ops::declared, decode_operation<Ops>,
                                   ignores_request_body<Ops>}...};
}

constexpr auto operation_kinds = kinds_of(operation::types{});

/// Rejects unknown query parameters. Proxies log query strings, so methods
/// other than GET may pass only the `after` cursor there.
void check_query(std::string_view target, const net::command_route& route,
                 net::field_reader& in) {
  take_part(target, '?');
  while (!target.empty()) {
    auto pair = take_part(target, '&');
    const auto name = net::url_decoded(take_part(pair, '=')).value_or("");
    if (std::ranges::count(route.fields, name, &net::route_field::name) == 0
        || (route.method != net::http_method::get && name != "after"))
      in.wrong(valid_user_id(name) ? name : "?",
               "is not a known query parameter");
  }
}

/// Escapes `+`, which is a literal character in user ids, so that query
/// decoding does not turn it into a space.
std::string escape_plus(std::string_view target) {
  std::string result;
  for (const char c : target) {
    if (c == '+')
      result += "%2B";
    else
      result += c;
  }
  return result;
}

} // namespace

void audit_line::add(std::string_view key, std::string_view value) {
  if (value.empty())
    return;
  text.append(" ").append(key).append("=");
  if (valid_user_id(value))
    text.append(value);
  else
    append_string(text, value);
}

const std::vector<net::command_route>& all_routes() {
  static const auto routes = net::routes_of<operation::types>();
  return routes;
}

const declaration& declaration_of(const net::command_route& route) {
  return operation_kinds.at(route.index).declared;
}

std::shared_ptr<const call> read_call(const net::http_request& request,
                                      const net::command_route& route) {
  const auto result = std::make_shared<call>();
  result->declared = declaration_of(route);
  result->status = route.status;
  result->line.text = "op=" + std::string{route.op};
  result->token = net::bearer_token(request.authorization);
  result->host = request.host;
  result->from = request.from;
  const auto target = escape_plus(request.target);
  auto escaped = request;
  escaped.target = target;
  if (operation_kinds.at(route.index).ignores_body)
    escaped.body = {};
  auto json = net::read_route_fields(escaped, route, true);
  if (json && !valid_utf8(*json))
    json = unexpected{"the path or the query is not UTF-8"};
  auto in = net::field_reader::of_body(json ? std::string_view{*json} : "{}");
  if (!json)
    in.fail(errc::bad_request, json.error());
  check_query(target, route, in);
  operation_kinds.at(route.index).decode(in, *result);
  in.reject_unknown();
  if (!in.ok())
    result->mistake = net::http_error(in.code(), in.why());
  return result;
}

net::http_response make_success(unsigned status, std::string_view json) {
  auto result = net::http_json({});
  result.status = status;
  while (!json.empty()) {
    const auto piece = first_piece(json);
    append_utf8(result.body, piece.point);
    json.remove_prefix(piece.size);
  }
  return result;
}

net::http_response make_rejection(const net::account_response& response) {
  auto rejection = net::http_error(response.error, response.text);
  if (response.retry_after_ms != 0)
    rejection.retry_after_s = net::seconds_of(response.retry_after_ms);
  return rejection;
}

net::http_response reject_token(errc code, access needed) {
  if (code != errc::forbidden)
    return net::http_error(code, {});
  if (needed == access::service_keys)
    return net::http_error(code, "only services and operators may do that");
  return net::http_error(code,
                         needed == access::admin_keys
                           ? "only operators and admin API keys may do that"
                           : "only operators may do that");
}

} // namespace caucus::http_ops
