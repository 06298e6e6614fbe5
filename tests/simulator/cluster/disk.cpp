// Gives RocksDB a disk whose syncs take simulated time.
#include "tests/simulator/cluster/disk.hpp"

#include "storage/rocks/rocks_handles.hpp"
#include "tests/storage/rocks/power_cut_disk.hpp"

#include <rocksdb/utilities/stackable_db.h>

#include <atomic>

namespace caucus::simulator {

/// Counts the unfinished background jobs.
class counting_env final : public rocksdb::EnvWrapper {
public:
  explicit counting_env(rocksdb::Env* below) : EnvWrapper(below) {
    file_system_ = below->GetFileSystem();
  }

  const char* Name() const override { return "counting"; }

  void Schedule(void (*run)(void*), void* argument, Priority priority, void*,
                void (*)(void*)) override {
    ++jobs_;
    const auto call = [](void* job) {
      (*std::unique_ptr<action>{static_cast<action*>(job)})();
    };
    // Without its tag, RocksDB cannot cancel the job.
    target()->Schedule(call, new action{[=, this] {
                         run(argument);
                         --jobs_;
                         jobs_.notify_all();
                       }},
                       priority);
  }

  void wait_until_idle() const {
    while (const int left = jobs_)
      jobs_.wait(left);
  }

private:
  std::atomic<int> jobs_{0};
};

namespace {

/// Waits above RocksDB and not in its file system, so that the waiting actor
/// holds no lock that another actor needs.
class slow_syncs final : public rocksdb::StackableDB {
public:
  slow_syncs(rocksdb::DB* below, action wait)
    : StackableDB(below), wait_(std::move(wait)) {}

  rocksdb::Status SyncWAL() override {
    wait_();
    return db_->SyncWAL();
  }

  using StackableDB::Put;
  rocksdb::Status Put(const rocksdb::WriteOptions& options,
                      rocksdb::ColumnFamilyHandle* family,
                      const rocksdb::Slice& key,
                      const rocksdb::Slice& value) override {
    if (options.sync)
      wait_();
    return db_->Put(options, family, key, value);
  }

private:
  action wait_;
};

} // namespace

struct disk::parts {
  explicit parts(std::uint64_t seed) : files(seed) {}

  test::cut_disk files;
  counting_env env{files.env()};
  std::vector<std::unique_ptr<storage::database>> instances;
};

disk::disk(event_loop& loop)
  : loop_(loop), sync_time_(loop.random().one_of<micros>({200, 2000, 10'000})),
    parts_(std::make_unique<parts>(loop.random().next())) {}

disk::~disk() = default;

storage::database& disk::open(std::size_t appliers,
                              std::function<void(micros)> wait) {
  parts_->env.DeleteFile("/data/db/LOCK").PermitUncheckedError();
  auto opened = storage::database::open({.dir = "/data", .appliers = appliers},
                                        &parts_->env);
  if (!opened)
    loop_.fail(opened.error());
  finish_background_work();
  auto& db = *parts_->instances.emplace_back(std::move(*opened));
  auto& rocks = const_cast<storage::rocks_handles&>(db.handles()).db;
  rocks = new slow_syncs{
    rocks, [this, wait] {
      wait(sync_delay
           + loop_.random().between(sync_time_ / 4, sync_time_ + slowness));
    }};
  return db;
}

void disk::lose_power() {
  finish_background_work();
  parts_->files.reboot();
}

void disk::finish_background_work() {
  parts_->env.wait_until_idle();
}

} // namespace caucus::simulator
