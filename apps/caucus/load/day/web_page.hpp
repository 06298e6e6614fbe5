// Simulates one user's web client in the `day` scenario. It sends the same
// commands as web/ and the JavaScript SDK, but stores only seqs, not messages.
// tests/process/clients/day_test.mjs compares it with the real client.
#pragma once

#include "apps/caucus/load/context.hpp"
#include "apps/caucus/load/day/company.hpp"
#include "apps/caucus/load/day/known_users.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

/// Unlike the real web client, it never retries: any error fails the run. Not
/// movable, because its callbacks capture `this`.
class web_page {
public:
  /// The user's read or delivery position, and the state of its receipt.
  struct own_mark {
    std::uint64_t seq = 0;
    loop::clock::time_point paused_until{};
    std::size_t in_flight = 0;
    bool is_owed = false;
  };

  /// The client's state of one conversation.
  struct chat {
    company::room* room;
    // The conversation events with seqs in (base, seen] are loaded. `head` is
    // the latest known seq.
    std::uint64_t base = 0;
    std::uint64_t seen = 0;
    std::uint64_t head = 0;
    std::set<std::uint64_t> held{}; // seqs received out of order
    std::uint64_t last = 0;         // the newest message
    std::size_t last_author = 0;
    user_set authors{};
    user_set hinted{};  // authors whose name came with a `message` event
    user_set members{}; // from the first page of the member list
    own_mark delivered{};
    own_mark read{};
    std::uint64_t unread = 0;
    bool is_known = false;
    bool is_touched = false; // has changed since the last `sync`
    bool is_loading = false;
    bool is_filling = false;
    bool has_members = false;
    bool may_have_pins = false;
    bool has_pins = false;
  };

  /// `connection` and `firm` must outlive this object.
  web_page(load_context& run, client& connection, company& firm,
           std::size_t user);
  web_page(const web_page&) = delete;
  web_page& operator=(const web_page&) = delete;

  // -- user actions -----------------------------------------------------------

  /// Connects. After a reconnect, fetches only the changes since the last
  /// `sync`.
  void connect();
  void disconnect();
  /// Disconnects, and clears all state except which conversation is open.
  void close();
  /// Shows the conversation with this index in `chats()`.
  void open(std::size_t index);
  // These actions require a connection. All except `search` also require an
  // open conversation.
  void look(bool is_looking);
  void type();
  void send(const std::string& text, loop::clock::time_point due);
  void scroll();
  void search(const std::string& word);
  /// Edits the user's latest message. Does nothing while disconnected.
  void edit(const std::string& text);
  /// Runs the scheduled `sync` now, if any. With `--scripted`, this replaces
  /// the timer.
  void skip_wait();

  // -- connection events ------------------------------------------------------

  void on_open();
  void on_event(const frame_item& event);

  [[nodiscard]] const std::vector<chat>& chats() const { return chats_; }
  /// Whether the client is online, with nothing in flight except receipts.
  [[nodiscard]] bool is_idle() const;
  /// Whether all messages and responses have arrived, and all receipts are
  /// sent.
  [[nodiscard]] bool is_settled() const;
  /// How many acknowledged messages this client has not received.
  [[nodiscard]] std::uint64_t count_missing() const;

private:
  using reader = std::function<void(std::string_view response)>;

  void ask(std::string_view op, const std::string& fields, reader then = {});
  [[nodiscard]] chat* find_chat(std::string_view object);

  // These functions imitate the JavaScript SDK in clients/javascript/.
  void take_gap(std::string_view event);
  void touch(chat& shown);
  void plan_sync(double min_seconds, double max_seconds);
  void note_newest(const chat& shown, std::string_view message);
  void verify_newest();
  void catch_up();
  void sync(const std::string& since, std::string_view after);
  void take_changes(std::string_view page);
  void end_catch_up();
  void load_row(const chat& shown);
  void take_row(std::string_view row);
  void take_message(chat& shown, std::string_view message, bool is_timed);
  void take_entry(chat& shown, std::uint64_t seq, std::size_t author);
  void take_edit(chat& shown, std::uint64_t seq);
  void fill_hole(chat& shown);
  void confirm(chat& shown);
  void schedule_receipt(chat& shown, own_mark& mark);
  void send_mark(chat& shown, own_mark& mark);

  // These functions imitate the web client in web/.
  void on_ready();
  void load_contacts();
  void watch_current(const std::string& fields = {});
  void alert();
  void draw();
  void prepare(chat& shown);
  void load_older(chat& shown, std::uint64_t limit);
  void load_members(chat& shown);
  void load_users();
  void take_presence(std::string_view object);

  load_context& run_;
  client& connection_;
  const company& firm_;
  std::size_t me_;
  std::vector<chat> chats_;
  chat* current_ = nullptr;
  // The user's latest acknowledged message.
  chat* sent_chat_ = nullptr;
  std::uint64_t sent_seq_ = 0;
  std::string sent_id_;
  std::minstd_rand random_;
  std::string cursor_;
  // The conversation that contains the message or edit with the highest id.
  const chat* newest_chat_ = nullptr;
  std::uint64_t newest_id_ = 0;
  std::uint64_t newest_seq_ = 0;
  loop::clock::time_point sync_due_ = loop::clock::time_point::max();
  user_set partners_; // users who share a direct chat with this one
  known_names names_;
  loop::clock::time_point names_since_; // when the oldest name was fetched
  loop::clock::time_point names_expire_;
  known_presence presence_;
  loop::clock::time_point settings_expire_{};
  bool is_looking_ = true;
  bool is_online_ = false;
  bool is_catching_up_ = false;
  bool has_contacts_ = false;
  // State of the open conversation.
  bool is_watching_ = false;
  bool was_watched_ = false;
};

} // namespace caucus::cli
