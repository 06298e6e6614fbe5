// Sends an operator's requests to a node. The functions throw `wrong_options`
// or std::runtime_error, with a text for the user.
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

/// Longest wait for an answer. The node itself times out 5 s earlier.
inline constexpr std::chrono::seconds admin_request_time
  = limits::admin_timeout + std::chrono::seconds{5};
/// How long we retry while the cluster has no leading controller.
inline constexpr std::chrono::seconds admin_retry_time{20};

/// The node cannot be reached, or its cluster does not answer.
struct unanswered_request : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The node has answered with a status from 400 to 499.
struct refused_request : std::runtime_error {
  explicit refused_request(const http_reply& reply)
    : runtime_error(reply.problem()), body(reply.body) {}

  std::string body;
};

/// Signs with the secret in the data folder of a node.
[[nodiscard]] auth::token_authority authority_of(const std::string& data);

/// Whether the node of this folder runs, but has no key of tokens. It waits for
/// its cluster then, and says so to anybody.
[[nodiscard]] bool runs_without_key(const std::string& data);

/// An operator's token.
[[nodiscard]] std::string make_token(const std::string& data,
                                     std::chrono::minutes life);

/// The node to ask: `url`, or else the node that runs with the folder `data`,
/// or else the default port of this machine.
target node_to_ask(const admin_options& options);

/// Sends a request to a node of the cluster and returns the answer. A 503 means
/// that the node has done nothing, so this retries it for up to `retry_time`.
/// After a 504 it retries only requests that do no harm the second time.
/// Each try gets `answer_time`, but none goes on after `deadline`.
std::string ask(const admin_options& options, std::string_view method,
                const std::string& path, const nlohmann::json& body,
                std::chrono::seconds answer_time = admin_request_time,
                std::chrono::seconds retry_time = admin_retry_time,
                http_client::clock::time_point deadline
                = http_client::clock::time_point::max());

/// The same without a body.
std::string ask(const admin_options& options, std::string_view method,
                const std::string& path);

} // namespace caucus::cli
