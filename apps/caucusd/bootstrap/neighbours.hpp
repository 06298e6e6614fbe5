// Greets the nodes that discovery finds, and answers their greetings.
#pragma once

#include "actors/services/services.hpp"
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

/// The result of greeting several addresses at once.
struct greeting_round {
  std::vector<cluster::greeting> answers{}; // one for each other node
  std::vector<std::string> problems{};      // for people, with their addresses
  /// A node has passed the handshake, but has not said what it is.
  bool has_silent_node = false;
  /// Another process that runs with a copy of this node's folder.
  std::optional<node_row> duplicate{};
};

/// Why a node ends that has met its duplicate, and what to do.
[[nodiscard]] std::string describe_duplicate(const node_row& duplicate);

/// Discovery only suggests addresses. All evidence comes from greetings, which
/// pass the TLS of the cluster port. Thread safe.
class neighbours {
public:
  /// `find_row` returns this node's present addresses, on any thread.
  neighbours(caf::actor_system& system, net::discovery& discovery,
             services_ptr services, std::function<node_row()> find_row);

  [[nodiscard]] cluster::greeting own_greeting() const;
  /// Of `own.row`, only the number and `since_ms` count: the process's start.
  void set_own_greeting(cluster::greeting own);

  /// For the gate. Empty: the visitor has another cluster name.
  std::optional<cluster::greeting> answer(const cluster::greeting& visitor);

  /// Where other nodes may be. Also keeps discovery searching.
  [[nodiscard]] std::set<std::string> find_addresses();

  /// Blocks as long as the slowest `ask_for_greeting`.
  greeting_round greet(const std::set<std::string>& addresses);

  /// For a member's thread: greets the nodes to which it has no link, and keeps
  /// `node_status::other_cluster` up to date. Blocks until `stop`. Calls
  /// `leave` with the reason if a duplicate has started before this node.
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
