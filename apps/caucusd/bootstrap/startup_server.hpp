// Answers on the client port while the node has no cluster.
#pragma once

#include "net/http/http_service.hpp"
#include "net/session/session_events.hpp"
#include "net/socket/server.hpp"
#include "support/synchronized.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::node {

/// `/healthz` answers 200. `/readyz` and the API answer 503 and what the node
/// waits for. They need no token, because the node has no key to check one yet.
class startup_server : net::http_service {
public:
  explicit startup_server(net::server_options options)
    : server_(std::move(options), *this, [](std::string_view) {
        return std::optional<net::static_file>{};
      }) {}

  /// Serves the port of `owner` until the destructor. `owner` must not start in
  /// the meantime. Returns one line for people if it fails.
  [[nodiscard]] std::string open(net::server& owner) {
    auto error = server_.bind(&owner).error_or("");
    if (error.empty())
      server_.start({server_.io_threads(), std::make_shared<no_sessions>()});
    return error;
  }

  void set_status(std::string status) { status_.set(std::move(status)); }

private:
  struct no_sessions : net::session_acceptor {
    std::shared_ptr<net::session_events> accept() override { return nullptr; }
  };

  void run(std::shared_ptr<const http_ops::call>, on_response done) override {
    done(net::http_error(errc::unavailable, status_.get()));
  }
  void post_to_hook(net::hook_request, on_response done) override {
    run(nullptr, std::move(done));
  }
  void read_metrics(std::string_view, on_response done) override {
    run(nullptr, std::move(done));
  }
  bool ready() const noexcept override { return false; }
  std::string limitation() const override { return status_.get(); }

  synchronized<std::string> status_{"looking for other nodes"};
  net::server server_; // last: its threads use the rest
};

} // namespace caucus::node
