// Treats arbitrary bytes as the target and body of an HTTP request. If the
// request is accepted as a command, the frame codec must be able to handle it.
// The router must answer every request once.
#include "model/limits.hpp"
#include "net/admission/client_address.hpp"
#include "net/http/http_call.hpp"
#include "net/http/http_router.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/json_reader.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/net/http/fake_service.hpp"

#include <algorithm>
#include <string>

namespace caucus::http_fuzz {

using namespace net;

void ask(http_method method, std::string_view target, std::string_view body) {
  http_request request;
  request.method = method;
  request.target = target;
  request.body = body;
  request.authorization = "Bearer operator";
  auto asked = read_http_command(request);
  if (asked.command && asked.rejection)
    std::abort();
  if (asked.command && decode_frame(asked.command->text).size() != 1)
    std::abort();
  if (asked.command && asked.command->batch)
    if (const auto text = asked.command->batch->next_frame(); !text.empty())
      for (const auto& one : decode_frame(text))
        if (const auto* bad = std::get_if<frame::bad_command>(&one);
            bad != nullptr && bad->whole_frame)
          std::abort(); // the request would never get a response
  static net::test::fake_service service;
  static const http_router router{service, net::test::fake_files()};
  int responses = 0;
  router.route(request, [&responses](const http_response&) { ++responses; });
  service.calls.clear();
  if (responses != 1)
    std::abort();
}

FUZZ_TARGET(http, text) {
  const auto cut = std::min(text.find('\n'), text.size());
  const auto target = text.substr(0, cut);
  const auto body = text.substr(std::min(cut + 1, text.size()));
  ask(http_method::get, target, body);
  ask(http_method::post, target, body);
  ask(http_method::post, std::string{admin_prefix}.append(target), body);
  ask(http_method::post, "/api/v1/commands", body);
  ask(http_method::put, std::string{"/api/v1/users/"}.append(target), body);
  for (const auto& route : http_ops::all_routes()) {
    std::string path{route.path};
    if (const auto part = path.find('{'); part != path.npos)
      path.replace(part, path.find('}') + 1 - part, "1");
    ask(route.method, path, body);
  }
  (void)url_decoded(text);
  (void)query_field(target, "since");
  (void)accepts_gzip(text);
  (void)bearer_token(text);
  if (validate_json(text, limits::json_depth_max))
    (void)is_empty_page(read_reply(text).ok);
  (void)parse_network(text);
  static const address_rules rules{{*parse_network("10.0.0.0/8")}, {}};
  (void)rules.key_of("10.0.0.1", text);
}

} // namespace caucus::http_fuzz
