// Schedules the sweep of the file store's old versions.
#include "actors/files/version_sweeper.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"
#include "cluster/health/checks.hpp"
#include "model/limits/buckets.hpp"
#include "storage/files/checksums.hpp"
#include "storage/files/orphans.hpp"
#include "storage/files/store_url.hpp"
#include "storage/files/version_sweep.hpp"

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

/// Returns null unless this cluster may delete from its current file store.
files::object_store_ptr find_own_store(const files::store_view& view) {
  return view.stores.empty() || !view.why_off.empty()
           ? nullptr
           : view.stores.back().objects;
}

read_list make_row_query(const file_id& id) {
  return {.query = files_query{{id}}, .shards = {shard_of(id)}};
}

} // namespace

void version_sweeper::tick() {
  const auto view = services_->file_store->view();
  const auto store = find_own_store(*view);
  const auto kept = store ? store->kept().get() : files::kept_versions{};
  publish_kept(*services_, uploads_kept, kept.cause);
  const auto now = mono_now(self_);
  const auto interval = kept.cause.empty()
                          ? limits::version_sweep_interval
                          : limits::version_sweep_refused_interval;
  const bool is_due = !kept.is_swept || now - ended_at_ >= in_ms(interval);
  if (store && is_due && !is_running_ && now >= retry_at_
      && view->report.problem.empty() && !services_->status.stopping
      && services_->status.shards_ready >= limits::shard_count)
    run(store).detach();
}

task<> version_sweeper::run(files::object_store_ptr store) {
  is_running_ = true;
  const auto refusals = store->kept().get().refusals;
  const auto swept = AWAIT_RESULT(sweep(store));
  is_running_ = false;
  if (swept) {
    ended_at_ = mono_now(self_);
    files::finish_sweep(*store, refusals);
    co_return;
  }
  retry_at_ = mono_now(self_) + in_ms(limits::version_sweep_retry);
  const auto problem = text_of(swept.error());
  store->kept().update(
    [&problem](files::kept_versions& kept) { kept.sweep_problem = problem; });
  if (!services_->status.stopping)
    services_->events.add(log_level::warning, "version_sweep_failed", {},
                          problem);
  co_return;
}

/// Yields after each request, so that the file store's health checks go on.
task<> version_sweeper::sweep(files::object_store_ptr store) {
  files::version_sweep deleted{store, {}};
  for (files::result step;;) {
    if (const auto name = deleted.take_name()) {
      const bool may_remove = AWAIT(is_unused(*name));
      if (find_own_store(*services_->file_store->view()) != store)
        AWAIT(failed_task(
          error_with(errc::conflict, "the file store has changed")));
      if (may_remove)
        step = deleted.remove(*name);
    } else if (deleted.has_more_pages()) {
      step = deleted.list_next_page();
    } else {
      co_return;
    }
    if (!step.ok())
      AWAIT(failed_task(error_with(errc::unavailable, step.problem)));
    AWAIT(delay(self_, std::chrono::milliseconds{1}));
  }
}

/// Asks through the router, because this node may lack the file's shard.
task<bool> version_sweeper::is_unused(std::string name) {
  const auto id = files::parse_object_name(name);
  if (!id)
    co_return name.starts_with(files::checksums_prefix);
  const auto reply
    = AWAIT(ask(self_, services_->actors.router, make_row_query(*id)));
  const auto* page = get_if<frame::file_page>(&reply);
  if (page == nullptr)
    co_return error_with(errc::unavailable, "a shard is unavailable");
  co_return page->files.empty();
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
