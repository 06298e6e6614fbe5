// A machine with a disk, a wall clock and a Caucus node.
#pragma once

#include "actors/services/services.hpp"
#include "cluster/bootstrap/greeting.hpp"
#include "tests/simulator/cluster/network.hpp"
#include "tests/simulator/cluster/web_socket.hpp"

namespace caucus::simulator {

/// What all machines share.
struct data_centre {
  event_loop& loop;
  network links{loop};
  std::size_t node_count = 1;
  micros http_latency_max = loop.random().one_of({20, 80, 400}) * millisecond;
  std::map<std::string, std::string> settings{};
  std::function<http_response(const outbound_request&)> serve{};
};

class machine {
public:
  /// Opens an empty disk. Call `bootstrap` or `join` next.
  machine(data_centre& site, std::size_t number);

  /// Starts the first nodes, as if they had discovered each other and voted.
  static void bootstrap(const std::vector<machine*>& members);
  /// Asks `member` for admission until it agrees, and then starts the node.
  void join(machine& member);

  /// Only a power loss loses unsynced writes, and leaves connections half open.
  void crash(bool loses_power);
  /// Starts to transfer leadership, as on SIGTERM. Call `crash` to end the
  /// process.
  void begin_shutdown();
  void restart();

  std::shared_ptr<web_socket> connect(std::string name, socket_events events);
  void http(http_request request, std::function<void(http_response)> done);
  [[nodiscard]] std::string admin_token() const;
  [[nodiscard]] bool is_ready() const;

  // These belong to the latest process, which may be dead.
  process& running();
  node_services& services();
  storage::database& db();
  const std::vector<std::shared_ptr<web_socket>>& sockets();

  const std::size_t number;
  disk drive;
  std::int64_t clock_skew_ms = 0;

private:
  struct server;

  void start_node();

  data_centre& site_;
  std::string token_keys_; // stands in for the file `token.key`
  server* server_;         // leaked on a crash, which runs no destructors
};

using machines = std::deque<machine>;

} // namespace caucus::simulator
