// A thread pool for blocking file I/O.
#pragma once

#include "actors/files/fair_pool.hpp"
#include "actors/messages/interfaces/transfers.hpp"

namespace caucus {

/// The error for a job that is rejected because the `fair_pool` queue is full.
[[nodiscard]] net::file_response too_many_transfers();

/// Owned by the actor `self`. Worker threads start on demand.
class file_workers {
public:
  file_workers(transfers_actor::pointer self, std::size_t workers_max);
  file_workers(const file_workers&) = delete;
  file_workers& operator=(const file_workers&) = delete;
  ~file_workers();

  /// Runs `work` on a worker thread, then `done` in the owning actor. Callers
  /// are served round-robin. An exception becomes errc::internal with its
  /// message.
  void run(const std::string& caller, std::function<net::file_response()> work,
           net::file_service::on_response done);

private:
  transfers_actor::pointer self_;
  fair_pool turns_;
  std::vector<file_worker_actor> workers_; // by slot
};

} // namespace caucus
