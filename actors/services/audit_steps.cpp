// Waits for the audit writer.
#include "actors/services/audit_steps.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/audit_queue.hpp"
#include "actors/services/requests.hpp"
#include "cluster/health/checks.hpp"
#include "model/limits/audit.hpp"

namespace caucus {

namespace {

task<> flush_audit_record(caf::scheduled_actor* self, audit_writer_actor writer,
                          audit_receipt_ptr receipt) {
  if (!is_awaited(receipt))
    co_return;
  const bool is_grant = receipt->kind == audit_kind::grant;
  // The receipt, not the response, tells whether this record was stored.
  AWAIT_RESULT(
    ask(self, writer, caf::flush_atom_v,
        is_grant ? limits::audit_grant_wait : limits::audit_login_wait));
  if (is_grant && !receipt->is_synced)
    AWAIT(failed_task(
      error_with(errc::unavailable,
                 "this node cannot write its audit log, so it grants no "
                 "access: check `caucus admin status`")));
}

task<std::shared_ptr<audited_request>>
await_grant_record(task<> stored, std::shared_ptr<audited_request> request) {
  const auto result = AWAIT_RESULT(std::move(stored));
  if (result)
    co_return request;
  request->finish(code_of(result));
  co_return result.error();
}

} // namespace

task<> wait_for_record(caf::scheduled_actor* self,
                       const node_services& services,
                       audit_receipt_ptr receipt) {
  return flush_audit_record(self, services.actors.audit_writer,
                            std::move(receipt));
}

task<std::shared_ptr<audited_request>>
record_grant(caf::scheduled_actor* self, const node_services& services,
             audit_event event) {
  event.kind = audit_kind::grant;
  const auto refusal
    = services.audit.admit_grant(event, self->clock().now().time_since_epoch());
  if (refusal.code != errc::none)
    return failed_task<std::shared_ptr<audited_request>>(
      error_with(refusal.code, refusal.text));
  const auto request = std::make_shared<audited_request>(services.audit, event);
  return await_grant_record(wait_for_record(self, services, request->receipt()),
                            request);
}

void report_audit_problems(node_services& services) {
  const auto queue = services.audit.queue.get();
  if (!queue)
    return;
  std::vector<node_problem> problems;
  if (const auto lost = queue->losses();
      lost.count > 0
      && services.now() - lost.last_ms < in_ms(limits::audit_loss_warning))
    problems.push_back(
      make_problem("audit_records_lost", {{"count", std::to_string(lost.count)},
                                          {"cause", lost.reason}}));
  if (const auto cause = queue->describe_shortage(); !cause.empty())
    problems.push_back(make_problem("audit_log_filling", {{"cause", cause}}));
  services.status.problems.set_all("audit", std::move(problems));
}

} // namespace caucus
