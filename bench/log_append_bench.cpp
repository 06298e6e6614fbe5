// Measures durable Raft log appends by batch size, as the log writer does them:
// one batch, then one sync. The baseline writes the same bytes on the same disk
// with one synced RocksDB batch at a time. See also `caucus probe disk`.
#include "storage/rocks/database.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <benchmark/benchmark.h>
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <string>
#include <vector>

namespace caucus::bench {

namespace {

constexpr std::size_t entry_bytes = 200;

void log_append(benchmark::State& state) {
  test::temp_dir dir;
  storage::database_options options;
  options.dir = dir.path();
  auto opened = storage::database::open(options);
  if (!opened) {
    state.SkipWithError(opened.error().c_str());
    return;
  }
  auto& log = opened.value()->log();
  const auto payload = std::make_shared<const std::string>(entry_bytes, 'x');
  std::uint64_t index = 0;
  for (auto _ : state) {
    log_write write;
    for (std::int64_t i = 0; i < state.range(0); ++i)
      write.entries.push_back(
        {log_index{++index}, log_term{1}, entry_kind::command, payload});
    if (!log.write({&write, 1}) || !log.sync()) {
      state.SkipWithError("write failed");
      return;
    }
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(log_append)->Arg(1)->Arg(16)->Arg(128)->Arg(256)->UseRealTime();

void bare_rocksdb(benchmark::State& state) {
  test::temp_dir dir;
  rocksdb::Options options;
  options.create_if_missing = true;
  rocksdb::DB* raw = nullptr;
  if (!rocksdb::DB::Open(options, (dir.path() / "bare").string(), &raw).ok()) {
    state.SkipWithError("cannot open");
    return;
  }
  const std::unique_ptr<rocksdb::DB> db{raw};
  const std::string payload(entry_bytes, 'x');
  rocksdb::WriteOptions synced;
  synced.sync = true;
  std::uint64_t next = 0;
  for (auto _ : state) {
    rocksdb::WriteBatch batch;
    for (std::int64_t i = 0; i < state.range(0); ++i)
      (void)batch.Put(std::to_string(10'000'000'000 + ++next), payload);
    if (!db->Write(synced, &batch).ok()) {
      state.SkipWithError("write failed");
      return;
    }
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}
BENCHMARK(bare_rocksdb)->Arg(1)->Arg(16)->Arg(128)->Arg(256)->UseRealTime();

} // namespace

} // namespace caucus::bench
