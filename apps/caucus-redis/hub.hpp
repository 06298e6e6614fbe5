// Tracks the users connected to this process, and routes events to them. Each
// process that shares the Redis server has its own hub.
#pragma once

#include "actors/runtime/pinned.hpp"
#include "apps/caucus-redis/redis_connection.hpp"
#include "net/connection/frame_sink.hpp"
#include "net/protocol/field_reader.hpp"

#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace caucus::redis {

/// A user who is connected to this process.
struct online_user {
  user_id user{};
  std::size_t clients = 0;
  std::vector<net::frame_sink*> sockets{}; // authenticated clients
  std::set<std::string> rooms{};
  /// `offline` until a client of this process publishes the user's presence.
  presence_status status = presence_status::offline;
};

/// Converts Redis pub/sub messages into events for the affected clients.
/// Thread: the I/O thread, like the clients and their sockets, so no locking is
/// needed.
class hub {
public:
  explicit hub(data_actor data) : data_(std::move(data)) {}

  /// Registers a connection. Its user can then be added to rooms.
  online_user& enter(const user_id& user);
  /// Unregisters a connection. After the last one, the user goes offline.
  void leave(online_user& online, net::frame_sink* socket);
  void add_room(online_user& online, const std::string& room);
  /// Publishes the user's status to the members of the user's rooms.
  void show(const char* topic, online_user& online, presence_status status);

  /// Converts one pub/sub message into events.
  void take(const publication& heard);
  /// Renews the TTL of the connected users' presence keys.
  void renew();
  void close_clients();

private:
  void on_message(net::field_reader& in, const std::string& text);
  void on_room(net::field_reader& in);
  void on_presence(net::field_reader& in);
  void on_typing(net::field_reader& in);
  void on_gap();
  void tell(const std::string& room, const net::outgoing& event,
            const user_id& except = {}) const;

  data_actor data_;
  std::unordered_map<user_id, online_user> users_;
  std::unordered_map<std::string, std::vector<online_user*>> rooms_;
};

/// Spawns the actor that passes pub/sub messages to this process's hub, `here`.
[[nodiscard]] hub_actor spawn_hub(caf::actor_system& sys, io_unit& unit,
                                  hub& here);

} // namespace caucus::redis
