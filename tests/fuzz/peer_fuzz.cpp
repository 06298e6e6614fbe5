// Treats arbitrary bytes as input from other nodes: a discovery datagram
// (anybody on the network can send one), a message between replicas, or a
// cluster map. Input that can be decoded must survive a round trip.
#include "cluster/raft/message.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "model/cluster/cluster.hpp"
#include "net/discovery/discovery_text.hpp"
#include "support/codec.hpp"
#include "tests/fuzz/target.hpp"

#include <string>

namespace caucus::peer_fuzz {

void read_note(std::string_view bytes) {
  const auto note = net::parse_note(bytes);
  if (note && net::parse_note(net::encode_note(*note)) != note)
    std::abort();
}

/// Encoding drops unused bits, so compare the first re-encoding with the
/// second, not with the input.
void read_message(std::string_view bytes) {
  const auto message = replication::decode_message(bytes);
  if (!message)
    return;
  const auto once = replication::encode_message(*message);
  const auto again = replication::decode_message(once);
  if (!again || replication::encode_message(*again) != once)
    std::abort();
}

/// Adds the right checksum. Otherwise the decoder would reject all inputs.
std::string sealed(std::string_view fields) {
  std::string bytes{fields};
  auto sum = replication::message_checksum(fields);
  for (std::size_t i = 0; i < sizeof sum; ++i, sum >>= 8)
    bytes.push_back(static_cast<char>(sum));
  return bytes;
}

FUZZ_TARGET(peer, bytes) {
  read_note(bytes);
  read_message(bytes);
  read_message(sealed(bytes));
  (void)replication::offered_snapshot(sealed(bytes));
  cluster_map map;
  cluster_map again;
  if (from_bytes(bytes, map)
      && (!from_bytes(to_bytes(map), again) || again != map))
    std::abort();
}

} // namespace caucus::peer_fuzz
