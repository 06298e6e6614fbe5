// HTTP requests to identity providers, for SSO and for external JWT issuers.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/runtime/ask.hpp"
#include "net/outbound/sender.hpp"
#include "support/expected.hpp"

#include <functional>
#include <map>
#include <vector>

namespace caucus {

/// Sends an actor's requests. The actor must pass each `push_done` message to
/// `on_response`.
class provider_client {
public:
  provider_client(caf::scheduled_actor* self,
                  std::shared_ptr<outbound::sender> sender)
    : self_(self), sender_(std::move(sender)) {}

  task<outbound::response> send(outbound::request request);
  void on_response(const push_done& done);

  [[nodiscard]] std::size_t in_flight() const noexcept { return calls_.size(); }

private:
  caf::scheduled_actor* self_;
  std::shared_ptr<outbound::sender> sender_;
  std::map<std::uint64_t, task_source<outbound::response>> calls_;
  std::uint64_t last_call_ = 0;
};

[[nodiscard]] std::string
describe_http_failure(const std::string& endpoint,
                      const outbound::response& response);

/// Lets concurrent callers share one fetch of a provider's keys, and pauses for
/// limits::oidc_fetch_pause after each fetch. Must not be destroyed before its
/// actor unless it `is_idle`.
class shared_fetch : actor_scoped {
public:
  /// `fetch` reports an error in its result. Its task never fails.
  shared_fetch(caf::scheduled_actor* self,
               std::function<task<expected<void>>()> fetch)
    : self_(self), fetch_(std::move(fetch)) {}

  /// Waits for the fetch in flight, or else for the next fetch. Fails with
  /// errc::unavailable and the error message of that fetch.
  task<> join();

  /// Like `join`, but succeeds only with a fetch that starts after this call.
  task<> join_next();

  [[nodiscard]] std::size_t waiting() const noexcept { return waiting_.size(); }
  [[nodiscard]] bool is_idle() const noexcept { return phase_ == phase::idle; }

private:
  enum class phase : std::uint8_t { idle, fetching, pausing };

  task<> run();

  caf::scheduled_actor* self_;
  std::function<task<expected<void>>()> fetch_;
  std::vector<task_source<>> waiting_;
  phase phase_ = phase::idle;
};

} // namespace caucus
