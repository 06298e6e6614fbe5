// Tests the limit on connections that have not completed the TLS handshake.
#include "actors/runtime/transport/pending_handshakes.hpp"

#include <doctest/doctest.h>
#include <sys/socket.h>

#include <array>
#include <unistd.h>

namespace caucus::test::pending_handshakes_test {
namespace {

/// A socket pair, whose far end shows whether the connection was shut down.
class connection {
public:
  connection() {
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends_.data()) == 0);
  }
  ~connection() {
    ::close(ends_[0]);
    ::close(ends_[1]);
  }
  int here() const { return ends_[0]; }
  bool is_cut() const {
    char byte = 0;
    return ::recv(ends_[1], &byte, 1, MSG_DONTWAIT) == 0;
  }

private:
  std::array<int, 2> ends_{};
};

TEST_CASE("beyond the limit, the oldest handshake is closed") {
  pending_handshakes pending{2};
  std::array<connection, 4> all;
  pending.add(all[0].here());
  pending.add(all[1].here());
  CHECK_FALSE(all[0].is_cut());
  pending.add(all[2].here());
  CHECK(all[0].is_cut());
  CHECK_FALSE(all[1].is_cut());
  pending.add(all[3].here());
  CHECK(all[1].is_cut());
  CHECK_FALSE(all[2].is_cut());
  CHECK(pending.size() == 2);
}

TEST_CASE("a connection with a verified certificate is not closed") {
  pending_handshakes pending{1};
  std::array<connection, 3> all;
  pending.add(all[0].here());
  pending.done(all[0].here());
  pending.done(all[0].here()); // called again when the socket closes
  CHECK(pending.size() == 0);
  pending.add(all[1].here());
  pending.add(all[2].here());
  CHECK_FALSE(all[0].is_cut());
  CHECK(all[1].is_cut());
}

} // namespace
} // namespace caucus::test::pending_handshakes_test
