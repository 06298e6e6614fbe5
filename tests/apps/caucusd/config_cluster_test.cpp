// Tests the cluster options of a node, and which combinations are valid.
#include "apps/caucusd/config/config_checks.hpp"
#include "tests/apps/caucusd/config_rig.hpp"

#include <doctest/doctest.h>

namespace config_cluster_test {

using namespace caucus::node;
using caucus::test::flags;
using caucus::test::parse_flags;
using caucus::test::rejected;

namespace {

/// The options of a node that searches for its cluster on loopback.
flags on_loopback() {
  return {{"cluster-listen", "127.0.0.1:9000"}};
}

cluster_config accepted(const flags& options) {
  const auto result = parse_flags(options);
  CAPTURE(result.rejected);
  REQUIRE(result.got);
  return result.got->cluster;
}

void give_tls(flags& options) {
  options["tls-ca"] = "ca.pem";
  options["tls-cert"] = "cert.pem";
  options["tls-key"] = "key.pem";
}

} // namespace

TEST_CASE(
  "a node without cluster options creates a cluster and searches for none") {
  const auto got = accepted({});
  CHECK_FALSE(got.listen);
  CHECK_FALSE(got.multicast);
}

TEST_CASE("options that need a cluster are refused without one") {
  const auto with = [](auto change) {
    flags options;
    change(options);
    return rejected(options);
  };
  CHECK(with([](auto& o) { o["bootstrap-expect"] = "3"; })
        == "bootstrap-expect");
  CHECK(with([](auto& o) { o["discovery-seed"] = "a:1"; }) == "discovery-seed");
  CHECK(with([](auto& o) { o["discovery-dns"] = "a:1"; }) == "discovery-dns");
  CHECK(with([](auto& o) { o["discovery-multicast"] = "off"; })
        == "discovery-multicast");
  CHECK(with([](auto& o) { o["cluster-advertise"] = "a:1"; })
        == "cluster-advertise");
}

TEST_CASE("on loopback, a node uses multicast by default") {
  auto options = on_loopback();
  auto got = accepted(options);
  CHECK(got.multicast);
  CHECK(got.advertise == "127.0.0.1:9000");
  CHECK(got.bootstrap_expect == 0);
  options["discovery-multicast"] = "239.1.2.3:77";
  got = accepted(options);
  CHECK(got.multicast == caucus::host_port{"239.1.2.3", 77});
  options = on_loopback();
  options["discovery-seed"] = "127.0.0.1:9001,[::1]:9002";
  got = accepted(options);
  CHECK_FALSE(got.multicast);
  CHECK(got.seeds.size() == 2);
  options = on_loopback();
  options["discovery-dns"] = "nodes.example:9000";
  CHECK(accepted(options).dns == caucus::host_port{"nodes.example", 9000});
}

TEST_CASE("only a new node must be able to create or find a cluster") {
  auto options = on_loopback();
  options["discovery-multicast"] = "off";
  CHECK_FALSE(validate_new_node(accepted(options)));
  options["bootstrap-expect"] = "3";
  CHECK(validate_new_node(accepted(options)));
  options.erase("bootstrap-expect");
  options["discovery-seed"] = "a:1";
  CHECK(validate_new_node(accepted(options)));
  CHECK(validate_new_node(accepted({})));
}

TEST_CASE("links without TLS are allowed on loopback only") {
  for (const auto* where :
       {"10.0.0.1:9000", "[fe80::1]:9000", "node-1:9000", "0.0.0.0:9000"}) {
    CAPTURE(where);
    auto options = on_loopback();
    options["cluster-listen"] = where;
    options["cluster-advertise"] = "10.0.0.1:9000";
    options["bootstrap-expect"] = "3";
    CHECK(rejected(options) == "cluster-listen");
    give_tls(options);
    CHECK(accepted(options).tls_key == "key.pem");
  }
  for (const auto* where :
       {"127.0.0.1:1", "127.9.9.9:1", "[::1]:1", "localhost:1"}) {
    CAPTURE(where);
    auto options = on_loopback();
    options["cluster-listen"] = where;
    CHECK(rejected(options).empty());
  }
}

TEST_CASE("TLS needs all three files") {
  auto options = on_loopback();
  options["tls-ca"] = "ca.pem";
  CHECK(rejected(options) == "tls-cert");
  options["tls-cert"] = "cert.pem";
  CHECK(rejected(options) == "tls-key");
  options["tls-ca"].clear();
  CHECK(rejected(options) == "tls-ca");
}

TEST_CASE("a secret opens the cluster's port, with multicast everywhere") {
  flags options;
  options["cluster-secret-file"] = "secret";
  const auto got = accepted(options);
  CHECK(got.listen.value().port == 7600);
  CHECK(got.advertise == "");
  CHECK(got.multicast);
  CHECK(got.interface == "");
  options["discovery-dns"] = "nodes.example:9000";
  CHECK(accepted(options).listen.value().port == 9000);
  options["cluster-advertise"] = "node-1.example:9001";
  CHECK(accepted(options).listen.value().port == 9001);
}

TEST_CASE("multicast uses only the interface that accepts links") {
  flags options;
  give_tls(options);
  const auto of = [&options](const char* listen) {
    options["cluster-listen"] = listen;
    return accepted(options).interface;
  };
  CHECK(of("10.0.0.1:9000") == "10.0.0.1");
  CHECK(of("0.0.0.0:9000") == "");
  CHECK(of("localhost:9000") == "127.0.0.1");
  CHECK(of("[::1]:9000") == "127.0.0.1");
}

TEST_CASE("an error for an invalid address names the option") {
  const auto with = [](auto change) {
    auto options = on_loopback();
    change(options);
    return rejected(options);
  };
  CHECK(with([](auto& o) { o["cluster-listen"] = "nowhere"; })
        == "cluster-listen");
  CHECK(with([](auto& o) { o["cluster-listen"] = "127.0.0.1:0"; })
        == "cluster-listen");
  CHECK(with([](auto& o) { o["cluster-advertise"] = "x"; })
        == "cluster-advertise");
  CHECK(
    with([](auto& o) { o["cluster-advertise"] = std::string(300, 'x') + ":1"; })
    == "cluster-advertise");
  CHECK(with([](auto& o) { o["client-url"] = "ftp://x"; }) == "client-url");
  CHECK(with([](auto& o) { o["cluster-name"] = "two words"; })
        == "cluster-name");
  CHECK(with([](auto& o) { o["discovery-seed"] = "a:1,b"; })
        == "discovery-seed");
  CHECK(with([](auto& o) { o["discovery-dns"] = "name"; }) == "discovery-dns");
  CHECK(with([](auto& o) { o["discovery-multicast"] = "on"; })
        == "discovery-multicast");
  CHECK(with([](auto& o) { o["discovery-multicast"] = "10.0.0.1:7"; })
        == "discovery-multicast");
}

} // namespace config_cluster_test
