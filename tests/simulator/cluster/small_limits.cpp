// Lowers limits, so that a few hundred messages fill queues, end pages and
// truncate Raft logs.
#include "model/limits.hpp"
#include "model/limits/inboxes.hpp"
#include "model/limits/pubsub.hpp"
#include "tests/simulator/cluster/globals.hpp"

#include <algorithm>

namespace caucus::simulator {

namespace {

const auto default_link_batches = limits::link_batches_in_flight_max;

} // namespace

void draw_small_limits(event_loop& loop) {
  auto& random = loop.random();
  auto chance = random.one_of<std::size_t>({0, 30, 30, 70});
  const auto lower
    = [&]<class T>(const char* name, T& limit, int low, int high) {
        if (!random.percent(chance))
          return;
        const auto value = random.between(low, high);
        limit = static_cast<T>(value);
        loop.trace("limit ", name, " = ", std::to_string(value));
      };
#define LOWER(name, low, high) lower(#name, limits::name, low, high)
  LOWER(coalesce_frames_max, 1, 4);
  LOWER(sync_messages_max, 2, 20);
  LOWER(sync_step_rows, 1, 4);
  LOWER(mark_batch_max, 1, 3);
  LOWER(lease_ids_max, 1, 4);
  LOWER(conversation_idle_timeout, 1, 3);
  // A window takes two commits. With fewer rows in it, a deleted group of seven
  // delays other list events beyond the model's deadline.
  LOWER(outbox_worker_window, 4, 6);
  limits::outbox_worker_window_min = 4;
  LOWER(outbox_worker_rows_max, 4, 8);
  LOWER(push_page, 1, 4);
  LOWER(presence_batch_max, 1, 3);
  LOWER(channels_per_mail_max, 1, 4);
  LOWER(held_frames_max, 1, 8);
  LOWER(link_batch_items_max, 4, 16);
  LOWER(link_batches_in_flight_max, 2, 4);
  LOWER(link_requests_max, 80, 160);
  LOWER(log_window_bytes_max, 0, 2000);
  LOWER(snapshot_chunk_bytes, 500, 8000);
  LOWER(membership_log_rows, 1, 8);
  LOWER(inbox_cache_rows, 8, 40);
  chance = 60;
  LOWER(inbox_rows_min, 1, 3);
  LOWER(cached_blocks_min, 1, 2);
  LOWER(write_queue_bytes_max, 500, 8000);
  // A replica needs a snapshot only if all of these are small.
  chance = random.one_of<std::size_t>({0, 100});
  LOWER(snapshot_every_entries, 4, 32);
  LOWER(log_trailing_entries, 2, 16);
  LOWER(log_trailing_entries_alone, 2, 2);
  LOWER(log_absence_entries, 2, 32);
  LOWER(log_keep_time, 0, 1);
  LOWER(log_keep_timeout, 1, 3);
#undef LOWER
}

void raise_limits_for_distance(event_loop& loop) {
  for (auto* limit :
       {&limits::outbox_worker_window, &limits::outbox_worker_rows_max})
    *limit = std::max<std::size_t>(*limit, 8);
  loop.trace("the outbox's limits are at least 8, because nodes are distant");
}

void raise_limits_for_slow_network(event_loop& loop) {
  limits::link_batches_in_flight_max = default_link_batches;
  loop.trace("links have their default window, because the network is slow");
}

} // namespace caucus::simulator
