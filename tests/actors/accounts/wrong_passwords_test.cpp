#include "actors/accounts/wrong_passwords.hpp"

#include <doctest/doctest.h>

#include <string>

namespace wrong_passwords_test {

using namespace caucus;

namespace {

constexpr net::address_key here = 1 << 16;
constexpr net::address_key there = 2 << 16;

} // namespace

TEST_CASE("after some wrong passwords, the wait doubles up to a limit") {
  wrong_passwords wrong;
  mono_ms now = 5000;
  for (std::uint32_t i = 0; i < limits::wrong_passwords_free; ++i) {
    CHECK(wrong.wait("ann", here, now) == 0);
    wrong.add("ann", here, now);
  }
  CHECK(wrong.wait("ann", here, now) == 1000);
  CHECK(wrong.wait("ann", here, now + 400) == 600);
  for (const mono_ms next : {2000, 4000, 8000, 16000, 32000, 60000, 60000}) {
    now += wrong.wait("ann", here, now);
    CHECK(wrong.wait("ann", here, now) == 0);
    wrong.add("ann", here, now);
    CHECK(wrong.wait("ann", here, now) == next);
  }
  CHECK(wrong.wait("ann", there, now) == 0);
  CHECK(wrong.wait("bob", here, now) == 0);
  CHECK(wrong.wait("ann", here, now + in_ms(limits::wrong_passwords_kept))
        == 0);
}

TEST_CASE("the correct password resets the backoff of its IP address") {
  wrong_passwords wrong;
  for (int i = 0; i < 10; ++i) {
    wrong.add("ann", here, 0);
    wrong.add("ann", there, 0);
  }
  wrong.forget("ann", here);
  CHECK(wrong.wait("ann", here, 0) == 0);
  CHECK(wrong.wait("ann", there, 0) > 0);
}

TEST_CASE("after guesses from many addresses, a new address gets one attempt") {
  wrong_passwords wrong;
  for (std::uint32_t i = 0; i < limits::wrong_passwords_crowd; ++i)
    wrong.add("ann", (1000 + i) << 16, 0);
  // A new IP address gets one attempt, because it may belong to the real user.
  CHECK(wrong.wait("ann", here, 0) == 0);
  wrong.add("ann", here, 0);
  CHECK(wrong.wait("ann", here, 0) == 1000);
}

TEST_CASE("the number of counted addresses is limited") {
  wrong_passwords wrong;
  for (std::size_t i = 0; i < limits::wrong_passwords_max; ++i)
    wrong.add("u" + std::to_string(i), here, 0);
  CHECK(wrong.size() == limits::wrong_passwords_max);
  wrong.add("ann", here, in_ms(limits::wrong_passwords_kept));
  CHECK(wrong.size() == 2); // the other entries have expired
}

} // namespace wrong_passwords_test
