// Verifies each range that a download reads.
#include "storage/files/checked_reader.hpp"

#include "model/limits/file_checksums.hpp"
#include "storage/files/checksums.hpp"
#include "support/watchdog.hpp"

#include <algorithm>

namespace caucus::files {

namespace {

/// Copies, so that a download holds no more memory than it has reserved.
result keep_range(result read, std::uint64_t offset, std::size_t length) {
  if (read.bytes.size() != length)
    read.bytes = read.bytes.substr(offset, length);
  return read;
}

mono_ms find_recheck_pause(std::uint64_t size) {
  return in_ms(limits::damage_recheck_pause)
         + static_cast<mono_ms>(
           size / (limits::damage_recheck_bytes_per_second / 1000));
}

} // namespace

/// Lets one thread at a time verify a file, so that many concurrent downloads
/// of it cause one verification.
class checked_reader::verification_turn {
public:
  verification_turn(checked_reader& reader, std::string name)
    : reader_(reader), name_(std::move(name)) {
    std::unique_lock lock{reader_.mutex_};
    for (; !reader_.verifying_.insert(name_).second; has_waited_ = true) {
      reader_.verified_.wait_for(lock, std::chrono::seconds{1});
      watched_thread::note_progress(); // the other thread reports any hang
    }
  }
  verification_turn(const verification_turn&) = delete;
  verification_turn& operator=(const verification_turn&) = delete;

  ~verification_turn() {
    const std::lock_guard lock{reader_.mutex_};
    reader_.verifying_.erase(name_);
    reader_.verified_.notify_all();
  }

  [[nodiscard]] bool has_waited() const noexcept { return has_waited_; }

private:
  checked_reader& reader_;
  std::string name_;
  bool has_waited_ = false;
};

result checked_reader::read(const upload_range& range) {
  if (!store_->damage().find_recheck_time(range.name))
    if (auto found = read_verified(range, find_cached(range.name));
        found.code != outcome::damaged)
      return found;
  // Only the whole file's hash can tell whether the file is damaged, or its
  // block checksums, or just one read.
  checksums_ptr checksums;
  if (auto verified = verify_whole(range, checksums); !verified.ok())
    return verified;
  auto found = read_verified(range, checksums);
  if (found.code == outcome::damaged)
    return failure("the file store returns varying data for " + range.name);
  return found;
}

result checked_reader::read_verified(const upload_range& range,
                                     checksums_ptr checksums) {
  if (range.size <= limits::small_upload_bytes)
    return read_small(range);
  // A wrong size fails a download at its start, and not just at its end.
  if (range.offset == 0 || !checksums)
    if (auto sized = check_size(range); !sized.ok())
      return sized;
  if (!checksums)
    checksums = load_checksums(range);
  return checksums ? read_blocks(range, *checksums)
                   : damaged_object(range.name);
}

result checked_reader::read_small(const upload_range& range) {
  auto whole = store_->read(range.name, 0, range.size + 1);
  if (!whole.ok())
    return whole;
  if (whole.bytes.size() != range.size
      || !range.name.starts_with(sha256_hex(whole.bytes)))
    return damaged_object(range.name);
  return keep_range(std::move(whole), range.offset, range.length);
}

result checked_reader::read_blocks(const upload_range& range,
                                   const std::string& checksums) {
  constexpr auto block = limits::checksum_block_bytes;
  const auto begin = range.offset / block * block;
  const auto end = std::min(
    range.size, (range.offset + range.length + block - 1) / block * block);
  auto blocks = store_->read(range.name, begin, end - begin);
  if (!blocks.ok())
    return blocks;
  const auto found = checksum_blocks(range.name, begin, blocks.bytes);
  if (blocks.bytes.size() != end - begin
      || checksums.compare(count_checksum_bytes(begin), found.size(), found)
           != 0)
    return damaged_object(range.name);
  return keep_range(std::move(blocks), range.offset - begin, range.length);
}

result checked_reader::check_size(const upload_range& range) {
  auto tail = store_->read(range.name, range.size - 1, 2);
  return tail.ok() && tail.bytes.size() != 1 ? damaged_object(range.name)
                                             : tail;
}

result checked_reader::verify_whole(const upload_range& range,
                                    checksums_ptr& checksums) {
  const verification_turn turn{*this, range.name};
  auto& damage = store_->damage();
  const auto recheck_at = damage.find_recheck_time(range.name);
  if (recheck_at && now_() < *recheck_at)
    return damaged_object(range.name);
  checksums = find_cached(range.name);
  if (checksums && turn.has_waited() && !recheck_at)
    return {};
  file_verifier verifier{range.name, make_reader(*store_, range.name)};
  auto verdict = check_size(range);
  if (verdict.ok())
    verdict = verifier.finish();
  if (verdict.code == outcome::damaged)
    damage.add(range.name, now_() + find_recheck_pause(range.size));
  if (!verdict.ok())
    return verdict;
  if (range.size > limits::small_upload_bytes)
    checksums = cache(range.name, verifier.checksums());
  damage.forget(range.name);
  store_->save_checksums(range.name, verifier.checksums());
  return {};
}

checked_reader::checksums_ptr
checked_reader::load_checksums(const upload_range& range) {
  const auto size = count_checksum_bytes(range.size);
  auto stored = store_->read(checksums_prefix + range.name, 0, size + 1);
  if (!stored.ok() || stored.bytes.size() != size)
    return nullptr;
  return cache(range.name, std::move(stored.bytes));
}

checked_reader::checksums_ptr
checked_reader::find_cached(const std::string& name) {
  const std::lock_guard lock{mutex_};
  const auto found = std::ranges::find_if(
    cached_, [&name](const auto& entry) { return entry.first == name; });
  if (found == cached_.end())
    return nullptr;
  cached_.splice(cached_.begin(), cached_, found);
  return found->second;
}

checked_reader::checksums_ptr checked_reader::cache(const std::string& name,
                                                    std::string checksums) {
  auto added = std::make_shared<const std::string>(std::move(checksums));
  const std::lock_guard lock{mutex_};
  std::size_t bytes = added->size();
  std::size_t count = 1;
  cached_.remove_if([&](const auto& entry) {
    bytes += entry.second->size();
    return entry.first == name || bytes > limits::checksum_cache_bytes
           || ++count > limits::checksum_cache_files;
  });
  cached_.emplace_front(name, added);
  return added;
}

} // namespace caucus::files
