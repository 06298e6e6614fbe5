// Loads a user's `inbox`, and brings it up to date.
#include "actors/reading/inbox_reads.hpp"

#include "actors/reading/scatter_gather.hpp"
#include "actors/services/requests.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "model/limits/inboxes.hpp"

#include <iterator>

namespace caucus {

namespace {

std::size_t inbox_capacity(const list_owner& owner) {
  return limits::inbox_cache_rows * owner.services->cache_percent / 100;
}

bool is_worth_caching(const list_owner& owner, std::size_t rows) {
  return limits::inbox_rows_min <= rows && rows <= inbox_capacity(owner) / 2;
}

void store_inbox(const list_owner& owner, inbox_cache::entry entry) {
  entry.user = owner.user;
  entry.owner = owner.self->id();
  owner.services->inboxes.store(std::move(entry), inbox_capacity(owner));
}

/// Reads the whole list, unless the cache would not keep it. Reserves its
/// memory first, and leaves the work to a request that has already begun it.
task<inbox_ptr> load_inbox(list_owner owner, log_index position) {
  const read_users account{{owner.user}};
  const auto users
    = AWAIT(ask(owner.self, owner.services->actors.reader(), account));
  if (users.empty() || !is_worth_caching(owner, users[0].conversations.all)
      || !owner.services->inboxes.find(owner.user, owner.self->id())
            .loader.expired())
    co_return inbox_ptr{};
  const auto loader = std::make_shared<bool>();
  store_inbox(owner, {.rows = users[0].conversations.all, .loader = loader});
  memberships rows;
  for (read_memberships step{owner.user, {}, limits::sync_step_rows};;) {
    auto page = AWAIT(read_own_list(owner, step));
    std::ranges::move(page, std::back_inserter(rows));
    if (page.size() < step.limit)
      co_return std::make_shared<inbox>(std::move(rows), position);
    step.after = rows.back().conv.value();
  }
}

read_sync make_key_query(const list_owner& owner, inbox_order order) {
  // With `positions`, an unavailable shard does not fail the query.
  return {.user = owner.user,
          .memberships = {},
          .since = {},
          .by = owner.by,
          .positions = sync_cursor{}.positions(),
          .only_times = true,
          .only_important = order == inbox_order::important,
          .ranks_mentions = order == inbox_order::mentions,
          .ranks_threads = order == inbox_order::threads};
}

/// Adds the shards that were `asked` to `applied` or to `missing`.
void note_shards(key_reads& reads, shard_set asked, const auto& responded) {
  for (const auto& [shard, index] : responded)
    if (shard.value() < asked.size()) {
      asked.reset(shard.value());
      reads.applied.push_back({shard, index});
    }
  reads.missing |= asked;
}

task<> invalidate_keys(list_owner owner, inbox_ptr list, key_reads* reads) {
  const read_changes query{owner.user, list->positions(), owner.by};
  const auto changes
    = AWAIT(ask_leaders(owner.self, owner.services->actors, query));
  list->invalidate(changes);
  shard_set asked;
  for (const auto& since : query.since)
    asked.set(since.shard.value());
  std::vector<log_position> responded;
  for (const auto& summary : changes)
    responded.push_back({summary.shard, summary.applied});
  note_shards(*reads, asked, responded);
}

task<> read_stale_keys(list_owner owner, inbox_ptr list, inbox_order order,
                       key_reads* reads) {
  auto query = make_key_query(owner, order);
  for (conv_id after;; after = query.memberships.back().conv) {
    query.memberships
      = list->find_stale(order, reads->missing, after, limits::sync_step_rows);
    if (query.memberships.empty())
      co_return;
    const auto rows
      = AWAIT(ask_leaders(owner.self, owner.services->actors, query));
    list->store_keys(order, query.memberships, rows);
    shard_set asked;
    for (const auto& membership : query.memberships)
      asked.set(shard_of(membership.conv).value());
    note_shards(*reads, asked, rows.applied);
    reads->work += rows.work;
    reads->work.messages += query.memberships.size();
  }
}

} // namespace

task<memberships> read_own_list(const list_owner& owner,
                                read_memberships query) {
  if (owner.by.has_left())
    return failed_task<memberships>(error_with(errc::overloaded));
  return ask(owner.self, owner.services->actors.reader(), std::move(query));
}

task<std::optional<memberships>> read_list_changes(list_owner owner,
                                                   log_index position) {
  const read_memberships query{
    .user = owner.user, .after = {}, .changed_after = position};
  auto rows = AWAIT_RESULT(read_own_list(owner, query));
  if (rows)
    co_return std::optional{std::move(*rows)};
  if (code_of(rows) != errc::cursor_expired)
    co_return rows.error();
  co_return std::optional<memberships>{};
}

task<cached_inbox> open_inbox(list_owner owner) {
  auto& services = *owner.services;
  if (services.settings.cluster_version() < version_1_3)
    co_return cached_inbox{};
  // The position must not be newer than the rows, so it is read first.
  const auto position = services.status.reads.readable(shard_of(owner.user));
  auto list = services.inboxes.find(owner.user, owner.self->id()).value;
  if (list) {
    const auto changed = AWAIT(read_list_changes(owner, list->list_position()));
    if (changed)
      list->update_list(*changed, position);
    if (!changed || !is_worth_caching(owner, list->size()))
      list = nullptr;
  }
  const bool is_hit = list != nullptr;
  if (!is_hit)
    list = AWAIT(load_inbox(owner, position));
  if (!list)
    co_return cached_inbox{};
  store_inbox(owner, {.value = list, .rows = list->size()});
  co_return cached_inbox{
    list, {.messages = is_hit ? 0 : list->size(), .members = list->size()}};
}

task<key_reads> scan_keys(list_owner owner, cached_inbox cached,
                          inbox_order order, key_sink sink) {
  key_reads reads{.work = cached.work};
  if (cached.list) {
    AWAIT(invalidate_keys(owner, cached.list, &reads));
    AWAIT(read_stale_keys(owner, cached.list, order, &reads));
    sink(cached.list->keys(order, reads.missing));
    co_return reads;
  }
  for (read_memberships step{owner.user, {}, limits::sync_step_rows};;) {
    auto rows = AWAIT(read_own_list(owner, step));
    if (!rows.empty())
      step.after = rows.back().conv.value();
    const auto part = std::make_shared<inbox>(std::move(rows));
    AWAIT(read_stale_keys(owner, part, order, &reads));
    sink(part->keys(order, reads.missing));
    if (part->size() < step.limit)
      co_return reads;
  }
}

} // namespace caucus
