// Threads for one kind of blocking work on files.
#pragma once

#include "actors/files/fair_pool.hpp"
#include "actors/messages/interfaces/transfers.hpp"

namespace caucus {

/// The answer to a job for which a `fair_pool` has no room.
[[nodiscard]] net::file_answer too_many_transfers();

/// A part of the actor `self`. A worker starts when it is first needed.
class file_workers {
public:
  file_workers(transfers_actor::pointer self, std::size_t workers_max);
  file_workers(const file_workers&) = delete;
  file_workers& operator=(const file_workers&) = delete;
  ~file_workers();

  /// Runs `work` on a worker's thread when it is the turn of `caller`, and then
  /// `done` in the actor. An exception becomes errc::internal with its text.
  void run(const std::string& caller, std::function<net::file_answer()> work,
           net::file_service::on_answer done);

private:
  transfers_actor::pointer self_;
  fair_pool turns_;
  std::vector<file_worker_actor> workers_; // by slot
};

} // namespace caucus
