// Measures `msg.send` in the connection actor, from request JSON to response
// JSON, on one thread. A fake router responds immediately. The baseline is
// `bare_request` in conversation_bench.cpp.
#include "bench/io_fixture.hpp"
#include "bench/sample_send.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/actors/fake_sink.hpp"

#include <benchmark/benchmark.h>

namespace caucus::bench {

namespace {

/// An authenticated connection of a user without rate limits.
class greeted_connection : public test::deterministic {
public:
  greeted_connection() {
    constexpr unix_ms now = 1'800'000'000'000;
    const client_limits unlimited{.commands_per_second = 0,
                                  .user_commands_per_second = 0,
                                  .user_bytes_per_day = 0};
    services_->settings.set({.clients = unlimited});
    services_->now = [] { return now; };
    services_->actors.router
      = spawn<router_actor::stateful_impl<quiet_router_state>>();
    auto shared = std::make_shared<connection_services>();
    shared->node_services = services_;
    shared->relay = keep(spawn_relay(unit(), services_));
    shared->tokens
      = std::make_shared<auth::token_authority>(std::string(32, 'k'));
    shared->new_connection_id = [] { return connection_id{1}; };
    shared->users = std::make_shared<user_quotas>(user_quota_of(unlimited));
    connection_ = keep(spawn_connection(unit(), shared, sink_));
    send_frame(R"({"op":"hello","rid":1,"token":")"
               + shared->tokens->issue({user_id{"ann"}, now + 60'000}, now)
               + "\"}");
  }

  ~greeted_connection() { services_->actors.clear(); }

  /// Returns the response, or an empty string if there is none.
  const std::string& send_frame(std::string text) {
    sink_->frames.clear();
    tell(connection_, frame_in{std::move(text)});
    run();
    sink_->frames.resize(1);
    return sink_->frames.front();
  }

private:
  services_ptr services_ = std::make_shared<node_services>();
  std::shared_ptr<test::fake_sink> sink_ = std::make_shared<test::fake_sink>();
  connection_actor connection_;
};

void send_through_connection(benchmark::State& state) {
  greeted_connection client;
  for (auto _ : state) {
    const auto& response = client.send_frame(sample_send);
    if (!response.starts_with(R"({"re":7,"ok":)")) {
      state.SkipWithError(("unexpected response: " + response).c_str());
      break;
    }
  }
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(send_through_connection);

} // namespace

} // namespace caucus::bench
