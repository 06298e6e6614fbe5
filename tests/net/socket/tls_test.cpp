// Tests TLS for clients: keys, handshakes and data.
#include "net/socket/tls_acceptor.hpp"
#include "tests/net/socket/tls_rig.hpp"

#include <boost/asio/write.hpp>

#include <array>
#include <deque>
#include <optional>
#include <vector>

namespace tls_test {

using namespace caucus;
using namespace caucus::net;
using namespace caucus::net::test;

namespace {

constexpr mono_ms timeout_ms
  = std::chrono::milliseconds{limits::tls_handshake_timeout}.count();

struct rig {
  rig() { REQUIRE(keys.load(pair.files)); }
  ~rig() {
    inside.reset();
    io.shutdown();
    run();
  }

  void run() {
    io.context().restart();
    io.context().poll();
  }

  void admit(tls_client& who) {
    REQUIRE(gauge.enter(10'000));
    acceptor.take(who.take(io.context()), connection_slot{gauge});
    run();
  }

  /// Runs the handshake until it succeeds or nothing more happens.
  bool shake_hands(tls_client& who) {
    for (int i = 0; i < 10; ++i, run())
      if (who.shake_hands() && inside)
        return true;
    return false;
  }

  /// Connects the client. The node's end is then in `inside`.
  void enter(tls_client& who) {
    admit(who);
    REQUIRE(shake_hands(who));
  }

  tls_pair pair;
  tls_keys keys;
  io_thread io{1, 0};
  connection_gauge gauge;
  std::optional<client_socket> inside;
  tls_acceptor acceptor{io, keys,
                        [this](client_socket stream, connection_slot) {
                          inside.emplace(std::move(stream));
                        }};
};

} // namespace

TEST_CASE("invalid keys are reported, and the old ones stay in use") {
  tls_pair good{"good"};
  tls_pair other{"other"};
  tls_keys keys;
  CHECK(keys.get() == nullptr);
  REQUIRE(keys.load(good.files));
  const auto before = keys.get();
  const auto mixed = keys.load({good.files.certificate, other.files.key});
  CHECK(mixed.error().find(other.files.key) != std::string::npos);
  CHECK(
    keys.load({"/no/such/file", good.files.key}).error().find("/no/such/file")
    != std::string::npos);
  std::ofstream{good.files.key} << "no key";
  CHECK(keys.load(good.files).error().find('\n') == std::string::npos);
  CHECK(keys.get() == before);
}

TEST_CASE_FIXTURE(rig, "a client can connect after the TLS handshake") {
  tls_client who;
  enter(who);
  CHECK(who.certificate() == "n1");
  CHECK(acceptor.waiting() == 0);
  CHECK(io.counters().tls_handshakes.get() == 1);
  CHECK(io.counters().tls_failed.get() == 0);
}

TEST_CASE_FIXTURE(rig, "a new certificate is used for new connections only") {
  tls_client first;
  enter(first);
  tls_pair next{"n2"};
  REQUIRE(keys.load(next.files));
  inside.reset();
  tls_client second;
  enter(second);
  CHECK(first.certificate() == "n1");
  CHECK(second.certificate() == "n2");
}

TEST_CASE_FIXTURE(rig, "TLS 1.2 is the oldest accepted version") {
  tls_client old{TLS1_1_VERSION};
  admit(old);
  CHECK_FALSE(shake_hands(old));
  CHECK(io.counters().tls_failed.get() == 1);
  tls_client good{TLS1_2_VERSION};
  enter(good);
}

TEST_CASE_FIXTURE(rig, "data arrives in both directions") {
  tls_client who;
  enter(who);
  std::array<char, 64> room{};
  std::size_t heard = 0;
  inside->async_read_some(asio::buffer(room),
                          [&](auto error, std::size_t size) {
                            REQUIRE_FALSE(error);
                            heard = size;
                          });
  run();
  CHECK(heard == 0);
  who.send("hello");
  run();
  CHECK(std::string(room.data(), heard) == "hello");
  // The socket coalesces small buffers into one TLS record, but not large ones.
  const std::string large(50'000, 'x');
  const std::vector<asio::const_buffer> pieces{
    asio::buffer("ab", 2), asio::const_buffer{}, asio::buffer("cd", 2),
    asio::buffer(large)};
  std::optional<std::size_t> written;
  asio::async_write(*inside, pieces, [&](auto error, std::size_t size) {
    REQUIRE_FALSE(error);
    written = size;
  });
  std::string all;
  for (int i = 0; i < 1000 && all.size() < large.size() + 4; ++i) {
    run();
    all += who.receive();
  }
  CHECK(written == large.size() + 4);
  CHECK(all == "abcd" + large);
}

TEST_CASE_FIXTURE(
  rig, "a read that is ready immediately still completes asynchronously") {
  tls_client who;
  enter(who);
  who.send("hello");
  std::array<char, 64> room{};
  std::size_t heard = 0;
  inside->async_read_some(asio::buffer(room),
                          [&](auto, std::size_t size) { heard = size; });
  CHECK(heard == 0);
  run();
  CHECK(heard == 5);
}

TEST_CASE_FIXTURE(
  rig, "closing one connection cancels its operations and no others") {
  tls_client who;
  enter(who);
  std::array<char, 64> room{};
  boost::system::error_code why;
  inside->async_read_some(asio::buffer(room),
                          [&](auto error, std::size_t) { why = error; });
  inside->cut();
  run();
  CHECK(why == asio::error::operation_aborted);
  inside->async_write_some(asio::buffer("x", 1),
                           [&](auto error, std::size_t) { why = error; });
  why = {};
  run();
  CHECK(why == asio::error::operation_aborted);
  CHECK(who.cut());
}

TEST_CASE_FIXTURE(rig, "closing the output sends a TLS close_notify") {
  tls_client who;
  enter(who);
  inside->end_output();
  CHECK(who.dismissed());
}

TEST_CASE_FIXTURE(rig, "a client that sends nothing is closed in time") {
  tls_client silent;
  admit(silent);
  CHECK(gauge.open() == 1);
  io.wheel().advance(timeout_ms - timer_wheel::step_ms);
  CHECK_FALSE(silent.cut());
  io.wheel().advance(timeout_ms + timer_wheel::step_ms);
  run();
  CHECK(silent.cut());
  CHECK(gauge.open() == 0);
  CHECK(acceptor.waiting() == 0);
}

TEST_CASE_FIXTURE(rig, "a client that does not speak TLS is closed") {
  int ends[2] = {};
  REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
  tcp_socket plain{io.context()};
  plain.assign(asio::ip::tcp::v4(), ends[1]);
  REQUIRE(gauge.enter(10));
  acceptor.take(std::move(plain), connection_slot{gauge});
  REQUIRE(::write(ends[0], "GET / HTTP/1.1\r\n\r\n", 18) == 18);
  run();
  CHECK(acceptor.waiting() == 0);
  CHECK(io.counters().tls_failed.get() == 1);
  ::close(ends[0]);
}

TEST_CASE_FIXTURE(rig, "silent clients do not prevent others from connecting") {
  std::deque<tls_client> silent;
  for (std::size_t i = 0; i < limits::tls_handshakes_max; ++i)
    admit(silent.emplace_back());
  CHECK(acceptor.waiting() == limits::tls_handshakes_max);
  tls_client proper;
  enter(proper);
  CHECK(silent.front().cut());
  CHECK_FALSE(silent.back().cut());
}

} // namespace tls_test
