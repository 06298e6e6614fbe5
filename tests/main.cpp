// The `main` of every test program. `--seed N` sets the seed of random tests,
// see caucus::test::seed(). doctest handles all other arguments.

#include "support/invariant.hpp"

#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#ifdef CAUCUS_TEST_WITH_CAF
#  include "actors/messages/type_ids.hpp"
#endif

#include <sys/resource.h>

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace caucus::test {

namespace {

std::uint64_t seed_value = 1;

/// Raises the open file limit. A login shell allows 1,024, but the connection
/// flood tests need thousands.
void allow_many_files() {
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
}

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
  caucus::abort_on_broken_invariants();
  caucus::test::allow_many_files();
#ifdef CAUCUS_TEST_WITH_CAF
  caucus::init_meta_objects(); // must come before any actor system
#endif
  doctest::Context context;
  context.applyCommandLine(argc, argv);
  return context.run();
}
