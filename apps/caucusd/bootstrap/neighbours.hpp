// Exchanges greetings with discovered nodes. A greeting is the handshake
// message in which a node states its cluster id and its vote on bootstrapping a
// new cluster.
#pragma once

#include "actors/services/services.hpp"
#include "apps/caucusd/config/config.hpp"
#include "cluster/bootstrap/greeting.hpp"
#include "net/discovery/address_book.hpp"
#include "net/discovery/discovery.hpp"

#include <caf/fwd.hpp>

#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

namespace caucus::node {

/// The result of exchanging handshake messages (greetings) with several nodes
/// in parallel.
struct greeting_round {
  std::vector<cluster::greeting> responses{}; // one response per other node
  std::vector<std::string> problems{};        // error messages, with addresses
  /// True if a node accepted the connection but did not identify itself.
  bool has_silent_node = false;
  /// Another process that runs with a copy of this node's data directory.
  std::optional<node_row> duplicate{};
};

/// The discovery options of a node that has a cluster port.
[[nodiscard]] net::discovery_options discovery_of(const cluster_config& given);

/// The error message for a node that must exit because its data directory is
/// also in use elsewhere.
[[nodiscard]] std::string describe_duplicate(const node_row& duplicate);

/// Verifies discovered addresses by exchanging handshake messages (greetings)
/// over the cluster port. Discovery is untrusted, whereas greetings are
/// authenticated by TLS. Thread safe.
class neighbours {
public:
  /// `find_row` returns this node's current addresses, and must be thread safe.
  neighbours(caf::actor_system& system, net::discovery& discovery,
             services_ptr services, std::function<node_row()> find_row);

  [[nodiscard]] cluster::greeting own_greeting() const;
  /// Sets the handshake message that this node sends. Uses only the node id and
  /// the process start time (`since_ms`) from `own.row`. The addresses come
  /// from `find_row`.
  void set_own_greeting(cluster::greeting own);

  /// Responds to another node's handshake message. Returns nothing if the
  /// cluster names differ.
  std::optional<cluster::greeting> respond(const cluster::greeting& visitor);

  /// Returns candidate node addresses, and periodically restarts discovery.
  [[nodiscard]] std::set<std::string> find_addresses();

  /// Contacts all addresses in parallel, and blocks until every call completes.
  greeting_round greet(const std::set<std::string>& addresses);

  /// Runs on a cluster member until `stop`. Periodically probes nodes that it
  /// is not connected to, and updates `node_status::other_cluster`. Calls
  /// `leave` if an older process runs with a copy of this data directory.
  void watch(std::function<void(std::string)> leave, std::stop_token stop);

private:
  void take_greeting(const cluster::greeting& other);
  [[nodiscard]] std::set<std::string> find_unlinked();

  caf::actor_system& system_;
  net::discovery& discovery_;
  const services_ptr services_;
  const std::function<node_row()> find_row_;
  mutable std::mutex mutex_; // guards all below
  cluster::greeting own_;
  net::address_book book_;
  mono_ms search_at_ = 0;
  mono_ms other_cluster_until_ = 0;
};

} // namespace caucus::node
