// The actor-level benchmarks: see bench/README.md.
#include "actors/messages/type_ids.hpp"

#include <benchmark/benchmark.h>

int main(int argc, char** argv) {
  caucus::init_meta_objects(); // before any actor system
  benchmark::Initialize(&argc, argv);
  if (benchmark::ReportUnrecognizedArguments(argc, argv))
    return 2;
  return benchmark::RunSpecifiedBenchmarks() == 0 ? 1 : 0; // 0: nothing matched
}
