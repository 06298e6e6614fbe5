// A user's app: a client with a cache, kept current by events and `sync`.
//
// A device fetches only when docs/reference/protocol/sync.md tells it to. It
// never polls, so an event that the server loses silently leaves the cache
// wrong for good, and the model reports that.
#pragma once

#include "tests/simulator/clients/client.hpp"

namespace caucus::simulator {

struct cached_message {
  json original;
  message_state state;
};

struct cached_conversation {
  seq_number complete_to = 0;
  seq_number head = 0;
  seq_number read = 0;
  json draft;
  std::map<seq_number, cached_message> messages;
};

struct cached_presence {
  std::string status;
  micros as_of = -1;
};

/// Each way to receive presence takes its own path through the server.
enum class presence_source { contacts, watched_users, watched_group };

class device : public client {
public:
  /// `lobby` is a group that always contains every user.
  device(world& cluster, history& record, std::string user, std::string name,
         std::string lobby);

  const presence_source source;
  std::map<std::string, cached_conversation> conversations;
  std::map<std::string, cached_presence> presence;
  /// Until then, the device often reads right after an event, when a node that
  /// is behind would show an older state.
  micros verify_events_until = 0;

  void sync();
  void mark_read(const std::string& conv, seq_number seq);
  /// Fetches the entries up to `seq`, unless their events have arrived.
  void note_head(const std::string& conv, seq_number seq);
  void load_presence();

private:
  void take_event(const json& event);
  void take_entry(const json& entry);
  void take_row(const json& row);
  void take_page(const json& page);
  void take_presence(const json& row, micros as_of);
  void take_read(const std::string& conv, seq_number seq);
  void request_sync_page(const json& after);
  void load_row(const std::string& conv);
  void invalidate(const std::string& conv);
  void drop(const std::string& conv);

  world& world_;
  const history& history_;
  const std::string lobby_;
  const int page_size_;
  const bool sends_since_;
  json cursor_;
  bool is_syncing_ = false;
  bool must_sync_again_ = false;
  std::set<std::string> fetching_;       // with `msg.history` in flight
  std::map<std::string, bool> is_stale_; // for each `conv.info` in flight
};

} // namespace caucus::simulator
