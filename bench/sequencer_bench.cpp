// Measures reserving message ids from the sequencer actor, singly and in the
// largest batch. The baseline is `bare_request` in conversation_bench.cpp.
#include "actors/sequencer/sequencer.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <benchmark/benchmark.h>

namespace caucus::bench {

namespace {

void lease_ids_by_actor(benchmark::State& state) {
  constexpr unix_ms now = 1'800'000'000'000;
  const auto count = static_cast<std::uint32_t>(state.range(0));
  event_log events;
  test::deterministic services;
  // A fake for the actor that persists the message id high-water mark. It
  // responds immediately, because this benchmark does not measure the disk.
  const auto mark_writer = services.system().spawn(
    []() -> high_water_mark_writer_actor::behavior_type {
      return {
        [](std::int64_t high_water_mark_ms) { return high_water_mark_ms; }};
    });
  const auto sequencer = services.keep(
    spawn_sequencer(services.system(),
                    {node_id{1}, [] { return now; }, 0, mark_writer, &events}));
  message_id floor;
  for (auto _ : state) {
    const auto lease
      = services.ask<id_lease>(sequencer, lease_ids{count, floor});
    if (!lease) {
      state.SkipWithError("a lease request was rejected");
      break;
    }
    floor = message_id{lease->first.value() + lease->count - 1};
  }
  state.SetItemsProcessed(state.iterations() * count);
}
BENCHMARK(lease_ids_by_actor)->Arg(1)->Arg(limits::lease_ids_max);

} // namespace

} // namespace caucus::bench
