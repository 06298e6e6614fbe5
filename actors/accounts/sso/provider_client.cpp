// HTTP requests to identity providers.
#include "actors/accounts/sso/provider_client.hpp"

#include "actors/messages/type_ids.hpp"
#include "model/limits/sso.hpp"

#include <utility>

namespace caucus {

task<outbound::response> provider_client::send(outbound::request request) {
  request.headers.emplace_back("Accept: application/json");
  request.timeout = limits::oidc_timeout;
  request.response_bytes_max = limits::oidc_response_bytes_max;
  auto response = calls_[++last_call_].get_task();
  sender_->send(std::move(request),
                [number = last_call_, owner = caf::actor_cast<caf::actor>(
                                        self_)](outbound::response got) {
                  caf::anon_send(owner, push_done{number, std::move(got)});
                });
  return response;
}

void provider_client::on_response(const push_done& done) {
  if (const auto call = calls_.extract(done.job))
    call.mapped().succeed(done.response);
}

std::string describe_http_failure(const std::string& endpoint,
                                  const outbound::response& response) {
  return endpoint + ": "
         + (response.status == 0 ? response.text
                                 : "status " + std::to_string(response.status));
}

task<> shared_fetch::join() {
  auto result = waiting_.emplace_back().get_task();
  if (is_idle())
    run().detach();
  return result;
}

task<> shared_fetch::join_next() {
  if (phase_ == phase::fetching)
    AWAIT(join()); // the fetch in flight started too early to count
  AWAIT(join());
}

task<> shared_fetch::run() {
  while (!waiting_.empty()) {
    phase_ = phase::fetching;
    const auto fetched = AWAIT(fetch_());
    phase_ = phase::pausing;
    for (const auto& caller : std::exchange(waiting_, {})) {
      if (fetched)
        caller.succeed();
      else
        caller.fail(caf::make_error(errc::unavailable, fetched.error()));
    }
    AWAIT(delay(self_, limits::oidc_fetch_pause));
  }
  phase_ = phase::idle;
}

} // namespace caucus
