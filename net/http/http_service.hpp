// The interface through which HTTP requests reach the node. `net` parses and
// writes HTTP; the node does what a request asks for.
#pragma once

#include "net/http/account_requests.hpp"
#include "net/http/http_message.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::http_ops {
struct call;
}

namespace caucus::net {

class file_service;

/// Views that live as long as the program.
struct static_file {
  std::string_view content_type;
  std::string_view etag; // quotes included
  std::string_view bytes;
  std::string_view gzipped{}; // empty: the file has no such form
  bool is_immutable = false;  // its path changes with its bytes
};

/// Returns the file at a URL path (with a leading slash, without a query), or
/// nothing. Thread safe.
using static_files
  = std::function<std::optional<static_file>(std::string_view path)>;

/// Each request calls `done` exactly once, on any thread, even during shutdown.
class http_service {
public:
  virtual ~http_service() = default;

  using on_response = std::function<void(http_response)>;

  /// Checks the sender's token, and runs the operation. It may have a `mistake`
  /// only if it needs a privilege.
  virtual void run(std::shared_ptr<const http_ops::call> request,
                   on_response done)
    = 0;

  /// Answers `ok` once the message is stored.
  virtual void post_to_hook(hook_request /*request*/, on_response done) {
    done(http_error(errc::conv_not_found, {}));
  }

  /// Answers with all metrics in Prometheus' text format. `token` is that for
  /// the metrics, or one with `access::admin_keys`.
  virtual void read_metrics(std::string_view /*token*/, on_response done) {
    done(http_error(errc::bad_token, {}));
  }

  /// Logs a warning, unless the last one of this `event` had the same
  /// `subject`. `event` is a fixed name, and `text` is safe for the log. Thread
  /// safe, cheap.
  virtual void warn_once(std::string_view /*event*/,
                         std::string_view /*subject*/,
                         std::string_view /*text*/) {}

  /// Whether this node should get clients. Thread safe, cheap.
  [[nodiscard]] virtual bool ready() const noexcept = 0;

  /// Why the node is not ready, and what it cannot do at present, as one line
  /// for people. May be empty. Thread safe, cheap.
  [[nodiscard]] virtual std::string limitation() const { return {}; }

  /// Where the clients of the cluster's nodes connect, this node first. Thread
  /// safe.
  [[nodiscard]] virtual std::vector<std::string> client_urls() const {
    return {};
  }

  /// Null: this server has no files, or is stopping. Thread safe.
  [[nodiscard]] virtual std::shared_ptr<file_service> file_transfers() const {
    return {};
  }
};

} // namespace caucus::net
