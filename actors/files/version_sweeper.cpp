// Schedules the sweep of the file store's old versions.
#include "actors/files/version_sweeper.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/kept_versions.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/buckets.hpp"
#include "storage/files/checksums.hpp"
#include "storage/files/orphans.hpp"
#include "storage/files/version_sweep.hpp"

namespace caucus {

namespace {

read_list make_row_query(const file_id& id) {
  return {.query = files_query{{id}}, .shards = {shard_of(id)}};
}

} // namespace

void version_sweeper::tick() {
  const auto view = services_->file_store->view();
  const auto store = find_own_store(*view);
  const auto kept = store ? store->kept().get() : files::kept_versions{};
  publish_kept_uploads(*services_, kept);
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

} // namespace caucus
