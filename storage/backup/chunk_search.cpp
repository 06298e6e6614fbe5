// Rebuilds a full backup's damaged list of chunks from the chunks themselves.
//
// A full backup reuses a chunk only if the previous one has it too. So if two
// chunks overlap, the one with the higher backup number is nearly always right.
// The search covers the exceptions: an abandoned attempt, and an old chunk
// whose rows have all been deleted.
#include "storage/backup/chunk_search.hpp"

#include "storage/format/checksum.hpp"
#include "support/bytes.hpp"

#include <algorithm>
#include <map>

namespace caucus::backups {

namespace {

/// Each try takes time in proportion to the number of chunks.
constexpr std::size_t chunk_list_tries_max = 20'000;

class chunk_list_search {
public:
  chunk_list_search(std::vector<found_chunk> found,
                    const std::function<bool(const object_list&)>& is_wanted)
    : found_(std::move(found)), is_wanted_(is_wanted),
      is_excluded_(found_.size()) {
    std::ranges::stable_sort(found_, std::greater{}, [](const auto& chunk) {
      return chunk.object.number;
    });
  }

  std::optional<object_list> run() {
    // First only the rivals with one number, and then more and more others.
    for (unsigned others = 0; others <= 3 && !result_; ++others)
      search(0, others);
    return result_;
  }

private:
  struct selection {
    std::map<std::string_view, std::size_t> chunks; // by last key
    std::vector<bool> has_rival;
  };

  [[nodiscard]] selection select() const {
    selection chosen{{}, std::vector<bool>(found_.size())};
    for (std::size_t i = 0; i < found_.size(); ++i) {
      if (is_excluded_[i])
        continue;
      bool fits = true;
      for (auto other = chosen.chunks.lower_bound(found_[i].first_key);
           other != chosen.chunks.end()
           && found_[other->second].first_key <= found_[i].last_key;
           ++other) {
        fits = false;
        if (found_[other->second].object.number == found_[i].object.number)
          chosen.has_rival[other->second] = true;
      }
      if (fits)
        chosen.chunks.emplace(found_[i].last_key, i);
    }
    return chosen;
  }

  /// Also tries to exclude chunks from position `first` on, of which at most
  /// `others` have no rival.
  void search(std::size_t first, unsigned others) {
    if (result_ || ++tries_ > chunk_list_tries_max)
      return;
    const auto chosen = select();
    object_list list;
    for (const auto& [key, i] : chosen.chunks)
      list.push_back(found_[i].object);
    if (is_wanted_(list))
      result_ = std::move(list);
    for (const auto& [key, i] : chosen.chunks)
      if (i >= first && (chosen.has_rival[i] || others > 0)) {
        is_excluded_[i] = true;
        search(i + 1, chosen.has_rival[i] ? others : others - 1);
        is_excluded_[i] = false;
      }
  }

  std::vector<found_chunk> found_; // the highest backup number first
  const std::function<bool(const object_list&)>& is_wanted_;
  std::vector<bool> is_excluded_;
  std::size_t tries_ = 0;
  std::optional<object_list> result_;
};

} // namespace

std::optional<found_chunk> inspect_chunk(object_ref object,
                                         std::string_view bytes) {
  std::string_view first;
  std::string_view last;
  for (byte_reader rows{bytes}; !rows.done();) {
    const auto key = rows.bytes();
    if (!storage::unseal(rows.bytes()) || !rows.ok() || key <= last)
      return std::nullopt;
    first = first.empty() ? key : first;
    last = key;
  }
  if (first.empty())
    return std::nullopt;
  return found_chunk{std::move(object), std::string{first}, std::string{last}};
}

std::optional<object_list>
search_chunk_list(std::vector<found_chunk> found,
                  const std::function<bool(const object_list&)>& is_wanted) {
  return chunk_list_search{std::move(found), is_wanted}.run();
}

} // namespace caucus::backups
