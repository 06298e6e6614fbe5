// Tests what users and operators learn about a failed push notification.
#include "actors/delivery/push/push_failure.hpp"

#include <doctest/doctest.h>

namespace push_failure_test {

using namespace caucus;

const user_id eve{"eve"};
const outbound::response rejection{.status = 403, .text = "BadJwtToken"};

TEST_CASE(
  "push failure: a user's own endpoint raises no alarm, and shows no body") {
  for (const auto* url :
       {"https://a.example/", "https://push.apple.com.a.example/",
        "https://push.apple.com:22/"}) {
    const push_device device{"d", push_kind::webpush, url};
    const push_failure failure{eve, device, rejection};
    CHECK(failure.for_user() == "HTTP 403");
    CHECK((failure.for_operator(false).evidence == failure_evidence::none));
  }
}

TEST_CASE("push failure: a vendor's response is shown and counted") {
  const push_device device{"d", push_kind::webpush,
                           "https://web.push.apple.com/x"};
  push_failure failure{eve, device, rejection};
  CHECK(failure.for_user() == "HTTP 403: BadJwtToken");
  CHECK(failure.for_operator(false).service == "push.apple.com");
  CHECK((failure.for_operator(false).evidence == failure_evidence::one_user));
  failure.is_admin = true;
  CHECK((failure.for_operator(false).evidence == failure_evidence::weak));
}

} // namespace push_failure_test
