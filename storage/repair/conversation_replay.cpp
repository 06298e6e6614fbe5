// Applies one conversation's Raft commands although some of its rows are lost.
#include "storage/repair/conversation_replay.hpp"

#include "model/conversations/conv_rules.hpp"
#include "model/conversations/large_groups.hpp"
#include "model/limits.hpp"
#include "model/rights/moderation.hpp"
#include "model/snowflake.hpp"
#include "storage/format/records.hpp"

#include <algorithm>

namespace caucus::storage {

namespace {

/// The most placeholders for the lost end of a conversation. Beyond that, later
/// messages get other seqs. The number can come from a client's mistake.
constexpr std::uint64_t lost_end_entries_max = 250'000;

constexpr const char* lost_changes
  = " (possibly some later edits, reactions, pins or reply links)";
constexpr const char* lost_management
  = " (possibly some later changes of members or settings)";

} // namespace

conversation_replay::conversation_replay(replay_tables& tables,
                                         const row_gaps& gaps,
                                         const command_position& at,
                                         conv_id conv, lost_head head,
                                         const create_conversation* creation)
  : tables_(tables), at_(at), conv_(std::move(conv)),
    doubts_(tables, gaps, conv_, creation), offsets_(start(head, creation)) {}

message_seq conversation_replay::head() const {
  const auto* row = tables_.find_conversation(conv_);
  return row == nullptr ? message_seq{} : row->head;
}

std::optional<conv_entry>
conversation_replay::find_message(message_seq seq) const {
  conv_entry entry;
  if (!tables_.view.read(tables_.keys.message(conv_, seq), entry)
      || entry.as<message_entry>() == nullptr)
    return std::nullopt;
  return entry;
}

/// Whether the row at `seq` may be a placeholder, or outdated.
bool conversation_replay::is_unsure_message(message_seq seq) const {
  return seq != message_seq{} && seq <= offsets_.base()
         && doubts_.is_unsure(tables_.keys.message(conv_, seq));
}

// -- the state before the first command ---------------------------------------

seq_offsets conversation_replay::start(lost_head found,
                                       const create_conversation* creation) {
  const bool knows_head = doubts_.knows_head();
  const bool is_missing = tables_.find_conversation(conv_) == nullptr;
  if (creation != nullptr)
    tables_.run(*creation, at_);
  else if (is_missing && doubts_.lacks_settings()
           && !tables_.view.exists(tables_.keys.former(conv_)))
    recreate();
  if (knows_head || tables_.find_conversation(conv_) == nullptr)
    return {head(), knows_head};
  if (is_missing)
    adopt_members();
  if (creation == nullptr && is_missing
      && tables_.find_conversation(conv_)->is_group_dm)
    losses_.insert(" (its kind, and later additions, roles and titles: it is "
                   "now a group direct message)");
  if (found.at_least.value() <= head().value() + lost_end_entries_max)
    skip_to(found.at_least);
  return {head(), found.is_exact && head() == found.at_least};
}

void conversation_replay::recreate() {
  const auto now_ms = tables_.view.clock(shard_of(conv_), tables_.keys).wall_ms;
  create_conversation creation{.conv = conv_, .now_ms = now_ms};
  if (is_direct(conv_)) {
    creation.kind = conv_kind::direct;
    creation.creator = participants_of(conv_).front();
    creation.members = {creation.creator};
  } else {
    creation.privileged = true; // nobody becomes its owner
    // Admins can read any other group, so only evidence makes it one.
    listing_row listing;
    tables_.view.read(tables_.keys.listing(conv_.value()), listing);
    creation.title = listing.name;
    creation.is_group_dm = listing.name.empty();
  }
  if (!tables_.run(creation, at_).fresh)
    return;
  if (!is_direct(conv_))
    tables_.change_conversation(conv_).policy
      = conv_policy{.history = history_mode::joined};
  losses_.insert(" (settings and all earlier messages)");
}

/// Counts the surviving members, and skips the entries that they have seen.
void conversation_replay::adopt_members() {
  const auto prefix = tables_.keys.member(conv_);
  std::uint32_t members = 0;
  std::uint32_t owners = 0;
  message_seq seen;
  std::uint64_t ordinal = 0;
  auto& row = tables_.change_conversation(conv_);
  for (const auto& key : tables_.view.keys_in(prefix, end_of(prefix))) {
    member_row member;
    tables_.view.read(row_key<member_row>{key}, member);
    ++members;
    owners += member.role == member_role::owner ? 1 : 0;
    seen = std::max({seen, member.delivered, member.last_sent});
    ordinal = std::max(ordinal, member.read_ordinal);
  }
  if (!is_direct(conv_)) {
    row.member_count = members;
    row.owner_count = owners;
    row.is_group_dm &= owners == 0 && members <= limits::group_dm_members_max;
    row.has_channel |= members > limits::small_group_members_max;
  }
  skip_to(seen);
  row.ordinal = ordinal;
  row.last_message = message_seq{ordinal};
  row.unannounced &= seen == message_seq{};
}

void conversation_replay::skip_to(message_seq last) {
  auto& row = tables_.change_conversation(conv_);
  if (last <= row.head)
    return;
  losses_.insert(", messages " + std::to_string(row.head.value() + 1) + " to "
                 + std::to_string(last.value()));
  if (row.first_seq > row.head) {
    row.head = last;
    row.first_seq = next_seq(last);
  }
  while (row.head < last)
    tables_.add_placeholder(conv_, message_id{row.last_id.value() + 1}, at_);
}

// -- finding the message that a command names ---------------------------------

/// Replaces `target` by its replayed seq, if the result is `found`.
conversation_replay::aim conversation_replay::find_target(message_seq& target,
                                                          message_id id) {
  if (offsets_.is_identity())
    return aim::found;
  if (const auto known = seqs_.find(id); known != seqs_.end()) {
    if (!offsets_.note_seq(known->second, target))
      return aim::absent;
    target = known->second;
  } else if (target > offsets_.base()) {
    const auto match = offsets_.find(target, head());
    if (match.seqs.empty() || id != message_id{})
      return match.may_be_lost ? aim::lost : aim::absent;
    if (!match.is_certain)
      return aim::ambiguous;
    target = match.seqs.front();
  }
  if (const auto first = retried_.find(target); first != retried_.end())
    target = first->second;
  return aim::found;
}

bool conversation_replay::is_target_doubtful(
  const command_fields& fields) const {
  const auto target = *fields.target;
  const auto [low, high] = offsets_.find_original(target);
  const auto waiting = deferred_targets_.lower_bound(low);
  return unsure_messages_.contains(target)
         || (waiting != deferred_targets_.end() && *waiting <= high)
         || is_unsure_message(target);
}

bool conversation_replay::may_delete_others(
  const command_fields& fields) const {
  // An account deletion deletes only that user's messages.
  if (tables_.view.exists(tables_.keys.sweep(fields.from)))
    return false;
  const auto* member = tables_.view.member(tables_.keys, conv_, fields.from);
  return *fields.privileged
         || (!is_direct(conv_) && doubts_.lacks_member(fields.from))
         || (member != nullptr && member->row.role != member_role::member
             && !is_timed_out(fields));
}

bool conversation_replay::is_timed_out(const command_fields& fields) const {
  const auto* member = tables_.view.member(tables_.keys, conv_, fields.from);
  return member != nullptr && !*fields.privileged
         && !doubts_.lacks_member(fields.from)
         && snowflake::time_of(fields.id) < member->row.muted_until_ms;
}

void conversation_replay::translate(advance_mark& mark) {
  offsets_.note_head(head(), std::max(mark.delivered, mark.read));
  for (auto* seq : {&mark.delivered, &mark.read})
    *seq = offsets_.find_lowest(*seq, head());
}

/// The restored node's retention job expires any messages that this misses.
void conversation_replay::translate(expire_entries& expiry) {
  if (!offsets_.is_identity())
    expiry.first_seq
      = next_seq(offsets_.find_lowest(previous_seq(expiry.first_seq), head()));
}

void conversation_replay::translate(append_texts& texts) {
  for (auto& append : std::exchange(texts.appends, {})) {
    const auto found = find_target(append.target, append.target_id);
    if (found == aim::ambiguous)
      losses_.insert(" (some streamed text)");
    if (found != aim::found)
      continue;
    append.privileged
      |= doubts_.lacks_settings() || doubts_.lacks_member(append.from);
    texts.appends.push_back(std::move(append));
  }
}

// -- running a command without the rows that it needs -------------------------

void conversation_replay::drop_reply(append_message& message) {
  message.reply_to = {};
  message.reply_to_id = {};
  message.is_thread_only = message.is_in_thread = false;
  losses_.insert(lost_changes);
}

bool conversation_replay::drop_lost_files(std::vector<file_ref>& files) {
  const auto is_lost = [this](const file_id& id) {
    return id != file_id{} && doubts_.is_lost(tables_.keys.file(id));
  };
  if (std::erase_if(files,
                    [&](const file_ref& file) {
                      return is_lost(file.id) || is_lost(file.thumbnail);
                    })
      == 0)
    return false;
  losses_.insert(" (attachments of some later messages)");
  return true;
}

/// Adds member rows for the duration of one command. Only the users' own
/// conversation lists can restore them for good (`trace_lost_rows`).
std::vector<user_id>
conversation_replay::add_stand_ins(const command& change,
                                   const command_fields& fields) {
  std::vector users{fields.from};
  const auto* removal = get_if<remove_group_members>(&change);
  if (const auto* addition = get_if<add_group_members>(&change))
    std::erase_if(users, [addition](const user_id& user) {
      return std::ranges::count(addition->users, user) > 0;
    });
  if (*fields.privileged || tables_.find_conversation(conv_)->unannounced)
    users.clear();
  if (removal != nullptr)
    users.insert(users.end(), removal->users.begin(), removal->users.end());
  std::vector<user_id> added;
  for (const auto& user : users) {
    const auto key = tables_.keys.member(conv_, user);
    if (!doubts_.lacks_member(user)
        || tables_.view.member(tables_.keys, conv_, user) != nullptr)
      continue;
    mute_row timeout;
    tables_.view.read(tables_.keys.mute(conv_, user), timeout);
    tables_.view.put(key, member_row{.muted_until_ms = timeout.until_ms});
    added.push_back(user);
    losses_.insert(" (possibly some members' roles and timeouts)");
  }
  return added;
}

/// If the sender's role is lost, assumes that it has allowed whatever takes
/// data or access away.
void conversation_replay::assume_role(const command& change,
                                      const command_fields& fields) {
  if (*fields.privileged || is_direct(conv_)
      || !doubts_.lacks_member(fields.from))
    return;
  const auto* update = get_if<update_conversation>(&change);
  if (fields.is<delete_message>()) {
    const auto message = find_message(*fields.target);
    if (message && message->from != fields.from) {
      withheld_.emplace(*fields.target, message->id);
      *fields.privileged = true;
    }
  } else if (fields.is<remove_group_members, mute_member>()
             || (update != nullptr && update->open == false)) {
    losses_.insert(lost_management);
    *fields.privileged = true;
  }
}

/// A repair hides a group's history from new members, but the sender has
/// evidently seen the target.
apply_result
conversation_replay::run_with_whole_history(const command& change,
                                            const command_fields& fields) {
  auto* sender = tables_.view.member(tables_.keys, conv_, fields.from);
  if (sender == nullptr || fields.target == nullptr
      || !(doubts_.lacks_settings() || doubts_.lacks_member(fields.from)))
    return tables_.run(change, at_);
  const auto first_seq = std::exchange(sender->row.first_seq, message_seq{});
  auto result = tables_.run(change, at_);
  sender->row.first_seq = first_seq;
  return result;
}

bool conversation_replay::may_be_wrongly_silenced(const command_fields& fields,
                                                  errc error) const {
  const auto& row = *tables_.find_conversation(conv_);
  if (row.blocked
      || !fields
            .is<append_message, edit_message, react_message, click_button>())
    return false;
  if (error == errc::muted)
    return doubts_.lacks_member(fields.from);
  if (error == errc::slow_mode)
    return doubts_.guesses_policy() || doubts_.lacks_member(fields.from);
  return error == errc::forbidden && is_read_only_for(row, member_role::member)
         && (doubts_.guesses_policy() || doubts_.lacks_member(fields.from));
}

apply_result conversation_replay::run_leniently(command& change) {
  const auto fields = find_command_fields(change);
  const auto stand_ins = add_stand_ins(change, fields);
  assume_role(change, fields);
  // A group whose members are lost must not count as abandoned.
  auto& row = tables_.change_conversation(conv_);
  const auto uncounted = static_cast<std::uint32_t>(
    row.kind == conv_kind::group && doubts_.lacks_any_member()
      ? stand_ins.size() + 1
      : 0);
  row.member_count += uncounted;
  auto result = run_with_whole_history(change, fields);
  if (may_be_wrongly_silenced(fields, result.error)) {
    *fields.privileged = true;
    result = tables_.run(change, at_);
  }
  for (const auto& user : stand_ins)
    if (auto* member = tables_.view.member(tables_.keys, conv_, user))
      tables_.view.erase(*member);
    else // removed, although the count may never have included it
      row.member_count += uncounted > 0 ? 1 : 0;
  row.member_count -= uncounted;
  return result;
}

/// Returns whether the outcome is in doubt.
bool conversation_replay::apply_message(command& change, bool is_doubtful) {
  auto& message = get<append_message>(change);
  is_doubtful |= drop_lost_files(message.files);
  is_doubtful |= message.stream && !deferred_.empty();
  if (is_doubtful)
    message.follows.reset();
  const bool answers_lost = is_unsure_message(message.reply_to);
  if (answers_lost)
    message.reply_to_id = {}; // its placeholder has another id
  auto result = run_leniently(change);
  if ((answers_lost || unsure_messages_.contains(message.reply_to))
      && without_reason(result.error) == errc::message_not_found) {
    drop_reply(message);
    is_doubtful = true;
    result = run_leniently(change);
  }
  if (is_doubtful && !message.hook.empty() && result.error != errc::none
      && result.error != errc::conflict) {
    message.hook.clear();
    message.privileged = true;
    result = run_leniently(change);
  }
  if (const auto* first = result.as<duplicate_result>()) {
    if (!is_doubtful || first->seq <= offsets_.base())
      return false;
    retried_[next_seq(head())] = first->seq;
  } else if (is_doubtful && !result.fresh) {
    losses_.insert(" (possibly some later messages)");
    unsure_messages_.insert(next_seq(head()));
  }
  return is_doubtful;
}

void conversation_replay::defer(const command& change,
                                const command_fields& fields) {
  deferred_targets_.insert(*fields.target);
  deferred_.push_back({change, at_,
                       fields.adds_entry() ? next_seq(head()) : head(),
                       fields.is<delete_message>() && may_delete_others(fields),
                       !doubts_.lacks_member(fields.from)});
}

/// Accounts for the entry, if any, of a command that began at the seq `before`.
void conversation_replay::settle(message_seq before, message_id id,
                                 bool is_doubtful) {
  if (is_doubtful && head() == before)
    tables_.add_placeholder(conv_, id, at_);
  if (head() == before)
    return;
  seqs_[id] = head();
  if (is_doubtful)
    offsets_.note_doubt(head());
}

void conversation_replay::apply(command& change) {
  const auto fields = find_command_fields(change);
  const auto* row = tables_.find_conversation(conv_);
  if (row == nullptr)
    return void(tables_.run(change, at_));
  const auto before = row->head;
  // Joining a large group adds no entry.
  const bool is_silent = fields.is<add_group_members>() && uses_channel(*row);
  bool is_doubtful = fields.adds_entry() && doubts_.is_doubtful(change, fields);
  auto found = aim::found;
  if (fields.target != nullptr) {
    const auto id = fields.target_id ? *fields.target_id : message_id{};
    found = find_target(*fields.target, id);
    if (seqs_.contains(id) && !offsets_.is_identity())
      *fields.target_id = {}; // a retry has another id than the stored message
  }
  if (found == aim::absent
      || (found == aim::ambiguous && fields.is<edit_message>()
          && is_timed_out(fields)))
    return;
  is_doubtful |= found != aim::found;
  if (auto* message = get_if<append_message>(&change)) {
    if (found != aim::found)
      drop_reply(*message);
    is_doubtful = apply_message(change, is_doubtful);
  } else if (found == aim::ambiguous) {
    defer(change, fields);
  } else if (found == aim::found && !fields.adds_entry()) {
    tables_.run(change, at_);
  } else if (found == aim::found) {
    is_doubtful = apply_change(change, is_doubtful);
  }
  if (fields.adds_entry())
    settle(before, fields.id, is_doubtful && !is_silent);
}

/// Returns whether the outcome is in doubt.
bool conversation_replay::apply_change(command& change, bool is_doubtful) {
  const auto fields = find_command_fields(change);
  const bool was_privileged = *fields.privileged;
  if (fields.target != nullptr)
    is_doubtful |= is_target_doubtful(fields);
  const bool has_failed = run_leniently(change).error != errc::none;
  if (fields.is<delete_message>())
    is_doubtful |= was_privileged != *fields.privileged;
  if (fields.target != nullptr && !has_failed)
    changes_[{*fields.target, fields.kind, fields.from}] = fields.id;
  if (!is_doubtful)
    return false;
  doubts_.note_doubtful(change);
  if (fields.target != nullptr)
    unsure_messages_.insert(*fields.target);
  if (has_failed && (fields.target == nullptr || find_message(*fields.target)))
    losses_.insert(fields.target == nullptr ? lost_management : lost_changes);
  return true;
}

void conversation_replay::apply(import_messages& change) {
  const auto may_be_lost = [this](const std::optional<message_key>& key) {
    return key && doubts_.may_be_retry(key->from, key->cid);
  };
  bool has_doubt = may_be_lost(change.follows);
  if (has_doubt)
    change.follows.reset();
  for (auto& message : change.messages) {
    if (may_be_lost(message.reply_to_key))
      losses_.insert(lost_changes); // the reply may lose its thread
    has_doubt |= drop_lost_files(message.files);
    has_doubt |= doubts_.may_be_retry(message.from, message.cid);
    if (message.reply_to != message_seq{}
        && (find_target(message.reply_to, {}) != aim::found
            || is_unsure_message(message.reply_to))) {
      message.reply_to = {};
      message.is_thread_only = false;
      losses_.insert(lost_changes);
      has_doubt = true;
    }
  }
  const auto before = head();
  tables_.run(change, at_);
  for (auto seq = next_seq(before); seq <= head(); seq = next_seq(seq)) {
    if (const auto message = find_message(seq))
      seqs_[message->id] = seq;
    if (has_doubt)
      offsets_.note_doubt(seq);
  }
}

// -- commands whose target was uncertain --------------------------------------

void conversation_replay::withhold(const deferred_command& late,
                                   message_seq seq) {
  auto deletion = get<delete_message>(late.change);
  const auto message = find_message(seq);
  if (!message || (message->from != deletion.from && !late.may_hit_others))
    return;
  deletion.target = seq;
  deletion.privileged = true;
  tables_.run_in_place(deletion, late.at, conv_, late.head);
  withheld_.emplace(seq, message->id);
}

void conversation_replay::apply_deferred(deferred_command& late) {
  const auto fields = find_command_fields(late.change);
  auto match = offsets_.find(
    *fields.target, fields.adds_entry() ? previous_seq(late.head) : late.head);
  for (auto& seq : match.seqs)
    seq = retried_.contains(seq) ? retried_[seq] : seq;
  const auto message
    = match.is_certain ? find_message(match.seqs.front()) : std::nullopt;
  const bool is_own = message && message->from == fields.from;
  if (fields.is<delete_message>() && !is_own
      && !(message && late.may_hit_others && late.is_role_known)) {
    for (const auto seq : match.seqs)
      withhold(late, seq);
    return;
  }
  if (!message) {
    if (!match.is_certain && !match.seqs.empty())
      losses_.insert(fields.adds_entry() ? lost_changes
                                         : " (possibly some abuse reports)");
    return;
  }
  *fields.target = match.seqs.front();
  if (!fields.adds_entry())
    return void(tables_.run(late.change, late.at));
  if (changes_[{*fields.target, fields.kind, fields.from}] > fields.id) {
    if (!fields.is<edit_message>()) // a later edit has replaced this one
      losses_.insert(lost_changes);
    return;
  }
  // The sender may have left since. Only the author can edit in any case.
  *fields.privileged
    |= fields.is<delete_message, edit_message, react_message, close_message>();
  if (tables_.run_in_place(late.change, late.at, conv_, late.head).error
      != errc::none)
    losses_.insert(lost_changes);
}

std::vector<std::string> conversation_replay::finish() {
  for (auto& late : deferred_) {
    const auto* row = tables_.find_conversation(conv_);
    if (row != nullptr && late.head >= row->first_seq)
      apply_deferred(late);
    tables_.write();
  }
  if (const auto moved = offsets_.find_first_moved(); moved && *moved <= head())
    losses_.insert(" (possibly the original seqs from message "
                   + std::to_string(moved->value()) + " on)");
  for (const auto& [seq, id] : withheld_) {
    // The operator knows only the original seqs.
    const auto [low, high] = offsets_.find_original(seq);
    losses_.insert(
      (low == high ? ", message " + std::to_string(low.value())
                   : ", the message with the id " + std::to_string(id.value()))
      + ", which may have been deleted");
  }
  std::vector<std::string> lines;
  for (const auto& loss : losses_)
    lines.push_back("conversation " + conv_.value() + loss);
  return lines;
}

} // namespace caucus::storage
