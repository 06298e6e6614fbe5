// Carries frames between a client and its connection actor.
#include "tests/simulator/cluster/web_socket.hpp"

namespace caucus::simulator {

using net::close_code;

web_socket::web_socket(event_loop& loop, process& server,
                       const net::stall_detector& stalls, std::string name,
                       socket_events client)
  : loop_(loop), server_(server), stalls_(stalls), name_(std::move(name)),
    client_(std::move(client)),
    latency_(loop.random().one_of<micros>({100, 2000, 20'000})),
    timer_(server.monotonic_ms(), 0) {}

void web_socket::open(net::connection_acceptor& acceptor) {
  loop_.trace(name_, " connects to ", server_.name);
  if (server_.is_dead)
    return cut(latency_);
  to_server([this, &acceptor] {
    owner_ = acceptor.accept();
    owner_->on_open(shared_from_this());
    check_timeouts();
  });
}

// -- the network --------------------------------------------------------------

void web_socket::to_server(action arrive) {
  server_.after(latency_, [this, arrive = std::move(arrive)] {
    if (!is_cut_)
      arrive();
  });
}

void web_socket::to_client(action arrive) {
  last_arrival_
    = std::max({last_arrival_, loop_.now() + latency_, reads_from_});
  loop_.after(last_arrival_ - loop_.now(), [this, arrive = std::move(arrive)] {
    if (!is_cut_ && is_client_open_)
      arrive();
  });
}

void web_socket::cut(micros delay) {
  if (std::exchange(is_cut_, true))
    return;
  auto& random = loop_.random();
  loop_.after(random.between(1, delay),
              [this] { notify_client(connection_lost); });
  server_.after(random.between(1, delay),
                [this] { finish(close_code::internal); });
}

// -- the client's end ---------------------------------------------------------

void web_socket::send(std::string frame) {
  if (!is_client_open_)
    return;
  loop_.trace(name_, " > ", frame);
  to_server([this, frame = std::move(frame)] {
    unread_.push_back(frame);
    read();
  });
}

void web_socket::close() {
  if (!std::exchange(is_client_open_, false))
    return;
  loop_.trace(name_, " disconnects");
  to_server([this] { finish(close_code::normal); });
}

void web_socket::notify_client(int code) {
  if (!std::exchange(is_client_open_, false))
    return;
  loop_.trace(name_, " is closed with ", std::to_string(code));
  client_.on_closed(code);
}

// -- the server's end ---------------------------------------------------------

void web_socket::read() {
  while (owner_ && !closing_ && !unread_.empty() && messages_read_ < read_limit_
         && waiting_bytes() <= limits::write_queue_pause_bytes) {
    if (stalls_.has_hung_since(timer_.opened(), server_.monotonic_ms()))
      return finish(close_code::going_away);
    ++messages_read_;
    owner_->on_message(unread_.front());
    unread_.pop_front();
  }
}

void web_socket::set_read_limit(std::uint64_t messages) {
  read_limit_ = messages;
  if (!unread_.empty())
    server_.after(0, [this] { read(); });
}

bool web_socket::may_be_abandoned() const {
  const auto now = server_.monotonic_ms();
  const auto period
    = owner_ ? in_ms(limits::stall_hold_time) : in_ms(limits::hang_time_max);
  return stalls_.is_stalled(now) || now < stalls_.stall_end() + period;
}

std::uint32_t web_socket::recent_stall() const {
  const auto now = server_.monotonic_ms();
  return stalls_.recent_stall(now, now);
}

void web_socket::identified(std::chrono::milliseconds left) {
  timer_.identified(server_.monotonic_ms() + left.count());
}

void web_socket::push(const net::outgoing& outgoing) {
  if (!owner_ || closing_)
    return;
  queued_at_.emplace(outgoing.frame, loop_.now());
  if (queue_.push(outgoing) == net::write_queue::pushed::overflow)
    server_.after(0, [this] { finish(close_code::stalled); });
  write_soon();
}

void web_socket::close(close_code code) {
  if (!owner_ || closing_)
    return;
  closing_ = code;
  timer_.close_started(server_.monotonic_ms());
  write_soon();
}

void web_socket::write_soon() {
  if (timer_.writing())
    return;
  timer_.write_started(server_.monotonic_ms());
  server_.after(loop_.random().between(1, 50), [this] { write(); });
}

void web_socket::write() {
  ++writes_;
  queue_.written();
  read();
  if (queue_.empty()) {
    queued_at_.clear();
    timer_.write_ended();
    if (closing_)
      finish(*closing_);
    return;
  }
  std::vector<shared_bytes> frames;
  queue_.take(frames);
  for (const auto& frame : frames) {
    // The queue itself creates `heads` events.
    const auto pushed = queued_at_.extract(frame);
    to_client([this, frame, queued = pushed ? pushed.mapped() : loop_.now()] {
      loop_.trace(name_, " < ", *frame);
      client_.on_frame(*frame, queued);
    });
  }
  // The kernel's buffers hold only this one write.
  server_.after(reads_from_ - loop_.now(), [this] { write(); });
}

void web_socket::check_timeouts() {
  using enum net::timer_action;
  if (!owner_)
    return;
  server_.after(second, [this] { check_timeouts(); });
  switch (timer_.check(server_.monotonic_ms(), writes_).action) {
    case none: return;
    case ping:
      return to_server([this] { timer_.heard(server_.monotonic_ms()); });
    case hello_timeout: return close(close_code::hello_timeout);
    case ping_timeout: return close(close_code::ping_timeout);
    case token_expired: return close(close_code::unauthorized);
    case stalled:
    case close_timeout: return finish(close_code::stalled);
  }
}

void web_socket::finish(close_code code) {
  if (!owner_)
    return;
  queue_.clear();
  std::exchange(owner_, nullptr)->on_closed(code);
  const int seen = code == closing_ ? static_cast<int>(code) : connection_lost;
  to_client([this, seen] { notify_client(seen); });
}

} // namespace caucus::simulator
