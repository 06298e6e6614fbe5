// Turns a bucket's refusals into health checks and purge results.
#include "actors/services/kept_versions.hpp"

#include "cluster/health/checks.hpp"
#include "model/limits/buckets.hpp"
#include "storage/files/store_url.hpp"

namespace caucus {

namespace {

constexpr cluster::check_ref uploads_kept{"deleted_uploads_kept"};
constexpr cluster::check_ref backups_kept{"expired_backups_kept"};
constexpr cluster::check_ref backups_locked{"expired_backups_locked"};

/// Raises `check`, or ends it if `cause` is empty.
void publish_kept(node_services& services, cluster::check_ref check,
                  const std::string& cause) {
  const std::string subject{check->name};
  if (cause.empty())
    services.status.problems.clear(subject);
  else if (services.status.problems.set(
             subject, make_problem(check, {{"cause", cause}})))
    services.events.add(log_level::warning, "old_versions_kept", {}, cause);
}

} // namespace

files::object_store_ptr find_own_store(const files::store_view& view) {
  return view.stores.empty() || !view.why_off.empty()
           ? nullptr
           : view.stores.back().objects;
}

void publish_kept_uploads(node_services& services,
                          const files::kept_versions& kept) {
  publish_kept(services, uploads_kept, kept.cause);
}

void publish_kept_backups(node_services& services,
                          const files::kept_versions& kept) {
  publish_kept(services, backups_locked, kept.is_locked ? kept.cause : "");
  publish_kept(services, backups_kept, kept.is_locked ? "" : kept.cause);
}

void kept_versions_reporter::add_to(node_jobs& report, node_services& services,
                                    mono_ms now) {
  const bool is_new_purge
    = !polled_at_ || now - *polled_at_ > in_ms(limits::purge_poll_gap);
  polled_at_ = now;
  if (services.settings.cluster_version() < version_1_3)
    return;
  for (const auto& problem : services.status.problems.get())
    if (problem.check == backups_kept->name)
      report.kept_backups = problem.text;
    else if (problem.check == backups_locked->name)
      report.kept_backups = problem.advice;
  const auto view = services.file_store->view();
  const auto map = services.settings.map.get();
  if (!map || map->files.empty() || !view->why_off.empty()
      || !files::is_bucket(map->files.back().access.url))
    return;
  files::kept_versions kept{.is_swept = false}; // until the bucket is opened
  if (const auto store = find_own_store(*view))
    store->kept().update([&](files::kept_versions& state) {
      if (is_new_purge && !state.cause.empty())
        state.is_swept = false;
      kept = state;
    });
  auto obstacle
    = view->report.problem.empty() ? kept.sweep_problem : view->report.problem;
  if (services.status.shards_ready < limits::shard_count)
    obstacle = "a shard has no leader";
  report.is_sweeping_versions = !kept.is_swept && obstacle.empty();
  if (!kept.cause.empty())
    report.kept_uploads
      = make_problem(uploads_kept, {{"cause", kept.cause}}).text;
  else if (!kept.is_swept && !obstacle.empty())
    report.kept_uploads
      = "the bucket cannot be checked for old versions of deleted uploads: "
        + obstacle;
}

} // namespace caucus
