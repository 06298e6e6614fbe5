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
using people_set = std::bitset<habits::company_size + 1>;

class known_names {
public:
  void want(const people_set& people);
  void mark_unverified(const people_set& people) { fresh_ &= ~people; }
  /// Caches the author's name from a `message` event. Returns false if the
  /// cached name was already up to date.
  [[nodiscard]] bool take_author(std::size_t person);

  /// The fields for the next `profile.get`. Empty if nothing is needed, or a
  /// request is in flight.
  [[nodiscard]] std::string begin_request(const company& firm);
  void end_request() { is_loading_ = false; }

private:
  people_set fresh_; // loaded, in flight or queued
  people_set wanted_;
  bool is_loading_ = false;
};

class known_presence {
public:
  void want(const people_set& people, bool with_last_seen);
  void mark_unverified(const people_set& people);
  /// Records a presence update, a JSON object with `user` and `status`.
  void take(const company& firm, std::string_view row);

  /// The fields for the next `presence.get`; see `known_names::begin_request`.
  [[nodiscard]] std::string begin_request(const company& firm);
  void end_request() { is_loading_ = false; }

private:
  static constexpr std::array<std::string_view, 4> statuses{"offline", "online",
                                                            "away", "busy"};

  void set_status(const people_set& people, std::string_view status);

  std::array<people_set, statuses.size()> by_status_;
  people_set known_;
  people_set fresh_status_;
  people_set fresh_last_seen_;
  people_set wanted_;
  bool is_loading_ = false;
};

} // namespace caucus::cli
