// Stores the conversations and people that a client knows.
#pragma once

#include "apps/caucus/chat/message_log.hpp"
#include "apps/caucus/chat/name_cache.hpp"
#include "apps/caucus/chat/packet.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace caucus::cli::chat {

/// An entry that the client has received. If the server no longer has it, the
/// server's data was rolled back.
struct entry_ref {
  std::string conv{};
  std::uint64_t seq = 0;
  std::string id{};
};

/// What the client knows about one conversation. The functions keep the marks
/// and the count of unread messages right.
struct conversation {
  conversation(std::string conv, std::size_t number, std::uint64_t start);

  /// Updates the conversation from a row of a list, but ignores its `messages`.
  void take_row(const row& from);

  /// Updates the conversation from an entry that was added to the log.
  void follow(const entry& one, const std::string& me);

  /// Moves the read mark forward. Returns false if it was there already.
  bool raise_read(std::uint64_t to, const std::string& me);
  bool raise_delivered(std::uint64_t to) noexcept {
    return std::exchange(delivered, std::max(delivered, to)) < to;
  }
  void raise_peer_read(std::uint64_t to) noexcept {
    peer_read = std::max(peer_read, to);
  }

  [[nodiscard]] const std::string& conv() const noexcept { return about.conv; }
  /// For scripts: the title, else the other user's id, else `conv`.
  [[nodiscard]] const std::string& name() const noexcept;
  [[nodiscard]] std::uint64_t all_unread() const noexcept {
    return unread + unread_replies.size();
  }
  /// Whether a row has arrived.
  [[nodiscard]] bool known() const noexcept { return !about.kind.empty(); }

  row about;          // the newest, without `messages`; at first, only `conv`
  std::size_t number; // short, for `/open`; never changes
  message_log log;
  entry_ref newest;
  std::uint64_t read = 0;
  std::uint64_t delivered = 0;
  std::uint64_t unread = 0;
  std::set<std::uint64_t> unread_replies; // that stay in their threads
  std::uint64_t peer_read = 0; // by the other user of a direct conversation
  std::int64_t active_at = 0;  // time of the newest message; 0: there is none
  bool filling = false;        // the client is fetching missing entries
  /// Who is typing, and until when to show it.
  std::map<std::string, std::chrono::steady_clock::time_point> typists;
};

/// The result of `find`: a conversation, or the reason why there is none.
struct found_conversation {
  conversation* one = nullptr;
  std::string problem{};
};

class conversation_registry {
public:
  /// Null if the client does not know this conversation.
  [[nodiscard]] conversation* at(const std::string& conv);
  /// Returns the conversation. A new one has a log that starts after `start`.
  conversation& ensure(const std::string& conv, std::uint64_t start);
  void drop(const std::string& conv) { all_.erase(conv); }

  /// Finds by `conv`, number, name, or, with `allow_prefix`, a beginning that
  /// fits only one name or label.
  [[nodiscard]] found_conversation find(const std::string& text,
                                        bool allow_prefix = true);

  /// Sorted by `conv`, like the pages of `sync`.
  [[nodiscard]] std::map<std::string, conversation>& all() noexcept {
    return all_;
  }
  /// The most recently active conversation first.
  [[nodiscard]] std::vector<conversation*> sorted();

  /// The newest entry of up to `count` conversations, the newest first.
  [[nodiscard]] std::vector<entry_ref> newest_entries(std::size_t count) const;

  /// Like `name()`, but with the other user's display name. Safe to print.
  [[nodiscard]] std::string label(const conversation& conversation) const;

  name_cache names;
  /// The status of each user. Empty while there is no connection.
  std::map<std::string, std::string> people;

private:
  std::map<std::string, conversation> all_;
  std::size_t next_number_ = 1;
};

} // namespace caucus::cli::chat
