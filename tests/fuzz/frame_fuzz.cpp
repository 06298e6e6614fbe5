// Treats arbitrary bytes as a client's WebSocket frame. The decoder must not
// crash and must always give a result. An invalid command must keep its request
// id (`rid`).
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/json_reader.hpp"
#include "tests/fuzz/target.hpp"

#include <optional>
#include <variant>

namespace caucus::frame_fuzz {

std::optional<std::uint64_t> rid_of(json_value command) {
  std::optional<std::uint64_t> rid;
  for (json_walk walk{command}; walk.next();)
    if (json_key_is(walk.key(), "rid"))
      rid = json_uint(walk.value());
  return rid;
}

void check_frame(std::string_view text) {
  const auto in = net::decode_frame(text);
  if (in.empty())
    std::abort();
  for (const auto& one : in)
    if (const auto* good = std::get_if<frame::command>(&one))
      if (const auto* sent = get_if<frame::msg_send>(&good->op))
        if (!json_whole(sent->body)
            || !validate_json(sent->body, limits::json_depth_max))
          std::abort();
  json_flaws deep;
  const auto root = json_root(text);
  if (text.empty() || (text.front() & 0x80) != 0
      || !validate_json(text, text.size(), deep)
      || root.kind != json_kind::array)
    return;
  std::size_t at = 0;
  for (json_walk walk{root}; walk.next() && at < limits::frame_commands_max;
       ++at)
    if (std::visit([](const auto& one) { return one.rid; }, in.at(at))
        != rid_of(walk.value()))
      std::abort();
}

FUZZ_TARGET(frame, text) {
  check_frame(text);
}

} // namespace caucus::frame_fuzz
