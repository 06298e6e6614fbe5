// Tests the text of a notification on a phone.
#include "actors/delivery/push/notices.hpp"

#include <doctest/doctest.h>

namespace push_notices_test {

using namespace caucus;

TEST_CASE("mobile push text is rendered before it is truncated") {
  outbound::notice push;
  CHECK(phone_text_of(push).empty());
  push.preview.files = {{"*a*.pdf"}, {"b.png"}};
  CHECK(phone_text_of(push) == "*a*.pdf, b.png");
  push.preview = {"**@ann @bob " + std::string(400, 'x') + "**",
                  {{user_id{"ann"}, "Zoe"}, {user_id{"bob"}}}};
  CHECK(phone_text_of(push) == "@Zoe @bob " + std::string(290, 'x') + "…");
}

} // namespace push_notices_test
