// Tests actors/cluster/link/remoting.hpp with peers that have no cluster
// certificate. Uses real sockets and CAF's own threads.
#include "actors/runtime/transport/middleman.hpp"
#include "tests/fixtures/cluster/gate_node.hpp"
#include "tests/fixtures/cluster/untrusted_peer.hpp"

#include <caf/io/middleman.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <doctest/doctest.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <future>
#include <poll.h>
#include <unistd.h>
#include <vector>

namespace caucus::test::remoting_test {
namespace {

/// Returns examples of what a client without TLS may send.
std::vector<std::string> plain_talk() {
  const auto hello = basp_header{1, 0, 1}.bytes() + '\0';
  const auto huge = basp_header{2, 1, 1'200'000'000, 0, 0, 1}.bytes();
  return {"GET / HTTP/1.1\r\n\r\n",
          hello,
          huge,
          std::string(100'000, '\xff'),
          std::string("\x16\x03\x01\x40\x00", 5) + std::string(20'000, '\x01'),
          std::string(4096, '\0')};
}

/// Whether the node sent at most a TLS alert, and so revealed nothing about its
/// version or its actors.
bool is_told_nothing(const std::string& heard) {
  return heard.empty() || (heard.front() == '\x15' && heard.size() < 64);
}

/// A node that uses TLS, and another one that may talk to it.
struct behind_tls {
  cluster_files files;
  gate_node node{on_loopback(files.node("n0"))};
  gate_node peer{on_loopback(files.node("n1"))};
};

TEST_CASE("a node with a certificate can connect") {
  behind_tls two;
  CHECK(two.peer.is_let_in(two.node.address()));
}

TEST_CASE("plain bytes on a TLS port get no answer and do no harm") {
  behind_tls two;
  for (const auto& bytes : plain_talk()) {
    const untrusted_peer who{two.node.port};
    who.send(bytes);
    ::shutdown(who.fd(), SHUT_WR);
    CHECK(is_told_nothing(who.heard()));
  }
  CHECK(two.peer.is_let_in(two.node.address()));
}

TEST_CASE("the TLS handshake fails without a certificate of the cluster") {
  behind_tls two;
  cluster_files others;
  const auto hello = basp_header{1, 0, 1}.bytes() + '\0';
  SUBCASE("no certificate") {
    untrusted_tls_peer who{two.node.port};
    who.send(hello);
    CHECK(who.heard() == "");
  }
  SUBCASE("a certificate of another cluster") {
    untrusted_tls_peer who{two.node.port, others.node("n1")};
    who.send(hello);
    CHECK(who.heard() == "");
  }
  SUBCASE("a certificate of the cluster: the handshake succeeds") {
    untrusted_tls_peer who{two.node.port, two.files.node("n2")};
    // The first byte starts the server handshake of BASP, CAF's protocol.
    CHECK(who.heard(32).front() == '\0');
  }
  CHECK(two.peer.is_let_in(two.node.address()));
}

TEST_CASE("nodes of different clusters cannot link") {
  behind_tls two;
  cluster_files others;
  gate_node other{on_loopback(others.node("n1"))};
  gate_node plain{on_loopback()};
  CHECK_FALSE(other.is_let_in(two.node.address()));
  CHECK_FALSE(plain.is_let_in(two.node.address()));
  CHECK_FALSE(two.peer.is_let_in(other.address()));
  CHECK_FALSE(two.peer.is_let_in(plain.address()));
  CHECK(two.peer.is_let_in(two.node.address()));
}

TEST_CASE(
  "failed handshakes of unauthenticated peers do not break cluster links") {
  behind_tls two;
  auto found = dial(two.peer.system, two.node.address());
  REQUIRE(found);
  const auto gate = *found;
  caf::scoped_actor self{two.peer.system};
  self->monitor(gate);
  for (int round = 0; round < 20; ++round) {
    for (const auto& bytes : plain_talk()) {
      const untrusted_peer who{two.node.port};
      who.send(bytes);
      ::shutdown(who.fd(), SHUT_WR);
      (void)who.heard(); // the node has closed the connection
    }
    auto responded = false;
    self->request(gate, std::chrono::seconds{5}, join_request{})
      .receive([&](const join_response&) { responded = true; },
               [](const caf::error&) {});
    REQUIRE(responded);
  }
  CHECK(self->mailbox().empty()); // the gate actor is still running
}

/// Adds a connection to the event loop of CAF's I/O thread and removes it
/// before the loop runs.
void come_and_go(caf::actor_system& system, int socket) {
  std::promise<void> gone;
  system.middleman().backend().post([&] {
    const auto one = plain_connection(system, socket);
    one->configure_read(caf::io::receive_policy::exactly(32));
    one->graceful_shutdown();
    gone.set_value();
  });
  gone.get_future().wait();
}

TEST_CASE("a connection that is given up immediately closes its socket") {
  gate_node node{on_loopback()};
  std::array<int, 2> sockets{};
  REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets.data()) == 0);
  come_and_go(node.system, sockets[0]);
  // Check that both directions are closed (POLLHUP). An end-of-file alone would
  // not prove that the socket was closed.
  pollfd end{sockets[1], 0, 0};
  CHECK(::poll(&end, 1, 10'000) == 1);
  CHECK((end.revents & POLLHUP) != 0);
  ::close(sockets[1]);
}

TEST_CASE("a heartbeat does not abort a slow handshake") {
  namespace mux = caf::io::network;
  cluster_files files;
  auto options = on_loopback();
  SUBCASE("without TLS") {}
  SUBCASE("with TLS") {
    options.tls = files.node("n0");
  }
  gate_node node{options};
  // The kernel accepts connections to this socket, and nothing ever responds.
  const fd silent{*mux::new_tcp_acceptor_impl(0, "127.0.0.1", true)};
  const auto port = std::to_string(*mux::local_port_of_fd(silent.raw()));
  const auto begin = std::chrono::steady_clock::now();
  CHECK_FALSE(dial(node.system, "127.0.0.1:" + port));
  // This is a lower bound, so a slow machine cannot fail the test.
  const bool has_waited
    = std::chrono::steady_clock::now() - begin >= limits::link_hello_timeout;
  CHECK(has_waited);
}

/// Acts as `peer` on a second connection, with heartbeats that prevent a
/// timeout. Returns whether the other end closes that connection.
bool is_closed_in_use(auto connection, gate_node& peer) {
  caf::byte_buffer id;
  REQUIRE(caf::binary_serializer{peer.system, id}.apply(peer.system.node()));
  connection.send(
    basp_header{1, 0, static_cast<std::uint32_t>(id.size())}.bytes()
    + std::string{reinterpret_cast<const char*>(id.data()), id.size()});
  for (int i = 0; i < 100; ++i) {
    connection.send(basp_header{6}.bytes());
    if (pollfd end{connection.fd(), POLLRDHUP, 0}; ::poll(&end, 1, 100) == 1)
      return true;
  }
  return false;
}

TEST_CASE("a node closes a connection on which it would never respond") {
  SUBCASE("without TLS") {
    gate_node node{on_loopback()};
    gate_node peer{on_loopback()};
    REQUIRE(node.is_let_in(peer.address()));
    CHECK(is_closed_in_use(untrusted_peer{node.port}, peer));
    CHECK(peer.is_let_in(node.address()));
  }
  SUBCASE("with TLS") {
    behind_tls two;
    REQUIRE(two.node.is_let_in(two.peer.address()));
    CHECK(is_closed_in_use(
      untrusted_tls_peer{two.node.port, two.files.node("n2")}, two.peer));
    CHECK(two.peer.is_let_in(two.node.address()));
  }
}

TEST_CASE("a join request fails without a timeout if its receiver is lost") {
  gate_node node{on_loopback()};
  gate_node peer{on_loopback()};
  const auto gate = node.system.spawn([](caf::event_based_actor* self) {
    return caf::behavior{[self](const join_request&) {
      self->quit();
      return caf::delegated<join_response>{};
    }};
  });
  const auto port
    = open_gate(node.system, caf::actor_cast<gate_actor>(gate), on_loopback());
  const auto response
    = ask_to_join(peer.system, "127.0.0.1:" + std::to_string(port.value()), {},
                  limits::join_timeout);
  REQUIRE_FALSE(response);
  CHECK(response.error().text.ends_with("the connection was lost"));
}

TEST_CASE("plaintext beyond loopback is refused before the port opens") {
  CHECK(validate_remoting(on_loopback()));
  CHECK(validate_remoting({"::1", 0, {}}));
  CHECK(validate_remoting({"localhost", 0, {}}));
  for (const auto* host : {"0.0.0.0", "::", "10.0.0.1", "chat-1.lan", ""})
    CHECK_FALSE(validate_remoting({host, 0, {}}));
  CHECK(validate_remoting({"0.0.0.0", 0, {"ca", "certificate", "key"}}));
  CHECK_FALSE(validate_remoting({"127.0.0.1", 0, {"ca", "certificate", ""}}));
  CHECK_FALSE(validate_remoting({"127.0.0.1", 0, {"", "certificate", "key"}}));
}

} // namespace
} // namespace caucus::test::remoting_test
