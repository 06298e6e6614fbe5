// Stores the messages of one conversation.
#pragma once

#include "apps/caucus/chat/packet.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

namespace caucus::cli::chat {

/// Puts entries in order, without gaps or duplicates. Makes the lines to show
/// from them: messages with their edits, reactions, pins and clicks, and
/// changes of the group.
class message_log {
public:
  /// Entries that wait for a missing one before them. Further ones are dropped,
  /// and fetched again together with the missing ones.
  static constexpr std::size_t held_max = 1000;
  /// Changes kept for messages that are older than the log. Beyond this, the
  /// oldest is dropped: pages that arrive now already include it.
  static constexpr std::size_t early_max = 1000;
  /// Beyond this, the oldest lines are dropped. Pages bring them back.
  static constexpr std::size_t lines_max = 5000;
  /// Quoted messages from before the log. Beyond this, the oldest is dropped.
  static constexpr std::size_t originals_max = 1000;

  explicit message_log(std::uint64_t start = 0)
    : base_(start), seen_(start), head_(start) {}

  /// The log has the entries from base + 1 to seen.
  [[nodiscard]] std::uint64_t base() const noexcept { return base_; }
  [[nodiscard]] std::uint64_t seen() const noexcept { return seen_; }
  /// The newest `seq` that the node has told us.
  [[nodiscard]] std::uint64_t head() const noexcept { return head_; }
  /// How many entries the node has that are not in the log yet.
  [[nodiscard]] std::uint64_t missing() const noexcept { return head_ - seen_; }
  /// Whether the node has entries before those of the log.
  [[nodiscard]] bool has_older() const noexcept { return base_ >= first_seq_; }
  /// Sorted by `seq`.
  [[nodiscard]] const std::deque<entry>& lines() const noexcept {
    return lines_;
  }

  void note_head(std::uint64_t head) noexcept { head_ = std::max(head_, head); }

  /// Adds an entry. Returns the entries that are now in the log, in order.
  std::vector<entry> offer(entry one);

  /// Adds an older page at the start, if it leaves no gap. Its messages already
  /// include their edits, reactions, pins and clicks.
  void prepend(const row& page);

  /// Adds the new part of `text`, which begins at the byte `offset`, to the
  /// line of an open message. Returns false if text before it is missing.
  bool append(std::uint64_t seq, std::uint64_t offset, std::string_view text);

  /// Keeps an older message that a reply quotes, and follows its changes.
  void keep_original(entry message);

  /// A line or such an original. Null if the log has neither.
  [[nodiscard]] const entry* find(std::uint64_t seq) const;

  /// Forgets the entries that the node no longer has. Returns how many of them
  /// never were in the log.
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

/// Whether an entry is shown as a line: messages and changes of the group are.
/// Edits, deletions, reactions, pins and clicks change another line.
[[nodiscard]] bool is_line(const entry& one) noexcept;

} // namespace caucus::cli::chat
