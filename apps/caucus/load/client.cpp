// The accounts and protocol clients of a load test.
#include "apps/caucus/load/client.hpp"

#include "apps/caucus/http_client.hpp"
#include "apps/caucus/load/progress.hpp"
#include "model/frames/frame_ops.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <future>
#include <mutex>
#include <stdexcept>

namespace caucus::cli {

namespace {

constexpr std::size_t parallel_requests = 4;
constexpr const char* password = "only for a load test";

bool asks_for_page(std::string_view op) {
  const auto* declared = frame::find_declaration(op);
  return declared != nullptr && declared->is_paged;
}

account make_one(http_client& client, const std::string& user) {
  const auto who
    = nlohmann::json{{"user", user}, {"password", password}}.dump();
  const auto made = client.post("/api/v1/register", who);
  if (made.status != 201 && made.status != 409)
    throw std::runtime_error{"register: " + made.problem()};
  const auto login = client.post("/api/v1/login", who);
  const auto body = nlohmann::json::parse(login.body, nullptr, false);
  if (login.status != 200 || !body.is_object() || !body.contains("token"))
    throw std::runtime_error{"login: " + login.problem()};
  return {.user = user, .token = body["token"].get<std::string>()};
}

} // namespace

std::vector<account> make_accounts(const cli::target& target,
                                   const std::string& prefix, std::size_t count,
                                   std::chrono::seconds time_max) {
  const auto deadline = http_client::clock::now() + time_max;
  std::vector<account> made(count); // each thread writes its own elements
  std::mutex mutex;                 // guards the two below
  progress meter{"users registered and logged in"};
  std::size_t done = 0;
  const auto work = [&](std::size_t first) {
    http_client client{target, deadline};
    for (auto i = first; i < count; i += parallel_requests) {
      made[i] = make_one(client, prefix + '-' + std::to_string(i));
      const std::lock_guard lock{mutex};
      meter.show(++done, count);
    }
  };
  std::vector<std::future<void>> workers;
  for (std::size_t i = 0; i < std::min(parallel_requests, count); ++i)
    workers.push_back(std::async(std::launch::async, work, i));
  for (auto& each : workers)
    each.get();
  return made;
}

void client::open(loop& on) {
  cut();
  connection_ = on.open(*this);
}

void client::cut() {
  if (connection_)
    connection_->cut();
  asked_.clear();
  pages_ = {pages_.in_flight_max};
  others_ = {others_.in_flight_max};
}

void client::ask(std::string_view op, std::string_view fields,
                 response_handler then) {
  const auto rid = next_rid_++;
  auto& queue = asks_for_page(op) ? pages_ : others_;
  asked_.emplace(rid, request{&queue, std::move(then)});
  std::string text = R"({"op":")";
  text.append(op).append(R"(","rid":)").append(std::to_string(rid));
  text.append(fields).append("}");
  queue.held.push_back(std::move(text));
  send_held(queue);
}

void client::tell(std::string_view op, std::string_view fields) {
  std::string text = R"({"op":")";
  text.append(op).append("\"").append(fields).append("}");
  connection_->send(std::move(text));
}

void client::send_held(request_queue& queue) {
  for (; queue.in_flight < queue.in_flight_max && !queue.held.empty();
       queue.held.pop_front()) {
    ++queue.in_flight;
    connection_->send(std::move(queue.held.front()));
  }
}

void client::on_open() {
  if (client_pool_.greet)
    return client_pool_.greet(*this);
  ask("hello", R"(,"token":")" + who_.token + '"',
      [this](const frame_item& item) {
        if (item.type == frame_item::kind::failure)
          client_pool_.lose("hello failed: " + std::string{item.text});
        else
          client_pool_.on_ready_();
      });
}

void client::on_frame(std::string_view frame) {
  ++client_pool_.frames_;
  for (frame_item item; take_item(frame, item);)
    if (item.rid == 0) {
      if (client_pool_.on_event)
        client_pool_.on_event(*this, item);
    } else if (auto found = asked_.extract(item.rid)) {
      auto& [queue, then] = found.mapped();
      --queue->in_flight;
      send_held(*queue);
      then(item);
    }
}

void client::on_closed(const closing& how) {
  if (client_pool_.reconnect)
    return client_pool_.reconnect(*this);
  client_pool_.lose(how.why);
}

void client_pool::add(const std::vector<account>& accounts,
                      const std::vector<std::size_t>& user_of_connection) {
  for (const auto user : user_of_connection)
    clients_.push_back(
      std::make_unique<client>(*this, clients_.size(), accounts[user]));
}

void client_pool::open(loop& on, std::size_t at_once,
                       loop::clock::time_point deadline,
                       const std::function<void()>& on_ready) {
  std::size_t started = 0;
  std::size_t ready = 0;
  on_ready_ = [&] {
    ++ready;
    on_ready();
  };
  const auto all = on.run_until(deadline, [&] {
    while (started < size() && started - ready < at_once)
      clients_[started++]->open(on);
    return ready == size() || lost_ > 0;
  });
  on_ready_ = {};
  if (lost_ > 0)
    throw std::runtime_error{"a connection failed: " + failure_};
  if (!all)
    throw std::runtime_error{"only " + std::to_string(ready)
                             + " connections opened in time"};
}

void client_pool::lose(const std::string& why) {
  if (lost_++ == 0)
    failure_ = why;
}

} // namespace caucus::cli
