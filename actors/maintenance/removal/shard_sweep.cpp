// Finds the data that deleted accounts have left in a shard. Every conversation
// is checked, because imports and services can post on behalf of non-members.
// The table `authors` lets the scan skip entries without such data.
#include "actors/maintenance/removal/shard_sweep.hpp"

#include "model/limits/removals.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Whether the conversation entry still contains a reaction or a poll vote to
/// erase. Responses to approval requests are kept, because other users have
/// acted on them.
bool has_opinion(const conv_entry& entry) {
  if (const auto* click = entry.as<click_entry>())
    return !click->is_once && !click->action.empty();
  const auto* reaction = entry.as<reaction_entry>();
  return reaction != nullptr && reaction->text != blank_reaction_text;
}

} // namespace

sweep_work find_unmarked_erasures(storage::state_store& store, shard_id shard,
                                  erasure_scan& scan, unix_ms now) {
  const auto is_marked = store.erasures(shard);
  scan.has_ended = is_marked({});
  if (scan.has_ended)
    return {};
  sweep_work work;
  const auto names = store.positions(shard, {storage::data_table::user},
                                     scan.after, limits::sweep_step_rows / 2);
  for (const auto& name : names) {
    if (work.size() == limits::sweep_step_commands)
      return work;
    scan.after = name;
    ++scan.users;
    work.rows += 2;
    if (const auto row = store.user(user_id{name});
        row && row->removal && row->removal->mode == removal_mode::erase
        && !is_marked(row->user))
      work.commits.emplace_back(shard, start_sweep{.user = row->user,
                                                   .mode = removal_mode::erase,
                                                   .now_ms = now});
  }
  scan.has_ended = names.empty();
  // Repeating a scan of one step is cheaper than a Raft command.
  if (scan.has_ended && scan.users > limits::sweep_step_rows / 2)
    work.commits.emplace_back(shard, finish_sweep{});
  return work;
}

shard_sweep::shard_sweep(storage::state_store& store, shard_id shard,
                         const user_id& after)
  : store_(&store), shard_(shard) {
  const storage::key_range range{storage::data_table::sweep};
  auto names
    = store.positions(shard, range, after.value(), limits::sweep_users_max);
  for (auto& name : store.positions(shard, range, {},
                                    limits::sweep_users_max - names.size()))
    names.push_back(std::move(name));
  for (const auto& name : names)
    if (const auto row = store.sweep(shard, user_id{name})) {
      last_swept_user_ = user_id{name};
      users_.emplace(last_swept_user_, *row);
      erases_any_ = erases_any_ || row->mode == removal_mode::erase;
    }
  if (users_.empty())
    phase_ = phase::ended;
}

sweep_work shard_sweep::take_step(unix_ms now, bool is_disk_full) {
  now_ = now;
  sweep_work work;
  while (!has_ended() && work.size() == 0
         && ++work.rows < limits::sweep_step_rows) {
    switch (phase_) {
      case phase::accounts: sweep_account(work); break;
      case phase::conversations: find_conversation(); break;
      case phase::members: sweep_members(work, is_disk_full); break;
      case phase::messages: sweep_messages(work); break;
      case phase::reactions: sweep_reactions(work); break;
      case phase::hooks: sweep_hook(work); break;
      case phase::noting:
      case phase::finishing: conclude(work); break;
      case phase::ended: break;
    }
  }
  // If the replica has moved to another node, the scan saw empty tables. That
  // must not be mistaken for a completed deletion.
  if (!store_->sweep(shard_, last_swept_user_)) {
    phase_ = phase::ended;
    return {};
  }
  return work;
}

/// In the deleted user's own shard, deletes the contacts, and then starts the
/// cleanup of the user's data in every other shard.
void shard_sweep::sweep_account(sweep_work& work) {
  const auto next = users_.upper_bound(user_id{position_});
  if (next == users_.end())
    return begin_phase(phase::conversations);
  const auto& [user, row] = *next;
  if (shard_of(user) == shard_) {
    for (const auto& contact :
         store_->contacts_of(user, {}, limits::sweep_step_commands))
      work.commits.emplace_back(shard_, remove_contact{user, contact});
    if (work.size() > 0)
      return;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      const shard_id shard{i};
      const bool has_link = shard == shard_of_identity(row.identity);
      if (shard != shard_)
        work.commits.emplace_back(
          shard, start_sweep{user, row.mode, has_link ? row.identity : "", now_,
                             row.by_self});
    }
  }
  position_ = user.value();
}

void shard_sweep::find_conversation() {
  const auto found = store_->positions(
    shard_, {storage::data_table::conversation}, conv_.value(), 1);
  if (found.empty())
    return begin_phase(phase::hooks);
  conv_ = conv_id{found.front()};
  has_read_entries_ = false;
  begin_phase(phase::members);
}

/// Removes the deleted users from a group. Direct conversations keep both
/// members, so that the remaining user can still read them.
void shard_sweep::sweep_members(sweep_work& work, bool is_disk_full) {
  const auto next = users_.upper_bound(user_id{position_});
  if (next == users_.end() || is_direct(conv_))
    return begin_phase(erases_any_ ? phase::messages : phase::conversations);
  const auto& user = next->first;
  const auto member = store_->member(conv_, user);
  const auto group = member ? store_->conversation(conv_) : std::nullopt;
  // If the deleted user is the only owner, choose a new owner. Groups whose id
  // an application backend chose (`is_named`) need none.
  if (group && member->role == member_role::owner && group->owner_count == 1
      && !is_named(conv_) && !is_disk_full)
    if (const auto heir = find_heir(*group, work))
      return add_call(work, user,
                      frame::conv_roles{.conv = conv_,
                                        .members = {*heir},
                                        .role = member_role::owner});
  if (!work.candidates.empty())
    return;
  // A former member may still have a moderation time-out in the `mute` table.
  // Leaving the group again erases it.
  const storage::key_range mutes{storage::data_table::mute,
                                 conv_.value() + '\0', user.value()};
  if (member
      || store_->positions(shard_, mutes, {}, 1) == std::vector{user.value()})
    add_call(work, user, frame::conv_leave{conv_});
  position_ = user.value();
}

/// Chooses a new group owner. Prefers admins, then the highest read position.
/// Members whom a moderator has timed out rank last, and disabled accounts are
/// skipped. In a public group only admins qualify, because anyone can join.
/// Returns nothing while the accounts added to `work.candidates` still need to
/// be read.
std::optional<user_id> shard_sweep::find_heir(const conversation_row& group,
                                              sweep_work& work) const {
  auto members = store_->members(conv_, {}, limits::members_max.after);
  work.rows += members.size();
  std::erase_if(members, [&](const member_row& member) {
    return member.role == member_role::owner || users_.contains(member.user)
           || (group.open && member.role != member_role::admin);
  });
  std::ranges::stable_sort(
    members, std::greater{}, [this](const member_row& member) {
      return std::tuple{member.muted_until_ms <= now_,
                        member.role == member_role::admin, member.read.value()};
    });
  // The first candidate usually qualifies, so start with one and double the
  // batch.
  const auto count = std::min<std::size_t>(candidates_.size() + 1,
                                           limits::sweep_step_commands);
  for (const auto& member : members) {
    const auto known = candidates_.find(member.user);
    if (known == candidates_.end())
      work.candidates.push_back(member.user);
    else if (known->second && work.candidates.empty())
      return member.user;
    if (work.candidates.size() == count)
      break;
  }
  return std::nullopt;
}

std::vector<conv_entry> shard_sweep::read_entries(sweep_work& work) {
  const auto authors = store_->authors(conv_, next_seq(seq_));
  const auto end
    = std::min(end_, next_seq(storage::authors_row::block_of(next_seq(seq_))));
  std::vector<conv_entry> entries;
  if (!authors || std::ranges::any_of(users_, [&](const auto& each) {
        return authors->may_have(each.first) && erases(each.first);
      })) {
    has_read_entries_ = true;
    entries = phase_ == phase::messages
                ? store_->messages(conv_, seq_, end, limits::sweep_step_rows,
                                   false, limits::sweep_read_bytes)
                : store_->changes(conv_, seq_, end, limits::sweep_step_rows);
  }
  if (entries.empty())
    seq_ = previous_seq(end);
  work.rows += entries.size();
  return entries;
}

void shard_sweep::sweep_messages(sweep_work& work) {
  if (next_seq(seq_) >= end_)
    return begin_phase(has_read_entries_ ? phase::reactions
                                         : phase::conversations);
  for (const auto& entry : read_entries(work)) {
    if (work.size() >= limits::sweep_step_commands)
      return;
    seq_ = entry.seq;
    const auto* message = entry.as<message_entry>();
    if (message == nullptr)
      continue;
    work.rows += message->body.size() / limits::sweep_row_bytes;
    if (const auto author = find_author(entry, work); erases(author)) {
      add_call(work, author, frame::msg_delete{conv_, seq_});
      continue;
    }
    if (entry.poll_with_votes() != nullptr)
      sweep_votes(work);
    for (const auto& reaction : message->reactions)
      for (const auto& user : reaction.users)
        if (erases(user))
          add_call(work, user,
                   frame::msg_react{.conv = conv_,
                                    .seq = seq_,
                                    .text = reaction.text,
                                    .on = false,
                                    .cid = {}});
  }
}

/// Retracts the erased users' votes from the poll at `seq_`.
void shard_sweep::sweep_votes(sweep_work& work) const {
  work.rows += users_.size();
  for (const auto& [user, row] : users_)
    if (erases(user) && !store_->vote(conv_, seq_, user).empty())
      add_call(work, user, frame::msg_act{conv_, seq_});
}

/// Clears the erased users' reaction and vote entries. Even after a retraction,
/// they contain the chosen poll option or the reaction, which can be free text.
void shard_sweep::sweep_reactions(sweep_work& work) {
  if (next_seq(seq_) >= end_)
    return begin_phase(phase::conversations);
  for (const auto& entry : read_entries(work)) {
    if (work.size() >= limits::sweep_step_commands)
      return;
    seq_ = entry.seq;
    if (has_opinion(entry) && erases(entry.from))
      work.commits.emplace_back(shard_, blank_reaction{conv_, seq_, now_});
  }
}

/// Revokes the deleted users' incoming webhooks. This runs after their messages
/// are erased, because `find_author` needs the webhooks to attribute messages.
void shard_sweep::sweep_hook(sweep_work& work) {
  const auto found
    = store_->positions(shard_, {storage::data_table::hook}, position_, 1);
  if (found.empty())
    return begin_phase(phase::noting);
  position_ = found.front();
  // Skip the webhook if its group was lost in a data repair, because revoking
  // it would always fail.
  if (const auto hook = store_->hook(position_);
      hook && users_.contains(hook->creator)
      && store_->conversation(hook->conv))
    work.commits.emplace_back(
      shard_, revoke_hook{hook->conv, position_, hook->creator, true});
}

/// Reports completion to each deleted user's own shard, then deletes this
/// shard's records of the pending cleanup. In this order, a crash can repeat
/// the completion report but never lose it.
void shard_sweep::conclude(sweep_work& work) {
  const bool is_noted = phase_ == phase::finishing;
  for (const auto& [user, row] : users_)
    if (is_noted)
      work.commits.emplace_back(shard_, finish_sweep{user, row.mode});
    else
      work.commits.emplace_back(shard_of(user),
                                note_sweep{user, row.mode, shard_, now_});
  begin_phase(is_noted ? phase::ended : phase::finishing);
}

void shard_sweep::begin_phase(phase next) {
  phase_ = next;
  position_.clear();
  candidates_.clear();
  if (next == phase::messages || next == phase::reactions) {
    const auto row = store_->conversation(conv_).value_or(conversation_row{});
    seq_ = previous_seq(row.first_seq);
    end_ = next_seq(row.head);
  }
}

void shard_sweep::add_call(sweep_work& work, const user_id& user,
                           frame::op op) const {
  work.calls.push_back({conv_, user, {}, std::move(op)});
  work.calls.back().privileged = true;
}

/// Attributes an incoming webhook's message to the webhook's creator. Messages
/// in the format of 1.0.0-rc.1 (cluster version 2) record only the webhook, so
/// they need a lookup.
user_id shard_sweep::find_author(const conv_entry& entry,
                                 sweep_work& work) const {
  const auto author = entry.author().from;
  const auto id = hook_id_in(author);
  if (id.empty())
    return author;
  ++work.rows;
  const auto hook = store_->hook(id);
  return hook ? hook->creator : author;
}

bool shard_sweep::erases(const user_id& user) const {
  const auto sweep = users_.find(user);
  return sweep != users_.end() && sweep->second.mode == removal_mode::erase;
}

} // namespace caucus
