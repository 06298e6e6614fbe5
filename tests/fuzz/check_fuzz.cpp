// Treats arbitrary bytes as a moderation webhook's response. A replacement body
// is copied into frames verbatim, so it must be valid JSON within the size
// limit.
#include "model/limits.hpp"
#include "net/protocol/check_codec.hpp"
#include "support/encoding/json_reader.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::check_fuzz {

FUZZ_TARGET(check, input) {
  const auto verdict = net::decode_check_response(input);
  if (verdict && verdict->action == check_action::replace
      && (!verdict->body.starts_with('{')
          || verdict->body.size() > limits::body_bytes_max
          || !validate_json(verdict->body, limits::json_depth_max)))
    std::abort();
}

} // namespace caucus::check_fuzz
