// Treats arbitrary bytes as CBOR from a client. If the decoder accepts them,
// the result must be valid JSON and survive a round trip through CBOR.
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/cbor.hpp"
#include "support/encoding/json_reader.hpp"
#include "tests/fuzz/target.hpp"

#include <string>

namespace caucus::cbor_fuzz {

using namespace net;

constexpr auto depth = limits::json_depth_max;

void check_cbor(std::string_view bytes) {
  std::string json;
  json_flaws flaws;
  const auto taken = cbor_to_json(bytes, depth, json, flaws).has_value();
  if (json.size() > bytes.size() * 8 + 2)
    std::abort();
  if (!taken)
    return;
  flaws.clear();
  std::string again;
  if (!validate_json(json, depth)
      || !cbor_to_json(json_to_cbor(json), depth, again, flaws) || again != json
      || !flaws.empty())
    std::abort();
}

/// Any valid JSON must convert to CBOR, so that a JSON client's message can
/// reach a CBOR client.
void check_json(std::string_view text) {
  if (validate_json(text, depth) && json_to_cbor(text).empty())
    std::abort();
}

FUZZ_TARGET(cbor, bytes) {
  check_cbor(bytes);
  check_json(bytes);
  if (decode_frame(bytes).empty())
    std::abort();
}

} // namespace caucus::cbor_fuzz
