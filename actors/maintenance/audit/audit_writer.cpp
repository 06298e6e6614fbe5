// Empties the audit queue on a dedicated thread. Records that arrive during a
// sync share the next one.
#include "actors/maintenance/audit/audit_writer.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/audit_queue.hpp"
#include "actors/runtime/blocking.hpp"
#include "model/limits/audit.hpp"

namespace caucus {

namespace {

class audit_writer_state {
public:
  static inline const char* name = "audit_writer";

  audit_writer_state(audit_writer_actor::pointer self,
                     std::shared_ptr<audit_queue> queue,
                     std::function<bool()> has_free_space)
    : self_(self), queue_(std::move(queue)),
      has_free_space_(std::move(has_free_space)) {}

  /// The exit message overtakes any request to flush.
  ~audit_writer_state() { queue_->write_queued(true); }

  audit_writer_actor::behavior_type make_behavior() {
    self_->send(self_, caf::tick_atom_v);
    return {
      [this](caf::flush_atom) { queue_->write_queued(false); },
      [this](caf::tick_atom) {
        self_->delayed_send(self_, limits::audit_copy_interval,
                            caf::tick_atom_v);
        queue_->write_queued(true);
        queue_->has_free_space = has_free_space_();
      },
    };
  }

private:
  audit_writer_actor::pointer self_;
  const std::shared_ptr<audit_queue> queue_;
  const std::function<bool()> has_free_space_;
};

} // namespace

audit_writer_actor
spawn_audit_writer(caf::actor_system& system, const services_ptr& services,
                   std::shared_ptr<storage::audit_store> store,
                   std::function<bool()> has_free_space) {
  // A weak handle, because the queue outlives the actor system.
  const auto address = std::make_shared<caf::actor_addr>();
  const auto queue
    = std::make_shared<audit_queue>(std::move(store), services->now, [address] {
        caf::anon_send(caf::actor_cast<audit_writer_actor>(*address),
                       caf::flush_atom_v);
      });
  const audit_writer_actor writer
    = spawn_blocking<audit_writer_actor::stateful_impl<audit_writer_state>>(
      system, queue, std::move(has_free_space));
  *address = writer.address();
  services->audit.queue.set(queue);
  return writer;
}

} // namespace caucus
