// Rules out a search term without reading the segment.
#pragma once

#include <bitset>
#include <cstddef>
#include <functional>
#include <string_view>

namespace caucus::search {

/// A Bloom filter for the terms of one block. It holds two prefixes of each
/// term, so that it can answer prefix queries too.
class term_filter {
public:
  void add(std::string_view term) {
    for (const auto length : {short_prefix, long_prefix}) {
      const auto hash = hash_of(term.substr(0, length));
      bits_.set(hash % size).set(hash / size % size);
    }
  }

  /// `term` is one of `pattern::terms`: a prefix if it ends with `*`.
  [[nodiscard]] bool may_match(std::string_view term) const {
    auto length = long_prefix;
    if (term.ends_with('*')) {
      term.remove_suffix(1);
      if (term.size() < short_prefix)
        return true;
      if (term.size() < long_prefix)
        length = short_prefix;
    }
    const auto hash = hash_of(term.substr(0, length));
    return bits_[hash % size] && bits_[hash / size % size];
  }

private:
  static constexpr std::size_t size = 2048;
  static constexpr std::size_t short_prefix = 4;
  static constexpr std::size_t long_prefix = 8;

  static std::size_t hash_of(std::string_view prefix) {
    return std::hash<std::string_view>{}(prefix);
  }

  std::bitset<size> bits_;
};

} // namespace caucus::search
