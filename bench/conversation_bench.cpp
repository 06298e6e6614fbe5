// Measures messages on their way through the router, shard and conversation
// actors to an in-memory replica, on one thread. The baseline is
// `bare_request`.
#include "tests/fixtures/actors/fake_node.hpp"

#include <benchmark/benchmark.h>

#include <cstdint>
#include <string>

namespace caucus::bench {

namespace {

/// Sends every `range(0)`-th message twice, like a retry; 0: no retries.
void post_messages(benchmark::State& state) {
  const auto every = static_cast<std::uint64_t>(state.range(0));
  test::fake_node node;
  const conv_id conv{"g:5"};
  node.disk->add_user("ann");
  node.disk->add_user("bob");
  node.disk->add_group(conv.value(), {"ann", "bob"});
  const auto post = [&](std::uint64_t number) {
    const auto response
      = node.ask_conv("ann", conv, test::message(conv, std::to_string(number)));
    if (!response)
      state.SkipWithError("a message was rejected");
  };
  std::uint64_t posted = 0;
  std::uint64_t again = 0;
  for (auto _ : state) {
    post(++posted);
    if (every != 0 && posted % every == 0) {
      post(posted);
      ++again;
    }
    if (posted % 1024 == 0)
      node.forget(); // drops the frames that the members received
  }
  state.SetItemsProcessed(static_cast<std::int64_t>(posted + again));
}
BENCHMARK(post_messages)->Arg(0)->Arg(10)->Arg(1);

void bare_request(benchmark::State& state) {
  test::deterministic services;
  const auto echo = services.system().spawn(
    []() -> caf::behavior { return {[](int x) { return x; }}; });
  for (auto _ : state)
    benchmark::DoNotOptimize(services.ask<int>(echo, 1));
  state.SetItemsProcessed(state.iterations());
  services.kill(echo);
}
BENCHMARK(bare_request);

} // namespace

} // namespace caucus::bench
