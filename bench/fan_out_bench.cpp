// Sends one frame to N connection actors, from the relay's mailbox to N
// outboxes. The baseline enqueues the same shared message N times.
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

/// Sends to a group of 5,000, of whom some are online. With `fresh`, each frame
/// has a new list of members, as after a change of the group.
void fan_out_to_group(benchmark::State& state, bool fresh) {
  const auto online = static_cast<std::size_t>(state.range(0));
  io_fixture services{online};
  auto members = *services.users();
  while (members.size() < 5000)
    members.emplace_back("away" + std::to_string(members.size()));
  std::sort(members.begin(), members.end());
  const auto list
    = [&] { return std::make_shared<const std::vector<user_id>>(members); };
  fan_out broadcast{list(), sample_frame(), {}};
  for (auto _ : state) {
    if (fresh) {
      state.PauseTiming();
      broadcast.users = list();
      state.ResumeTiming();
    }
    services.frames().expect(online);
    caf::anon_send(services.relay(), broadcast);
    services.frames().wait();
  }
}
BENCHMARK_CAPTURE(fan_out_to_group, same_list, false)
  ->Arg(10)
  ->Arg(1000)
  ->Arg(5000)
  ->UseRealTime();
BENCHMARK_CAPTURE(fan_out_to_group, new_list, true)
  ->Arg(10)
  ->Arg(1000)
  ->Arg(5000)
  ->UseRealTime();

/// Actors that do nothing with the frame.
void bare_enqueue(benchmark::State& state) {
  caf::actor_system_config cfg;
  cfg.set("caf.scheduler.policy", "sharing");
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
