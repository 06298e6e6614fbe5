// Applies the commands of the log to the tables. It is deterministic: replicas
// that apply the same log get the same rows and the same results. So it uses no
// clock. It does not know RocksDB.
#pragma once

#include "model/log/command.hpp"
#include "model/rights/moderation.hpp"
#include "model/snowflake.hpp"
#include "model/version.hpp"
#include "storage/apply/apply_view.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <variant>
#include <vector>

namespace caucus::storage {

/// The result of a command that changed nothing, because it broke a rule.
[[nodiscard]] inline apply_result refused(errc error, std::string reason) {
  return {.error = error, .reason = std::move(reason)};
}

/// The result of a command that would exceed a limit. Its reason reads "the
/// limit is 50 pins in a conversation".
[[nodiscard]] inline apply_result too_many(std::size_t limit,
                                           const char* things) {
  return refused(errc::too_large,
                 "the limit is " + std::to_string(limit) + ' ' + things);
}

[[nodiscard]] inline apply_result refused_by_block() {
  return refused(errc::forbidden, "one of you has blocked the other");
}

[[nodiscard]] inline apply_result refused_by_mute() {
  return refused(errc::muted, std::string{caucus::describe(errc::muted)});
}

/// The time of a command that adds an entry.
[[nodiscard]] unix_ms time_of_entry(const auto& command) {
  return snowflake::display_time(command.id, command.ts);
}

/// The entry that a command adds, still without its `seq`.
template <class Command>
[[nodiscard]] conv_entry entry_of(const Command& command,
                                  entry_content content) {
  return {.id = command.id,
          .from = command.from,
          .content = std::move(content),
          .ts = command.ts};
}

/// Points to a command of one subject, such as `commands_of_hooks`. A command
/// converts only to the view of its own subject, so `handle(command)` finds the
/// right apply_*.cpp without a copy.
template <class Subject>
class command_view;

template <class... Commands>
class command_view<type_list<Commands...>> {
public:
  template <class Command>
  requires is_alternative<Command, type_list<Commands...>>
  command_view(const Command& command) : command_(&command) {}

  /// Calls `handlers.on` with the command's own type.
  apply_result pass_to(auto handlers) const {
    return visit([&](const auto* command) { return handlers.on(*command); },
                 command_);
  }

private:
  large_variant<type_list<const Commands*...>> command_;
};

/// Applies the commands of one shard. Cheap to create: one for each run of
/// entries. If the proposer should have refused a command (an invalid name,
/// another shard's conversation), returns an error and changes nothing.
///
/// Each command has a function `on` in one of the files apply_*.cpp. Without
/// it, that file does not compile.
class state_machine {
public:
  state_machine(apply_view& view, shard_id shard, data_generation generation)
    : view_(view), shard_(shard), keys_(shard, generation) {}

  /// `index` and `version` are those of the log entry that has the command.
  apply_result apply(const command& command, log_index index,
                     version_number version = newest_version);

protected:
  /// The conversation and user that a command names. Valid until the batch
  /// ends. `self` ends earlier if that member is removed.
  struct context {
    apply_view::cached_conversation* conv = nullptr;
    apply_view::cached_member* self = nullptr;
    errc error = errc::none;
    /// A service or an admin acts here: `self` may be null.
    bool privileged = false;

    [[nodiscard]] bool is_group() const noexcept {
      return conv->row.kind == conv_kind::group;
    }
    [[nodiscard]] bool is_owner() const noexcept {
      return privileged || self->row.role == member_role::owner;
    }
    [[nodiscard]] bool is_blocked() const noexcept {
      return conv->row.blocked && !privileged;
    }
    [[nodiscard]] bool is_muted(unix_ms now_ms) const noexcept {
      return !privileged && now_ms < self->row.muted_until_ms;
    }
    /// Owners are admins too.
    [[nodiscard]] bool is_admin() const noexcept {
      return privileged || self->row.role != member_role::member;
    }
    /// The entry has expired, or is older than the user's membership allows.
    [[nodiscard]] bool hides(message_seq seq) const noexcept {
      return seq < conv->row.first_seq
             || (!privileged && self != nullptr && seq < self->row.first_seq);
    }
    /// The error for a block, a timeout or a read-only conversation.
    /// Empty: the user may write.
    [[nodiscard]] std::optional<apply_result>
    refusal_to_write(right needed, unix_ms now_ms) const;
  };
  context find_context(const conv_id& conv, const user_id& from,
                       bool privileged = false);

  /// Whether the message at `seq` has another id than the command expects. A
  /// node that was restored from a snapshot reuses seqs, but never ids. False
  /// for non-members, who must not learn that the conversation exists.
  bool names_other_message(const conv_id& conv, const auto& command,
                           message_seq seq, message_id expected) {
    if (expected == message_id{}
        || find_context(conv, command.from, command.privileged).error
             != errc::none)
      return false;
    conv_entry stored;
    return view_.read(keys_.message(conv, seq), stored)
           && stored.id != expected;
  }

  /// Errors travel to the caller's node, and 1.0 nodes cannot decode `muted`.
  [[nodiscard]] errc compatible_error(errc error) const noexcept {
    return error == errc::muted && version_ < version_1_1 ? errc::forbidden
                                                          : error;
  }

  [[nodiscard]] bool has_sanctions() const noexcept {
    return version_ >= version_1_0;
  }
  /// `forbidden` if the user may bring in no people or hooks just now.
  [[nodiscard]] std::optional<apply_result>
  refusal_to_invite(const context& at, unix_ms now_ms) const {
    return has_sanctions() ? at.refusal_to_write(right::invite, now_ms)
                           : std::nullopt;
  }
  /// A muted admin has no power over others, or a friend could end the mute.
  [[nodiscard]] bool is_powerless(const context& at,
                                  const auto& command) const {
    return has_sanctions() && at.is_muted(time_of_entry(command));
  }

  /// For a row whose change `sync` must report. Never stamp a change that those
  /// who read the row may not learn of.
  [[nodiscard]] log_index stamp() const noexcept {
    return version_ >= version_1_0 ? index_ : log_index{};
  }

  /// Stores the conversation's next entry, and gives it its `seq` and
  /// `ordinal`.
  void append_entry(apply_view::cached_conversation& conv, conv_entry& entry);
  /// Stores an entry that is no message, with its event in the feed. `changes`
  /// has the members that the command has changed.
  apply_result put_entry(const context& at, conv_entry entry,
                         written_rows changes = {});

  /// Advances the shard's log time to this entry's time, and returns it.
  std::uint32_t log_seconds(unix_ms at_ms);

  /// The result of the first command with this `cid`, or the error `conflict`
  /// if its content was different. Empty if the `cid` is new.
  std::optional<apply_result>
  first_result(const row_key<dedupe_row>& dedupe_key, std::uint64_t hash,
               std::uint32_t now);
  /// Clears the hash of a removed text, because a short one could be guessed
  /// from it. Any command with this `cid` then counts as a retry. `id` names
  /// the text's command: after limits::dedupe_age_max, another may have its
  /// `cid`.
  void forget_hash(const conv_id& conv, const user_id& from,
                   const std::string& cid, message_id id);
  /// The same for the message's last edit, if that had a `cid`.
  void forget_last_edit(const conv_id& conv, const conv_entry& message);
  /// Calls `change` unless the same `cid` was applied before: a late retry must
  /// not undo newer changes. Commands that changed nothing are remembered too.
  apply_result apply_once(const auto& command, std::uint64_t hash,
                          auto change) {
    if (command.cid.empty())
      return change();
    const auto key = keys_.dedupe(command.conv, command.from, command.cid);
    const auto now = log_seconds(time_of_entry(command));
    if (const auto first = first_result(key, hash, now))
      return *first;
    apply_result result = change();
    const auto* written = result.as<entry_result>();
    const auto seq = written != nullptr ? written->entry.seq : message_seq{};
    if (result.error == errc::none)
      view_.put(key, dedupe_row{seq, command.id, hash, now, command.ts});
    return result;
  }

  /// Adds a row to the shard's event feed. A command may do this once.
  void note_event(feed_kind kind, const std::string& name, message_seq seq,
                  unix_ms at_ms);
  /// The same for one of a command's events, which have different numbers.
  void put_event(const feed_row& row, std::uint64_t number = 0);

  /// `now_ms` comes from any node, whose clock may be wrong. So it does not
  /// advance the shard's clock: only the leader's times do.
  void put_user_event(const user_id& user, unix_ms now_ms);

  /// Numbers the rows and stores them. Returns how many there are.
  std::uint32_t put_outbox(std::vector<outbox_row> rows);
  std::uint64_t newest_outbox_row();
  std::uint32_t outbox_rows_after(std::uint64_t row) {
    return static_cast<std::uint32_t>(newest_outbox_row() - row);
  }
  /// Brings `membership` to these users' lists, through the outbox.
  std::uint32_t put_memberships(const std::vector<user_id>& users,
                                const membership_row& membership);
  /// Tells `conv`, or all of the user's conversations, whether pushes reach the
  /// user.
  std::uint32_t put_reach(const user_id& user, const conv_id& conv, bool on) {
    return put_outbox({{.user = user, .work = push_reach{conv, on}}});
  }
  /// Makes the pusher check all of the user's conversations. This and the next
  /// return `outbox_rows`.
  std::uint32_t release_pushes(const user_id& user);
  /// The member has read something. The caller stores the row.
  std::uint32_t check_notification(const conv_id& conv, member_row& member);
  /// Stores one unpushed row for the conversation, however many messages wait.
  /// Returns 1 if the row is new. Otherwise returns 0: the pusher notices by
  /// itself that the row has changed. `message` is the newest one, and
  /// those up to `after` need no push.
  /// `close` is the entry that has closed a streamed message, if that is the
  /// news.
  std::uint32_t put_unpushed(const apply_view::cached_conversation& conv,
                             const conv_entry& message, message_seq after,
                             message_seq close = {});

  /// The names after `after`, in their order.
  std::vector<user_id> list_members(const conv_id& conv,
                                    const std::string& after,
                                    std::size_t limit);
  [[nodiscard]] bool lacks_channel(const conversation_row& conv) const;
  /// Gives a group its channel, and notes that in the lists of its members,
  /// except the sorted `newcomers`. Returns the number of outbox rows.
  std::uint32_t open_channel(apply_view::cached_conversation& group,
                             unix_ms now_ms,
                             const std::vector<user_id>& newcomers = {});

  /// Whether `conv` is direct, and one of its people blocks the other.
  bool has_block(const conv_id& conv);
  /// Counts the messages up to `seq`. At the head it needs no read from disk.
  std::uint64_t ordinal_at(const conversation_row& conv, message_seq seq);

  // In apply_mentions.cpp. The caller stores `conv`.
  /// Returns the members among `names`. `Ann` may stand for `ann`.
  std::vector<user_id> resolve_mentions(const conv_id& conv,
                                        const std::vector<user_id>& names);
  /// Gives the message the mentions that its text has gained since `old_body`,
  /// and takes those that it has lost. Returns the units for the rows.
  std::uint32_t take_text_mentions(const conv_id& conv, message_entry& message,
                                   text_mentions which,
                                   std::string_view old_body = {});
  /// Notes the mentions of a new message.
  void note_mentions(conversation_row& conv, const conv_entry& message);
  /// The conversation's next entry is `edit`, which turns `before` into
  /// `after`. Returns whether it mentions somebody new.
  bool change_mentions(conversation_row& conv, const conv_entry& before,
                       const conv_entry& after, edit_entry& edit);
  /// The entry `cause` makes a reply that stays in its thread unread for those
  /// who take part. Returns the number of rows.
  std::uint32_t note_reply(const conv_id& conv, const conv_entry& reply,
                           message_seq cause);
  /// Takes a message out of every `mentioned_by`.
  void forget_mentions(conversation_row& conv, const conv_entry& message);
  /// Takes it out of the table `mention`.
  void unlist_mentions(const conv_id& conv, const conv_entry& message);

  /// Whether one of these service keys was revoked.
  bool is_fenced(const key_list& provenance);
  /// Checks the command's invite link, and counts the use. Unless this fails,
  /// the caller must add the user.
  apply_result use_invite(const add_people& command, unix_ms now_ms);
  void erase_invites_of(const user_id& creator);
  /// Whether the hook that has posted this message still works.
  apply_result check_hook(const append_message& command);
  user_id find_hook_creator(const append_message& command);
  void erase_hooks_of(const conv_id& conv);
  /// Returns whether the message had reports. Releases the files that only they
  /// have held.
  bool erase_reports(const conv_id& conv, message_seq seq);
  /// Whether a report holds the files of this message.
  bool is_evidence(const conv_id& conv, message_seq seq);
  /// Takes the text out of the entry `seq`. False: it is no reaction or click.
  bool blank_entry(const conv_id& conv, message_seq seq, unix_ms now_ms);

  apply_result check_new_stream(const append_message& command,
                                const conversation_row& conv);
  /// Call it after `append_entry`. Gives `entry` the command's text.
  void open_stream(const append_message& command, conversation_row& conv,
                   conv_entry& entry);
  /// Gives an open message its text so far, and returns the length of that.
  std::uint32_t fill_open_message(const conv_id& conv, conv_entry& entry);

  /// Who wants to attach files, and where. Empty `conv`: to the own profile.
  struct file_use {
    const conv_id& conv;
    const user_id& from;
    bool privileged = false; // may use the uploads of others
  };
  /// `message_not_found`: a file is unknown, or was uploaded for another use.
  /// `conflict`: it is unfinished, or in use already.
  apply_result check_files(const std::vector<file_ref>& files,
                           const file_use& use);
  /// Attaches checked files to the entry `seq`.
  std::vector<attachment> attach_files(const std::vector<file_ref>& files,
                                       message_seq seq);
  /// Hands files to the collector. Call `note_removed_text` too.
  void release_files(const std::vector<attachment>& files);
  void release_held_files(const release_files_job& work, job_row& job);
  /// The card of the new message `seq`, with its picture attached.
  std::optional<link_card> attach_card(const append_message& command,
                                       message_seq seq);
  /// Hands the card's picture to the collector, even if a report has a copy.
  void release_card(const message_entry& message);
  /// Attaches `wanted` in place of `avatar`. If the result is `fresh`, the
  /// caller must store `avatar`. `seq` is 0 for a person.
  apply_result set_avatar(file_id& avatar, const std::optional<file_id>& wanted,
                          const file_use& use, message_seq seq, unix_ms now_ms);

  struct gone_conversation {
    const conversation_row& row;
    unix_ms now_ms = 0;
  };
  /// The entries with a seq in [begin, end).
  struct gone_messages {
    conversation_row& row; // the caller stores it
    message_seq begin;
    message_seq end;
    std::span<const conv_entry> messages; // among them, also deleted ones
    unix_ms now_ms = 0;
  };
  struct expired_messages : gone_messages {
    bool keeps_reports = false;
  };
  /// Do in this shard what table_list.hpp declares for an owner that goes.
  void cascade(const gone_conversation& gone);
  void cascade(const gone_messages& deleted);
  void cascade(const expired_messages& expired);
  void cascade(const start_sweep& person);

  /// Takes the first step of a job at once. If that does not end it, stores it
  /// behind the shard's other jobs.
  void start_job(job_row job);
  job_queue read_jobs();
  /// Every command that removes people's text must call this. The next purge
  /// then takes the text out of the log and the files.
  void note_removed_text(unix_ms at_ms);
  void erase_draft(const conv_id& conv, const user_id& user, unix_ms now_ms);

  /// Update the directory. Call them after changing a field that `listing_of`
  /// reads, and after deleting a group.
  void index_user(const user_id& user, const user_row& row);
  void index_group(const conv_id& conv);
  void index_older_rows(directory_job& work, job_row& job);

  apply_view& view_;
  shard_id shard_;
  data_keys keys_;
  log_index index_;
  /// The cluster version of the log entry. A changed rule or limit must ask
  /// this, because other replicas may run an older program.
  version_number version_ = 0;
  std::uint64_t number_ = 0; // of the command in its log entry

private:
  // One function in each apply_*.cpp.
  apply_result handle(command_view<commands_of_accounts> command);
  apply_result handle(command_view<commands_of_buttons> command);
  apply_result handle(command_view<commands_of_control> command);
  apply_result handle(command_view<commands_of_conversations> command);
  apply_result handle(command_view<commands_of_directory> command);
  apply_result handle(command_view<commands_of_files> command);
  apply_result handle(command_view<commands_of_hooks> command);
  apply_result handle(command_view<commands_of_invites> command);
  apply_result handle(command_view<commands_of_jobs> command);
  apply_result handle(command_view<commands_of_logins> command);
  apply_result handle(command_view<commands_of_messages> command);
  apply_result handle(command_view<commands_of_preferences> command);
  apply_result handle(command_view<commands_of_removals> command);
  apply_result handle(command_view<commands_of_reports> command);
  apply_result handle(command_view<commands_of_retention> command);
  apply_result handle(command_view<commands_of_streams> command);
  apply_result handle(command_view<commands_of_users> command);
};

} // namespace caucus::storage
