// Connects, sends and retries for one client.
#include "tests/simulator/clients/client.hpp"

#include <algorithm>
#include <utility>

namespace caucus::simulator {

namespace {

constexpr int unauthorized = 4101;
constexpr std::size_t batch_commands_max = 64;
constexpr std::size_t batch_bytes_max = 60'000;
constexpr micros idle_probe_time = 5 * second;

void end_attempt(operation& op, const json& response, micros queued) {
  op.attempts.back().responded = queued;
  op.attempts.back().error = response["err"]["code"].text();
  op.result = response["ok"];
}

} // namespace

client::client(world& cluster, history& record, std::string user_id,
               std::string label)
  : user(std::move(user_id)), name(std::move(label)), world_(cluster),
    history_(record), patience_(cluster.random().one_of({5, 20}) * second),
    batches_(cluster.random().percent(50)),
    awaits_hello_(cluster.random().percent(60)) {}

void client::use(const credential& login) {
  login_ = &login;
  connect();
}

void client::go_online() {
  wants_connection_ = true;
  connect();
}

void client::go_offline() {
  wants_connection_ = false;
  disconnect(0);
}

operation& client::call(const std::string& op, json args, on_result done) {
  const auto& caller = args["as"] ? args["as"].text() : user;
  history_.operations.push_back({caller, op, args, args["conv"].text()});
  requests_.push_back({&history_.operations.back(), std::move(done)});
  world_.after(0, [this] { flush(); });
  return history_.operations.back();
}

operation& client::call_once(const std::string& op, json args, on_result done) {
  auto& result = call(op, std::move(args), std::move(done));
  requests_.back().retries = false;
  return result;
}

std::string client::find_unfinished() const {
  if (wants_connection_ && !is_ready())
    return name + " cannot connect";
  if (wants_connection_ && !requests_.empty())
    return concat("no final response to ", *requests_.front().op);
  return {};
}

void client::connect() {
  if (link_ || !login_ || !wants_connection_)
    return;
  const auto node = world_.random().below(world_.node_count());
  link_ = &history_.connections.emplace_back(
    connection{concat(name, "#", history_.connections.size()), node, login_});
  socket_ = world_.connect(node, link_->name,
                           {[this](std::string_view frame, micros queued) {
                              receive(json::parse(frame), queued);
                            },
                            [this](int code) { disconnect(code); }});
  hello_ = &history_.operations.emplace_back(
    operation{user, "hello", {{"active", is_active}, {"device", name}}, ""});
  socket_->send(begin_attempt(*hello_).with("token", login_->token).raw());
  flush();
  watch(link_);
}

void client::disconnect(int code) {
  if (!link_)
    return;
  if (code == 0)
    socket_->close();
  link_->closed = world_.now();
  link_->close_code = code;
  link_ = nullptr;
  for (auto& one : std::exchange(requests_, {}))
    if (std::exchange(one.rid, 0) == 0 || one.retries)
      requests_.push_back(one);
    else if (one.done)
      world_.after(0, [one] { one.done(*one.op); });
  // Like a thief, the client sometimes tries a revoked token on another node.
  if (code == unauthorized && world_.random().percent(60)) {
    login_ = nullptr;
    return on_login_needed();
  }
  world_.after(world_.random().between(1, 600) * millisecond,
               [this] { connect(); });
}

/// Abandons a node that does not respond, and probes an idle connection.
void client::watch(const connection* link) {
  if (link != link_)
    return;
  auto oldest = is_ready() ? never : hello_->began();
  for (const auto& one : requests_)
    if (one.rid != 0)
      oldest = std::min(oldest, one.op->attempts.back().sent);
  if (world_.now() > oldest + patience_)
    return disconnect(0);
  if (oldest == never && world_.now() > last_frame_ + idle_probe_time)
    call_once("presence.unwatch", {{"conv", "g:0"}});
  world_.after(second, [this, link] { watch(link); });
}

json client::begin_attempt(operation& op) {
  op.attempts.push_back(
    {link_, ++last_rid_, world_.now(), link_->highest_seq[op.conv]});
  if (is_among(op.name, "sync conv.list conv.info"))
    op.attempts.back().known_heads = link_->known_heads;
  json frame{{"op", op.name}, {"rid", last_rid_}};
  for (const auto& key : op.args.keys())
    frame = frame.with(key, op.args[key.c_str()]);
  return frame;
}

void client::flush() {
  const bool must_wait = awaits_hello_ || backlog() > batch_commands_max;
  if (!link_ || (must_wait && !is_ready()))
    return;
  std::vector<json> batch;
  std::size_t bytes = 0;
  const auto send = [&] {
    if (!batch.empty())
      socket_->send((batch.size() > 1 ? json::array(batch) : batch[0]).raw());
    batch.clear();
    bytes = 0;
  };
  for (auto& one : requests_) {
    if (one.rid != 0 || one.not_before > world_.now())
      continue;
    const auto frame = begin_attempt(*one.op);
    one.rid = last_rid_;
    if (!batches_ || batch.size() == batch_commands_max
        || bytes + frame.raw().size() > batch_bytes_max)
      send();
    batch.push_back(frame);
    bytes += frame.raw().size();
  }
  send();
}

void client::receive(const json& frame, micros queued) {
  last_frame_ = world_.now();
  const auto& content = frame["ev"] ? frame : frame["ok"];
  if (content["id"] || !content["messages"].items().empty()) {
    auto& highest = link_->highest_seq[content["conv"].text()];
    highest = std::max(
      {highest, content["seq"].number(), content["to_seq"].number()});
  }
  if (content["id"]) {
    auto& head = link_->known_heads[content["conv"].text()];
    head = std::max(head, content["seq"].number());
  }
  if (frame["ev"]) {
    link_->events.push_back({frame, queued});
    return on_event(frame);
  }
  if (frame["re"].number() != hello_->attempts.back().rid)
    return take_response(frame, queued);
  end_attempt(*hello_, frame, queued);
  if (frame["ok"]) {
    link_->ready = queued;
    on_ready();
    flush();
  } else if (frame["err"]["retry"]) {
    disconnect(0);
  }
}

void client::take_response(const json& frame, micros queued) {
  const auto found
    = std::ranges::find(requests_, frame["re"].number(), &request::rid);
  if (found == requests_.end())
    world_.fail(concat(*link_, " expected one response per rid, saw ", frame));
  end_attempt(*found->op, frame, queued);
  const auto& error = frame["err"];
  if (found->retries && (error["retry"] || error["code"] == "hello_required")) {
    const auto wait
      = (error["retry_after_ms"].number() + world_.random().between(5, 300))
        * millisecond;
    found->rid = 0;
    found->not_before = world_.now() + wait;
    return world_.after(wait, [this] { flush(); });
  }
  const auto finished = std::move(*found);
  requests_.erase(found);
  if (finished.done)
    finished.done(*finished.op);
}

} // namespace caucus::simulator
