// Schedules and rate-limits Redis queries. The caller passes the current time.
#pragma once

#include "actors/runtime/fair_queue.hpp"
#include "apps/caucus-redis/limits.hpp"
#include "apps/caucus-redis/redis_connection.hpp"
#include "net/admission/quota_table.hpp"

#include <functional>
#include <unordered_map>

namespace caucus::redis {

/// Redis runs one query at a time. For fairness, users are served round-robin
/// and charged for the work that they cause. One user's queries stay in order.
class query_queue {
public:
  using time = rate_bucket::time;

  struct job {
    query asked;
    std::function<void(response)> done; // is called exactly once
  };

  /// `units_per_second` is the rate limit per user; 0 means unlimited.
  explicit query_queue(std::uint32_t units_per_second)
    : quotas_({.uses = rate::per_second(units_per_second)}) {}

  void push(job added) {
    const auto user = added.asked.user;
    auto& waiting = waiting_[user];
    if (added.asked.may_reject && waiting >= limits::redis_user_queries_max)
      return added.done({.error = errc::too_many_in_flight});
    ++waiting;
    if (const auto dropped = jobs_.push(user, std::move(added))) {
      forget(*dropped);
      dropped->done({.error = errc::unavailable});
    }
  }

  /// Returns the queries for one write to Redis. Call `finish` for each.
  [[nodiscard]] std::vector<job> take_batch(time now) {
    std::vector<job> batch;
    for (std::size_t weight = 0; weight < limits::redis_batch_max;) {
      auto next = jobs_.pop();
      if (!next)
        break;
      forget(*next);
      const auto& asked = next->asked;
      if (asked.client.has_left()) {
        next->done({.error = errc::unavailable});
      } else if (const auto wait = quotas_.use(asked.user, now);
                 wait != 0 && asked.may_reject) {
        next->done({.error = errc::rate_limited, .retry_after_ms = wait});
      } else {
        weight += asked.is_light ? 1 : limits::redis_heavy_weight;
        batch.push_back(std::move(*next));
      }
    }
    return batch;
  }

  /// Completes a query, and charges its cost to the user's rate limit, even if
  /// the client no longer waits for the response.
  void finish(const job& ended, response got, time now) {
    quotas_.enter(ended.asked.user, now)
      .held.owe(now, rate_cost_of(ended.asked, got));
    ended.done(std::move(got));
  }

  [[nodiscard]] bool empty() const noexcept { return jobs_.empty(); }

private:
  /// The query's rate-limit cost, beyond the base cost of 1 that `take_batch`
  /// charged. It is derived from the measured work, so commands need no cost
  /// table.
  static std::uint32_t rate_cost_of(const query& asked, const response& got) {
    auto bytes = bytes_of(got);
    for (std::size_t i = 2; i < asked.words.size(); ++i) // skip EVAL and script
      bytes += asked.words[i].size();
    return static_cast<std::uint32_t>(got.rows / limits::redis_rows_per_unit
                                      + bytes / limits::redis_bytes_per_unit);
  }

  static std::size_t bytes_of(const response& got) {
    auto bytes = got.text.size();
    for (const auto& item : got.items)
      bytes += bytes_of(item);
    return bytes;
  }

  void forget(const job& gone) {
    if (--waiting_[gone.asked.user] == 0)
      waiting_.erase(gone.asked.user);
  }

  /// The queue is large enough to hold a presence renewal for every user.
  fair_queue<user_id, job> jobs_{limits::connections_max};
  std::unordered_map<user_id, std::size_t> waiting_; // jobs of each user
  net::quota_table<user_id> quotas_;
};

} // namespace caucus::redis
