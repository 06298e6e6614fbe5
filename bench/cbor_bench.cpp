// Measures two CBOR operations: converting an outgoing message from JSON, which
// happens once for each I/O thread, and decoding a command. For comparison, it
// also decodes the same command from JSON.
#include "bench/sample_send.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/cbor.hpp"

#include <benchmark/benchmark.h>

#include <string>

namespace caucus::bench {

namespace {

constexpr auto event
  = R"({"ev":"message","conv":"d:ann:bob","seq":1042,)"
    R"("id":"251376386965516289","ts":1764000001000,"from":"ann",)"
    R"("cid":"6f1c1d4e-3b1a-4f5e-9a51-0f6a2c1f7b11",)"
    R"("body":{"text":"hello, how are you today?"}})";

void event_to_cbor(benchmark::State& state) {
  const std::string json{event};
  for (auto _ : state)
    benchmark::DoNotOptimize(json_to_cbor(json));
  state.counters["json_bytes"] = static_cast<double>(json.size());
  state.counters["cbor_bytes"] = static_cast<double>(json_to_cbor(json).size());
}
BENCHMARK(event_to_cbor);

void decode(benchmark::State& state, const std::string& frame) {
  for (auto _ : state)
    benchmark::DoNotOptimize(net::decode_frame(frame));
  state.counters["bytes"] = static_cast<double>(frame.size());
}
BENCHMARK_CAPTURE(decode, json, std::string{sample_send});
BENCHMARK_CAPTURE(decode, cbor, json_to_cbor(sample_send));

} // namespace

} // namespace caucus::bench
