// Lists or revokes the webhooks and account access created with an API key.
#include "actors/cluster/control/key_trace.hpp"

#include "actors/services/retries.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// A job that finds everything created with an API key. Its requests have no
/// timeout: even if a revocation is slow to commit, the job must still close
/// the affected connections.
struct key_tracer : key_trace_request {
  caf::scheduled_actor* self;
  services_ptr services;
  controller_actor controller;
  router_actor router;
};

/// Sends an idempotent request, and repeats it after a leader change.
template <class Handle, class Message>
auto ask_across_failover(const key_tracer& job, Handle target,
                         Message message) {
  return retry_request(
    job.self,
    [self = job.self, target, message] { return ask(self, target, message); },
    retry_policy{mono_now(job.self)});
}

task<apply_result> commit_across_failover(const key_tracer& job, shard_id shard,
                                          command change) {
  return retry_request(
    job.self,
    [job, shard, change] {
      return commit_command(job.self, job.router, shard, change);
    },
    retry_policy{mono_now(job.self)});
}

/// Ignores "not found": the key, webhook or user may have been removed
/// concurrently.
template <class T>
task<> unless_gone(task<T> removal) {
  const auto result = AWAIT_RESULT(std::move(removal));
  if (!result && code_of(result) != errc::user_not_found)
    AWAIT(failed_task(result.error()));
}

/// Waits until a quorum has confirmed the leader of the control group.
task<> pass_control_barrier(key_tracer job) {
  const auto passed = AWAIT_RESULT(
    ask_across_failover(job, job.router, read_barrier{control_shard}));
  // A full disk rejects the barrier, but must not prevent a revocation.
  if (!passed && code_of(passed) != errc::overloaded)
    AWAIT(failed_task(passed.error()));
}

/// Removes the API key. Returns its creation time, or 0 if it was already gone.
task<unix_ms> remove_traced_key(key_tracer job) {
  auto response = AWAIT(ask_across_failover(job, job.controller, admin_call{}));
  // A deposed leader lacks the latest keys and webhooks. If the key is listed,
  // the commit of its removal rules that out.
  if (std::ranges::count(response.keys, job.key, &service_key::name) == 0) {
    AWAIT(pass_control_barrier(job));
    response = AWAIT(ask_across_failover(job, job.controller, admin_call{}));
  }
  const auto key
    = std::ranges::find(response.keys, job.key, &service_key::name);
  if (key == response.keys.end())
    co_return 0;
  AWAIT(unless_gone(ask_across_failover(
    job, job.controller, admin_call{admin_op::remove_key, {}, false, *key})));
  co_return key->created_ms;
}

/// Fails if no API key ever had this name, so that a typo does not look like a
/// key that created nothing. Checks the key's service account, which outlives
/// the key.
task<> check_key_name(key_tracer job) {
  const auto row = AWAIT_RESULT(
    ask_across_failover(job, job.router, read_credentials{user_id{job.key}}));
  if (!row && code_of(row) != errc::user_not_found)
    AWAIT(failed_task(row.error()));
  if (!row || row->tokens.issuer != key_issuer())
    AWAIT(failed_task(error_with(errc::user_not_found,
                                 "no API key has ever been named " + job.key)));
}

/// Removes the API key, then makes every shard reject commands that were
/// authorised through that key. The removal comes first, because it works even
/// while a shard has no leader.
task<> remove_and_fence_key(key_tracer job) {
  const auto created_ms = AWAIT(remove_traced_key(job));
  AWAIT(check_key_name(job));
  const fence_key fence{job.key, std::max(job.services->now(), created_ms)};
  std::vector<task<apply_result>> commits;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    commits.push_back(commit_across_failover(job, shard_id{i}, fence));
  AWAIT(when_all_ended(std::move(commits)));
}

task<std::vector<webhook>> trace_webhooks(key_tracer job) {
  const auto response
    = AWAIT(ask_across_failover(job, job.router, webhook_call{}));
  std::vector<webhook> found;
  for (const auto& status : response.webhooks) {
    if (!has_key(status.definition.provenance, job.key))
      continue;
    found.push_back(status.definition);
    if (job.revokes)
      AWAIT(unless_gone(ask_across_failover(
        job, job.router, webhook_call{webhook_op::remove, status.definition})));
  }
  co_return found;
}

/// Counts the working invite links that depend on the API key.
std::uint32_t count_links(const frame::invite_page& found,
                          const std::string& key) {
  return static_cast<std::uint32_t>(
    std::ranges::count_if(found.invites, [&key](const auto& info) {
      return info.state == invite_state::active
             && has_key(info.invite.provenance, key);
    }));
}

std::uint32_t count_links(const frame::hook_page& found,
                          const std::string& key) {
  return static_cast<std::uint32_t>(
    std::ranges::count_if(found.hooks, [&key](const auto& info) {
      return info.is_active && has_key(info.hook.provenance, key);
    }));
}

struct link_count {
  std::uint32_t count = 0;
  bool is_whole = false;
};

/// Scans all links of one kind, because no index lists them by API key.
template <class Query>
task<link_count> trace_links(key_tracer job, Query query) {
  link_count links;
  read_list list{query, {}, limits::list_page_max};
  for (std::size_t scanned = 0;
       !links.is_whole && scanned < limits::key_trace_links_max;
       scanned += limits::list_page_max) {
    const auto reply = AWAIT(ask_across_failover(job, job.router, list));
    const auto& found = get<typename Query::page>(reply);
    links.count += count_links(found, job.key);
    links.is_whole = found.next.empty();
    list.after = found.next;
  }
  co_return links;
}

/// A revocation needs no list of links: its fence ends them all.
task<key_trace> trace_all_links(key_tracer job) {
  const invites_query all_invites{.now_ms = job.services->now()};
  const auto invites = AWAIT(trace_links(job, all_invites));
  link_count hooks;
  if (job.services->settings.cluster_version() >= version_1_3) {
    const hooks_query all_hooks{.lists_all = true};
    hooks = AWAIT(trace_links(job, all_hooks));
  }
  co_return key_trace{.invites = invites.count,
                      .hooks = hooks.count,
                      .has_uncounted = !invites.is_whole || !hooks.is_whole};
}

/// Revokes the account access granted with the API key. Connections with a
/// revoked token are closed, and admin connections reload their role.
task<> revoke_traced_account(key_tracer job, user_id user) {
  AWAIT(commit_across_failover(
    job, shard_of(user), revoke_grants{user, job.key, job.services->now()}));
  const auto credentials
    = AWAIT(ask_across_failover(job, job.router, read_credentials{user}));
  close_revoked_connections(job.self, job.services->actors, credentials);
}

} // namespace

task<key_trace> trace_key(caf::scheduled_actor* self, services_ptr services,
                          key_trace_request request) {
  const key_tracer job{request, self, services, services->actors.controller,
                       services->actors.router};
  key_trace page{.next = job.after};
  if (job.after.empty()) {
    AWAIT(job.revokes ? remove_and_fence_key(job) : check_key_name(job));
    if (!job.revokes)
      page = AWAIT(trace_all_links(job));
    page.webhooks = AWAIT(trace_webhooks(job));
  }
  std::size_t scanned = 0;
  do {
    auto reply = AWAIT(ask_across_failover(
      job, job.router,
      read_list{all_users_query{}, page.next, limits::list_page_max}));
    auto& found = get<frame::user_page>(reply);
    std::vector<task<>> revocations;
    for (auto& row : found.users) {
      std::erase_if(row.grants, [&](const key_grant& grant) {
        return grant.key.name != job.key;
      });
      if (row.grants.empty())
        continue;
      page.accounts.push_back({row.user, row.grants});
      if (job.revokes)
        revocations.push_back(
          unless_gone(revoke_traced_account(job, row.user)));
    }
    AWAIT(when_all_ended(std::move(revocations)));
    scanned += found.users.size();
    page.next = found.next;
  } while (!page.next.empty() && page.accounts.size() < limits::list_page_max
           && scanned < limits::scanned_users_max);
  co_return page;
}

} // namespace caucus
