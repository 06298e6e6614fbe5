// Tests the classification of IP addresses.
#include "support/ip_ranges.hpp"

#include <arpa/inet.h>
#include <doctest/doctest.h>

#include <string>

namespace caucus::ip_ranges_test {

TEST_CASE("internal networks are distinguished from reserved ranges") {
  const auto scope = [](const std::string& text) {
    ip_bytes bytes{};
    REQUIRE(inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1);
    return scope_of_ip(bytes);
  };
  for (const std::string ip :
       {"::ffff:10.0.0.1", "::ffff:100.64.0.1", "::ffff:127.0.0.1",
        "::ffff:169.254.0.1", "::ffff:172.31.0.1", "::ffff:192.168.0.1", "::1",
        "fd00::1", "febf::1"})
    CHECK_MESSAGE(scope(ip) == ip_scope::internal, ip);
  for (const std::string ip :
       {"::ffff:192.0.2.1", "::", "2001:db8::1", "ff02::1"})
    CHECK_MESSAGE(scope(ip) == ip_scope::reserved, ip);
  CHECK(scope("::ffff:172.32.0.1") == ip_scope::global);
}

} // namespace caucus::ip_ranges_test
