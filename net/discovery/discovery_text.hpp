// The UDP multicast messages for node discovery. They are unauthenticated
// hints: nodes authenticate each other with TLS on the cluster links.
#pragma once

#include "model/ids.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace caucus::net {

/// A discovery datagram. `ask` queries for the nodes of a cluster, and `here`
/// announces a node.
struct discovery_note {
  enum class kind { ask, here };
  kind type = kind::ask;
  std::string cluster_name{};
  /// 0 if the node has no cluster yet. Only an announcement (`here`) has
  /// `cluster` and `address`.
  cluster_id cluster{};
  std::string address{}; // HOST:PORT for cluster links

  bool operator==(const discovery_note&) const = default;
};

/// Allows 1 to limits::cluster_name_bytes_max letters, digits, `.`, `_`, `-`.
[[nodiscard]] bool valid_cluster_name(std::string_view name) noexcept;

/// One line of text: `caucus1 ask NAME` or
/// `caucus1 here NAME CLUSTER-ID-IN-HEX HOST:PORT`.
[[nodiscard]] std::string encode_note(const discovery_note& note);

/// Parses an untrusted datagram. Returns nothing if it is malformed.
[[nodiscard]] std::optional<discovery_note>
parse_note(std::string_view datagram);

} // namespace caucus::net
