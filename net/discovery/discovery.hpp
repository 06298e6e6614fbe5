// Finds the addresses of other nodes by a list, DNS and UDP multicast, and
// announces this node to them. It does not decide who may join: the links do.
#pragma once

#include "model/ids.hpp"
#include "support/host_port.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace caucus::net {

struct discovery_options {
  std::string cluster_name{};
  /// HOST:PORT. Empty: discovery finds the host, see own_host.hpp.
  std::string own_address{};
  host_port listen{};      // of links; only without `own_address`
  std::string kept_host{}; // likewise
  std::vector<std::string> seeds{};
  /// Host name and port. Every A and AAAA record is an address to try.
  std::optional<host_port> dns{};
  /// IPv4 group and port.
  std::optional<host_port> multicast{};
  /// The IPv4 address of multicast's interface. Empty: all interfaces.
  std::string interface = "127.0.0.1";
};

/// An address where a node may be.
struct sighting {
  std::string address{};
  /// What a datagram claims; 0: the node waits. Not set: a seed or a record.
  std::optional<cluster_id> cluster{};

  bool operator==(const sighting&) const = default;
};

/// Looks for nodes at `start` and `look_again`, and answers other nodes. Its
/// own thread sleeps until a datagram arrives or a timer is due. Only the main
/// thread may call `start` and `announce`; any thread may call the others.
class discovery {
public:
  explicit discovery(discovery_options options);
  /// Joins the thread. This waits for a DNS lookup that is under way, because
  /// the system cannot cancel it.
  ~discovery();
  discovery(const discovery&) = delete;
  discovery& operator=(const discovery&) = delete;

  /// Returns one line for people if multicast's port is taken, else nothing.
  [[nodiscard]] std::string start();

  /// HOST:PORT at which other nodes reach this one. `found` never returns it.
  /// It may change when the first node is found, or with the machine's
  /// addresses.
  [[nodiscard]] std::string own_address() const;

  /// The addresses found since the last call. Waits for one, at most `wait`.
  [[nodiscard]] std::vector<sighting> found(std::chrono::milliseconds wait);

  /// Tells other nodes that this one is a member of `cluster`.
  void announce(cluster_id cluster);

  /// Searches once more, for example because other nodes may have moved.
  void look_again();

  /// Stops asking and answering. Returns at once.
  void fall_silent();

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::net
