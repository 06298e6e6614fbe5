// Maps a source conversation to its ID, title and members in Caucus.
#pragma once

#include "apps/caucus/import/chat_export.hpp"

namespace caucus::cli {

struct room_plan {
  std::string conv{};
  bool is_direct = false;
  // -- fields that apply only to groups
  std::string title{};
  std::string topic{};
  bool is_open = false;
  bool is_group_dm = false;
  bool is_archived = false;
  std::vector<std::string> members{}; // ids in Caucus, the owners first
  std::vector<std::string> owners{};
  /// Whether the source leaves open if some authors are still members.
  bool has_unlisted_authors = false;
  /// Counts the source conversation's members who are not imported, by reason.
  reason_counts members_left_out{};
};

/// Only active users become members, up to the group size limit. A public
/// channel without members, such as an archived one, gets its authors, or else
/// the source's admins. A private one gets authors only if `from.adds_authors`.
/// `names_team` adds the team name to the title.
[[nodiscard]] room_plan plan_room(const old_room& room, const chat_export& from,
                                  bool names_team);

} // namespace caucus::cli
