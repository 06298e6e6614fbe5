// Limits the memory of query results that wait for a slower node's result.
#pragma once

#include "actors/services/requests.hpp"
#include "model/limits/memory.hpp"
#include "support/codec.hpp"
#include "support/memory_pool.hpp"

namespace caucus {

/// Counts one query's partial results, until the last one arrives.
class partial_results {
public:
  partial_results(memory_pool_ptr pool, std::size_t parts)
    : charge_(std::move(pool)), missing_(parts) {}

  /// Call once per node, with null if its request failed. Returns false if the
  /// result must be dropped. The last result always fits, because it is merged
  /// at once.
  template <class Part>
  [[nodiscard]] bool admit(const Part* part) {
    if (--missing_ == 0)
      charge_.set(0);
    if (missing_ == 0 || part == nullptr)
      return true;
    const auto bytes = to_bytes(*part).size();
    if (bytes >= limits::buffer_unit_bytes
        && charge_.pool().used + bytes > charge_.pool().size)
      return false;
    charge_.set(charge_.bytes() + bytes);
    return true;
  }

private:
  pool_charge charge_;
  std::size_t missing_;
};

template <class Part>
task<Part> admit_partial_result(std::shared_ptr<partial_results> results,
                                task<Part> request) {
  auto part = AWAIT_RESULT(std::move(request));
  if (!results->admit(part ? &*part : nullptr))
    co_return error_with(errc::unavailable);
  if (!part)
    co_return part.error();
  co_return std::move(*part);
}

/// Makes each request fail with `unavailable` if its result does not fit
/// `pool`.
template <class Part>
std::vector<task<Part>>
limit_partial_results(const memory_pool_ptr& pool,
                      std::vector<task<Part>> requests) {
  if (requests.size() < 2)
    return requests;
  const auto results = std::make_shared<partial_results>(pool, requests.size());
  std::vector<task<Part>> limited;
  for (auto& request : requests)
    limited.push_back(admit_partial_result<Part>(results, std::move(request)));
  return limited;
}

} // namespace caucus
