// The maintenance tasks that expire messages, uploads and abuse reports.
#include "actors/maintenance/retention/expiry_scan.hpp"
#include "actors/maintenance/retention/report_scan.hpp"
#include "actors/maintenance/shard_task.hpp"
#include "actors/services/event_frames.hpp"
#include "model/limits/files.hpp"
#include "net/protocol/frame_codec.hpp"

namespace caucus {

namespace {

/// Commits the commands that `expiry_scan` computes, and notifies the members.
class message_retention : public shard_task {
public:
  using shard_task::shard_task;

  void restart(shard_id shard) override { scans_[shard.value()].reset(); }

  task<pause> step(shard_id shard) override {
    const auto keep = services_.settings.are_current(mono_now(self_))
                        ? services_.settings.get().keep_messages
                        : std::chrono::seconds{0};
    auto& scan = scans_[shard.value()];
    if (!scan || scan->is_finished() || scan->keep() != keep)
      scan.emplace(store_, shard, keep, context_.trusted_now());
    const auto work = scan->take_step();
    charge({work.rows, work.commands.size()});
    std::vector<task<>> parts;
    for (const auto& command : work.commands)
      parts.push_back(expire(command));
    AWAIT(when_all_ended(std::move(parts)));
    co_return scan->is_finished() ? pause_after_pass() : pause{0};
  }

private:
  pause pause_after_pass() const {
    pause total{0};
    for (const auto& scan : scans_)
      if (scan)
        total += scan->conversations() * limits::retention_pause_each;
    return std::max(limits::retention_pause_min, total);
  }

  task<> expire(expire_entries command) {
    const auto result = AWAIT(commit_here(shard_of(command.conv), command));
    if (result.fresh)
      tell_members(command);
  }

  void tell_members(const expire_entries& command) {
    const auto row = store_.conversation(command.conv);
    if (!row)
      return;
    std::vector<member_row> members;
    if (!uses_channel(*row))
      members = store_.members(command.conv, {}, limits::members_max.before);
    const auto event = ordered_frame(
      frame::conv_expired_event{command.conv, command.first_seq}, command.conv,
      previous_seq(command.first_seq));
    send_to_users(self_, services_.actors,
                  frame_for_members(*row, members, event));
  }

  std::array<std::optional<expiry_scan>, limits::shard_count> scans_{};
};

/// Expires data with a fixed lifetime: unsent uploads and open abuse reports.
class fixed_retention : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    const auto next = find_command(shard, context_.trusted_now());
    if (!next)
      co_return limits::upload_expiry_poll;
    charge({.commands = 1});
    AWAIT(commit_here(shard, *next));
    co_return limits::job_step_pause;
  }

private:
  std::optional<command> find_command(shard_id shard, unix_ms now) {
    if (store_.has_expired_files(shard, now))
      return expire_files{now};
    return reports_[shard.value()].find_expired(store_, shard, now);
  }

  std::array<report_scan, limits::shard_count> reports_{};
};

} // namespace

std::unique_ptr<shard_task> make_message_retention(task_context& context) {
  return std::make_unique<message_retention>(context);
}

std::unique_ptr<shard_task> make_fixed_retention(task_context& context) {
  return std::make_unique<fixed_retention>(context);
}

} // namespace caucus
