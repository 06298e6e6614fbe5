// Keeps each command of a client until it has its answer, and retries it while
// its shard has no leader.
#pragma once

#include "actors/actor_clock.hpp"
#include "actors/client/connection.hpp"
#include "actors/client/pending_calls.hpp"
#include "actors/type_ids.hpp"
#include "model/limits.hpp"

#include <random>

namespace caucus {

/// The calls of one connection that have no answer yet. Every command may be
/// repeated: a message has its cid, a mark only moves forward, a group has its
/// id, other entries change nothing the second time, and the rest reads or sets
/// a value (docs/internals/decisions/0008-retry-at-the-origin.md).
class client_calls {
protected:
  using rid_type = std::optional<std::uint64_t>;

  /// Takes the outcome of a call: the answer, or null and the error.
  using continuation
    = std::function<void(const frame::reply*, const caf::error&)>;

  struct call {
    caf::message message; // shared with the actors that handle it
    rid_type rid;
    bool is_page = false; // the answer may have hundreds of kilobytes
    continuation then{};  // null: the client gets the outcome
    bool counts = true;   // against the limit of commands in flight
    mono_ms asked_at = 0;
  };

  client_calls(connection_actor::pointer self,
               std::shared_ptr<const connection_world> world);

  client_calls(const client_calls&) = delete;
  client_calls& operator=(const client_calls&) = delete;
  virtual ~client_calls();

  /// Ends each call, with the answer, or with null and the error.
  virtual void finish(const call& done, const frame::reply* reply,
                      const caf::error& why)
    = 0;

  /// Whether one more command may wait for its answer. Pages have a lower
  /// limit, which bounds the memory for a client that asks and does not read.
  [[nodiscard]] bool has_room(bool is_page) const noexcept {
    return in_flight_ < limits::in_flight_max
           && (!is_page || pages_ < limits::pages_in_flight_max);
  }

  /// Sends a call, after earlier ones with the same key.
  void begin(std::string key, call call);

  /// Call this at a tick: retries what is due.
  void wake();

  connection_actor::pointer self_;
  std::shared_ptr<const connection_world> world_;
  std::minstd_rand rng_;
  std::uint16_t in_flight_ = 0; // the client's commands without an answer
  bool closing_ = false;        // nothing more is done for this client

private:
  using calls = pending_calls<call>;

  void end(const call& done, const frame::reply* reply, const caf::error& why);
  void send(calls::ticket id);
  void failed(calls::ticket id, const caf::error& why);
  void answer_held(mono_ms now);
  void send_all(const calls::tickets& ids);

  /// Uses the relay's timer, which all connections of the thread share.
  void arm_tick();

  std::uint16_t pages_ = 0; // of those in flight
  calls calls_;
  /// Errors that wait for a fixed time after the command. Key: when to send.
  std::multimap<mono_ms, std::pair<call, caf::error>> held_;
  std::optional<mono_ms> tick_at_;
};

} // namespace caucus
