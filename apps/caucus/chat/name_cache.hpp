// Stores the display names that a client knows.
#pragma once

#include <map>
#include <set>
#include <string>

namespace caucus::cli::chat {

class name_cache {
public:
  /// Beyond this, further people are shown by their ids.
  static constexpr std::size_t names_max = 100'000;

  void put(const std::string& user, const std::string& name);

  /// Whether to ask the node for this user's name. True only once.
  [[nodiscard]] bool start_asking(const std::string& user);
  /// Events may have been missed. The names stay until newer ones come.
  void mark_outdated() { asked_.clear(); }

  /// `Ann`, or `Ann (ann7)` if that could be somebody else. The id if the name
  /// is unknown. Safe to print.
  [[nodiscard]] std::string label(const std::string& user) const;

private:
  std::map<std::string, std::string> names_;
  std::map<std::string, std::size_t> name_counts_; // by folded name
  std::set<std::string> asked_;
};

} // namespace caucus::cli::chat
