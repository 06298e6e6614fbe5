// Tests actors/runtime/transport/tls_context.hpp: the node detects unusable
// files when it starts, and its message names the file.
#include "tests/fixtures/cluster/gate_node.hpp"

#include <doctest/doctest.h>

namespace caucus::test::tls_context_test {
namespace {

bool says(const std::string& line, const std::string& text) {
  return line.find(text) != std::string::npos
         && line.find('\n') == std::string::npos;
}

TEST_CASE("valid files are loaded; an error names its file") {
  cluster_files ours;
  const auto good = ours.node("n0");
  CHECK(load_tls(good).value() != nullptr);
  auto bad = good;
  SUBCASE("no CA") {
    bad.ca = ours.path("none.pem");
    CHECK(says(load_tls(bad).error(), "none.pem: No such file"));
  }
  SUBCASE("no certificate") {
    bad.certificate = ours.path("none.pem");
    CHECK(says(load_tls(bad).error(), "none.pem: No such file"));
  }
  SUBCASE("random bytes as a key") {
    bad.key = ours.write("noise.key", "noise");
    CHECK(says(load_tls(bad).error(), "noise.key"));
  }
  SUBCASE("another node's key") {
    bad.key = ours.node("n1").key;
    CHECK(says(load_tls(bad).error(), "n1.key"));
  }
  SUBCASE("another cluster's certificate") {
    cluster_files theirs;
    bad = theirs.node("n1");
    bad.ca = good.ca;
    CHECK(says(load_tls(bad).error(), "other nodes would reject"));
  }
  SUBCASE("an expired certificate") {
    bad = ours.node("old", 0);
    CHECK(says(load_tls(bad).error(), "certificate has expired"));
  }
  CHECK_FALSE(load_tls(bad));
  CHECK(load_tls(good).value() != nullptr); // the failures changed nothing
}

TEST_CASE("a node with unusable TLS files reports it before its gate opens") {
  cluster_files ours;
  auto files = ours.node("n0");
  files.key = ours.node("n1").key;
  std::string error;
  try {
    gate_node node{on_loopback(files)};
  } catch (const std::runtime_error& e) {
    error = e.what();
  }
  CHECK(says(error, "TLS between nodes: cannot use the key in"));
}

} // namespace
} // namespace caucus::test::tls_context_test
