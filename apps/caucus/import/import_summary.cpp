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

/// Counts the skipped records that mean data loss: all except those with one of
/// the harmless reasons below.
std::uint64_t count_lost(const record_counts& counts) {
  static const std::set<std::string> harmless{reasons::notice, reasons::no_text,
                                              reasons::copy, reasons::outdated};
  std::uint64_t sum = 0;
  for (const auto& [reason, count] : counts.left_out)
    if (!harmless.contains(reason))
      sum += count;
  return sum;
}

std::string write_left_out(const record_counts& counts, const char* noun) {
  auto text = write_counts(
    "skipped: " + counted_noun(counts.count_left_out(), noun), counts.left_out);
  if (const auto lost = count_lost(counts); lost > 0)
    text += "error: " + counted_noun(lost, noun) + " could not be imported\n";
  if (!counts.adds_up())
    text += std::string{"error: the numbers of "} + noun
            + "s do not add up. Please report this bug\n";
  return text;
}

} // namespace

std::uint64_t record_counts::count_left_out() const {
  std::uint64_t sum = 0;
  for (const auto& [reason, count] : left_out)
    sum += count;
  return sum;
}

bool import_summary::is_complete() const {
  for (const auto* counts : {&users, &rooms, &messages})
    if (!counts->adds_up() || count_lost(*counts) > 0)
      return false;
  return unreadable.count == 0 && rejected.count == 0 && conflicts.count == 0;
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
  line_list unmatched;
  for (const auto& user : unmatched_users)
    unmatched.add(user);
  return text + write_left_out(users, "user")
         + write_left_out(rooms, "conversation")
         + write_left_out(messages, "message")
         + write_counts("details skipped:", extras_left_out)
         + write_counts("imported in another form:", changes)
         + write_lines("renamed users:", changed_ids)
         + write_lines("nobody can read these groups until you add members:",
                       without_members)
         + write_lines(
           "warning: these private groups may include authors whom the source "
           "does not list as members; remove any who should not have access:",
           inferred)
         + write_lines(
           "warning: these private groups have authors whom the source does "
           "not list as members, and who got no access; add them manually, or "
           "import again with --authors-as-members:",
           without_authors)
         + write_lines("warning: these differ from the source, but a second "
                       "import does not change them:",
                       kept)
         + write_lines(
           "warning: these accounts have no login method yet, so their "
           "profiles and permissions were set from the source again:",
           reset_users)
         + write_lines("warning: --existing-user has no effect for these "
                       "names, which are not in the source:",
                       unmatched)
         + write_lines(
           "warning: these looked unfinished and were set from the source; "
           "check that no change on this server was undone:",
           redone)
         + write_lines("warning: these conversations had been deleted on this "
                       "server, and were created again:",
                       recreated)
         + write_lines(
           "error: these demotions and bans could undo a change on this "
           "server; apply them manually, or remove them from the source:",
           conflicts)
         + write_lines("error: parts of the source are missing:", unreadable)
         + write_lines("error: rejected by the node:", rejected);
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
