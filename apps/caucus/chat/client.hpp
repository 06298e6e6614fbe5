// The chat client's protocol logic and local state.
#pragma once

#include "apps/caucus/chat/conversation_registry.hpp"
#include "apps/caucus/chat/packet.hpp"
#include "apps/caucus/chat/send_queue.hpp"
#include "apps/caucus/timer_queue.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli::chat {

using clock = timer_queue::clock;

/// What a client needs from its owner: a connection, and new tokens.
class client_port {
public:
  virtual ~client_port() = default;

  /// Starts to connect. `on_open` or `on_closed` follows.
  virtual void connect(const std::string& url) = 0;
  virtual void send(std::string command) = 0;
  /// Sends a close frame. `on_closed` follows.
  virtual void close() = 0;
  /// Closes the socket immediately. No callback follows.
  virtual void cut() = 0;
  /// The node rejected the token. The client is idle until `log_in`.
  virtual void login_needed() = 0;
};

/// Receives the events of a client.
class client_watcher {
public:
  virtual ~client_watcher() = default;

  virtual void state_changed() = 0;
  /// Events, such as messages and edits, were appended to the conversation.
  /// Each is reported once, in order.
  virtual void joined(conversation& conversation,
                      const std::vector<entry>& entries)
    = 0;
  /// The user has left the conversation, or it does not exist.
  virtual void dropped(const conversation& which) = 0;
  /// The server has lost recent data, for example through a restore. A message
  /// number (`seq`) that the user has seen may now belong to another message.
  virtual void rolled_back() = 0;
  virtual void presence_changed(const std::string& user) = 0;
  /// The message will never be sent: it was rejected, or the user has left.
  virtual void not_sent(const outgoing_message& outgoing, const failure& why)
    = 0;
  virtual void problem(const std::string& text) = 0;
};

enum class client_state : std::uint8_t {
  stopped,     // not started, stopped by the user, or rejected
  connecting,  // waiting for the `hello` response
  catching_up, // fetching missed conversation events
  online,
  waiting, // waiting for the next connection attempt
};

struct client_options {
  std::string user{};
  std::string token{};
  std::vector<std::string> urls{}; // failover list; must not be empty
  /// Makes this client's idempotency keys unique.
  std::string cid_prefix{};
  std::function<double()> random{};
  bool shows_ids = false; // show user IDs instead of display names
};

/// Exponential backoff before reconnect number `attempt` (from 0). Half of the
/// delay is jitter, so that a failed node's clients do not all reconnect at
/// once. `random` is in [0, 1).
[[nodiscard]] inline std::chrono::milliseconds reconnect_delay(unsigned attempt,
                                                               double random) {
  const auto longest
    = std::min(15'000.0, 400.0 * (1U << std::min(attempt, 10U)));
  return std::chrono::milliseconds{
    static_cast<long>(longest / 2 * (1 + random))};
}

/// Implements docs/reference/protocol.md: resumes after a lost connection,
/// fetches missed conversation events, and resends unacknowledged messages with
/// the same idempotency key (`cid`). Does no I/O, and takes the time as an
/// argument. Not thread safe.
class client {
public:
  using response_handler = std::function<void(const packet&)>;

  /// The error code for a command that got no response.
  static constexpr const char* disconnected = "disconnected";

  client(client_options options, client_port& port, client_watcher& watcher);
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  // -- startup, socket events and timers --------------------------------------

  void start(clock::time_point now);
  void on_open(clock::time_point now);
  void on_frame(std::string_view text, clock::time_point now);
  void on_closed(std::uint16_t code, const std::string& why,
                 clock::time_point now);
  /// Runs the timers that are due.
  void run(clock::time_point now) {
    now_ = now;
    timers_.run(now);
  }
  /// When to call `run` next. Empty if there are no timers.
  [[nodiscard]] std::optional<clock::time_point> next_due() const {
    return timers_.next();
  }
  /// Continues with a new token, after `login_needed`.
  void log_in(const std::string& token, clock::time_point now) {
    options_.token = token;
    start(now);
  }
  void stop();

  // -- user actions -----------------------------------------------------------

  /// Records a key press, which marks the user as active for a while. Not
  /// called for scripted input.
  void note_input();
  /// Queues a message. Returns false if the send queue is full.
  [[nodiscard]] bool send(const std::string& conv, const std::string& text,
                          std::uint64_t reply_to = 0);
  /// Sends a command. If the client is offline, calls `then` immediately with
  /// the error `disconnected`.
  void ask(const json& command, response_handler then);
  /// Returns the unique ID of message `seq`. Commands include it, so that they
  /// cannot affect another message if a restored server has reused `seq`. Empty
  /// if the message is not loaded, or the server does not support this.
  [[nodiscard]] std::string precondition(const std::string& conv,
                                         std::uint64_t seq);
  /// Sends a command that expects no response. Does nothing when disconnected.
  void tell(const json& command);
  /// Marks all loaded messages of the conversation as read, unless the user is
  /// idle.
  void mark_read(conversation& conversation);
  /// Subscribes to the presence of this conversation, if it is a group, and
  /// ends the previous subscription. Resubscribes after each reconnect.
  void watch(const conversation& opened);
  /// Loads the next older page of the conversation's history. `then` gets an
  /// error, or null.
  void load_older(const std::string& conv,
                  std::function<void(const failure* problem)> then);
  /// The client starts with only the most recent conversations. This loads the
  /// others, if necessary after a reconnect, and then calls `then`.
  void load_all(std::function<void()> then);

  /// Stores a conversation summary from a response.
  void take_row(const row& from);

  // -- state ------------------------------------------------------------------

  /// The most recent `now` that the caller has passed in.
  [[nodiscard]] clock::time_point now() const noexcept { return now_; }
  [[nodiscard]] client_state state() const noexcept { return state_; }
  /// Why the client is not online, for the user. Empty if unknown.
  [[nodiscard]] const std::string& reason() const noexcept { return reason_; }
  /// When the client connects again, in the state `waiting`.
  [[nodiscard]] clock::time_point retry_at() const noexcept {
    return retry_at_;
  }
  [[nodiscard]] const std::string& user() const noexcept {
    return options_.user;
  }
  [[nodiscard]] chat::conversation_registry& registry() noexcept {
    return registry_;
  }
  [[nodiscard]] bool has_all() const noexcept { return has_all_; }
  [[nodiscard]] bool shows_names() const noexcept { return shows_names_; }
  [[nodiscard]] const send_queue& unsent() const noexcept {
    return send_queue_;
  }

private:
  enum class mark_kind { delivered, read, thread };

  static constexpr std::chrono::milliseconds retry_delay{1500};

  /// A command that is waiting for its response.
  struct request {
    std::string unsent{}; // empty: sent
    response_handler then{};
    bool is_page = false; // paginated: has its own in-flight limit
  };

  // -- the connection
  [[nodiscard]] bool has_socket() const noexcept {
    return state_ != client_state::stopped && state_ != client_state::waiting;
  }
  /// Whether the node has accepted the token on this connection.
  [[nodiscard]] bool connected() const noexcept {
    return state_ == client_state::catching_up
           || state_ == client_state::online;
  }
  /// Calls `task` after `delay`, unless the connection has been replaced by
  /// then.
  void later(clock::duration delay, std::function<void()> task);
  /// Jitter, so that clients do not all act at the same moment.
  [[nodiscard]] clock::duration random_up_to(std::uint64_t ms) const;
  void open();
  void on_hello(const packet& response);
  void go_online();
  void report_activity();
  void check_idleness();
  void lose(const std::string& why);
  void give_up(const std::string& why);
  void set_state(client_state to, const std::string& why = {});
  // -- commands and responses
  /// Queues a command, and returns the request ID (`rid`) assigned to it.
  std::uint64_t add_request(json command, response_handler then);
  void send_requests();
  void take_response(const packet& packet);
  // -- events and conversation summaries
  void take_event(const packet& packet);
  void take_entry(const entry& entry);
  void take_append(const packet& packet);
  void take_heads(const packet& packet);
  void take_mark(const packet& packet);
  void take_typing(const packet& packet);
  void deliver(conversation& conversation, const std::vector<entry>& entries);
  void drop(const std::string& conv, const failure& why);
  void schedule_receipt(const std::string& conv, mark_kind kind);
  void send_marks();
  void send_mark(const conversation& conversation, mark_kind kind);
  // -- syncing missed events
  /// Fetches the changes since the cursor, or the most recent conversations the
  /// first time.
  void catch_up();
  /// Schedules `catch_up`, unless it is already scheduled earlier.
  void plan_catch_up(clock::duration delay);
  void end_catch_up(const packet& last_page);
  /// Detects server data loss by refetching the first conversation event in
  /// `unverified_`, and then continues to catch up (protocol/sync.md,
  /// "Detecting a rollback").
  void verify_newest_entry(bool linearizable);
  void report_rollback();
  void reload_everything();
  /// Whether to leave an unloaded conversation to the next `sync`, which alone
  /// can tell where its missed events begin.
  [[nodiscard]] bool awaits_sync(const std::string& conv);
  void load_changes(const std::string& cursor, const std::string& after);
  /// Records that a conversation has changed since the last `sync`.
  void touch(const std::string& conv);
  [[nodiscard]] std::map<std::string, std::uint64_t>
  since(const std::string& after);
  void plan_fill(conversation& conversation, std::chrono::milliseconds delay);
  void fill_hole(const std::string& conv);
  void take_first_seq(conversation& conversation, std::uint64_t first_seq);
  void ask_history(const conversation& of, json command, response_handler then);
  void load_row(const std::string& conv);
  /// Refetches the text of messages that are still being streamed, in case
  /// chunks were lost.
  void load_open_texts(const conversation& conversation);
  void load_text(const std::string& conv, std::uint64_t seq);
  // -- the conversation list (client_listing.cpp)
  void load_newest();
  void serve_list_waiters();
  void start_listing();
  void stop_listing();
  /// Loads the conversations from after `after` up to at least `last`. An empty
  /// ID means no bound.
  void load_range(const std::string& after, const std::string& last);
  // -- presence
  /// Resubscribes and refetches presence after events may have been missed.
  void reload_presence();
  void start_watch();
  void load_presence(const std::vector<std::string>& users);
  void take_batch(const packet& packet);
  // -- outgoing messages
  void send_queued();
  void sent(const outgoing_message& outgoing, const packet& response);

  client_options options_;
  client_port& port_;
  client_watcher& watcher_;
  clock::time_point now_{};
  timer_queue timers_;
  std::map<std::uint64_t, request> requests_; // by `rid`
  std::uint64_t last_rid_ = 0;
  chat::conversation_registry registry_;
  send_queue send_queue_;
  std::set<std::string> rows_asked_;
  std::set<std::pair<std::string, std::uint64_t>> texts_wanted_;
  std::set<std::pair<std::string, mark_kind>> marks_owed_;
  std::size_t marks_in_flight_ = 0;
  clock::time_point marks_retry_at_{};
  std::string watched_; // group with a presence subscription; empty: none
  client_state state_ = client_state::stopped;
  std::string reason_;
  clock::time_point retry_at_{};
  std::uint64_t connection_ = 0; // generation number; see `later`
  unsigned attempt_ = 0;
  std::size_t url_ = 0;
  std::string next_url_; // from `goaway`; empty: use `options_.urls`
  std::uint64_t goaway_delay_ms_ = 0;
  bool has_list_ = false;    // whether enough is loaded to resume with `sync`
  bool has_all_ = false;     // whether every conversation is loaded
  bool is_reloaded_ = false; // whether the cache has ever been dropped
  bool may_lack_events_ = false; // until the next `sync` has ended
  std::vector<std::function<void()>> list_waiters_; // of `load_all`
  std::size_t open_ranges_ = 0;                     // of the running listing
  std::uint64_t listing_ = 0;                       // generation number
  // The sync cursor. If empty, a `sync` request must list all conversations.
  std::string cursor_;
  std::set<std::string> touched_;
  /// Conversation events from earlier connections, used to detect server data
  /// loss.
  std::vector<entry_ref> unverified_;
  std::optional<clock::time_point> catch_up_at_;
  bool is_catching_up_ = false;
  bool shows_names_ = false;
  std::optional<bool> is_active_;
  clock::time_point idle_at_{};
  std::uint64_t next_cid_ = 1;
};

} // namespace caucus::cli::chat
