// Wraps a connection's internal requests as awaitable tasks.
#include "actors/connection/commands/command_context.hpp"

namespace caucus {

namespace {

/// A `client_calls::continuation` that completes a task.
struct reply_source : task_source<frame::reply> {
  void operator()(const frame::reply* reply, const caf::error& why) const {
    reply != nullptr ? succeed(*reply) : fail(why);
  }
};

} // namespace

void command_context::respond(reply_task work) const {
  std::move(work).then([out = &commands, to = ref](const auto& reply) {
    reply ? out->respond(to, *reply) : out->pass_error(to, reply.error());
  });
}

reply_task command_context::call_conversation(const acting_user& as,
                                              const conv_id& conv,
                                              frame::op op) const {
  const reply_source source;
  calls.call_conversation(ref, as, conv, std::move(op), source);
  return source.get_task();
}

reply_task command_context::call_user(const user_id& user, frame::op op) const {
  const reply_source source;
  calls.call_user(ref, user, std::move(op), source);
  return source.get_task();
}

reply_task command_context::call_list(read_list request) const {
  const reply_source source;
  calls.call_list(ref, std::move(request), source);
  return source.get_task();
}

reply_task command_context::call_log(shard_id shard,
                                     const command& command) const {
  const reply_source source;
  calls.call_log(ref, shard, command, source);
  return source.get_task();
}

reply_task command_context::call_router(caf::message message,
                                        std::size_t response_bytes) const {
  const reply_source source;
  calls.begin({}, {std::move(message), ref, source}, response_bytes);
  return source.get_task();
}

reply_task reject_command(errc code, std::string_view text) {
  return failed_task<frame::reply>(error_with(code, text));
}

task<user_row> read_account(command_context context, user_id user) {
  const auto reply = AWAIT(context.call_user(user, frame::user_info{user}));
  co_return get<frame::user_reply>(reply).row;
}

task<bool> is_group_dm(command_context context, conv_id conv) {
  if (conv.value().empty())
    co_return false;
  const acting_user inspector{.user = context.by.user, .needs_role = true};
  const frame::conv_info query{conv};
  const auto info
    = AWAIT_RESULT(context.call_conversation(inspector, conv, query));
  if (!info && code_of(info) != errc::conv_not_found)
    co_return info.error();
  co_return info&& is_group_dm(*info);
}

reply_task commit_or_escalate(command_context context, shard_id shard,
                              conv_id conv, frame::op op,
                              std::function<command(bool)> make) {
  const auto role = context.by.role;
  const auto reply
    = AWAIT_RESULT(context.call_log(shard, make(role == user_role::service)));
  if (reply)
    co_return *reply;
  const auto step = escalation_of(context.by, conv, op).after(code_of(reply));
  if (step == escalation::none || context.client.closing)
    co_return reply.error();
  context.audit(op);
  if (step == escalation::needs_login)
    co_return error_with(errc::login_too_old);
  const bool is_private = AWAIT(is_group_dm(context, conv));
  if (is_private)
    co_return reply.error();
  co_return AWAIT(context.call_log(shard, make(true)));
}

} // namespace caucus
