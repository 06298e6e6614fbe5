// Decides which snapshot chunk to request next, and when to abort the transfer.
#pragma once

#include "actors/messages/disk_messages.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "storage/format/checksum.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace caucus {

/// Limits a node's snapshot download rate, across all shards.
class byte_pace {
public:
  explicit byte_pace(std::size_t bytes_per_second) : rate_(bytes_per_second) {}

  void spend(std::size_t bytes, mono_ms now) {
    if (now > due_) { // idle time earns no burst allowance
      due_ = now;
      rest_ = 0;
    }
    const auto parts = rest_ + std::uint64_t{bytes} * 1000;
    due_ += static_cast<mono_ms>(parts / rate_);
    rest_ = parts % rate_;
  }

  /// The earliest time at which the next chunk may be requested.
  [[nodiscard]] mono_ms due() const noexcept { return due_; }

private:
  std::uint64_t rate_;
  mono_ms due_ = 0;
  std::uint64_t rest_ = 0; // rounding remainder of `due_`, in ms times `rate_`
};

/// Tracks the download of one shard's snapshot. Each request resumes after the
/// last database row received intact, so a lost or corrupt chunk, or a broken
/// connection, repeats only one chunk.
class snapshot_pull {
public:
  snapshot_pull(fetch_snapshot request, mono_ms now)
    : fetch_(std::move(request)), progress_(now) {}

  [[nodiscard]] const fetch_snapshot& fetch() const noexcept { return fetch_; }
  [[nodiscard]] snapshot_chunk_request request() const {
    return {fetch_.shard, fetch_.meta.index, after_};
  }

  enum class verdict {
    /// Write the snapshot chunk to disk, then send the next `request()`.
    good,
    /// Write the chunk to disk. It completes the snapshot.
    last,
    /// Discard the chunk, and request it again.
    damaged,
    /// The source no longer has the snapshot, or its response is invalid.
    give_up,
  };

  verdict take(const snapshot_chunk& chunk, mono_ms now) {
    if (chunk.gone || chunk.rows.size() > limits::snapshot_chunk_bytes_max)
      return verdict::give_up;
    if (storage::crc32c(chunk.rows) != chunk.crc)
      return verdict::damaged;
    // Give up if the chunk does not advance the cursor. Otherwise the same
    // chunk could be requested for ever.
    if (!chunk.complete && chunk.last <= after_)
      return verdict::give_up;
    after_ = chunk.last;
    progress_ = now;
    return chunk.complete ? verdict::last : verdict::good;
  }

  /// Whether no valid snapshot chunk has arrived for
  /// limits::snapshot_stall_max.
  [[nodiscard]] bool stalled(mono_ms now) const noexcept {
    return now - progress_ > in_ms(limits::snapshot_stall_max);
  }

private:
  fetch_snapshot fetch_;
  std::string after_;
  mono_ms progress_;
};

} // namespace caucus
