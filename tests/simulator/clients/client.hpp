// The transport half of a client: it authenticates, pipelines commands, retries
// them unchanged, and reconnects to a random node. It follows rules 1 to 21 of
// docs/reference/protocol/checklist.md, and records everything in the history.
#pragma once

#include "tests/simulator/model/history.hpp"

namespace caucus::simulator {

using on_result = std::function<void(const operation&)>;

class client {
public:
  client(world& cluster, history& record, std::string user, std::string name);

  const std::string user;
  const std::string name;
  json is_active; // sent in `hello`; null if the client reports no activity
  std::function<void()> on_login_needed = [] {}; // must lead to `use`
  std::function<void()> on_ready = [] {};
  std::function<void(const json&)> on_event = [](const json&) {};

  void use(const credential& login);
  void go_online();
  /// Unfinished commands wait for `go_online`.
  void go_offline();

  /// Retries until the server acknowledges or finally rejects the command.
  operation& call(const std::string& op, json args, on_result done = {});
  /// Never retries, so that the model can check what a temporary error means.
  operation& call_once(const std::string& op, json args, on_result done = {});

  [[nodiscard]] bool wants_connection() const { return wants_connection_; }
  [[nodiscard]] bool is_ready() const { return link_ && link_->ready != never; }
  [[nodiscard]] const credential* login() const { return login_; }
  [[nodiscard]] std::size_t backlog() const { return requests_.size(); }
  /// Names what the client is waiting for, or returns an empty string.
  [[nodiscard]] std::string find_unfinished() const;

private:
  struct request {
    operation* op;
    on_result done;
    bool retries = true;
    std::int64_t rid = 0; // 0 unless in flight
    micros not_before = 0;
  };

  void connect();
  void disconnect(int code);
  void watch(const connection* link);
  void flush();
  json begin_attempt(operation& op);
  void receive(const json& frame, micros queued);
  void take_response(const json& frame, micros queued);

  world& world_;
  history& history_;
  const micros patience_; // how long a node may take to respond
  const bool batches_;
  const bool awaits_hello_;
  bool wants_connection_ = false;
  const credential* login_ = nullptr;
  connection* link_ = nullptr;
  operation* hello_ = nullptr;
  std::shared_ptr<client_socket> socket_;
  std::vector<request> requests_; // oldest first
  std::int64_t last_rid_ = 0;
  micros last_frame_ = 0;
};

} // namespace caucus::simulator
