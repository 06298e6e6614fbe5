// Fetches each issuer's JWK set periodically, so that removed keys stop
// working, and on demand, so that the first token with a new key is accepted.
#include "actors/accounts/sso/jwks_fetcher.hpp"

#include "actors/accounts/sso/provider_client.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/failure_monitor.hpp"
#include "actors/services/requests.hpp"
#include "auth/oidc/code_flow.hpp"
#include "model/limits/sso.hpp"
#include "support/expected.hpp"

#include <map>
#include <utility>

namespace caucus {

namespace {

class jwks_fetcher_state : actor_scoped {
public:
  static inline const char* name = "jwks_fetcher";

  jwks_fetcher_state(jwks_fetcher_actor::pointer self, jwks_fetcher_deps deps)
    : self_(self), deps_(std::move(deps)) {}

  jwks_fetcher_actor::behavior_type make_behavior() {
    return {
      [this](const fetch_jwks& request) {
        return respond_with(self_, refetch(request.url));
      },
      [this](caf::update_atom) { follow_setting(); },
      [this](const push_done& done) { http_.on_response(done); },
    };
  }

private:
  struct key_source {
    shared_fetch fetches;
    mono_ms stale_at = 0;
  };

  void follow_setting() {
    for (const auto& url : deps_.issuers->jwks_urls()) {
      if (sources_.contains(url))
        continue;
      sources_.emplace(url,
                       key_source{{self_, [this, url] { return fetch(url); }}});
      poll(url).detach();
    }
  }

  /// Refreshes stale keys until `url` is no longer configured.
  task<> poll(std::string url) {
    for (;;) {
      if (deps_.issuers->jwks_urls().contains(url)) {
        if (mono_now(self_) >= sources_.at(url).stale_at)
          AWAIT_RESULT(sources_.at(url).fetches.join()); // `fetch` logs errors
      } else if (sources_.at(url).fetches.is_idle()) {
        break;
      }
      AWAIT(delay(self_, limits::failure_recheck));
    }
    sources_.erase(url);
    failures_.clear(url);
  }

  task<> refetch(std::string url) {
    if (!sources_.contains(url))
      return failed_task(error_with(
        errc::unavailable, "the `jwt-issuer` setting has just changed"));
    if (sources_.at(url).fetches.waiting() >= limits::jwks_waiting_max)
      return failed_task(
        error_with(errc::unavailable,
                   "too many tokens are waiting for the issuer's keys"));
    // A fetch that is already in flight may precede the key rotation.
    return sources_.at(url).fetches.join_next();
  }

  /// A failure keeps the cached keys, so that an outage of the issuer does not
  /// invalidate its tokens. An empty JWK set removes all keys.
  task<expected<void>> fetch(std::string url) {
    const auto response = AWAIT(http_.send({.url = url, .is_get = true}));
    if (response.status != 200)
      co_return unexpected{
        report(url, describe_http_failure("jwks_url", response))};
    if (!auth::claim_set{response.text}.has("keys"))
      co_return unexpected{
        report(url, "jwks_url: the response is not a JWK set")};
    const auto keys = auth::oidc::read_public_keys(response.text);
    if (deps_.issuers->set_keys(url, keys))
      for (const auto& relay : deps_.services->actors.relays)
        self_->send(relay, resync_clients{}); // connections recheck their key
    sources_.at(url).stale_at = mono_now(self_) + in_ms(limits::jwks_age_max);
    if (keys.empty())
      report(url, "jwks_url has no key for RS256 or ES256");
    else
      failures_.clear(url);
    co_return expected<void>{};
  }

  /// Logs `error`, raises a warning and schedules a retry. Returns the message.
  std::string report(const std::string& url, const std::string& error) {
    sources_.at(url).stale_at = 0;
    failures_.record({url, error, failure_evidence::certain}, mono_now(self_));
    return printable_cause(error);
  }

  jwks_fetcher_actor::pointer self_;
  jwks_fetcher_deps deps_;
  provider_client http_{self_, deps_.sender};
  failure_monitor failures_{deps_.services->status.problems,
                            deps_.services->events,
                            "jwks_unavailable url=", "jwks_failing"};
  std::map<std::string, key_source> sources_; // by URL; only `poll` erases
};

} // namespace

jwks_fetcher_actor spawn_jwks_fetcher(caf::actor_system& system,
                                      jwks_fetcher_deps deps) {
  return system.spawn<jwks_fetcher_actor::stateful_impl<jwks_fetcher_state>>(
    std::move(deps));
}

task<> refresh_jwks(caf::scheduled_actor* self, const actor_registry& actors,
                    std::string url) {
  const auto fetched
    = AWAIT_RESULT(ask(self, actors.jwks_fetcher, fetch_jwks{url}));
  if (!fetched)
    AWAIT(failed_task(error_with(errc::unavailable,
                                 "The token issuer's signing keys could not be "
                                 "fetched. Try again in a moment.")));
}

} // namespace caucus
