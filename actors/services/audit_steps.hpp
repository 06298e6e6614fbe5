// Makes an action wait until its audit record is on disk.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Whether `wait_for_record` has anything to wait for.
[[nodiscard]] inline bool is_awaited(const audit_receipt_ptr& receipt) {
  return receipt && receipt->kind >= audit_kind::login;
}

/// Completes when the record is on disk. If it does not get there in time, a
/// grant fails with errc::unavailable, and a login succeeds.
task<> wait_for_record(caf::scheduled_actor* self,
                       const node_services& services,
                       audit_receipt_ptr receipt);

/// Admits an access grant, writes its record, and waits for the disk. The
/// caller then makes the grant, and calls `finish`.
task<std::shared_ptr<audited_request>>
record_grant(caf::scheduled_actor* self, const node_services& services,
             audit_event event);

/// Publishes the health checks of the audit log. Does not wait for the disk.
void report_audit_problems(node_services& services);

} // namespace caucus
