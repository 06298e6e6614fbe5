// Tests SSRF protection: the addresses that a user must not be able to make the
// node call.
#include "net/outbound/sender.hpp"

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <netinet/in.h>

#include <future>
#include <string>

namespace address_test {

using namespace caucus::outbound;

namespace {

bool open_to(const std::string& text) {
  sockaddr_storage where{};
  const bool v6 = text.find(':') != std::string::npos;
  where.ss_family = v6 ? AF_INET6 : AF_INET;
  auto* to = v6 ? static_cast<void*>(
               &reinterpret_cast<sockaddr_in6*>(&where)->sin6_addr)
                : &reinterpret_cast<sockaddr_in*>(&where)->sin_addr;
  REQUIRE(inet_pton(where.ss_family, text.c_str(), to) == 1);
  return is_public(reinterpret_cast<const sockaddr&>(where));
}

} // namespace

TEST_CASE("only the operator's URLs and known push services use the proxy") {
  sender_options options{.proxy = {"http://proxy:3128", {"corp.example"}}};
  for (const auto* url :
       {"https://FCM.googleapis.com:443/a", "https://web.push.apple.com"})
    CHECK(uses_proxy(options, url));
  for (const std::string host :
       {"a.example", "xpush.apple.com", "push.apple.com.a.example",
        "push.apple.com@a.example", "a.example/.push.apple.com",
        "a.example\\.push.apple.com", "a.example?.push.apple.com",
        "push.apple.com:22"})
    CHECK_MESSAGE(!uses_proxy(options, "https://" + host), host);
  CHECK(uses_proxy(options, "https://apns.example", true));
  options.has_operator_urls = true;
  CHECK(uses_proxy(options, "https://notcorp.example"));
  for (const std::string host : {"a.corp.example", "localhost", "10.0.0.1"})
    CHECK_MESSAGE(!uses_proxy(options, "https://" + host), host);
}

TEST_CASE("public internet addresses are allowed") {
  for (const auto* one :
       {"1.1.1.1", "11.0.0.1", "172.15.0.1", "172.32.0.1", "192.167.1.1",
        "223.255.255.255", "100.128.0.1", "2606:4700::1111", "2001:4860::8888",
        "::ffff:1.1.1.1", "64:ff9b::1.1.1.1"}) {
    CAPTURE(one);
    CHECK(open_to(one));
  }
}

TEST_CASE("addresses of this machine and private networks are refused") {
  for (const auto* one : {"0.0.0.0",
                          "10.1.2.3",
                          "100.64.0.1",
                          "127.0.0.1",
                          "127.255.255.254",
                          "168.63.129.16",
                          "64:ff9b::168.63.129.16",
                          "169.254.169.254",
                          "172.16.0.1",
                          "172.31.255.255",
                          "192.168.0.1",
                          "192.0.2.1",
                          "198.18.0.1",
                          "198.19.0.1",
                          "224.0.0.1",
                          "255.255.255.255",
                          "::",
                          "::1",
                          "::127.0.0.1",
                          "fe80::1",
                          "fc00::1",
                          "fd12::1",
                          "ff02::1",
                          "::ffff:127.0.0.1",
                          "::ffff:169.254.169.254",
                          "64:ff9b::10.0.0.1",
                          "2002:7f00:1::",
                          "2001::1",
                          "2001:db8::1"}) {
    CAPTURE(one);
    CHECK_FALSE(open_to(one));
  }
}

TEST_CASE("no connection is made to a forbidden address, whatever host name "
          "leads to it") {
  const auto sender = start_sender({});
  for (const auto* url : {"https://127.0.0.1:9/", "https://localhost:9/",
                          "https://[::1]:9/", "http://1.1.1.1/", "file:///x"}) {
    CAPTURE(url);
    std::promise<response> got;
    sender->send({url, {}, "{}"}, [&got](response response) {
      got.set_value(std::move(response));
    });
    const auto response = got.get_future().get();
    CHECK(response.forbidden);
    CHECK(response.status == 0);
  }
}

TEST_CASE("receiver URLs are validated before anything is sent") {
  for (const auto* good : {"https://a.example", "https://a.example:8443/x?y=z",
                           "https://1.1.1.1/", "https://[2606:4700::1111]/"}) {
    CAPTURE(good);
    CHECK(validate_url(good, false));
    CHECK(validate_url(good, true));
  }
  for (const auto* inner :
       {"http://a.example", "https://127.0.0.1", "http://10.1.2.3:80/",
        "https://127.1/", "https://0x7f000001/", "https://2130706433/",
        "https://[::1]:5/", "https://[fe80::1%25eth0]/",
        "https://[::ffff:10.0.0.1]/"}) {
    CAPTURE(inner);
    CHECK_FALSE(validate_url(inner, false));
    CHECK(validate_url(inner, true));
  }
  for (const auto* bad : {"",
                          "a.example",
                          "ftp://a.example",
                          "https:a",
                          "https://",
                          "https:///a",
                          "https://?x",
                          "https://u:p@a.example/",
                          "https://u@a.example/",
                          "https://a.example/#x",
                          "https://a.example/#",
                          "https://a.example:0/",
                          "https://a.example:99999/",
                          "https://a.example:x/",
                          "https://a b/",
                          "https://a.example/ x",
                          "https://a.example/\n",
                          "https://a\\b/",
                          "file:///etc/passwd",
                          "https://[::1"}) {
    CAPTURE(bad);
    CHECK_FALSE(validate_url(bad, true));
  }
}

} // namespace address_test
