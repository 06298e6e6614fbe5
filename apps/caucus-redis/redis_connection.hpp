// The Redis connections: one for data and publishing (step 3 in README.md), and
// the others for subscriptions (step 4). Each has its own thread, because
// hiredis calls block.
#pragma once

#include "model/error.hpp"
#include "model/ids.hpp"
#include "support/cancel_token.hpp"

#include <caf/all.hpp>

#include <atomic>
#include <memory>
#include <string>
#include <vector>

namespace caucus::redis {

/// For example {"SADD", "chat:room:123:members", "Bob"}.
using command = std::vector<std::string>;

struct query {
  command words;
  /// The user whose rate limit is charged for the query. Empty for logins and
  /// registrations.
  user_id user{};
  /// Whether the query may be rejected when a limit is exceeded. True for
  /// queries that a client can retry.
  bool may_reject = false;
  /// The query reads and writes only a few Redis values.
  bool is_light = false;
  /// The query is skipped if this client has disconnected.
  cancel_token client{};
  /// Keeps the query in the buffer budget, even if its client disconnects.
  std::shared_ptr<const void> charge{};
};

/// A Redis reply. Numbers become strings, and nil becomes an empty string.
struct response {
  std::string text{};
  std::vector<response> items{};
  /// `unavailable`: the query did not run. `timeout`: the connection was lost,
  /// so the outcome is unknown.
  errc error = errc::none;
  std::uint32_t retry_after_ms = 0; // errors only; 0: unknown
  std::size_t rows = 0;             // values that a script read or wrote
};

/// A pub/sub message. An empty topic means that the subscriber has just
/// connected, so earlier messages may be lost.
struct publication {
  std::string topic{};
  std::string text{};
};

struct address {
  std::string host;
  std::uint16_t port = 0;
  std::string password{}; // empty: none
};

/// Whether the Redis connection that runs queries is up. Readable from any
/// thread.
inline std::atomic<bool> redis_is_up{false};

/// Responds to each query exactly once. One user's queries run in order.
using data_actor = caf::typed_actor<caf::result<response>(query),
                                    caf::result<void>(caf::tick_atom)>;
/// Receives pub/sub messages. `tick` triggers the presence heartbeat, and
/// `close` disconnects all clients.
using hub_actor = caf::typed_actor<caf::result<void>(publication),
                                   caf::result<void>(caf::tick_atom),
                                   caf::result<void>(caf::close_atom)>;

/// Returns the token signing key, which the first process creates and all
/// share. If Redis is unreachable, logs the reason and returns an empty string.
[[nodiscard]] std::string shared_secret(const address& where);

/// `secret` is the signing key, which is stored again if Redis loses its data.
/// `units_per_second` is the rate limit per user; 0 means unlimited.
[[nodiscard]] data_actor spawn_redis_connection(caf::actor_system& sys,
                                                const address& where,
                                                const std::string& secret,
                                                std::uint32_t units_per_second);

/// Forwards all messages on these topics to `hub`, in publication order.
void spawn_subscriber(caf::actor_system& sys, const address& where,
                      const std::vector<std::string>& topics,
                      const hub_actor& hub);

} // namespace caucus::redis

CAF_BEGIN_TYPE_ID_BLOCK(caucus_redis, caf::first_custom_type_id)
  CAF_ADD_TYPE_ID(caucus_redis, (caucus::redis::response))
  CAF_ADD_TYPE_ID(caucus_redis, (caucus::redis::publication))
  CAF_ADD_TYPE_ID(caucus_redis, (caucus::redis::query))
CAF_END_TYPE_ID_BLOCK(caucus_redis)

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caucus::redis::response)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caucus::redis::publication)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(caucus::redis::query)
