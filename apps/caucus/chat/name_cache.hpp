// Caches display names.
#pragma once

#include <map>
#include <set>
#include <string>

namespace caucus::cli::chat {

class name_cache {
public:
  /// When the cache is full, further users are shown by their IDs.
  static constexpr std::size_t names_max = 100'000;

  void put(const std::string& user, const std::string& name);

  /// Whether to fetch this user's name. Returns true at most once per user,
  /// until `mark_outdated`.
  [[nodiscard]] bool start_asking(const std::string& user);
  /// Allows all names to be fetched again, in case a rename was missed. Cached
  /// names stay until replaced.
  void mark_outdated() { asked_.clear(); }

  /// Returns `Ann`, or `Ann (ann7)` if the name is ambiguous, or the user ID if
  /// the name is unknown. Safe to print.
  [[nodiscard]] std::string label(const std::string& user) const;

private:
  std::map<std::string, std::string> names_;
  std::map<std::string, std::size_t> name_counts_; // by folded name
  std::set<std::string> asked_;
};

} // namespace caucus::cli::chat
