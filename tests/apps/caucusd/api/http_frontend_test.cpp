// Tests apps/caucusd/api/http_frontend.hpp.
#include "actors/messages/type_ids.hpp"
#include "apps/caucusd/api/http_frontend.hpp"
#include "auth/key_registry.hpp"
#include "model/limits.hpp"
#include "net/http/http_router.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace http_frontend_test {

using namespace caucus;
using net::http_method;
using nlohmann::json;

namespace {

constexpr unix_ms now = 1'800'000'000'000;

/// The fake controller's response, and the calls that it has received.
struct controller_script {
  std::vector<admin_call> asked;
  admin_response response;
  caf::error rejection;
  bool silent = false; // never answers
};

struct fake_controller_state {
  static inline const char* name = "fake_controller";
  fake_controller_state(controller_actor::pointer self,
                        std::shared_ptr<controller_script> script)
    : self_(self), script_(std::move(script)) {}
  controller_actor::behavior_type make_behavior() {
    return {
      [](const cluster_map&) {},
      [](const node_report&) {},
      [](const cluster::activity_sample&) {},
      [](const store_token_keys&) {},
      [this](const admin_call& call) -> caf::result<admin_response> {
        script_->asked.push_back(call);
        if (script_->silent) {
          promise_ = self_->make_response_promise<admin_response>();
          return promise_;
        }
        if (script_->rejection)
          return script_->rejection;
        return script_->response;
      },
      [](const join_request&) -> caf::result<join_response> {
        return caf::make_error(errc::unavailable, std::string{});
      },
      [](const link_changed&) {},
      [](const node_jobs&) {},
      [](caf::tick_atom) {},
    };
  }

private:
  controller_actor::pointer self_;
  std::shared_ptr<controller_script> script_;
  caf::typed_response_promise<admin_response> promise_;
};
using fake_controller = controller_actor::stateful_impl<fake_controller_state>;

struct api_response {
  errc error = errc::none;
  std::string text{};
  std::string json{};
};

class frontend_node : public test::deterministic {
public:
  frontend_node() {
    services->actors.node = node_id{1};
    services->now = [] { return now; };
    services->actors.controller = spawn<fake_controller>(script);
    frontend.open(
      {.services = services,
       .accounts = {},
       .tokens = tokens,
       .metrics = [] { return std::string{"up 1\n"}; },
       .push_key = [] { return std::string{}; },
       .settings = std::make_shared<node::node_settings>(
         node::node_settings::machine{}, node::given_settings{}, cluster_map{}),
       .system = &system()});
  }

  ~frontend_node() {
    frontend.close();
    services->actors.clear();
  }

  /// Starts a request without running the actors. The response arrives in
  /// `last`.
  std::optional<api_response> begin(const std::string& path,
                                    http_method method = http_method::get,
                                    std::string_view body = {}) {
    const auto target = "/api/v1/" + path;
    const auto authorization = "Bearer " + token;
    net::http_request request;
    request.method = method;
    request.target = target;
    request.authorization = authorization;
    request.body = body;
    last.reset();
    net::http_router{frontend, {}}.route(request, [this](const auto& response) {
      REQUIRE_FALSE(last);
      last = read_response(response);
    });
    return last;
  }

  std::optional<api_response>
  administrate(const std::string& path, http_method method = http_method::get,
               std::string_view body = {}) {
    begin("admin/" + path, method, body);
    run();
    return last;
  }

  static api_response read_response(const net::http_response& response) {
    if (response.status == 200)
      return {.json = response.body};
    const auto problem = json::parse(response.body);
    api_response parsed{.text = problem.at("detail")};
    REQUIRE(
      from_string(problem.at("code").get<std::string_view>(), parsed.error));
    return parsed;
  }

  std::optional<api_response> last;
  services_ptr services = std::make_shared<node_services>();
  std::shared_ptr<controller_script> script
    = std::make_shared<controller_script>();
  std::shared_ptr<const auth::token_authority> tokens
    = std::make_shared<auth::token_authority>(std::string(32, 'k'));
  std::string token = tokens->issue_admin(now + 5000, now);
  node::http_frontend frontend;
};

admin_response two_nodes() {
  admin_response response;
  response.cluster = cluster_id{0xfedcba9876543210};
  response.version = 12;
  response.format = {1, 64};
  response.controller = node_id{1};
  response.unsettled = 3;
  admin_node one;
  one.row = {node_id{1}, node_state::active, "10.0.0.1:9000", "http://a", 5};
  one.up = true;
  one.connections = 7;
  one.leaders = 33;
  one.replicas = 65;
  one.placed = 64;
  one.lag = 2;
  one.program = {1, 2, 64};
  response.nodes.push_back(one);
  admin_node two;
  two.row = {node_id{2}, node_state::draining, "bad \xff", "http://b", 6};
  response.nodes.push_back(two);
  return response;
}

} // namespace

TEST_CASE_FIXTURE(frontend_node, "the status shows a peer's problems") {
  script->response = two_nodes();
  auto& peer = script->response.nodes[1];
  peer.row.cluster_address = "b:1";
  peer.notices.emplace().problems.emplace_back().text = "pushes are rejected";
  const auto status = administrate("cluster").value().json;
  CHECK(status.find("pushes are rejected") != std::string::npos);
}

TEST_CASE_FIXTURE(frontend_node, "an operator gets a list of all nodes") {
  script->response = two_nodes();
  const auto response = administrate("cluster");
  REQUIRE(response);
  CHECK(response->error == errc::none);
  const auto found = json::parse(response->json);
  CHECK(found["cluster"] == "fedcba9876543210");
  CHECK(found["cluster_version"] == 1);
  CHECK(found["shards"] == 64);
  CHECK(found["map_version"] == 12);
  CHECK(found["controller"] == 1);
  CHECK(found["unsettled"] == 3);
  CHECK(found["nodes"][0]
        == json{{"node", 1},
                {"state", "active"},
                {"cluster_address", "10.0.0.1:9000"},
                {"client_url", "http://a"},
                {"since", 5},
                {"up", true},
                {"connections", 7},
                {"leaders", 33},
                {"replicas", 65},
                {"placed", 64},
                {"lag", 2},
                {"purging", 0},
                {"versions", {{"lowest", 1}, {"highest", 2}}}});
  CHECK(found["nodes"][1]["state"] == "draining");
  CHECK(found["nodes"][1]["up"] == false);
}

TEST_CASE_FIXTURE(frontend_node,
                  "each admin request reaches the controller with its node") {
  const std::pair<std::string, admin_op> table[]{{"drain", admin_op::drain},
                                                 {"undrain", admin_op::undrain},
                                                 {"remove", admin_op::remove}};
  for (const auto& [asked, heard] : table) {
    REQUIRE(administrate("nodes/4/" + asked, http_method::post));
    CHECK(script->asked.back().op == heard);
    CHECK(script->asked.back().node == node_id{4});
    CHECK_FALSE(script->asked.back().forwarded);
  }
}

TEST_CASE_FIXTURE(frontend_node,
                  "a new key is shown once, and the cluster gets its hash") {
  const auto* key = R"({"name":"billing","role":"admin","expires_s":86400})";
  const auto response = administrate("keys", http_method::post, key);
  REQUIRE(response);
  const auto& asked = script->asked.back();
  CHECK(asked.op == admin_op::add_key);
  CHECK(asked.key.name == "billing");
  CHECK(asked.key.role == user_role::admin);
  CHECK(asked.key.expires_ms == now + 86'400'000);
  const auto made = json::parse(response->json);
  const auto text = made["key"].get<std::string>();
  CHECK(asked.key.hash == auth::hash_of_key(text));
  CHECK(made
        == json{{"name", "billing"},
                {"role", "admin"},
                {"created", now},
                {"expires", now + 86'400'000},
                {"key", text}});
  script->rejection = caf::make_error(errc::conflict, std::string{"exists"});
  CHECK(administrate("keys", http_method::post, key)->json.empty());
}

TEST_CASE_FIXTURE(frontend_node, "an operator gets a list of the keys") {
  script->response.keys = {{"a", user_role::service, "secret", 5, 0, 0},
                           {"b", user_role::admin, "secret", 5, 6, 7}};
  for (const auto& response :
       {administrate("keys"), administrate("keys/c", http_method::del)}) {
    REQUIRE(response);
    CHECK(json::parse(response->json)
          == json{{"keys",
                   {{{"name", "a"}, {"role", "service"}, {"created", 5}},
                    {{"name", "b"},
                     {"role", "admin"},
                     {"created", 5},
                     {"expires", 6},
                     {"used", 7}}}}});
  }
  CHECK(script->asked[0].op == admin_op::list);
  CHECK(script->asked[1].op == admin_op::remove_key);
  CHECK(script->asked[1].key.name == "c");
}

TEST_CASE_FIXTURE(frontend_node, "an operator reads only the status until the "
                                 "node knows which signing keys were revoked") {
  services->settings.map_lease_end = 0;
  CHECK(administrate("nodes/1/drain", http_method::post).value().error
        == errc::unavailable);
  CHECK(script->asked.empty());
  CHECK(administrate("keys").value().error == errc::unavailable);
  CHECK(administrate("cluster").value().error == errc::none);
}

TEST_CASE_FIXTURE(frontend_node, "a refusal keeps its code and text") {
  script->rejection
    = caf::make_error(errc::conflict, std::string{"node 1 is the last one"});
  const auto response = administrate("nodes/1/drain", http_method::post);
  REQUIRE(response);
  CHECK(response->error == errc::conflict);
  CHECK(response->text == "node 1 is the last one");
}

TEST_CASE_FIXTURE(frontend_node, "a request to a silent controller times out") {
  script->silent = true;
  begin("admin/cluster");
  const auto& response = last;
  advance(limits::admin_timeout - std::chrono::milliseconds{1});
  CHECK_FALSE(response);
  advance(std::chrono::milliseconds{1});
  REQUIRE(response);
  CHECK(response->error == errc::timeout);
}

TEST_CASE_FIXTURE(frontend_node,
                  "a request gets an error if the controller ends") {
  script->silent = true;
  begin("admin/cluster");
  const auto& response = last;
  run();
  kill(services->actors.controller);
  REQUIRE(response);
  CHECK(response->error != errc::none);
}

TEST_CASE_FIXTURE(frontend_node, "a route is the URL of a reachable node") {
  auto nowhere = begin("route?user=ann");
  REQUIRE(nowhere);
  CHECK(nowhere->error == errc::unavailable);
  cluster_map map;
  map.version = 1;
  map.nodes = {{node_id{1}, node_state::active, "a:1", "http://a", 0},
               {node_id{2}, node_state::active, "b:1", "http://b", 0}};
  services->settings.map.put(map);
  const auto found = begin("route?user=ann");
  REQUIRE(found);
  CHECK(json::parse(found->json) == json{{"url", "http://a"}});
}

TEST_CASE_FIXTURE(frontend_node,
                  "only an operator's token gives access to admin requests") {
  token = tokens->issue_admin(now, now);
  CHECK(begin("admin/cluster")->error == errc::token_expired);
  token = "x";
  CHECK(begin("admin/cluster")->error == errc::bad_token);
  CHECK(begin("admin/keys", http_method::post, "{")->error == errc::bad_token);
}

TEST_CASE_FIXTURE(frontend_node, "reads from memory need no actor") {
  for (const auto* path :
       {"register", "nodes", "push/key", "admin/activity/hour"})
    CHECK(begin(path).value().error == errc::none);
}

TEST_CASE_FIXTURE(frontend_node, "a closed frontend refuses all requests") {
  frontend.close();
  CHECK(administrate("cluster")->error == errc::shutting_down);
  CHECK(begin("route?user=ann")->error == errc::shutting_down);
  CHECK_FALSE(frontend.ready());
}

} // namespace http_frontend_test
