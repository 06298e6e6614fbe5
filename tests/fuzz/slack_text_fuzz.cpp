// Treats arbitrary bytes as a message in Slack's format, and as a post to an
// incoming webhook. The resulting text must be valid UTF-8.
#include "model/conversations/mentions.hpp"
#include "net/http/hook_payload.hpp"
#include "net/slack/slack_text.hpp"
#include "support/encoding/utf8.hpp"

#include <cstddef>
#include <cstdint>
#include <cstdlib>

using namespace caucus;
using namespace caucus::net;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view json{reinterpret_cast<const char*>(data), size};
  if (!valid_utf8(read_slack_message(json_view::parse(json)).text))
    std::abort();
  const auto payload = read_hook_payload(json).value_or({});
  for (const auto& body : payload.bodies)
    if (!valid_utf8(body) || body.size() > caucus::limits::body_bytes_max)
      std::abort();
  for (const auto& user : find_mentions(json, newest_version).users)
    if (!valid_user_id(user.value()))
      std::abort();
  return 0;
}
