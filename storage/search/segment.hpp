// The encoding of a segment: an immutable inverted index of consecutive
// messages in one conversation (docs/internals/decisions/0064-search.md).
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "storage/search/term_filter.hpp"

#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

namespace caucus::search {

/// A message that may match.
struct candidate {
  unix_ms sent_ms = 0;
  message_seq seq{};

  auto operator<=>(const candidate&) const = default;
};

/// Queries an encoded segment. Corrupt blocks yield wrong candidates, but never
/// undefined behaviour.
struct segment_reader {
  message_seq base{}; // as passed to `segment_builder::encode`
  std::size_t block_count = 0;
  /// Returns a block, which may be padded with zero bytes.
  std::function<std::string(std::size_t)> read_block{};

  /// Returns the messages that have all of `pattern::terms`, and also those in
  /// `extra`, ordered by seq.
  [[nodiscard]] std::vector<candidate>
  find(std::span<const std::string> terms,
       std::vector<message_seq> extra) const;
};

/// Summarises the terms of a segment that has only this block.
[[nodiscard]] term_filter make_term_filter(std::string_view block);

class segment_builder {
public:
  void add(candidate message, std::vector<std::string> terms);
  /// Adds all messages of an encoded segment.
  void add(const segment_reader& other);

  /// Returns the oldest and the newest timestamp, or zeros without messages.
  [[nodiscard]] std::pair<unix_ms, unix_ms> time_bounds() const;

  /// Returns at least one block. Every seq must be greater than `base`. A block
  /// exceeds `block_bytes` only if it is the first block or has a single term.
  [[nodiscard]] std::vector<std::string> encode(message_seq base,
                                                std::size_t block_bytes) &&;

private:
  std::map<message_seq, unix_ms> times_;
  std::unordered_map<std::string, std::vector<message_seq>> postings_;
};

} // namespace caucus::search
