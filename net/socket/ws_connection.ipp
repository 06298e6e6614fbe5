// A client's WebSocket connection. The stream type is a template parameter, so
// that tests can inject I/O failures without opening a port.
#pragma once

#include "model/limits.hpp"
#include "net/admission/connection_gauge.hpp"
#include "net/connection/connection_events.hpp"
#include "net/http/http_message.hpp"
#include "net/socket/client_socket.hpp"
#include "net/socket/connection_timer.hpp"
#include "net/socket/io_thread.hpp"
#include "net/socket/write_queue.hpp"
#include "support/encoding/cbor.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/core/bind_handler.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/websocket/error.hpp>
#include <boost/beast/websocket/option.hpp>
#include <boost/beast/websocket/stream.hpp>
#include <boost/beast/websocket/stream_base.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace caucus::net {

/// A connection after the WebSocket upgrade. Its owner sends through
/// `frame_sink`, and receives callbacks through `connection_events`.
///
/// Pending handlers, the flush list and the owner keep this object alive, but
/// the timer wheel does not. Every close goes through `finish`, which notifies
/// and releases the owner, and closes the socket to abort pending operations.
///
/// At most one read and one write are pending. An idle connection holds no
/// buffer except `first_`. Use it only on its I/O thread.
template <class Stream>
class ws_connection final
  : public frame_sink,
    public flushable,
    public timer_entry,
    public monitored_connection,
    public std::enable_shared_from_this<ws_connection<Stream>> {
public:
  using upgrade_request
    = boost::beast::http::request<boost::beast::http::string_body>;
  using error_code = boost::beast::error_code;

  ws_connection(Stream&& stream, io_thread& io, connection_slot slot,
                std::shared_ptr<connection_events> owner);

  ~ws_connection() override {
    // Notify the owner if the io_context destroyed the handlers before `finish`
    // ran.
    if (owner_)
      std::exchange(owner_, nullptr)->on_closed(close_code::internal);
  }

  /// Completes the handshake, then calls `on_open` or `on_closed`. A non-empty
  /// `subprotocol` is echoed to the client, and must have static lifetime.
  void start(const upgrade_request& request, std::string_view subprotocol);

  void push(const outgoing& outgoing) override {
    if (phase_ == phase::closing || phase_ == phase::closed)
      return;
    auto before = queue_.degraded();
    switch (queue_.push(outgoing, is_throttled())) {
      case write_queue::pushed::queued: break;
      case write_queue::pushed::dropped: io_.counters().dropped.add(); break;
      case write_queue::pushed::overflow: overflowed_ = true; break;
      case write_queue::pushed::latest:
      case write_queue::pushed::degraded:
        if (!before)
          io_.counters().degraded.add();
        break;
    }
    // Recipients share an event's buffer, so count it against the memory limit
    // for client buffers only if it is queued behind a pending write.
    if (writing_ || outgoing.kind == traffic::control)
      update_charge();
    mark_dirty();
  }

  void close(close_code code) override {
    if (phase_ == phase::closing || phase_ == phase::closed)
      return;
    phase_ = phase::closing;
    close_code_ = code;
    timer_.close_started(io_.now());
    io_.wheel().schedule(*this, timer_.check(io_.now(), 0).next);
    mark_dirty();
  }

  void identified(std::chrono::milliseconds left) override {
    if (phase_ == phase::closed)
      return;
    if (!timer_.is_identified())
      meter().reset();
    timer_.identified(io_.now() + left.count());
    io_.wheel().schedule(*this, io_.now()); // re-evaluate the token expiry
  }

  buffer_account_ptr charge_user(const user_id& user) override {
    slot_.allow_eviction(true, io_.make_closer(this->weak_from_this()));
    return open_account(user.value());
  }

  void charge_ip_prefix(std::size_t bytes) override {
    if (phase_ != phase::closed)
      meter().add(bytes);
  }

  void set_read_limit(std::uint64_t messages) override {
    read_limit_ = messages;
    if (phase_ == phase::open)
      resume_reading();
  }

  [[nodiscard]] bool may_be_abandoned() const override {
    // The closing handshake can take longer than limits::stall_hold_time.
    return ws_.is_open() ? io_.has_stalled_within(limits::stall_hold_time)
                         : io_.has_stalled_within(limits::hang_time_max);
  }

  [[nodiscard]] std::uint32_t recent_stall() const override {
    return io_.recent_stall();
  }

  [[nodiscard]] std::size_t waiting_bytes() const noexcept override {
    return queue_.waiting_bytes();
  }

  void flush() override {
    dirty_ = false;
    if (overflowed_)
      return finish(close_code::stalled);
    write();
    update_charge();
  }

  void on_timer(mono_ms now) override {
    auto keep_alive = this->shared_from_this();
    // Query the socket's counters only during a write: it costs a system call.
    auto taken = timer_.writing() ? ws_.next_layer().bytes_taken() : 0;
    auto [action, next] = timer_.check(now, taken);
    io_.wheel().schedule(*this, next);
    if (queue_.empty())
      queue_.shrink();
    carry_out(action);
  }

  void on_shutdown() override {
    auto keep_alive = this->shared_from_this();
    finish(phase_ == phase::closing ? close_code_ : close_code::going_away);
  }

private:
  enum class phase : std::uint8_t { open, closing, closed };

  template <class Method>
  auto bound(Method method) {
    return boost::beast::bind_front_handler(method, this->shared_from_this());
  }

  // -- the memory budget for client buffers -----------------------------------

  std::size_t buffered_bytes() const override {
    // `joined` holds a second copy of the frames that are being written.
    return large_.size() + queue_.memory_bytes()
           + (writing_ ? writing_->joined.size() : 0);
  }

  int descriptor() override { return ws_.next_layer().descriptor(); }

  void drop_connection() override {
    auto keep_alive = this->shared_from_this();
    finish(close_code::stalled);
  }

  void on_buffers_measured() override {
    if (phase_ == phase::open)
      resume_reading();
  }

  /// When a user exceeds the buffer quota, only their connections with an
  /// output backlog are throttled.
  [[nodiscard]] bool is_throttled() const {
    const auto unsent
      = kernel_output_bytes() + (writing_ ? queue_.waiting_bytes() : 0);
    return unsent >= limits::buffer_unit_bytes && !charge().has_room();
  }

  // -- reading ----------------------------------------------------------------

  input_meter& meter() { return ws_.next_layer().meter(); }

  /// The header size of a client frame below 64 KiB (RFC 6455, section 5.2).
  static std::size_t header_bytes(std::size_t payload) {
    return payload < 126 ? 6 : 8;
  }

  void on_control_frame(std::size_t payload) {
    timer_.heard(io_.now());
    if (io_.now() < free_ping_at_)
      return charge_ip_prefix(limits::input_item_bytes);
    free_ping_at_ = io_.now() + in_ms(limits::free_ping_interval);
    meter().exempt(header_bytes(payload) + payload);
  }

  void read() {
    auto room = large_.empty()
                  ? asio::buffer(first_) + filled_
                  : asio::buffer(large_.data(), large_.size()) + filled_;
    ws_.async_read_some(room, bound(&ws_connection::on_read));
  }

  void on_read(error_code error, std::size_t size) {
    if (phase_ == phase::closed)
      return;
    if (error)
      return finish(code_of(error));
    if (io_.has_hung_since(timer_.opened()))
      return finish(close_code::going_away);
    timer_.heard(io_.now());
    filled_ += size;
    io_.counters().bytes_in.add(size);
    if (phase_ == phase::closing) {
      // The connection is closing. Discard messages, but keep reading to
      // receive the client's close frame.
      filled_ = 0;
      return read();
    }
    if (ws_.got_text() == cbor_) {
      filled_ = 0;
      close(close_code::unsupported_data);
      return read();
    }
    // Exempt an authenticated client's input from the socket's rate limit. It
    // is charged later, to the user's rate limit or through `charge_ip_prefix`.
    if (timer_.is_identified())
      meter().exempt(size
                     + (ws_.is_message_done() ? header_bytes(filled_) : 0));
    if (!ws_.is_message_done()) {
      grow();
      return read();
    }
    deliver();
  }

  void grow() {
    auto room = large_.empty() ? first_.size() : large_.size();
    if (filled_ < room)
      return;
    // Allow one byte above the message limit, so the read buffer is never full.
    auto bigger = std::min<std::size_t>(std::max<std::size_t>(room * 2, 2048),
                                        limits::frame_bytes_max + 1);
    if (large_.empty())
      large_.assign(first_.data(), filled_);
    large_.resize(bigger);
  }

  void deliver() {
    auto start = large_.empty() ? first_.data() : large_.data();
    auto size = std::exchange(filled_, 0);
    io_.counters().messages_in.add();
    std::string_view message{start, size};
    // JSON in a binary message must be rejected, so substitute invalid CBOR.
    if (cbor_ && !is_cbor_frame(message))
      message = "\xBF";
    ++messages_read_;
    owner_->on_message(message);
    // Free the large buffer, because the connection may now stay idle.
    std::string{}.swap(large_);
    update_charge();
    read_or_pause(limits::write_queue_pause_bytes);
  }

  /// Applies backpressure: pauses reading after as many messages as
  /// `set_read_limit` allows, or if the client is not reading its responses.
  void read_or_pause(std::size_t waiting_bytes_max) {
    const bool is_open = phase_ == phase::open;
    const bool is_busy = is_open
                         && (messages_read_ >= read_limit_
                             || queue_.waiting_bytes() > waiting_bytes_max);
    // The ping timeout still applies to a throttled client. Its output may all
    // be in the kernel, where no write would time out.
    timer_.paused(is_busy);
    const bool must_pause = is_busy || (is_open && is_throttled());
    if (std::exchange(paused_, must_pause) != must_pause)
      poll_for_close(must_pause);
    if (!must_pause)
      read();
  }

  void resume_reading() {
    if (paused_)
      read_or_pause(limits::write_queue_pause_bytes / 2);
  }

  // -- writing ----------------------------------------------------------------

  void mark_dirty() {
    // If a write is pending, `on_write` schedules the next flush.
    if (dirty_ || (writing_ && !overflowed_))
      return;
    dirty_ = true;
    io_.flush_later(this->shared_from_this());
  }

  void write() {
    if (writing_ || phase_ == phase::closed)
      return;
    if (queue_.empty()) {
      if (phase_ == phase::closing)
        begin_close();
      return;
    }
    writing_ = io_.borrow_write();
    auto& [frames, joined, pieces, buffers] = *writing_;
    queue_.take(frames);
    if (cbor_)
      for (auto& frame : frames)
        frame = io_.cbor().of(frame);
    join_frames(frames, cbor_, joined, pieces);
    for (const auto piece : pieces)
      buffers.emplace_back(piece.data(), piece.size());
    // Pass a span, because Beast copies buffer sequences often.
    const std::span<const asio::const_buffer> bytes{buffers};
    auto& counters = io_.counters();
    counters.frames_out.add(frames.size());
    counters.bytes_out.add(asio::buffer_size(bytes));
    counters.writes.add();
    timer_.write_started(io_.now());
    ws_.next_layer().end_next_write_at_once();
    // Must be the last statement: `on_write` may have run when it returns.
    ws_.async_write(bytes, bound(&ws_connection::on_write));
  }

  void on_write(error_code error, std::size_t size) {
    io_.give_back(std::move(writing_));
    timer_.write_ended();
    if (phase_ == phase::closed)
      return;
    if (error)
      return broken(error);
    queue_.written();
    count_written(size);
    resume_reading();
    if (!queue_.empty() || phase_ == phase::closing)
      mark_dirty(); // may be inside `async_write`, so do not write here
  }

  // -- setup, timers and closing ----------------------------------------------

  void set_options(std::string_view subprotocol) {
    namespace websocket = boost::beast::websocket;
    ws_.auto_fragment(false);
    // Keep this small (the minimum is 8): Beast uses the buffer for masking,
    // which servers do not do.
    ws_.write_buffer_bytes(64);
    ws_.read_message_max(limits::frame_bytes_max);
    cbor_ = subprotocol == cbor_subprotocol;
    ws_.binary(cbor_);
    ws_.set_option(websocket::stream_base::timeout{
      websocket::stream_base::none(), websocket::stream_base::none(), false});
    ws_.set_option(websocket::stream_base::decorator(
      [subprotocol](websocket::response_type& response) {
        response.set(boost::beast::http::field::server, "caucus");
        if (!subprotocol.empty())
          response.set(boost::beast::http::field::sec_websocket_protocol,
                       subprotocol);
      }));
    // Capturing `this` is safe: the callback runs during a read, whose handler
    // keeps this object alive.
    ws_.control_callback([this](websocket::frame_type, auto payload) {
      on_control_frame(payload.size());
    });
  }

  void carry_out(timer_action action) {
    switch (action) {
      case timer_action::none: return;
      case timer_action::ping: return ping();
      case timer_action::hello_timeout: return close(close_code::hello_timeout);
      case timer_action::ping_timeout: return close(close_code::ping_timeout);
      case timer_action::token_expired: return close(close_code::unauthorized);
      case timer_action::stalled: return finish(close_code::stalled);
      case timer_action::close_timeout: return finish(close_code_);
    }
  }

  void ping() {
    if (pinging_ || phase_ != phase::open)
      return;
    pinging_ = true;
    ws_.async_ping({}, bound(&ws_connection::on_ping));
  }

  void on_ping(error_code error) {
    pinging_ = false;
    if (error)
      broken(error);
  }

  void broken(error_code error) {
    // After an abort, let the pending read report the real close reason. A
    // paused connection has no pending read.
    if (error != asio::error::operation_aborted || paused_)
      finish(close_code::internal);
  }

  void begin_close() {
    if (close_sent_ || !ws_.is_open())
      return;
    close_sent_ = true;
    ws_.async_close(
      {static_cast<boost::beast::websocket::close_code>(close_code_),
       reason_of(close_code_)},
      bound(&ws_connection::on_close));
  }

  void on_close(error_code) { finish(close_code_); }

  void finish(close_code code) {
    if (phase_ == phase::closed)
      return;
    if (phase_ == phase::closing)
      code = close_code_;
    phase_ = phase::closed;
    io_.wheel().cancel(*this);
    if (!timer_.is_identified())
      meter().settle();
    stop_monitoring();
    ws_.next_layer().discard_backlog_on_close();
    ws_.next_layer().cut();
    queue_.clear();
    slot_ = {};
    if (close_sent_)
      asio::post(io_.context(), bound(&ws_connection::destroy_stream));
    if (owner_)
      std::exchange(owner_, nullptr)->on_closed(code);
  }

  // Works around a deadlock in Boost 1.81 (websocket/impl/read.hpp at
  // `close:`). If a read finds a bad frame after Beast has sent a close frame,
  // both operations wait for each other's lock and keep this object alive.
  // Closing the socket wakes neither, but destroying the stream releases them.
  // `finish` posts this call, so that the handlers of aborted operations run
  // first.
  void destroy_stream() { const auto last = std::move(ws_); }

  close_code code_of(error_code error) {
    namespace websocket = boost::beast::websocket;
    if (error == websocket::error::message_too_big)
      return close_code::too_big;
    if (error == websocket::error::bad_frame_payload)
      return close_code::bad_payload;
    if (error != websocket::error::closed)
      return close_code::internal;
    auto received = ws_.reason().code;
    // 1005 stands for a close frame without a code.
    if (received == websocket::close_code::none
        || received == websocket::close_code::no_status)
      return close_code::normal;
    return static_cast<close_code>(received);
  }

  /// The `false` argument disables permessage-deflate, which costs hundreds of
  /// KB per connection.
  boost::beast::websocket::stream<Stream, false> ws_;
  io_thread& io_;
  connection_slot slot_;
  std::shared_ptr<connection_events> owner_;
  write_queue queue_;
  std::unique_ptr<write_state> writing_; // set while a write is in flight
  connection_timer timer_;
  std::string large_;      // a message that is too long for `first_`
  std::size_t filled_ = 0; // bytes of the message read so far
  std::uint64_t messages_read_ = 0;
  std::uint64_t read_limit_ = std::numeric_limits<std::uint64_t>::max();
  mono_ms free_ping_at_ = 0;
  phase phase_ = phase::open;
  close_code close_code_ = close_code::internal;
  bool cbor_ = false; // messages are binary
  bool dirty_ = false;
  bool pinging_ = false;
  bool paused_ = false;     // see `read_or_pause`
  bool overflowed_ = false; // makes the next `flush` close the connection
  bool close_sent_ = false;
  std::array<char, 128> first_; // large enough for most messages
};

// The constructor and `start` are not inline, so that only http_connection.cpp
// instantiates the class.
template <class Stream>
ws_connection<Stream>::ws_connection(Stream&& stream, io_thread& io,
                                     connection_slot slot,
                                     std::shared_ptr<connection_events> owner)
  : monitored_connection(io.monitor()), ws_(std::move(stream)), io_(io),
    slot_(std::move(slot)), owner_(std::move(owner)),
    timer_(io.now(), io.jitter(connection_timer::jitter_max)) {
  ws_.next_layer().report_input_to(*this);
}

template <class Stream>
void ws_connection<Stream>::start(const upgrade_request& request,
                                  std::string_view subprotocol) {
  slot_.allow_eviction(false, io_.make_closer(this->weak_from_this()));
  set_options(subprotocol);
  io_.wheel().schedule(*this, timer_.check(io_.now(), 0).next);
  // The synchronous accept does not block: the client has read all earlier
  // responses, so the send buffer has space. `async_accept` would take a third
  // of this file's compile time.
  error_code error;
  ws_.accept(request, error);
  if (error)
    return finish(close_code::internal);
  io_.counters().upgrades.add();
  owner_->on_open(this->shared_from_this());
  read();
}

} // namespace caucus::net
