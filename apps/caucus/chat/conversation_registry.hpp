// The client's cache of conversations and users.
#pragma once

#include "apps/caucus/chat/message_log.hpp"
#include "apps/caucus/chat/name_cache.hpp"
#include "apps/caucus/chat/packet.hpp"
#include "support/expected.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace caucus::cli::chat {

/// Identifies a conversation event that the client has received. If the server
/// no longer has that event, it has lost data, for example through a restore.
struct entry_ref {
  std::string conv{};
  std::uint64_t seq = 0;
  std::string id{};
};

/// The client's state of one conversation. The member functions keep the read
/// position and the unread count consistent.
struct conversation {
  conversation(std::string conv, std::size_t number, std::uint64_t start);

  /// Updates the conversation from the server's summary of it, ignoring its
  /// `messages`.
  void take_row(const row& from);

  /// Updates the unread count and other metadata for a new conversation event.
  void follow(const entry& one, const std::string& me);

  /// Advances the read position. Returns false if it did not move.
  bool raise_read(std::uint64_t to, const std::string& me);
  bool raise_delivered(std::uint64_t to) noexcept {
    return std::exchange(delivered, std::max(delivered, to)) < to;
  }
  void raise_peer_read(std::uint64_t to) noexcept {
    peer_read = std::max(peer_read, to);
  }

  [[nodiscard]] const std::string& conv() const noexcept { return about.conv; }
  /// The name used in scripts: the title, or else the peer's user ID, or else
  /// the conversation ID.
  [[nodiscard]] const std::string& name() const noexcept;
  [[nodiscard]] std::uint64_t all_unread() const noexcept {
    return unread + unread_replies.size();
  }
  /// Whether the server has sent this conversation's metadata.
  [[nodiscard]] bool known() const noexcept { return !about.kind.empty(); }

  row about;          // latest summary without `messages`; at first only `conv`
  std::size_t number; // stable shortcut for `/open`
  message_log log;
  entry_ref newest;
  std::uint64_t read = 0;
  std::uint64_t delivered = 0;
  std::uint64_t unread = 0;
  std::set<std::uint64_t> unread_replies; // seqs of thread replies
  std::uint64_t peer_read = 0;            // the other user's read position
  std::int64_t active_at = 0; // time of the newest message; 0: there is none
  bool filling = false;       // missed events are being fetched
  /// Who is typing, and until when to show it.
  std::map<std::string, std::chrono::steady_clock::time_point> typists;
};

class conversation_registry {
public:
  /// Null if the client does not know this conversation.
  [[nodiscard]] conversation* at(const std::string& conv);
  /// Finds or creates the conversation. A new one expects events from seq
  /// `start` + 1.
  conversation& ensure(const std::string& conv, std::uint64_t start);
  void drop(const std::string& conv) { all_.erase(conv); }

  /// Finds a conversation by ID, number or name. With `allow_prefix`, also by
  /// an unambiguous prefix of its name or label.
  [[nodiscard]] expected<conversation*> find(const std::string& text,
                                             bool allow_prefix = true);

  /// All conversations, sorted by ID like the `sync` response.
  [[nodiscard]] std::map<std::string, conversation>& all() noexcept {
    return all_;
  }
  /// The most recently active conversation first.
  [[nodiscard]] std::vector<conversation*> sorted();

  /// The latest event in each of up to `count` conversations, newest first.
  [[nodiscard]] std::vector<entry_ref> newest_entries(std::size_t count) const;

  /// Like `name()`, but with the other user's display name. Safe to print.
  [[nodiscard]] std::string label(const conversation& conversation) const;

  name_cache names;
  /// Each user's presence status. Empty while disconnected.
  std::map<std::string, std::string> users;

private:
  std::map<std::string, conversation> all_;
  std::size_t next_number_ = 1;
};

} // namespace caucus::cli::chat
