// Collects a user's missed messages into one email.
#include "actors/delivery/mail/digests.hpp"

#include "actors/delivery/push/notices.hpp"
#include "actors/delivery/push/user_alerts.hpp"
#include "actors/services/mail.hpp"
#include "actors/services/requests.hpp"
#include "auth/signed_codes.hpp"
#include "model/limits/mail.hpp"
#include "model/snowflake.hpp"

namespace caucus {

namespace {

unix_ms time_of_missed(const frame::conv_summary& row) {
  return snowflake::display_time(row.last->id, row.last->ts);
}

/// A retry is the same email, unless it reports a newer message.
std::string identify_digest(const user_id& user, const digest_state& previous,
                            const frame::conv_summary& newest) {
  return "digest " + user.value() + ' ' + std::to_string(previous.sent_ms) + ' '
         + std::to_string(newest.last->id.value());
}

} // namespace

task<> digests::queue(user_id user) {
  if (!deps_.settings.get().has_mail || !deps_.state->digest_of(user))
    co_return;
  // A check that has not begun will find the message, so a burst costs one
  // write.
  const auto now = deps_.now();
  const auto queued = deps_.state->queued_push(user, digest_task);
  if (queued && queued->paused_until_ms > now + in_ms(limits::command_timeout))
    co_return;
  const command change = queue_digest{user, now + in_ms(limits::digest_delay)};
  AWAIT(members_.commit(shard_of(user), change));
}

std::optional<account_email>
digests::find_recipient(const user_id& user) const {
  const auto row = deps_.state->user(user);
  const auto credentials = deps_.state->credentials(user);
  if (!deps_.settings.get().has_mail || !row || !credentials
      || !deps_.state->digest_of(user) || access_.is_locked_out(*row))
    return std::nullopt;
  return credentials->email;
}

task<digest_plan> digests::plan(user_id user) {
  const auto now = deps_.now();
  const auto row = deps_.state->user(user).value_or(user_row{});
  const auto paused_ms = paused_until(row, now);
  // The pusher queues another check when the user becomes inactive, or ends
  // "Do not disturb".
  if (!find_recipient(user) || row.is_active || paused_ms == paused_for_ever)
    co_return digest_plan{};
  const auto state = *deps_.state->digest_of(user);
  // The user can end a long pause early, so check again in the meantime.
  const auto interval = in_ms(limits::digest_interval);
  if (const auto earliest
      = std::max(std::min(paused_ms, now + interval), state.sent_ms + interval);
      earliest > now)
    co_return digest_plan{.next_ms = earliest};
  alert_filter filter{
    .now_ms = now,
    .since_ms
    = std::max(state.covered_ms + 1, now - in_ms(limits::digest_age_max)),
    .blocked = deps_.state->blocks_of(user, {}, limits::blocks_max),
    .groups = deps_.settings.default_level_of(row),
    .only_addressed = true};
  const bool has_positions = deps_.settings.cluster_version() >= version_1_3;
  if (!has_positions)
    filter.until_ms = now;
  auto missed = AWAIT(read_missed(user, filter));
  if (missed.empty())
    co_return digest_plan{};
  std::ranges::sort(missed, {}, time_of_missed);
  // A conversation shows only its latest message, which may hide an older one.
  filter.until_ms = now - in_ms(limits::digest_delay);
  if (const auto oldest = time_of_missed(missed.front());
      oldest > filter.until_ms) {
    const auto overdue = AWAIT(read_missed(user, filter));
    if (overdue.empty())
      co_return digest_plan{.next_ms
                            = std::min(oldest + in_ms(limits::digest_delay),
                                       now + in_ms(limits::digest_delay) / 3)};
  }
  const auto identity = identify_digest(user, state, missed.back());
  digest_plan due{.covered_ms = state.covered_ms};
  if (has_positions)
    for (const auto& found : missed)
      due.reported.emplace_back(found.conv.conv, found.news->cause);
  else // a message with an earlier time may still be on its way through Raft
    due.covered_ms = now - in_ms(limits::command_timeout);
  due.mail = AWAIT(write(user, std::move(missed)));
  due.mail->identity = identity;
  co_return due;
}

task<digests::summaries> digests::read_missed(user_id user,
                                              alert_filter filter) {
  summaries missed;
  for (std::string after;;) {
    read_summaries query{
      user, deps_.state->conversations_of(user, after, limits::push_page)};
    if (query.memberships.empty())
      co_return missed;
    after = query.memberships.back().conv.value();
    query.alerts = filter;
    auto rows = AWAIT(read_all_alerts(self_, &deps_, std::move(query)));
    for (auto& row : rows)
      if (missed.size() < limits::digest_search_max
          && row.news->cause
               > deps_.state->pushed(user, row.conv.conv).digested)
        missed.push_back(std::move(row));
  }
}

/// Whether the user could still log in, as far as this server knows. An
/// identity provider or a backend does not report that it has removed a user,
/// so their users lose access like their push devices do.
bool digests::has_access(const user_row& user) const {
  const auto credentials
    = deps_.state->credentials(user.user).value_or(storage::credentials_row{});
  if (!credentials.password_hash.empty())
    return true;
  if (credentials.identity.empty())
    return deps_.now()
           < user.last_seen_ms + in_ms(deps_.settings.session_lifetime());
  return std::ranges::any_of(
    deps_.state->sessions_of(user.user).all, [&](const auto& listed) {
      return access_.is_valid_session(user.user, listed.session.id);
    });
}

/// Returns enough members to name a group, or none if the user has left it.
task<std::vector<user_id>> digests::read_members(user_id user, conv_id conv) {
  const frame::conv_members request{conv, "", limits::digest_members_max + 2};
  const conv_call call{conv, user, {}, request};
  const auto reply = AWAIT_RESULT(
    ask(self_, deps_.actors.router, call, limits::command_timeout));
  std::vector<user_id> users;
  if (const auto* page = reply ? get_if<frame::member_page>(&*reply) : nullptr)
    for (const auto& member : page->members)
      users.push_back(member.member.user);
  co_return users;
}

task<outbound::digest_item> digests::describe(frame::conv_summary row,
                                              outbound::notice notice) {
  const bool needs_members = notice.title.empty() && !is_direct(notice.conv);
  auto others = needs_members ? row.participants : std::vector<user_id>{};
  if (needs_members && others.empty())
    others = AWAIT(read_members(notice.user, notice.conv));
  const bool has_all = others.size() >= row.conv.member_count;
  std::erase(others, notice.user);
  std::erase(others, notice.from);
  const std::size_t count
    = has_all ? others.size() : std::max(row.conv.member_count, 2U) - 2;
  others.resize(std::min(others.size(), limits::digest_members_max));
  std::vector<push_offer> offers{{notice}};
  for (const auto& member : others)
    offers.push_back({{.from = member}});
  const auto named = AWAIT(members_.add_names(std::move(offers)));
  std::vector<std::string> names;
  for (const auto& offer : named)
    names.push_back(offer.notice.from_name.empty() ? offer.notice.from.value()
                                                   : offer.notice.from_name);
  outbound::digest_item item{notice.conv,
                             notice.thread,
                             notice.title,
                             names.front(),
                             phone_text_of(named.front().notice),
                             notice.unread};
  if (needs_members) {
    item.members.emplace(names.begin() + 1, names.end());
    item.more_members = count - std::min(count, others.size());
  }
  co_return item;
}

task<outbound::mail> digests::write(user_id user, summaries missed) {
  const auto listed = std::min(missed.size(), limits::digest_conversations_max);
  std::vector<task<outbound::digest_item>> described;
  for (std::size_t i = 0; i < listed; ++i)
    described.push_back(
      describe(missed[i], make_notice(user, missed[i], true)));
  auto items = AWAIT(when_all(std::move(described)));
  const auto row = deps_.state->user(user).value_or(user_row{});
  const auto email = find_recipient(user).value_or(account_email{});
  // An unconfirmed address may be mistyped, or belong to the admin who set it.
  if (!email.is_confirmed() || !has_access(row))
    items.clear();
  if (!deps_.settings.get().has_mail_text || hides_text(row))
    for (auto& item : items)
      item.text.clear();
  co_return make_mail_writer(deps_.settings, email.language)
    .digest(email.address, items, items.empty() ? 0 : missed.size() - listed,
            auth::make_unsubscribe_code(*deps_.tokens, user, email.address,
                                        deps_.now()));
}

} // namespace caucus
