// Decides what a conversation of another system becomes in Caucus: its id, its
// title, and who is in it.
#pragma once

#include "apps/caucus/import/chat_export.hpp"

namespace caucus::cli {

struct room_plan {
  std::string conv{};
  bool is_direct = false;
  // -- groups only
  std::string title{};
  std::string topic{};
  bool is_open = false;
  std::vector<std::string> members{}; // ids in Caucus, the owners first
  std::vector<std::string> owners{};
  /// Members of the old conversation who are not in `members`.
  reason_counts members_left_out{};
};

/// Only active people become members, as many as a group may have. A channel
/// without members, such as an archived one, gets its authors. If a public
/// channel still has none, it gets the admins of the old system.
/// `names_team` is for exports with several teams.
[[nodiscard]] room_plan plan_room(const old_room& room,
                                  const people_directory& people,
                                  bool names_team);

} // namespace caucus::cli
