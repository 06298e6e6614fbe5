// Sends HTTP requests to a node.
#pragma once

#include "apps/caucus/target.hpp"

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::cli {

struct http_reply {
  unsigned status = 0;
  std::string body;

  /// The error message and code from the response.
  [[nodiscard]] std::string problem() const;
};

/// One keep-alive connection. Not thread safe. Each call blocks until the
/// response or the deadline, and throws std::runtime_error on failure.
class http_client {
public:
  using clock = std::chrono::steady_clock;

  /// Connects with the first request, and never through a proxy. Each request
  /// carries `token` as `Bearer`, unless it is empty. `ca_file`: see
  /// make_client_tls.
  http_client(const target& where, clock::time_point deadline,
              std::string token = {}, const std::string& ca_file = {});
  ~http_client();
  http_client(const http_client&) = delete;
  http_client& operator=(const http_client&) = delete;

  /// `headers` are complete header lines. If there are none, a non-empty `body`
  /// is sent as JSON.
  [[nodiscard]] http_reply send(std::string_view method,
                                const std::string& path, std::string body,
                                const std::vector<std::string>& headers = {});
  [[nodiscard]] http_reply post(const std::string& path, std::string body) {
    return send("POST", path, std::move(body));
  }

  /// Returns a header of the last response, or an empty string.
  [[nodiscard]] std::string header(const char* name) const;

  void set_deadline(clock::time_point deadline);
  void set_token(std::string token);
  /// Makes the next request open a new connection.
  void disconnect();

private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

} // namespace caucus::cli
