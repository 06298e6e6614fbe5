// The `main` of every test program. `--seed N` sets the seed of random tests,
// see caucus::test::seed(). doctest handles all other arguments.

#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#ifdef CAUCUS_TEST_WITH_CAF
#  include "actors/messages/type_ids.hpp"
#endif

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace caucus::test {

namespace {

std::uint64_t seed_value = 1;

} // namespace

/// The value of `--seed`. The default is 1, so that runs are repeatable.
std::uint64_t seed() {
  return seed_value;
}

} // namespace caucus::test

int main(int argc, char** argv) {
  for (int i = 1; i + 1 < argc; ++i)
    if (std::string_view{argv[i]} == "--seed")
      caucus::test::seed_value = std::strtoull(argv[i + 1], nullptr, 10);
#ifdef CAUCUS_TEST_WITH_CAF
  caucus::init_meta_objects(); // must come before any actor system
#endif
  doctest::Context context;
  context.applyCommandLine(argc, argv);
  return context.run();
}
