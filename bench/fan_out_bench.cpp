// Sends one frame to N connection actors, from the relay's mailbox to N
// outboxes. The baseline enqueues the same shared message N times.
#include "actors/runtime/scheduler.hpp"
#include "bench/io_fixture.hpp"

#include <benchmark/benchmark.h>

#include <algorithm>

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
  const auto people = static_cast<std::size_t>(state.range(0));
  io_fixture services{people};
  const fan_out broadcast{services.users(), sample_frame(), {}};
  for (auto _ : state) {
    services.frames().expect(people);
    caf::anon_send(services.relay(), broadcast);
    services.frames().wait();
  }
  const auto frames = state.iterations() * static_cast<std::int64_t>(people);
  state.SetItemsProcessed(frames);
}
BENCHMARK(fan_out_to_connections)
  ->Arg(10)
  ->Arg(100)
  ->Arg(1000)
  ->Arg(10000)
  ->UseRealTime();

/// Actors that do nothing with the frame.
void bare_enqueue(benchmark::State& state) {
  caf::actor_system_config cfg;
  load_scheduler(cfg);
  cfg.set("caf.scheduler.max-threads", 1);
  caf::actor_system sys{cfg};
  std::vector<caf::actor> actors;
  for (std::int64_t i = 0; i < state.range(0); ++i)
    actors.push_back(sys.spawn<caf::lazy_init>([](caf::event_based_actor*) {
      return caf::behavior{[](const delivery&) {}};
    }));
  const auto msg = caf::make_message(sample_frame());
  for (auto _ : state)
    for (const auto& actor : actors)
      actor->enqueue(nullptr, caf::make_message_id(), msg, nullptr);
  state.SetItemsProcessed(state.iterations() * state.range(0));
  for (const auto& actor : actors)
    caf::anon_send_exit(actor, caf::exit_reason::kill);
}
// The number of rounds is fixed because nothing slows the sender down: in a
// longer run the mailboxes would keep growing.
BENCHMARK(bare_enqueue)->Arg(1000)->Iterations(200)->UseRealTime();

} // namespace

} // namespace caucus::bench
