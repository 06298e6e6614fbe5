// Runs blocking file I/O on worker actors, each with a dedicated thread.
#include "actors/files/file_workers.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits/transfers.hpp"

namespace caucus {

namespace {

struct file_worker_state {
  static inline const char* name = "file_worker";
  static constexpr auto activity = activities::file_store;

  file_worker_actor::behavior_type make_behavior() {
    return {[](const file_work& work) { work.run(); }};
  }
};

} // namespace

net::file_response too_many_transfers() {
  return {errc::unavailable, "too many concurrent file transfers"};
}

file_workers::file_workers(transfers_actor::pointer self,
                           std::size_t workers_max)
  : self_(self), turns_(workers_max, limits::transfer_jobs_max),
    workers_(workers_max) {}

file_workers::~file_workers() {
  for (const auto& worker : workers_)
    if (worker)
      caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
}

void file_workers::run(const std::string& caller,
                       std::function<net::file_response()> work,
                       net::file_service::on_response done) {
  const auto response = std::make_shared<net::file_response>();
  file_work job{[response, work = std::move(work)] {
    try {
      *response = work();
    } catch (const std::exception& why) {
      *response = {errc::internal, why.what()};
    }
  }};
  turns_.add(caller, [this, response, done, job = std::move(job)](
                       std::optional<std::size_t> slot) mutable {
    if (!slot)
      return done(too_many_transfers());
    auto& worker = workers_[*slot];
    if (!worker)
      worker
        = spawn_blocking<file_worker_actor::stateful_impl<file_worker_state>>(
          self_->system());
    self_->request(worker, caf::infinite, std::move(job))
      .then(
        [this, slot, response, done] {
          turns_.release(*slot);
          done(std::move(*response));
        },
        // Workers stop only when the node shuts down.
        [done](const caf::error&) { done({errc::shutting_down}); });
  });
}

} // namespace caucus
