// Tests which peers complete a TLS handshake that is authenticated by the
// cluster secret.
#include "actors/runtime/transport/cluster_secrets.hpp"
#include "actors/runtime/transport/tls_context.hpp"
#include "support/expected.hpp"
#include "support/file.hpp"
#include "support/freed_by.hpp"
#include "tests/fixtures/certificate_authority.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <fstream>
#include <memory>
#include <poll.h>
#include <string>

namespace caucus::test::cluster_secrets_test {
namespace {

const std::string old_secret = "q0Zt7c_Lw2VhN8xKfB-3mYdRu5JpEa9GsT1oXiC6kHw\n";
const std::string new_secret
  = "9f2c41d7e08b63a5c7194fe2b0d8356a4e71c9f03b5d82e6a1f74c0d93b62e58\r\n";

/// The TLS context of a node with these secrets, and with a certificate if `ca`
/// is set.
struct side {
  explicit side(const std::string& secrets,
                const certificate_authority* ca = nullptr) {
    if (ca != nullptr)
      files = {ca->path("ca.pem"), ca->path("n.pem"), ca->path("n.key")};
    std::ofstream{file} << secrets;
    if (!secrets.empty())
      files.secrets = std::make_shared<cluster_secrets>(file);
    context = load_tls(files).value();
    REQUIRE(context != nullptr);
  }

  expected<void> reload(const std::string& secrets) const {
    std::ofstream{file} << secrets;
    return files.secrets->load();
  }

  temp_dir dir;
  std::string file = (dir.path() / "secret").string();
  tls_files files;
  tls_context context;
};

/// A handshake over a socket pair.
struct handshake {
  handshake(const side& from, const side& to)
    : client(SSL_new(from.context.get())), server(SSL_new(to.context.get())) {
    int ends[2]{};
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends) == 0);
    client_socket = fd{ends[0]};
    server_socket = fd{ends[1]};
    SSL_set_fd(client.get(), ends[0]);
    SSL_set_fd(server.get(), ends[1]);
    for (int flight = 0; flight < 3; ++flight)
      finished_ends
        = (SSL_connect(client.get()) == 1) + (SSL_accept(server.get()) == 1);
    ERR_clear_error();
  }

  ~handshake() {
    cluster_secrets::forget(client.get());
    cluster_secrets::forget(server.get());
  }

  bool is_open() const {
    pollfd end{client_socket.raw(), 0, 0};
    return finished_ends == 2 && ::poll(&end, 1, 0) == 0;
  }

  fd client_socket, server_socket;
  std::unique_ptr<SSL, freed_by<&SSL_free>> client, server;
  int finished_ends = 0;
};

TEST_CASE("the same secret gives TLS 1.3 with a key exchange") {
  const side first{old_secret}, second{old_secret};
  const handshake made{first, second};
  CHECK(made.is_open());
  CHECK(SSL_version(made.client.get()) == TLS1_3_VERSION);
  CHECK(SSL_get_negotiated_group(made.client.get()) != NID_undef);
}

TEST_CASE("a node dials with its first secret, and accepts all of them") {
  const side both{old_secret + new_secret}, newer{new_secret};
  CHECK(handshake(newer, both).is_open());
  CHECK(handshake(both, newer).finished_ends == 0);
}

TEST_CASE("only a node with a CA accepts a certificate instead of the secret") {
  const certificate_authority ca;
  ca.issue("n");
  const side before{"", &ca}, between{new_secret, &ca}, after{new_secret};
  for (const auto* other : {&before, &between, &after}) {
    CHECK(handshake(between, *other).is_open());
    CHECK(handshake(*other, between).is_open());
  }
  CHECK(handshake(before, after).finished_ends == 0);
  CHECK(handshake(after, before).finished_ends == 0);
  const side outsider{old_secret};
  SSL_CTX_set_verify(outsider.context.get(), SSL_VERIFY_NONE, nullptr);
  CHECK_FALSE(handshake(outsider, between).is_open());
}

TEST_CASE("a removed secret ends its connections, and opens no new one") {
  const side ours{old_secret + new_secret}, thief{old_secret}, peer{new_secret};
  const handshake accepted{thief, ours}, dialled{ours, thief}, kept{peer, ours};
  REQUIRE(ours.reload(new_secret + old_secret).error_or("") == "");
  CHECK(accepted.is_open());
  CHECK(dialled.is_open());
  REQUIRE(ours.reload(new_secret).error_or("") == "");
  CHECK_FALSE(accepted.is_open());
  CHECK_FALSE(dialled.is_open());
  CHECK(kept.is_open());
  CHECK(handshake(thief, ours).finished_ends == 0);
}

TEST_CASE("a weak secret is refused, and the former one stays") {
  const side ours{old_secret}, peer{old_secret};
  const std::string weak_files[]{
    "",
    old_secret.substr(1),
    std::string(64, 'a'),
    "passwordpasswordpasswordpasswordpasswordpassword",
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789",
    "the quick brown fox jumps over the lazy dog and runs away",
    "correct-horse-battery-staple-is-our-cluster-secret",
    new_secret + "changeme"};
  for (const auto& text : weak_files) {
    CAPTURE(text);
    CHECK(ours.reload(text).error().ends_with("`caucus admin secret`"));
  }
  CHECK(handshake(ours, peer).is_open());
}

} // namespace
} // namespace caucus::test::cluster_secrets_test
