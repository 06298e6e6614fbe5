// Runs the commands about reports.
#include "actors/client/reports/report_commands.hpp"

#include "actors/client/command_chain.hpp"

namespace caucus {

void run_for_back_end(command_parts parts, command_ref ref, const person& by,
                      frame::msg_report request) {
  const command_chain chain{parts, ref, by};
  chain.commit(shard_of(request.conv), request.conv, request,
               [chain, request](bool privileged) {
                 return report_message{request.conv, chain.by.user,
                                       request.seq,  request.reason,
                                       chain.now(),  privileged};
               });
}

void run_for_back_end(command_parts parts, command_ref ref, const person&,
                      frame::report_list request) {
  parts.calls.call_list(ref, {reports_query{}, request.after, request.limit});
}

void run_for_back_end(command_parts parts, command_ref ref, const person&,
                      frame::report_close request) {
  parts.calls.call_log(
    ref, shard_of(request.conv),
    close_reports{request.conv, request.seq, parts.client.node().now()});
}

} // namespace caucus
