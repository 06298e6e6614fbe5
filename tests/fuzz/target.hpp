// `FUZZ_TARGET(name, bytes) { ... }` defines a fuzz target, which aborts if it
// finds a bug. In the preset `fuzz`, the target is libFuzzer's entry point.
// Elsewhere it is a unit test that runs each file in tests/fuzz/seeds/NAME.
#pragma once

#include "support/invariant.hpp"

#include <cstdint>
#include <cstdlib>
#include <string_view>

#ifdef CAUCUS_LIBFUZZER

#  define FUZZ_TARGET(name, bytes)                                             \
    static void fuzz_##name(std::string_view);                                 \
    extern "C" int LLVMFuzzerInitialize(int*, char***) {                       \
      caucus::abort_on_broken_invariants();                                    \
      return 0;                                                                \
    }                                                                          \
    extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,            \
                                          std::size_t size) {                  \
      fuzz_##name({reinterpret_cast<const char*>(data), size});                \
      return 0;                                                                \
    }                                                                          \
    static void fuzz_##name(const std::string_view bytes)

#else

#  include <doctest/doctest.h>

#  include <filesystem>
#  include <fstream>
#  include <iterator>
#  include <vector>

namespace caucus::fuzz {

inline void replay_seeds(const char* name, void (*target)(std::string_view)) {
  const auto seeds = std::filesystem::path{CAUCUS_FUZZ_SEEDS} / name;
  for (const auto& seed : std::filesystem::directory_iterator{seeds})
    // After an abort, doctest prints the subcase, but no `INFO`.
    SUBCASE(seed.path().filename().c_str()) {
      std::ifstream file{seed.path(), std::ios::binary};
      REQUIRE(file.is_open());
      // A string's terminator would hide a read past the end from ASan.
      std::vector<char> bytes{std::istreambuf_iterator<char>{file}, {}};
      bytes.shrink_to_fit();
      target({bytes.data(), bytes.size()});
    }
}

} // namespace caucus::fuzz

#  define FUZZ_TARGET(name, bytes)                                             \
    static void fuzz_##name(std::string_view);                                 \
    TEST_CASE("the fuzz target " #name " passes its seeds") {                  \
      caucus::fuzz::replay_seeds(#name, fuzz_##name);                          \
    }                                                                          \
    static void fuzz_##name(const std::string_view bytes)

#endif
