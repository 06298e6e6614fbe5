// Measures fan-out: the relay actor passes one WebSocket frame to N connection
// actors, which queue it for their sockets. The baseline enqueues one shared
// CAF message N times.
#include "bench/io_fixture.hpp"

#include <benchmark/benchmark.h>

#include <vector>

namespace caucus::bench {

namespace {

delivery sample_frame() {
  delivery out;
  out.outgoing.frame = std::make_shared<const std::string>(200, 'x');
  out.outgoing.kind = net::traffic::message;
  out.outgoing.conv = conv_id{"g:1"};
  out.outgoing.seq = message_seq{1};
  return out;
}

void fan_out_to_connections(benchmark::State& state) {
  const auto user_count = static_cast<std::size_t>(state.range(0));
  io_fixture services{user_count};
  const fan_out broadcast{services.users(), sample_frame(), {}};
  for (auto _ : state) {
    services.frames().expect(user_count);
    caf::anon_send(services.relay(), broadcast);
    services.frames().wait();
  }
  const auto frames
    = state.iterations() * static_cast<std::int64_t>(user_count);
  state.SetItemsProcessed(frames);
}
BENCHMARK(fan_out_to_connections)
  ->Arg(10)
  ->Arg(100)
  ->Arg(1000)
  ->Arg(10000)
  ->UseRealTime();

class bare_receiver : public caf::event_based_actor {
public:
  bare_receiver(caf::actor_config& config, frame_counter* frames)
    : caf::event_based_actor(config), frames_(frames) {}

  caf::behavior make_behavior() override {
    return {[this](const delivery&) { frames_->add(); }};
  }

private:
  frame_counter* frames_;
};

/// The baseline. Like the relay actor that fans out messages, it sends from the
/// receivers' own thread.
void bare_enqueue(benchmark::State& state) {
  io_fixture services{0};
  std::vector<caf::actor> actors;
  for (std::int64_t i = 0; i < state.range(0); ++i)
    actors.push_back(spawn_pinned<pinned<bare_receiver>>(
      services.system(), services.unit(), &services.frames()));
  const auto msg = caf::make_message(sample_frame());
  for (auto _ : state) {
    services.frames().expect(actors.size());
    services.unit().after_ready_actors([&] {
      for (const auto& actor : actors)
        actor->enqueue(nullptr, caf::make_message_id(), msg, nullptr);
    });
    services.frames().wait();
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
  for (const auto& actor : actors)
    caf::anon_send_exit(actor, caf::exit_reason::kill);
}
BENCHMARK(bare_enqueue)->Arg(1000)->UseRealTime();

} // namespace

} // namespace caucus::bench
