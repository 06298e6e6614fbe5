// The UDP multicast messages of nodes that look for others. They name addresses
// only and prove nothing: trust comes from the TLS of the links.
#pragma once

#include "model/ids.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace caucus::net {

/// One datagram. `ask`: which nodes of this cluster exist? `here`: this one.
struct discovery_note {
  enum class kind { ask, here };
  kind type = kind::ask;
  std::string cluster_name{};
  /// Only in `here`, like `address`. 0: the node has no cluster yet.
  cluster_id cluster{};
  std::string address{}; // HOST:PORT for links to this node

  bool operator==(const discovery_note&) const = default;
};

/// Allows 1 to limits::cluster_name_bytes_max letters, digits, `.`, `_`, `-`.
[[nodiscard]] bool valid_cluster_name(std::string_view name) noexcept;

/// One line of text: `caucus1 ask NAME` or
/// `caucus1 here NAME CLUSTER-ID-IN-HEX HOST:PORT`.
[[nodiscard]] std::string encode_note(const discovery_note& note);

/// Parses a datagram with any content. Empty if it is no valid message.
[[nodiscard]] std::optional<discovery_note>
parse_note(std::string_view datagram);

} // namespace caucus::net
