// Tests how `caucus admin` formats API responses for the terminal.
#include "apps/caucus/admin/responses.hpp"
#include "apps/caucus/http_client.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace responses_test {

using namespace caucus::cli;
using nlohmann::json;

namespace {

constexpr auto two_nodes = R"({"cluster":"c0ffee","cluster_version":2,
"controller":1,"unsettled":3,"new":[],"nodes":[
{"node":1,"state":"active","cluster_address":"10.0.0.1:9000",
 "client_url":"http://a:8080","since":5,"up":true,"connections":7,
 "leaders":33,"replicas":65,"placed":64,"lag":2,
 "round_trip_us":612400,"sync_us":840,
 "versions":{"lowest":1,"highest":2}},
{"node":12,"state":"draining","cluster_address":"10.0.0.2:9000",
 "client_url":"http://b:8080","since":5,"up":false,"connections":0,
 "leaders":0,"replicas":3,"placed":1,"lag":0}]})";

} // namespace

TEST_CASE("the table has headings and a line for each node") {
  CHECK(table_of_nodes(json::parse(two_nodes))
        == "cluster c0ffee, version 2, controller on node 1\n"
           "NODE  STATE     LINK  LEADS  REPLICAS  LAG  CLIENTS  RTT    SYNC   "
           "VERSIONS  "
           "URL            CLUSTER ADDRESS\n"
           "1     active    up    33     65/64     2    7        612ms  0.8ms  "
           "1-2       "
           "http://a:8080  10.0.0.1:9000\n"
           "12    draining  down  0      3/1       0    0        -      -      "
           "?         "
           "http://b:8080  10.0.0.2:9000\n");
}

TEST_CASE("the status has one problem per line") {
  const auto status = json::parse(
    R"({"health":"warning","problems":["a","b"],"summary":"works"})");
  CHECK(lines_of_health(status) == "WARNING: a\n  b\n  the cluster works\n");
}

TEST_CASE("the status shows the progress of jobs and purges") {
  auto all = json::parse(two_nodes);
  all["jobs"] = json::parse(
    R"([{"shard":7,"kind":"conv.delete","done":2000,"total":5000,"waiting":1}])");
  all["nodes"][1]["purging"] = 3;
  CHECK(table_of_nodes(all).ends_with(
    "\nSHARD  JOB          DONE       QUEUED JOBS\n"
    "7      conv.delete  2000/5000  1\n"
    "node 12 has yet to purge 3 shards\n"));
}

TEST_CASE("a purge is complete only if every node is done in every shard") {
  auto response
    = json::parse(R"({"nodes":[{"node":1,"state":"done"}],"missing":[]})");
  CHECK(exit_code_of_purge(response) == 0);
  response["nodes"][0]["state"] = "away";
  CHECK(exit_code_of_purge(response) == 3);
  response["missing"].push_back(5);
  CHECK(exit_code_of_purge(response) == 1);
  response = json::parse(
    R"({"nodes":[{"node":1,"state":"failed","problem":"no room"}],"missing":[]})");
  CHECK(exit_code_of_purge(response) == 1);
  CHECK(lines_of_purge(response)
        == "node 1: failed, and will retry: no room\n"
           "INCOMPLETE: deleted data is left\n");
}

TEST_CASE("a node is drained when it has, leads and is assigned no group") {
  auto node = json::parse(two_nodes)["nodes"][1];
  CHECK_FALSE(drained(node));
  CHECK(drain_line(node) == "node 12: 0 leaders, 0 clients, 3 replicas left");
  node["replicas"] = 0;
  // The node is not drained while replicas are still assigned to it.
  CHECK_FALSE(drained(node));
  node["placed"] = 0;
  node["connections"] = 1; // the CLI's own connection
  CHECK(drained(node));
  node["leaders"] = 1;
  CHECK_FALSE(drained(node));
}

TEST_CASE("an invalid status is reported in one sentence") {
  for (const auto* text :
       {"", "[]", "null", "{}", "<html>", R"({"cluster":7})",
        R"({"cluster":"a","cluster_version":1,"controller":0,"unsettled":0})",
        R"({"cluster":"a","cluster_version":1,"controller":0,"unsettled":0,
            "nodes":[{}]})"})
    CHECK_THROWS_AS((void)table_of_nodes(json::parse(text)), json::exception);
}

TEST_CASE("a refusal shows the node's text or the HTTP status") {
  const http_reply rejection{
    409, R"({"status":409,"code":"conflict","detail":"drain it first"})"};
  CHECK(rejection.problem() == "drain it first (conflict)");
  for (const auto* text : {"", "no", "{}", "[]", R"({"code":7,"detail":"x"})"})
    CHECK(http_reply{502, text}.problem()
          == "the node returned HTTP status 502");
}

TEST_CASE("a webhook's line has its delay and its last error") {
  const auto* text = R"({"webhooks":[
    {"name":"crm","url":"https://a","caught_up":1000000},
    {"name":"log","url":"https://b","caught_up":400000,"error":"HTTP 500"},
    {"name":"new","url":"https://c","caught_up":999000,"error":"HTTP 404"}]})";
  CHECK(lines_of_webhooks(json::parse(text), 1'001'000)
        == "crm  https://a  up to date\n"
           "log  https://b  601 s behind  HTTP 500\n"
           "new  https://c  2 s behind  HTTP 404\n");
  CHECK(lines_of_webhooks(json::parse(R"({"webhooks":[]})"), 1).empty());
  CHECK_THROWS_AS((void)lines_of_webhooks(json::object(), 1), json::exception);
}

} // namespace responses_test
