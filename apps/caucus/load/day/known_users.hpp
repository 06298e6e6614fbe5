// Tracks which profiles and presence a simulated web client must fetch. Mirrors
// profiles.js and presence.js in clients/javascript/store/.
#pragma once

#include "apps/caucus/load/day/company.hpp"
#include "apps/caucus/load/day/habits.hpp"

#include <array>
#include <bitset>
#include <string>
#include <string_view>

namespace caucus::cli {

/// A set of one simulated company's users. The extra bit stands for any outside
/// user.
using user_set = std::bitset<habits::company_size + 1>;

class known_names {
public:
  void want(const user_set& users);
  void mark_unverified(const user_set& users) { fresh_ &= ~users; }
  /// Caches the author's name from a `message` event. Returns false if the
  /// cached name was already up to date.
  [[nodiscard]] bool take_author(std::size_t user);

  /// The fields for the next `profile.get`. Empty if nothing is needed, or a
  /// request is in flight.
  [[nodiscard]] std::string begin_request(const company& firm);
  void end_request() { is_loading_ = false; }

private:
  user_set fresh_; // loaded, in flight or queued
  user_set wanted_;
  bool is_loading_ = false;
};

class known_presence {
public:
  void want(const user_set& users, bool with_last_seen);
  void mark_unverified(const user_set& users);
  /// Records a presence update, a JSON object with `user` and `status`.
  void take(const company& firm, std::string_view row);

  /// The fields for the next `presence.get`; see `known_names::begin_request`.
  [[nodiscard]] std::string begin_request(const company& firm);
  void end_request() { is_loading_ = false; }

private:
  static constexpr std::array<std::string_view, 4> statuses{"offline", "online",
                                                            "away", "busy"};

  void set_status(const user_set& users, std::string_view status);

  std::array<user_set, statuses.size()> by_status_;
  user_set known_;
  user_set fresh_status_;
  user_set fresh_last_seen_;
  user_set wanted_;
  bool is_loading_ = false;
};

} // namespace caucus::cli
