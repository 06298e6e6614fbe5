// Stores the messages of one conversation.
#pragma once

#include "apps/caucus/chat/packet.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

namespace caucus::cli::chat {

/// Orders a conversation's events (entries) without gaps or duplicates, and
/// derives the lines to display: system messages, and messages with their
/// edits, reactions, pins and button clicks applied.
class message_log {
public:
  /// Maximum number of out-of-order conversation events to buffer. Further
  /// events are dropped, and refetched when the gap is filled.
  static constexpr std::size_t held_max = 1000;
  /// Maximum number of buffered updates to messages that are not loaded. The
  /// oldest is dropped first, because history pages already include it by then.
  static constexpr std::size_t early_max = 1000;
  /// Above this limit the oldest lines are evicted. They can be refetched.
  static constexpr std::size_t lines_max = 5000;
  /// Cache size for quoted messages that are older than the loaded history.
  static constexpr std::size_t originals_max = 1000;

  explicit message_log(std::uint64_t start = 0)
    : base_(start), seen_(start), head_(start) {}

  /// The loaded conversation events have the seqs `base() + 1` to `seen()`.
  [[nodiscard]] std::uint64_t base() const noexcept { return base_; }
  [[nodiscard]] std::uint64_t seen() const noexcept { return seen_; }
  /// The latest `seq` that the node has reported.
  [[nodiscard]] std::uint64_t head() const noexcept { return head_; }
  /// How many newer conversation events the client has yet to load.
  [[nodiscard]] std::uint64_t missing() const noexcept { return head_ - seen_; }
  /// Whether the node has older history that is not loaded.
  [[nodiscard]] bool has_older() const noexcept { return base_ >= first_seq_; }
  /// Sorted by `seq`.
  [[nodiscard]] const std::deque<entry>& lines() const noexcept {
    return lines_;
  }

  void note_head(std::uint64_t head) noexcept { head_ = std::max(head_, head); }

  /// Adds a conversation event, or buffers it if it is out of order. Returns
  /// the events that were appended as a result, in order.
  std::vector<entry> offer(entry one);

  /// Prepends a page of older history, if it leaves no gap. Its messages
  /// already include their edits, reactions, pins and clicks.
  void prepend(const row& page);

  /// Appends `text` at byte `offset` to a streaming message, skipping any
  /// overlap. Returns false if there is a gap before `offset`.
  bool append(std::uint64_t seq, std::uint64_t offset, std::string_view text);

  /// Caches an older message that a reply quotes, and keeps it up to date.
  void keep_original(entry message);

  /// Finds a line or a cached quoted message. Returns null if there is none.
  [[nodiscard]] const entry* find(std::uint64_t seq) const;

  /// Drops the conversation events before `first_seq`, which the node no longer
  /// has. Returns how many of them the client never received.
  std::uint64_t drop_before(std::uint64_t first_seq);

private:
  void change(const entry& one);

  std::uint64_t base_;
  std::uint64_t seen_;
  std::uint64_t head_;
  std::uint64_t first_seq_ = 1;
  std::deque<entry> lines_;
  std::map<std::uint64_t, entry> held_;
  std::deque<entry> early_;
  std::deque<entry> originals_;
};

/// Whether a conversation event gets its own line, as messages and system
/// messages do. Edits, deletions, reactions, pins and button clicks update
/// another line.
[[nodiscard]] bool is_line(const entry& one) noexcept;

} // namespace caucus::cli::chat
