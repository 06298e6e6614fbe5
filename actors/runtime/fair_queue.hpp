// A queue in which keys take turns, however many jobs each has. Plain class.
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

/// Jobs of one key stay in order. Each key has one turn per round.
template <class Key, class Job>
class fair_queue {
public:
  explicit fair_queue(std::size_t jobs_max) : jobs_max_(jobs_max) {}

  /// Adds a job. If the queue is full, removes and returns the newest job of
  /// the key that has the most, so that no key alone can fill the queue.
  std::optional<Job> push(const Key& key, Job job) {
    const auto [found, fresh] = by_key_.try_emplace(key);
    if (fresh)
      found->second = flows_.insert(flows_.end(), flow{key, {}});
    found->second->jobs.push_back(std::move(job));
    if (++size_ <= jobs_max_)
      return std::nullopt;
    // Of equal flows, the last one loses a job: a new key, not an old one.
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

  /// Takes the next job. Empty: nobody waits.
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
  std::list<flow> flows_; // the next turn first
  std::unordered_map<Key, flow_iterator> by_key_;
  std::size_t size_ = 0;
};

} // namespace caucus
