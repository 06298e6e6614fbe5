// Runs the full backups that are too slow to be part of a regular backup.
#pragma once

#include "storage/backup/writer.hpp"
#include "support/synchronized.hpp"
#include "support/thread_name.hpp"

#include <thread>

namespace caucus {

/// Writes full backups on its own thread, one shard after another. Only the
/// backup actor may call the methods.
class full_backup_thread {
public:
  using writer = std::function<backups::full_backup(
    shard_id, const backups::object_ref&, const std::stop_token&)>;

  explicit full_backup_thread(writer write) : write_(std::move(write)) {}

  [[nodiscard]] auto finished() const { return progress_.get().finished; }

  /// Call this after each backup. Discards the finished full backups that it
  /// was given in `used`, and starts those that are still pending. Returns the
  /// last failure, if any.
  std::string start_pending(const backups::written_backup& backup,
                            const backups::background_fulls& used) {
    std::string problem;
    bool starts = false;
    progress_.update([&](progress& now) {
      for (const auto& one : used.finished)
        now.finished.erase(one.first);
      now.waiting = backup.pending;
      for (const auto& done : now.finished)
        now.waiting.erase(done.first);
      problem = std::exchange(now.problem, {});
      starts = !now.waiting.empty() && !std::exchange(now.is_running, true);
    });
    if (starts)
      thread_ = std::jthread{std::bind_front(&full_backup_thread::run, this)};
    return problem;
  }

private:
  struct progress {
    std::map<shard_id, backups::object_ref> waiting;
    decltype(backups::background_fulls::finished) finished;
    std::string problem;
    bool is_running = false;
  };

  void run(const std::stop_token& stop) {
    name_this_thread("full-backup");
    while (const auto next = take_next()) {
      const auto shard = next->first;
      std::shared_ptr<const backups::full_backup> full;
      std::string problem;
      try {
        full = std::make_shared<const backups::full_backup>(
          write_(shard, next->second, stop));
      } catch (const std::exception& why) { // the next backup retries it
        problem = "shard " + std::to_string(shard.value()) + ": " + why.what();
      }
      progress_.update([&](progress& now) {
        now.waiting.erase(shard);
        if (full)
          now.finished[shard] = full;
        else
          now.problem = problem;
      });
    }
  }

  /// Takes turns, so that a shard which always fails cannot stop the others.
  std::optional<std::pair<shard_id, backups::object_ref>> take_next() {
    std::optional<std::pair<shard_id, backups::object_ref>> next;
    progress_.update([&](progress& now) {
      now.is_running = !now.waiting.empty();
      if (const auto later = now.waiting.upper_bound(last_); now.is_running)
        next = later != now.waiting.end() ? *later : *now.waiting.begin();
    });
    if (next)
      last_ = next->first;
    return next;
  }

  writer write_;
  synchronized<progress> progress_;
  shard_id last_;
  std::jthread thread_; // last, so that it is joined first
};

} // namespace caucus
