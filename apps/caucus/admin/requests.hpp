// Sends admin API requests to a node. The functions throw `wrong_options` or
// std::runtime_error with a user-facing message.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/http_client.hpp"
#include "auth/token.hpp"
#include "model/limits.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <stdexcept>
#include <string>
#include <string_view>

namespace caucus::cli {

/// Request timeout. The node itself times out 5 s earlier.
inline constexpr std::chrono::seconds admin_request_time
  = limits::admin_timeout + std::chrono::seconds{5};
/// How long to retry while the control group (the Raft group for cluster
/// metadata) has no leader.
inline constexpr std::chrono::seconds admin_retry_time{20};

/// The node is unreachable, or its cluster does not respond.
struct no_response_error : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The node returned a 4xx status.
struct rejected_request : std::runtime_error {
  explicit rejected_request(const http_reply& reply)
    : runtime_error(reply.problem()), body(reply.body) {}

  std::string body;
};

/// Loads the signing key from a node's data directory.
[[nodiscard]] auth::token_authority authority_of(const std::string& data);

/// Whether the node is running but has no signing key yet. Such a node is
/// waiting to join its cluster, and reports its status without authentication.
[[nodiscard]] bool runs_without_key(const std::string& data);

/// Issues an admin token.
[[nodiscard]] std::string make_token(const std::string& data,
                                     std::chrono::minutes life);

/// Returns the admin API path of `options.user`.
[[nodiscard]] std::string user_path(const admin_options& options);

/// Selects the target: `url` if set, else the node that uses the data directory
/// `data`, else the default port on this machine.
target node_to_ask(const admin_options& options);

/// Sends a request and returns the response body. A 503 means that the request
/// had no effect, so it is retried for up to `retry_time`. After a 504, only
/// idempotent requests are retried. Each attempt times out after
/// `response_timeout`, or at `deadline` if that is earlier.
std::string ask(const admin_options& options, std::string_view method,
                const std::string& path, const nlohmann::json& body,
                std::chrono::seconds response_timeout = admin_request_time,
                std::chrono::seconds retry_time = admin_retry_time,
                http_client::clock::time_point deadline
                = http_client::clock::time_point::max());

/// Sends a request without a body.
std::string ask(const admin_options& options, std::string_view method,
                const std::string& path);

/// Sends a series of requests on one connection, which saves the TCP and TLS
/// handshakes of each. Use it only for idempotent requests: libcurl repeats a
/// request if a reused connection closes before the response.
class admin_connection {
public:
  /// `options` must outlive the connection.
  explicit admin_connection(const admin_options& options);

  /// Both overloads behave like the free function `ask`.
  std::string ask(std::string_view method, const std::string& path,
                  const nlohmann::json& body,
                  std::chrono::seconds response_timeout = admin_request_time,
                  std::chrono::seconds retry_time = admin_retry_time,
                  http_client::clock::time_point deadline
                  = http_client::clock::time_point::max());
  std::string ask(std::string_view method, const std::string& path);

private:
  const admin_options& options_;
  http_client node_;
};

} // namespace caucus::cli
