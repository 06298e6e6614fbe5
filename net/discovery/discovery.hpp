// Discovers other nodes through a seed list, DNS and UDP multicast, and
// announces this node. Nodes are authenticated later, when they connect to each
// other.
#pragma once

#include "model/ids.hpp"
#include "support/expected.hpp"
#include "support/host_port.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace caucus::net {

struct discovery_options {
  std::string cluster_name{};
  /// The advertised HOST:PORT. If empty, it is auto-detected (own_host.hpp).
  std::string own_address{};
  /// The cluster listen address. Used only if `own_address` is empty.
  host_port listen{};
  /// The host advertised before a restart. Used only if `own_address` is empty.
  std::string kept_host{};
  std::vector<std::string> seeds{};
  /// Host name and port. Every A and AAAA record is an address to try.
  std::optional<host_port> dns{};
  /// The IPv4 multicast group address and port.
  std::optional<host_port> multicast{};
  /// The IPv4 address of the multicast interface. Empty means all interfaces.
  std::string interface = "127.0.0.1";
};

/// A discovered, unverified node address.
struct sighting {
  std::string address{};
  /// The cluster id from the multicast announcement, or 0 if the node has no
  /// cluster yet. Unset for seeds and DNS records.
  std::optional<cluster_id> cluster{};

  bool operator==(const sighting&) const = default;
};

/// Searches for nodes on `start` and `rediscover`, and responds to multicast
/// queries, on a dedicated thread. Only the main thread may call `start` and
/// `announce`. The other methods are thread safe.
class discovery {
public:
  explicit discovery(discovery_options options);
  /// Joins the thread. Blocks until any in-flight DNS lookup completes, because
  /// lookups cannot be cancelled.
  ~discovery();
  discovery(const discovery&) = delete;
  discovery& operator=(const discovery&) = delete;

  /// Fails if the multicast socket cannot be opened.
  expected<void> start();

  /// This node's advertised HOST:PORT, which `found` filters out. It may change
  /// when the first peer is discovered, or when the machine's addresses change.
  [[nodiscard]] std::string own_address() const;

  /// Returns the addresses discovered since the last call. Blocks for up to
  /// `wait` if there are none.
  [[nodiscard]] std::vector<sighting> found(std::chrono::milliseconds wait);

  /// Announces by multicast that this node is a member of `cluster`.
  void announce(cluster_id cluster);

  /// Searches once more, for example because other nodes may have moved.
  void rediscover();

  /// Stops sending discovery queries and responses. Does not block.
  void stop_announcing();

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::net
