// Sends an operator's requests to a node.
#include "apps/caucus/admin/requests.hpp"

#include "apps/caucus/commands.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/data_directory/address_file.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/health/stopped_node.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <thread>

namespace caucus::cli {

using nlohmann::json;
using std::chrono::seconds;
using std::chrono::steady_clock;

namespace {

/// Whether the request is idempotent. Retrying any other request could fail, or
/// lose a newly generated secret.
bool is_safe_to_repeat(std::string_view method, std::string_view path) {
  path = path.substr(0, path.find('?'));
  const auto verb = path.substr(path.rfind('/') + 1);
  return method == "GET"
         || (method == "POST"
             && (verb == "drain" || verb == "undrain" || verb == "finish"
                 || verb == "revoke" || verb == "retire" || verb == "rewind"
                 || verb == "link" || verb == "unlink"));
}

http_reply send_to_node(http_client& node, std::string_view method,
                        const std::string& path, const json& body) {
  try {
    return node.send(method, path,
                     body.is_null() ? std::string{} : body.dump());
  } catch (const std::runtime_error& why) {
    throw no_response_error{why.what()};
  }
}

} // namespace

auth::token_authority authority_of(const std::string& data) {
  if (data.empty())
    throw wrong_options{"pass a node's data directory with --data; with the "
                        "Debian package, use sudo"};
  return auth::token_authority{
    auth::load_secret(node::token_key_file(data)).value()};
}

bool runs_without_key(const std::string& data) {
  std::error_code unreadable;
  return !data.empty()
         && !std::filesystem::exists(node::token_key_file(data), unreadable)
         && node::find_address(data).has_value();
}

std::string make_token(const std::string& data, std::chrono::minutes life) {
  const auto now = node::now_ms();
  return authority_of(data).issue_admin(now + in_ms(life), now);
}

std::string user_path(const admin_options& options) {
  if (!valid_user_id(options.user))
    throw wrong_options{
      "a username must be 1 to 64 characters: letters, digits and ._@|+=~-"};
  return "/api/v1/admin/users/" + options.user;
}

target node_to_ask(const admin_options& options) {
  if (options.data.empty() && options.token.empty())
    throw wrong_options{
      "no credentials: pass --data (a node's data directory) or --token, or "
      "set CAUCUS_ADMIN_TOKEN; with the Debian package, use sudo"};
  if (options.url.empty() && !options.data.empty()) {
    const auto found = node::find_address(options.data);
    auto where = found ? parse_target(*found) : std::nullopt;
    if (!where)
      throw no_response_error{found.error_or("the node's URL is malformed")
                              + node::advise_on_stopped_node(options.data)};
    where->own = true;
    return *where;
  }
  const auto where
    = parse_target(options.url.empty() ? "http://127.0.0.1:8080" : options.url);
  if (!where)
    throw wrong_options{"--url must be http://HOST:PORT or https://HOST:PORT"};
  if (!options.allow_remote && is_exposed(*where))
    throw wrong_options{"the token would be sent over the network unencrypted; "
                        "use https://, or allow it with --allow-remote"};
  return *where;
}

admin_connection::admin_connection(const admin_options& options)
  : options_(options), node_(node_to_ask(options), {}, {}, options.ca_file) {}

std::string admin_connection::ask(std::string_view method,
                                  const std::string& path, const json& body,
                                  seconds response_timeout, seconds retry_time,
                                  steady_clock::time_point deadline) {
  const auto until = steady_clock::now() + retry_time;
  for (;;) {
    const bool has_no_key = runs_without_key(options_.data);
    node_.set_token(options_.data.empty() ? options_.token
                    : has_no_key
                      ? "none"
                      : make_token(options_.data, limits::admin_token_default));
    node_.set_deadline(
      std::min(steady_clock::now() + response_timeout, deadline));
    auto reply = send_to_node(node_, method, path, body);
    if (reply.status != 200)
      node_.disconnect(); // a load balancer may then choose another node
    if (reply.status == 200)
      return std::move(reply.body);
    if (reply.status == 401 && has_no_key) {
      // Retry with the node's signing key. `authority_of` throws if the node
      // still has not stored one.
      (void)authority_of(options_.data);
      continue;
    }
    if (reply.status == 401) // the CLI uses tokens, not passwords
      throw std::runtime_error{
        "the node rejected the token: it belongs to another cluster, or it has "
        "expired. Check --url and --data"};
    if (reply.status < 500)
      throw rejected_request{reply};
    const bool may_retry
      = reply.status == 503
        || (reply.status == 504 && is_safe_to_repeat(method, path));
    if (!may_retry || steady_clock::now() + limits::admin_poll > until)
      throw no_response_error{reply.problem()};
    std::this_thread::sleep_for(limits::admin_poll);
  }
}

std::string admin_connection::ask(std::string_view method,
                                  const std::string& path) {
  return ask(method, path, json{});
}

std::string ask(const admin_options& options, std::string_view method,
                const std::string& path, const json& body,
                seconds response_timeout, seconds retry_time,
                steady_clock::time_point deadline) {
  return admin_connection{options}.ask(method, path, body, response_timeout,
                                       retry_time, deadline);
}

std::string ask(const admin_options& options, std::string_view method,
                const std::string& path) {
  return ask(options, method, path, json{});
}

} // namespace caucus::cli
