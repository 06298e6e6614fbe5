// A bounded queue that groups jobs by key, and serves the keys round-robin.
#pragma once

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <list>
#include <optional>
#include <unordered_map>
#include <utility>

namespace caucus {

/// Each round serves one job per key. Jobs with the same key stay in order.
template <class Key, class Job>
class fair_queue {
public:
  explicit fair_queue(std::size_t jobs_max) : jobs_max_(jobs_max) {}

  /// Adds a job. If the queue is full, evicts and returns the newest job of the
  /// key with the most jobs, so that one key cannot crowd out the others.
  std::optional<Job> push(const Key& key, Job job) {
    const auto [found, fresh] = by_key_.try_emplace(key);
    if (fresh)
      found->second = flows_.insert(flows_.end(), flow{key, {}});
    found->second->jobs.push_back(std::move(job));
    if (++size_ <= jobs_max_)
      return std::nullopt;
    // Find the key with the most jobs. On a tie, take the last in round-robin
    // order, which favours old keys over new ones.
    const auto longest
      = std::prev(std::max_element(flows_.rbegin(), flows_.rend(),
                                   [](const flow& a, const flow& b) {
                                     return a.jobs.size() < b.jobs.size();
                                   })
                    .base());
    auto dropped = std::move(longest->jobs.back());
    longest->jobs.pop_back();
    erase_if_empty(longest);
    --size_;
    return dropped;
  }

  /// Returns the next job, or nullopt if the queue is empty.
  std::optional<Job> pop() {
    if (flows_.empty())
      return std::nullopt;
    const auto first = flows_.begin();
    auto job = std::move(first->jobs.front());
    first->jobs.pop_front();
    flows_.splice(flows_.end(), flows_, first);
    erase_if_empty(first);
    --size_;
    return job;
  }

  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }

private:
  struct flow {
    Key key;
    std::deque<Job> jobs; // never empty
  };
  using flow_iterator = typename std::list<flow>::iterator;

  void erase_if_empty(flow_iterator position) {
    if (!position->jobs.empty())
      return;
    by_key_.erase(position->key);
    flows_.erase(position);
  }

  const std::size_t jobs_max_;
  std::list<flow> flows_; // in round-robin order
  std::unordered_map<Key, flow_iterator> by_key_;
  std::size_t size_ = 0;
};

} // namespace caucus
