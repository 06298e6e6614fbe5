// Writes the summary of an import.
#include "apps/caucus/import/import_summary.hpp"

#include "support/counted_noun.hpp"

namespace caucus::cli {

namespace {

std::string write_counts(const std::string& title,
                         const reason_counts& counts) {
  line_list items;
  for (const auto& [reason, count] : counts)
    if (count > 0)
      items.add(std::to_string(count) + "  " + reason);
  return write_lines(title, items);
}

std::string write_left_out(const record_counts& counts, const char* noun) {
  auto text = write_counts(
    "skipped: " + counted_noun(counts.count_left_out(), noun), counts.left_out);
  if (const auto lost = counts.count_lost(); lost > 0)
    text += "error: " + counted_noun(lost, noun) + " could not be imported\n";
  if (!counts.adds_up())
    text += std::string{"error: the numbers of "} + noun
            + "s do not add up. Please report this bug\n";
  return text;
}

std::string write_unmatched(const std::string& option,
                            const std::set<std::string>& names) {
  line_list items;
  for (const auto& name : names)
    items.add(name);
  return write_lines("warning: " + option
                       + " has no effect for these names, which are not in the "
                         "source:",
                     items);
}

std::string write_warnings(const import_summary& summary) {
  return write_lines("nobody can read these groups until you add members:",
                     summary.without_members)
         + write_lines(
           "warning: these private groups may include authors whom the source "
           "does not list as members; remove any who should not have access:",
           summary.inferred)
         + write_lines(
           "warning: these private groups have authors whom the source does "
           "not list as members, and who got no access; add them manually, or "
           "import again with --authors-as-members:",
           summary.without_authors)
         + write_lines("warning: these differ from the source, but a second "
                       "import does not change them:",
                       summary.kept)
         + write_lines("warning: these users have left, or may have, and were "
                       "not added again; to add them, pass "
                       "--restore-conversation ID:",
                       summary.departed)
         + write_lines("warning: these conversations were deleted on this "
                       "server; to import one again, pass "
                       "--restore-conversation ID:",
                       summary.deleted_rooms)
         + write_lines("warning: these accounts were deleted on this server, "
                       "and stay deleted:",
                       summary.deleted_users)
         + write_lines("warning: an earlier import left these accounts "
                       "unfinished, and this one continued with them:",
                       summary.resumed_users)
         + write_unmatched("--existing-user", summary.unmatched_users)
         + write_unmatched("--restore-conversation",
                           summary.unmatched_conversations)
         + write_lines(
           "warning: these looked unfinished and were set from the source; "
           "check that no change on this server was undone:",
           summary.redone);
}

std::string write_errors(const import_summary& summary) {
  return write_lines(
           "error: these demotions and bans could undo a change on this "
           "server; apply them manually, or remove them from the source:",
           summary.conflicts)
         + write_lines(
           "error: these messages were imported earlier without all their "
           "files; pass --skip-missing-files, or delete the conversation and "
           "pass --restore-conversation:",
           summary.without_files)
         + write_lines("error: these files of the source were not imported, "
                       "because they are of no known kind or nothing refers to "
                       "them:",
                       summary.unread_files)
         + write_lines("error: parts of the source are missing:",
                       summary.unreadable)
         + write_lines("error: rejected by the node:", summary.rejected);
}

} // namespace

std::uint64_t record_counts::count_left_out() const {
  std::uint64_t sum = 0;
  for (const auto& [reason, count] : left_out)
    sum += count;
  return sum;
}

std::uint64_t record_counts::count_lost() const {
  static const std::set<std::string> harmless{
    reasons::notice, reasons::no_text,      reasons::copy,   reasons::outdated,
    reasons::erased, reasons::deleted_here, reasons::expired};
  std::uint64_t sum = 0;
  for (const auto& [reason, count] : left_out)
    if (!harmless.contains(reason))
      sum += count;
  return sum;
}

void import_summary::add_files(const file_inventory& inventory) {
  for (const auto& [reason, paths] : inventory.list_skipped())
    for (const auto& path : paths)
      skipped_files[reason].add(path);
  for (const auto& path : inventory.list_unread())
    unread_files.add(path);
}

bool import_summary::is_complete() const {
  for (const auto* counts : {&users, &rooms, &messages})
    if (!counts->adds_up() || counts->count_lost() > 0)
      return false;
  return unreadable.count == 0 && rejected.count == 0 && conflicts.count == 0
         && unread_files.count == 0 && without_files.count == 0;
}

std::string import_summary::to_text() const {
  auto text = "in the source: " + counted_noun(users.found, "user") + " and "
              + counted_noun(messages.found, "message") + ", in "
              + counted_noun(rooms.found, "conversation")
              + "\nnew: " + counted_noun(users.added, "user") + " and "
              + counted_noun(messages.added, "message") + ", in "
              + counted_noun(rooms.added + rooms.known, "conversation") + '\n';
  if (messages.known + users.known > 0)
    text += "already present: " + counted_noun(messages.known, "message")
            + " and " + counted_noun(users.known, "user") + '\n';
  text += write_left_out(users, "user") + write_left_out(rooms, "conversation")
          + write_left_out(messages, "message")
          + write_counts("details skipped:", extras_left_out);
  for (const auto& [reason, paths] : skipped_files)
    text += write_lines("files skipped by design (" + reason + "):", paths);
  return text + write_counts("imported in another form:", changes)
         + write_lines("renamed users:", changed_ids) + write_warnings(*this)
         + write_errors(*this);
}

std::string write_lines(const std::string& title, const line_list& items) {
  if (items.count == 0)
    return {};
  constexpr std::size_t line_bytes_max = 512;
  auto text = title + '\n';
  for (const auto& line : items.lines) // untrusted: strip control characters
    text += "  " + make_label(line, line_bytes_max) + '\n';
  if (items.count > items.lines.size())
    text += "  and " + std::to_string(items.count - items.lines.size())
            + " more\n";
  return text;
}

} // namespace caucus::cli
