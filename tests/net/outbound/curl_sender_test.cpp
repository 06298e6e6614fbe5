// Tests requests that libcurl rejects or that get no response.
#include "net/outbound/sender.hpp"

#include <doctest/doctest.h>

#include <future>
#include <string>

namespace curl_sender_test {

using namespace caucus::outbound;

namespace {

response ask(sender& with, std::string url) {
  std::promise<response> heard;
  auto result = heard.get_future();
  with.send({std::move(url), {}, "{}"},
            [&heard](response got) { heard.set_value(std::move(got)); });
  return result.get();
}

} // namespace

TEST_CASE(
  "a request that libcurl refuses gets an answer, and the sender continues") {
  const auto sender = start_sender({.private_addresses = [] { return true; }});
  constexpr std::size_t too_long = 9'000'000; // libcurl's limit is 8 MB
  const auto rejected = ask(*sender, "http://" + std::string(too_long, 'x'));
  CHECK(rejected.status == 0);
  CHECK(rejected.text.starts_with("libcurl rejected the request: "));
  // Nothing listens on this port.
  const auto next = ask(*sender, "http://127.0.0.1:1/");
  CHECK(next.status == 0);
  CHECK_FALSE(next.text.empty());
}

} // namespace curl_sender_test
