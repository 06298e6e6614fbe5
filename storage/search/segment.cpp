// A segment is a sorted table from terms to posting lists, split into blocks
// with prefix-compressed keys. If there are several blocks, the first block
// lists the last key of each other block.
#include "storage/search/segment.hpp"

#include "support/codec.hpp"

#include <algorithm>

namespace caucus::search {

namespace {

/// The key of the messages' timestamps. Terms start with a letter.
constexpr std::string_view times_key = "#";

struct term_block {
  std::string bytes{};
  std::string_view last_key{};

  void add(std::string_view key, std::string_view value) {
    const auto shared = static_cast<std::size_t>(
      std::ranges::mismatch(key, last_key).in1 - key.begin());
    encoder out{bytes};
    out.put(key.substr(shared));
    out.put_number(shared);
    out.put(value);
    last_key = key;
  }
};

/// Calls `take` with each key and value, until `take` returns false.
void scan_block(std::string_view block, auto take) {
  decoder in{block};
  for (std::string key;;) {
    std::string_view suffix;
    std::string_view value;
    in.get(suffix);
    key.resize(std::min<std::size_t>(in.get_number(), key.size()));
    in.get(value);
    if (suffix.empty() || !take(key.append(suffix), value))
      return;
  }
}

/// Calls `take` with each key that matches `term`, and with the key's value.
/// `root` is the segment's first block.
void scan_term(const segment_reader& from, std::string_view root,
               std::string_view term, auto take) {
  const bool is_prefix = term.ends_with('*');
  term.remove_suffix(is_prefix ? 1 : 0);
  const auto may_continue = [&](std::string_view key) {
    return key < term || (is_prefix && key.starts_with(term));
  };
  const auto take_match = [&](std::string_view key, std::string_view value) {
    if (is_prefix ? key.starts_with(term) : key == term)
      take(key, value);
    return may_continue(key);
  };
  if (from.block_count == 1)
    return scan_block(root, take_match);
  std::size_t number = 0;
  scan_block(root, [&](std::string_view last_key, std::string_view) {
    if (++number < from.block_count && last_key >= term)
      scan_block(from.read_block(number), take_match);
    return may_continue(last_key);
  });
}

std::string encode_postings(message_seq base, std::vector<message_seq>& seqs) {
  std::ranges::sort(seqs);
  std::string bytes;
  for (const auto seq : seqs)
    if (const auto delta = seq.value() - std::exchange(base, seq).value())
      encoder{bytes}.put_number(delta);
  return bytes;
}

void decode_postings(message_seq base, std::string_view bytes,
                     std::vector<message_seq>& seqs) {
  decoder in{bytes};
  while (const auto delta = in.get_number())
    seqs.push_back(base = message_seq{base.value() + delta});
}

/// Each timestamp is XORed with its predecessor, which clears the high bits.
std::string encode_times(message_seq base,
                         const std::map<message_seq, unix_ms>& times) {
  std::string bytes;
  encoder out{bytes};
  unix_ms before = 0;
  for (const auto& [seq, time] : times) {
    out.put_number(seq.value() - std::exchange(base, seq).value());
    out.put_number(
      static_cast<std::uint64_t>(time ^ std::exchange(before, time)));
  }
  return bytes;
}

void decode_times(message_seq base, std::string_view bytes, auto take) {
  decoder in{bytes};
  candidate message{0, base};
  while (const auto delta = in.get_number()) {
    message.seq = message_seq{message.seq.value() + delta};
    message.sent_ms ^= static_cast<unix_ms>(in.get_number());
    take(message);
  }
}

} // namespace

std::vector<candidate>
segment_reader::find(std::span<const std::string> terms,
                     std::vector<message_seq> extra) const {
  const auto root = read_block(0);
  std::vector<message_seq> matches;
  for (const auto& term : terms) {
    std::vector<message_seq> seqs;
    scan_term(*this, root, term, [&](std::string_view, std::string_view value) {
      decode_postings(base, value, seqs);
    });
    if (&term != &terms.front())
      std::erase_if(seqs, [&](message_seq seq) {
        return !std::ranges::binary_search(matches, seq);
      });
    matches = std::move(seqs);
    // Stopping early must not depend on the old text of the `extra` messages.
    if (matches.empty() && extra.empty())
      break;
    std::ranges::sort(matches);
  }
  std::vector<candidate> found;
  if (matches.empty() && extra.empty())
    return found;
  std::ranges::sort(extra);
  const auto add_if_wanted = [&](candidate message) {
    if (std::ranges::binary_search(matches, message.seq)
        || std::ranges::binary_search(extra, message.seq))
      found.push_back(message);
  };
  scan_term(*this, root, times_key,
            [&](std::string_view, std::string_view value) {
              decode_times(base, value, add_if_wanted);
            });
  return found;
}

term_filter make_term_filter(std::string_view block) {
  term_filter filter;
  scan_block(block, [&filter](std::string_view key, std::string_view) {
    filter.add(key);
    return true;
  });
  return filter;
}

void segment_builder::add(candidate message, std::vector<std::string> terms) {
  times_.emplace(message.seq, message.sent_ms);
  for (auto& term : terms)
    postings_[std::move(term)].push_back(message.seq);
}

void segment_builder::add(const segment_reader& other) {
  scan_term(other, other.read_block(0), "*",
            [&](std::string_view key, std::string_view value) {
              if (key == times_key)
                decode_times(other.base, value,
                             [this](candidate message) { add(message, {}); });
              else
                decode_postings(other.base, value, postings_[std::string{key}]);
            });
}

std::pair<unix_ms, unix_ms> segment_builder::time_bounds() const {
  if (times_.empty())
    return {};
  const auto [oldest, newest] = std::ranges::minmax_element(
    times_, {}, [](const auto& each) { return each.second; });
  return {oldest->second, newest->second};
}

std::vector<std::string> segment_builder::encode(message_seq base,
                                                 std::size_t block_bytes) && {
  constexpr std::size_t length_bytes = 4; // the three lengths in each entry
  std::vector<decltype(postings_)::value_type*> sorted;
  for (auto& each : postings_)
    sorted.push_back(&each);
  std::ranges::sort(
    sorted, {}, [](const auto* each) { return std::string_view{each->first}; });
  std::vector<term_block> leaves(1);
  leaves.back().add(times_key, encode_times(base, times_));
  for (auto* each : sorted) {
    auto& [term, seqs] = *each;
    const auto value = encode_postings(base, seqs);
    if (leaves.back().bytes.size() + term.size() + value.size() + length_bytes
        > block_bytes)
      leaves.emplace_back();
    leaves.back().add(term, value);
  }
  term_block root;
  std::vector<std::string> blocks;
  for (auto& leaf : leaves) {
    root.add(leaf.last_key, {});
    blocks.push_back(std::move(leaf.bytes));
  }
  if (blocks.size() > 1)
    blocks.insert(blocks.begin(), std::move(root.bytes));
  return blocks;
}

} // namespace caucus::search
