// Tests how a conversation actor counts its requests in flight.
#include "actors/conversation/open_calls.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace caucus::open_calls_test {

TEST_CASE("a call counts until it is answered or dropped, and ends only once") {
  std::optional<open_calls> calls{std::in_place};
  const user_id ann{"ann"};
  const open_calls::guard waiting{*calls, ann};
  {
    const open_calls::guard dropped{*calls, ann};
    open_calls::guard responded{*calls, ann};
    responded.release();
    CHECK(calls->size() == 2);
  }
  CHECK(calls->size() == 1);
  calls.reset(); // `waiting` outlives the actor's counter
}

} // namespace caucus::open_calls_test
