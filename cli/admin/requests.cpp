// Sends an operator's requests to a node.
#include "cli/admin/requests.hpp"

#include "cli/commands.hpp"
#include "node/clock.hpp"
#include "node/data_folder/address_file.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <stdexcept>
#include <thread>

namespace caucus::cli {

using nlohmann::json;
using std::chrono::seconds;
using std::chrono::steady_clock;

auth::token_authority authority_of(const std::string& data) {
  if (data.empty())
    throw wrong_options{"give --data, the data folder of a node; with the "
                        "Debian package, use sudo"};
  const auto secret
    = auth::load_secret(std::filesystem::path{data} / "token.key");
  if (!secret.error.empty())
    throw std::runtime_error{secret.error};
  return auth::token_authority{secret.bytes};
}

std::string make_token(const std::string& data, std::chrono::minutes life) {
  const auto now = node::now_ms();
  return authority_of(data).issue_admin(now + in_ms(life), now);
}

target node_to_ask(const admin_options& options) {
  if (options.data.empty() && options.token.empty())
    throw wrong_options{
      "give --data, the data folder of a node, or --token, "
      "or set CAUCUS_ADMIN_TOKEN; with the Debian package, use sudo"};
  if (options.url.empty() && !options.data.empty()) {
    const auto found = node::find_address(options.data);
    auto where = parse_url(found.url);
    if (!where)
      throw std::runtime_error{
        found.error
        + ": start it, or give the address of another node with --url"};
    where->own = true;
    return *where;
  }
  const auto where
    = parse_url(options.url.empty() ? "http://127.0.0.1:8080" : options.url);
  if (!where)
    throw wrong_options{"--url must be http://HOST:PORT or https://HOST:PORT"};
  if (!options.allow_remote && is_exposed(*where))
    throw wrong_options{"the token would be sent over the network unencrypted; "
                        "use https://, or allow it with --allow-remote"};
  return *where;
}

std::string ask(const admin_options& options, std::string_view method,
                const std::string& path, const json& body, seconds answer_time,
                seconds retry_time) {
  const auto where = node_to_ask(options);
  const auto until = steady_clock::now() + retry_time;
  for (;;) {
    const auto token
      = options.data.empty()
          ? options.token
          : make_token(options.data, limits::admin_token_default);
    http_client node{where, steady_clock::now() + answer_time, token,
                     options.ca_file};
    auto reply
      = node.send(method, path, body.is_null() ? std::string{} : body.dump());
    if (reply.status == 200)
      return std::move(reply.body);
    if (reply.status == 401) // nobody logs in with a password here
      throw std::runtime_error{
        "the node refuses this token: it belongs to another cluster, or it has "
        "expired. Check --url and --data"};
    if (reply.status != 503 || steady_clock::now() + limits::admin_poll > until)
      throw std::runtime_error{reply.problem()};
    std::this_thread::sleep_for(limits::admin_poll);
  }
}

std::string ask(const admin_options& options, std::string_view method,
                const std::string& path) {
  return ask(options, method, path, json{});
}

} // namespace caucus::cli
