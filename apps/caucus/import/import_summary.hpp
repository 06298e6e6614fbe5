// Counts and reports the outcome of each imported record.
#pragma once

#include "apps/caucus/import/chat_export.hpp"

#include <set>

namespace caucus::cli {

/// Counts for one kind of record. `found` is counted independently of the
/// outcomes, so that a silently dropped record is detected.
struct record_counts {
  std::uint64_t found = 0; // in the source
  std::uint64_t added = 0;
  std::uint64_t known = 0; // already present in Caucus
  reason_counts left_out{};

  [[nodiscard]] std::uint64_t count_left_out() const;
  /// The skipped records that mean data loss.
  [[nodiscard]] std::uint64_t count_lost() const;
  [[nodiscard]] bool adds_up() const {
    return found == added + known + count_left_out();
  }
};

struct import_summary {
  record_counts users{};
  record_counts rooms{};
  record_counts messages{};
  reason_counts extras_left_out{}; // such as reactions
  reason_counts changes{};         // imported, but in another form
  line_list changed_ids{};
  line_list without_members{}; // groups with messages but no members
  line_list inferred{};        // private groups with inferred members
  line_list without_authors{}; // private groups that may lack members
  line_list kept{};            // changes in Caucus that were preserved
  line_list conflicts{};       // demotions and bans that were skipped
  line_list redone{};          // resumed steps that may have undone a change
  line_list departed{};        // former members who were not added again
  line_list deleted_rooms{};   // conversations that stay deleted
  line_list deleted_users{};   // accounts that stay deleted
  line_list resumed_users{};   // accounts that an earlier run left unfinished
  line_list without_files{};   // messages stored earlier without their files
  line_list unread_files{};    // files of the source that nothing refers to
  line_list unreadable{};      // unreadable files and lines
  line_list rejected{};        // commands that the node rejected
  /// Names from `--existing-user` that no user of the source has matched.
  std::set<std::string> unmatched_users{};
  /// The same for `--restore-conversation`.
  std::set<std::string> unmatched_conversations{};
  std::map<std::string, line_list> skipped_files{}; // by design, by reason

  /// Reports the files that the import has not used.
  void add_files(const file_inventory& inventory);

  /// False if any data was lost. Deliberately skipped records do not count.
  [[nodiscard]] bool is_complete() const;

  [[nodiscard]] std::string to_text() const;
};

/// The title and an indented line for each item. Empty without items.
[[nodiscard]] std::string write_lines(const std::string& title,
                                      const line_list& items);

} // namespace caucus::cli
