// Turns HTTP requests into a client's commands (docs/reference/protocol.md),
// and runs each as a session that ends with the answer.
#pragma once

#include "net/http/http_message.hpp"
#include "net/session/frame_sink.hpp"
#include "net/session/session_events.hpp"
#include "support/encoding/json_reader.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::net {

/// The parts of a frame from the node. They are views into the frame.
struct reply_view {
  std::optional<std::uint64_t> re; // none: an event
  std::string_view ok;             // an object; empty: the command failed
  std::string_view err;
};

/// `frame` must be valid JSON.
[[nodiscard]] reply_view read_reply(std::string_view frame) noexcept;

/// The commands of one `POST /api/v1/commands`, and their answers. Clients may
/// leave out the `rid` or repeat one, so each command gets a new one.
class command_batch {
public:
  /// Returns why the whole request is refused, or nothing (empty).
  std::string_view read(std::string_view body, std::string_view as);

  /// The next commands to run, as one frame. Empty: there is none, or the next
  /// one is a page that must wait for an answer to an earlier page.
  [[nodiscard]] std::string next_frame();

  /// Takes an answer.
  void take(const reply_view& reply);

  [[nodiscard]] bool complete() const noexcept;
  [[nodiscard]] bool reads_feed() const noexcept { return reads_feed_; }

  /// The size of the responses so far.
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

  /// The connection has ended: the other outcomes are unknown.
  void give_up();

  /// One answer for a single command, an array of them for an array.
  [[nodiscard]] http_response response() const;

private:
  enum class stage : std::uint8_t { waiting, sent, answered };

  struct item {
    std::string command; // empty: refused without asking the node
    std::string answer;  // begins with the client's own `rid`
    stage state = stage::waiting;
    bool is_page = false;
  };

  void add(json_value command, std::string_view as);
  void refuse(std::string_view why);

  std::vector<item> items_;
  std::size_t bytes_ = 0; // of all answers
  bool is_list_ = false;
  bool reads_feed_ = false;
};

/// The command of a request, as a WebSocket client would send it.
struct http_command {
  static constexpr std::uint64_t rid = 2;

  std::string token;
  std::string text; // the command, with `rid`
  /// Only for `sync`: how long to wait for changes before an empty answer.
  std::chrono::milliseconds wait{0};
  /// In place of `text`: many commands, whose rids begin with `rid`.
  std::optional<command_batch> batch{};
  bool reads_feed = false;
};

/// A command, or the reason for refusing it. Both are empty if the request is
/// not a command.
struct asked_command {
  std::optional<http_command> command{};
  std::optional<http_response> refusal{};
};

/// Reads a request for a command: `/api/v1/commands`, or a route that a
/// command declares.
[[nodiscard]] asked_command read_http_command(const http_request& request);

/// Whether a page of `sync` has nothing new.
[[nodiscard]] bool is_empty_page(std::string_view page,
                                 bool ignores_unfinished = false) noexcept;

/// For the actors this object is a client's socket. It sends `hello`, then the
/// command, and turns the reply into an HTTP response. A `sync` without changes
/// waits for changes if the client asked for it.
///
/// Thread: the request's I/O thread. Calls `done` once, unless abandoned.
class http_call final : public frame_sink,
                        public std::enable_shared_from_this<http_call> {
public:
  using on_response = std::function<void(http_response)>;
  /// Runs a function later on the same thread.
  using defer = std::function<void(std::function<void()>)>;

  /// Let the connection charge this call to the buffer budget. They are not
  /// called after `done` or `abandon`.
  struct buffer_hooks {
    std::function<std::shared_ptr<buffer_account>(const user_id&)> charge_user;
    std::function<void()> update_charge; // `waiting_bytes` has changed
  };

  http_call(http_command command, on_response done, defer later);

  void set_buffer_hooks(buffer_hooks hooks) { hooks_ = std::move(hooks); }

  /// `owner`: the new session's. Null if the node is full or stopping.
  void start(std::shared_ptr<session_events> owner);

  /// Ends the wait for changes: answers with the last page.
  void time_is_up();

  /// The client has gone. Returns true if `done` will never be called.
  bool abandon();

  [[nodiscard]] std::chrono::milliseconds wait() const noexcept {
    return command_.wait;
  }

  // frame sink
  void push(const outgoing& outgoing) override;
  void close(close_code code) override;
  void identified(std::chrono::milliseconds) override {}
  std::shared_ptr<buffer_account> charge_user(const user_id& user) override {
    return owner_ && hooks_ ? hooks_->charge_user(user) : nullptr;
  }
  /// A reader of the feed may wait for long, so a revocation must reach it.
  [[nodiscard]] bool wants_events() const noexcept override {
    return command_.wait.count() > 0 || command_.reads_feed;
  }
  [[nodiscard]] std::size_t waiting_bytes() const noexcept override {
    return command_.text.size() + page_.size()
           + (command_.batch ? command_.batch->bytes() : 0);
  }

private:
  void ask();
  void answered(const reply_view& reply);
  void answered_page(std::string_view page);
  void finish(http_response response);

  http_command command_;
  on_response done_;
  defer later_;
  std::optional<buffer_hooks> hooks_;
  std::shared_ptr<session_events> owner_; // null before and after the session
  std::string page_;                      // the last page without changes
  bool asking_ = false;                   // the command awaits its reply
  bool has_changes_ = false;              // since the command was sent
};

} // namespace caucus::net
