// Measures the cost of routing a command, excluding actor overhead: finding the
// node that leads its shard, and putting it into a Raft log entry.
#include "actors/replica/proposal_batch.hpp"
#include "actors/services/leader_table.hpp"
#include "model/version.hpp"

#include <benchmark/benchmark.h>

#include <memory>
#include <string>
#include <vector>

namespace caucus::bench {

namespace {

void find_owner(benchmark::State& state) {
  leader_table leaders;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    leaders.learn({shard_id{i}, log_term{1},
                   node_id{static_cast<std::uint16_t>(i % 3)}, true});
  std::vector<conv_id> convs;
  for (std::uint64_t i = 0; i < 1024; ++i)
    convs.emplace_back("g:" + std::to_string(i << 22U));
  std::size_t next = 0;
  for (auto _ : state)
    benchmark::DoNotOptimize(
      leaders.server(shard_of(convs[next++ % convs.size()])));
  state.SetItemsProcessed(state.iterations());
}
BENCHMARK(find_owner);

/// Batches 200-byte commands into Raft log entries, from `add` to the response.
void batch_commands(benchmark::State& state) {
  const auto count = static_cast<std::size_t>(state.range(0));
  const auto command = std::make_shared<const std::string>(200, 'x');
  proposal_batch<std::uint64_t> batch;
  std::uint64_t index = 0;
  std::uint64_t responded = 0;
  for (auto _ : state) {
    for (std::size_t i = 0; i < count; ++i)
      batch.add(command, i);
    const auto first = index + 1;
    while (const auto payload = batch.take(newest_version)) {
      benchmark::DoNotOptimize(payload->get());
      batch.submitted(log_index{++index});
    }
    for (auto i = first; i <= index; ++i)
      batch.applied(log_index{i},
                    [&](std::uint64_t, std::size_t) { ++responded; });
  }
  if (responded != static_cast<std::uint64_t>(state.iterations()) * count)
    state.SkipWithError("some commands got no response");
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(batch_commands)->Arg(1)->Arg(16)->Arg(256);

} // namespace

} // namespace caucus::bench
