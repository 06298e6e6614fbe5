// Serves the client port while the node is waiting for a cluster.
#pragma once

#include "model/limits/node.hpp"
#include "net/connection/connection_events.hpp"
#include "net/http/http_service.hpp"
#include "net/socket/server.hpp"
#include "support/expected.hpp"
#include "support/synchronized.hpp"

#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::node {

/// `/healthz` returns 200. `/readyz` and the API return 503 with the startup
/// status. Requests are not authenticated, because there is no signing key yet.
class startup_server : net::http_service {
public:
  explicit startup_server(net::server_options options)
    : server_(std::move(options), *this, [](std::string_view) {
        return std::optional<net::static_file>{};
      }) {}

  ~startup_server() { server_.stop(limits::startup_request_grace); }

  /// Serves on the listening socket of `owner`, which must not be started until
  /// this object is destroyed.
  expected<void> open(net::server& owner) {
    if (const auto port = server_.bind(&owner); !port)
      return unexpected{port.error()};
    server_.start({server_.io_threads(), std::make_shared<no_connections>()});
    return {};
  }

  void set_status(std::string status) { status_.set(std::move(status)); }

private:
  struct no_connections : net::connection_acceptor {
    std::shared_ptr<net::connection_events> accept() override {
      return nullptr;
    }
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
  /// Declared last, because its threads use the other members.
  net::server server_;
};

} // namespace caucus::node
