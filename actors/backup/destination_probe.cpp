// Reports a backup destination that fails, or that is in an unsafe place.
#include "actors/backup/destination_probe.hpp"

#include "cluster/health/checks.hpp"
#include "storage/backup/watched_call.hpp"
#include "storage/files/data_directory_search.hpp"

namespace caucus {

namespace {

/// `remove` already protects the backups in a node's own data directory.
void report_misplaced_destination(const backup_deps& deps) {
  const auto& url = deps.target->url();
  const auto data = backups::call_destination(
    [&url] { return files::find_enclosing_data_directory(url); });
  auto& problems = deps.services->status.problems;
  if (std::error_code error;
      !data || equivalent(*data, deps.token_key.parent_path(), error))
    problems.clear("misplaced_backups");
  else
    problems.set(
      "misplaced_backups",
      make_problem("backups_in_data_directory",
                   {{"destination", url}, {"directory", data->string()}}));
}

/// Returns an empty string if the destination responds.
std::string find_read_problem(const backup_deps& deps) {
  try {
    (void)backups::repository{deps.target, deps.cluster, deps.key}.read(
      backups::latest_path);
  } catch (const backups::damage&) {
    return {}; // there may be no backup yet
  } catch (const std::exception& why) {
    return why.what();
  }
  return {};
}

} // namespace

bool probe_destination(const backup_deps& deps) {
  report_misplaced_destination(deps);
  const auto cause = find_read_problem(deps);
  auto& status = deps.services->status;
  // A failed backup names the same cause.
  if (cause.empty() || status.stopping || !status.backups.get().problem.empty())
    status.problems.clear("backup_probe");
  else
    status.problems.set("backup_probe",
                        make_problem("backup_unreachable", {{"cause", cause}}));
  return cause.empty();
}

} // namespace caucus
