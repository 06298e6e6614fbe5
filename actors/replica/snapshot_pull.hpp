// Decides which chunk of a snapshot to ask for next, and when to give it up.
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

/// Limits the bytes per second that a node copies, for all shards together.
class byte_pace {
public:
  explicit byte_pace(std::size_t bytes_per_second) : rate_(bytes_per_second) {}

  void spend(std::size_t bytes, mono_ms now) {
    if (now > due_) { // idle time is not saved up
      due_ = now;
      rest_ = 0;
    }
    const auto parts = rest_ + std::uint64_t{bytes} * 1000;
    due_ += static_cast<mono_ms>(parts / rate_);
    rest_ = parts % rate_;
  }

  /// When the next bytes may be asked for.
  [[nodiscard]] mono_ms due() const noexcept { return due_; }

private:
  std::uint64_t rate_;
  mono_ms due_ = 0;
  std::uint64_t rest_ = 0; // fraction of a millisecond, times `rate_`
};

/// Copies one shard's tables to this node. Asks for one chunk at a time, from
/// the last good row on. So a lost or damaged chunk, or a broken link, costs
/// only one chunk.
class snapshot_pull {
public:
  snapshot_pull(fetch_snapshot request, mono_ms now)
    : fetch_(std::move(request)), progress_(now) {}

  [[nodiscard]] const fetch_snapshot& fetch() const noexcept { return fetch_; }
  [[nodiscard]] snapshot_chunk_request request() const {
    return {fetch_.shard, fetch_.meta.index, after_};
  }

  enum class verdict {
    /// Stage it; `request` names the next one.
    good,
    /// Stage it; it is the last one.
    last,
    /// Ignore it, and ask again.
    damaged,
    /// The source no longer has the snapshot, or its answer makes no sense.
    give_up,
  };

  verdict take(const snapshot_chunk& chunk, mono_ms now) {
    if (chunk.gone || chunk.rows.size() > limits::snapshot_chunk_bytes_max)
      return verdict::give_up;
    if (storage::crc32c(chunk.rows) != chunk.crc)
      return verdict::damaged;
    // Otherwise the same rows could come for ever.
    if (!chunk.complete && chunk.last <= after_)
      return verdict::give_up;
    after_ = chunk.last;
    progress_ = now;
    return chunk.complete ? verdict::last : verdict::good;
  }

  /// Whether no good chunk has come for limits::snapshot_stall_max.
  [[nodiscard]] bool stalled(mono_ms now) const noexcept {
    return now - progress_ > in_ms(limits::snapshot_stall_max);
  }

private:
  fetch_snapshot fetch_;
  std::string after_;
  mono_ms progress_;
};

} // namespace caucus
