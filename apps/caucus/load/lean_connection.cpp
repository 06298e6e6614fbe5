// A fast WebSocket client for load generators, with its own event loop.
#include "apps/caucus/load/lean_connection.hpp"

#include "model/limits.hpp"
#include "support/bytes.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <netdb.h>
#include <stdexcept>

namespace caucus::cli {

namespace {

constexpr std::size_t read_bytes = 256 * 1024;
constexpr std::size_t events_max = 512;
constexpr std::size_t upgrade_response_max = 16 * 1024;
/// How often `pace` checks for calls that are due.
constexpr std::chrono::milliseconds pace_tick{1};

/// Uses the example key from RFC 6455. Sec-WebSocket-Accept is not verified.
std::string upgrade_request(const target& where, const dialing& how) {
  auto text = "GET " + where.base + how.path
              + " HTTP/1.1\r\nHost: " + authority(where)
              + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                "Sec-WebSocket-Version: 13\r\nUser-Agent: caucus load\r\n";
  if (!how.subprotocol.empty())
    text += "Sec-WebSocket-Protocol: " + how.subprotocol + "\r\n";
  return text + "\r\n";
}

timespec time_left(loop::clock::duration span) {
  using namespace std::chrono;
  const auto left = std::max(nanoseconds{span}, nanoseconds{0});
  const auto whole = duration_cast<seconds>(left);
  return {.tv_sec = whole.count(), .tv_nsec = (left - whole).count()};
}

std::string error_text(const char* doing, int error) {
  return std::string{doing} + ": " + std::strerror(error);
}

} // namespace

// -- the event loop -----------------------------------------------------------

loop::loop(const cli::target& target, dialing how)
  : how_(std::move(how)), poll_(static_cast<int>(checked(
                            ::epoll_create1(EPOLL_CLOEXEC), "epoll_create1"))),
    buffer_(read_bytes, '\0') {
  add_target(target);
}

void loop::add_target(const cli::target& target) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const auto failed
    = ::getaddrinfo(target.host.c_str(), target.port.c_str(), &wanted, &found);
  if (failed != 0)
    throw std::runtime_error{"cannot resolve " + target.host + ": "
                             + ::gai_strerror(failed)};
  auto& node = endpoints_.emplace_back();
  node.upgrade = upgrade_request(target, how_);
  node.host = target.host;
  std::memcpy(&node.address, found->ai_addr, found->ai_addrlen);
  node.address_bytes = found->ai_addrlen;
  ::freeaddrinfo(found);
  if (target.tls)
    node.tls = make_client_tls("");
}

std::shared_ptr<lean_connection> loop::open(connection_owner& owner) {
  auto made = std::make_shared<lean_connection>(*this, owner);
  made->connect(endpoints_[opened_++ % endpoints_.size()]);
  return made;
}

void loop::pace(double rate, paced_task task) {
  pace_on(clock::now(), span_of(1 / rate),
          std::make_shared<paced_task>(std::move(task)));
}

void loop::pace_on(clock::time_point due, clock::duration step,
                   const std::shared_ptr<paced_task>& task) {
  const auto now = clock::now();
  auto result = pace_step::next;
  for (; result == pace_step::next && due <= now; due += step)
    result = (*task)(due);
  if (result == pace_step::end)
    return;
  if (result == pace_step::wait)
    due -= step;
  at(now + pace_tick, [this, due, step, task] { pace_on(due, step, task); });
}

bool loop::run_until(clock::time_point deadline,
                     const std::function<bool()>& done) {
  while (!done() && clock::now() < deadline) {
    timers_.run(clock::now());
    flush_all();
    wait(std::min(deadline, timers_.next().value_or(deadline)));
  }
  flush_all();
  return done();
}

void loop::flush_all() {
  for (const auto& each : std::exchange(eager_, {}))
    each->flush();
}

void loop::wait(clock::time_point until) {
  std::array<epoll_event, events_max> events{};
  const auto left = time_left(until - clock::now());
  const auto count
    = ::epoll_pwait2(poll_.raw(), events.data(), events_max, &left, nullptr);
  for (int i = 0; i < count; ++i) {
    const auto& event = events[static_cast<std::size_t>(i)];
    static_cast<lean_connection*>(event.data.ptr)->on_events(event.events);
  }
}

// -- WebSocket connections ----------------------------------------------------

void lean_connection::connect(const loop::endpoint& node) {
  socket_ = fd{static_cast<int>(
    checked(::socket(node.address.ss_family,
                     SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0),
            "socket"))};
  const int on = 1;
  checked(::setsockopt(socket_.raw(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on),
          "TCP_NODELAY");
  const auto* to = reinterpret_cast<const sockaddr*>(&node.address);
  // Ignore the result: `flush` detects a failed connect later, so `on_closed`
  // is never called from here.
  (void)::connect(socket_.raw(), to, node.address_bytes);
  if (node.tls)
    tls_.emplace(*node.tls, node.host);
  leaving_ = node.upgrade;
  epoll_event event{};
  event.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;
  event.data.ptr = this;
  checked(::epoll_ctl(loop_.poll_.raw(), EPOLL_CTL_ADD, socket_.raw(), &event),
          "epoll_ctl");
}

void lean_connection::on_events(std::uint32_t events) {
  if ((events & EPOLLOUT) != 0 && !(leaving_.empty() && wire_.empty()))
    flush();
  if ((events & (EPOLLIN | EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0)
    read((events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0);
}

void lean_connection::send(std::string command) {
  if (ended_)
    return;
  waiting_.push_back(std::move(command));
  want_flush();
}

void lean_connection::want_flush() {
  if (!open_ || eager_)
    return;
  eager_ = true;
  loop_.eager_.push_back(shared_from_this());
}

void lean_connection::flush() {
  eager_ = false;
  while (!ended_) {
    if (wire_.empty()) {
      if (open_)
        gather();
      if (!tls_)
        wire_.swap(leaving_);
      else if (!tls_->encrypt(leaving_, wire_))
        return end(tls_->failure());
    }
    if (wire_.empty())
      return;
    const auto sent
      = ::send(socket_.raw(), wire_.data(), wire_.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EAGAIN)
      return; // epoll reports when the socket is writable again
    if (sent < 0)
      return end(error_text("send", errno));
    wire_.erase(0, static_cast<std::size_t>(sent));
  }
}

/// Encodes the queued commands as WebSocket frames in the send buffer,
/// `leaving_`. `dialing::separator` controls batching.
void lean_connection::gather() {
  const auto kind = loop_.how_.binary ? ws_op::binary : ws_op::text;
  const auto& separator = loop_.how_.separator;
  if (!separator) {
    for (const auto& each : waiting_)
      append_frame(leaving_, kind, each);
    waiting_.clear();
    return;
  }
  std::string message;
  std::size_t taken = 0;
  const auto count = std::min(waiting_.size(), limits::frame_commands_max);
  while (taken < count
         && (taken == 0
             || message.size() + waiting_[taken].size() + 2
                  < limits::frame_bytes_max)) {
    if (taken > 0)
      message += *separator;
    message += waiting_[taken++];
  }
  if (taken == 0)
    return;
  if (taken > 1 && separator == ",")
    message = '[' + message + ']';
  append_frame(leaving_, kind, message);
  waiting_.erase(waiting_.begin(),
                 waiting_.begin() + static_cast<std::ptrdiff_t>(taken));
}

void lean_connection::read(bool to_the_end) {
  auto& buffer = loop_.buffer_;
  while (!ended_) {
    const auto got = ::recv(socket_.raw(), buffer.data(), buffer.size(), 0);
    if (got < 0 && errno == EAGAIN)
      return;
    if (got < 0)
      return end(error_text("receive", errno));
    if (got == 0)
      return end("the server closed the connection");
    const auto size = static_cast<std::size_t>(got);
    if (tls_)
      decrypt({buffer.data(), size});
    else
      take({buffer.data(), size});
    if (size < buffer.size() && !to_the_end)
      return; // the socket is empty: epoll reports new bytes
  }
}

void lean_connection::decrypt(std::string_view bytes) {
  std::string plain;
  const auto is_alive = tls_->decrypt(bytes, plain);
  take(plain);
  if (!is_alive)
    end(tls_->failure());
  else if (!open_)
    flush(); // continues the handshake
}

void lean_connection::take(std::string_view bytes) {
  const bool joined = !rest_.empty();
  if (joined) {
    rest_ += bytes;
    bytes = rest_;
  }
  if (!open_)
    bytes = read_upgrade(bytes);
  if (open_)
    bytes = read_frames(bytes);
  if (joined)
    rest_.erase(0, rest_.size() - bytes.size());
  else
    rest_.assign(bytes);
}

std::string_view lean_connection::read_upgrade(std::string_view bytes) {
  constexpr std::string_view end_of_head = "\r\n\r\n";
  const auto at = bytes.find(end_of_head);
  if (at == std::string_view::npos) {
    if (bytes.size() > upgrade_response_max)
      end("the WebSocket upgrade response is too large");
    return bytes;
  }
  if (!bytes.starts_with("HTTP/1.1 101")) {
    end("upgrade: " + std::string{bytes.substr(0, bytes.find('\r'))});
    return {};
  }
  open_ = true;
  owner_.on_open();
  if (!waiting_.empty())
    want_flush();
  return bytes.substr(at + end_of_head.size());
}

std::string_view lean_connection::read_frames(std::string_view bytes) {
  ws_frame frame;
  while (!ended_) {
    const auto next = take_frame(bytes, frame);
    if (next == ws_next::incomplete)
      return bytes;
    if (next == ws_next::broken)
      end("the server sent an invalid WebSocket frame");
    else
      on_frame(frame);
  }
  return {};
}

void lean_connection::on_frame(const ws_frame& frame) {
  switch (frame.op) {
    case ws_op::ping:
      append_frame(leaving_, ws_op::pong, frame.payload);
      return want_flush();
    case ws_op::pong: return;
    case ws_op::close: return on_close_frame(frame.payload);
    default: break;
  }
  if (frame.last && message_.empty())
    return owner_.on_frame(frame.payload);
  message_ += frame.payload;
  if (message_.size() > ws_payload_max)
    return end("the server sent an oversized message");
  if (!frame.last)
    return;
  const auto whole = std::exchange(message_, {});
  owner_.on_frame(whole);
}

void lean_connection::on_close_frame(std::string_view payload) {
  if (payload.size() < 2)
    return end("closed");
  const auto code = read_big_endian(payload.substr(0, 2));
  end("closed with " + std::to_string(code) + ' '
      + std::string{payload.substr(2)});
}

void lean_connection::cut() {
  ended_ = true;
  socket_ = fd{};
}

void lean_connection::end(const std::string& why) {
  if (ended_)
    return;
  cut();
  owner_.on_closed({.why = why});
}

} // namespace caucus::cli
