// Tests when a node fetches the keys of an external JWT issuer.
#include "actors/accounts/sso/jwks_fetcher.hpp"
#include "auth/issuer.hpp"
#include "model/limits/outbound.hpp"
#include "model/limits/sso.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

namespace jwks_fetcher_test {

using namespace caucus;

namespace {

const std::string url = "https://id.example/keys";
/// The public key from RFC 7515, appendix A.3.
const std::string one_key
  = R"({"keys":[{"kty":"EC","crv":"P-256",)"
    R"("x":"f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",)"
    R"("y":"x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"}]})";

struct held_sender : outbound::sender {
  void send(outbound::request, outbound::on_response done) override {
    fetches.push_back(std::move(done));
  }
  std::vector<outbound::on_response> fetches;
};

/// Starts with the first fetch in flight.
struct fixture : test::deterministic {
  fixture() { configure_url(url); }
  ~fixture() { sender->fetches.clear(); }

  void configure_url(const std::string& jwks_url) {
    issuers->set({auth::issuer{"idp", "", "sub", {}, {}, jwks_url}});
    caf::anon_send(fetcher, caf::update_atom_v);
    run();
  }

  void respond(int status, const std::string& text) {
    sender->fetches.back()({.status = status, .text = text});
    run();
  }

  void present_unknown_keys(std::size_t count) {
    keep(system().spawn([this, count](caf::event_based_actor* self) {
      for (std::size_t i = 0; i < count; ++i)
        caucus::ask(self, fetcher, fetch_jwks{url})
          .then([this](const caf::expected<void>& fetched) {
            ++(fetched ? refreshed : failed);
            if (!fetched)
              last_error = fetched.error();
          });
    }));
  }

  std::size_t key_count() const { return issuers->get()->at(0).keys.size(); }

  std::shared_ptr<auth::issuer_registry> issuers
    = std::make_shared<auth::issuer_registry>();
  std::shared_ptr<held_sender> sender = std::make_shared<held_sender>();
  jwks_fetcher_actor fetcher = keep(spawn_jwks_fetcher(
    system(), {std::make_shared<node_services>(), issuers, sender}));
  std::size_t refreshed = 0;
  std::size_t failed = 0;
  caf::error last_error;
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "unknown keys share one later fetch of the JWK set") {
  present_unknown_keys(100);
  respond(200, one_key);
  CHECK(refreshed == 0); // the first fetch started before the tokens arrived
  present_unknown_keys(limits::jwks_waiting_max);
  CHECK(failed == 100);
  CHECK(sender->fetches.size() == 1);
  advance(limits::oidc_fetch_pause);
  respond(200, one_key);
  CHECK(refreshed == limits::jwks_waiting_max);
  CHECK(sender->fetches.size() == 2);
}

TEST_CASE_FIXTURE(fixture,
                  "cached keys outlast an outage, but not their removal") {
  respond(200, one_key);
  configure_url(url);
  advance(limits::jwks_age_max);
  REQUIRE(sender->fetches.size() == 2);
  present_unknown_keys(1);
  respond(502, "");
  CHECK(failed == 1);
  CHECK(to_errc(last_error) == errc::unavailable);
  CHECK(caucus::text_of(last_error).find("502") != std::string::npos);
  advance(limits::failure_recheck);
  respond(200, "<html>");
  CHECK(key_count() == 1);
  advance(limits::failure_recheck);
  respond(200, R"({"keys":[]})");
  CHECK(key_count() == 0);
}

TEST_CASE_FIXTURE(fixture, "a JWKS URL has no effect after its removal") {
  configure_url("");
  respond(200, one_key);
  CHECK(key_count() == 0);
  advance(2 * limits::jwks_age_max);
  CHECK(sender->fetches.size() == 1);
  configure_url(url);
  respond(200, one_key);
  CHECK(key_count() == 1);
}

} // namespace jwks_fetcher_test
