// Stops CAF's network broker, and waits for the threads that may still use it.
#include "actors/runtime/transport/shutdown.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>

#include <future>
#include <latch>
#include <memory>

#ifdef __SANITIZE_ADDRESS__
extern "C" void __lsan_ignore_object(const void*);
#endif

namespace caucus {

namespace {

/// Waits until every scheduler worker has finished its current job, because it
/// may still send to CAF's network broker, whose mailbox never closes. Gives
/// each worker a job that blocks until all workers have one.
void wait_for_workers(caf::actor_system& system) {
  const auto workers = system.scheduler().num_workers();
  const auto all_here
    = std::make_shared<std::latch>(static_cast<std::ptrdiff_t>(workers));
  for (std::size_t i = 0; i < workers; ++i)
    system.spawn<caf::hidden>(
      [all_here](caf::event_based_actor*) { all_here->arrive_and_wait(); });
  all_here->wait();
}

} // namespace

void end_remoting(caf::actor_system& system) {
  auto& middleman = system.middleman();
  const auto broker = middleman.named_broker<caf::io::basp_broker>("BASP");
#ifdef __SANITIZE_ADDRESS__
  // CAF 0.18.7 never closes a broker's mailbox. Messages that arrive after the
  // broker's end stay there, and leak if one of them refers to the broker.
  __lsan_ignore_object(caf::actor_cast<caf::abstract_actor*>(broker));
#endif
  caf::scoped_actor self{system, true};
  self->send_exit(broker, caf::exit_reason::kill);
  self->wait_for(broker);
  wait_for_workers(system);
  // Closed sockets are removed at the end of an event loop iteration, so wait
  // for the next iteration.
  std::promise<void> round;
  middleman.backend().post([&round] { round.set_value(); });
  round.get_future().wait();
}

} // namespace caucus
