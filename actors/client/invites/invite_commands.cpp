// Runs the commands about invite links and reports. Only joining a group needs
// its actor. The other commands go straight to a shard's log or to a reader.
#include "actors/client/invites/invite_commands.hpp"

#include "actors/client/invites/invite_lookup.hpp"
#include "auth/invite_code.hpp"

#include <set>

namespace caucus {

namespace {

/// The steps of one command. Each answers the client itself after an error.
/// Callbacks keep a copy.
struct command_chain {
  using reply_handler = std::function<void(const frame::reply&)>;

  command_parts parts;
  command_ref ref;
  person by;

  [[nodiscard]] unix_ms now() const { return parts.client.node().now(); }
  [[nodiscard]] const invite_policy& policy() const {
    return parts.client.node().invites;
  }

  void answer(const frame::reply& reply) const {
    parts.commands.answer(ref, reply);
  }
  void forbid(std::string text) const {
    parts.commands.fail(ref, {errc::forbidden, std::move(text)});
  }
  void audit(const frame::op& op) const {
    parts.client.audit(op, by.user == parts.client.user ? user_id{} : by.user);
  }

  /// Null `then`: the client gets the reply.
  [[nodiscard]] client_calls::continuation
  on_success(reply_handler then) const {
    return [*this, then](const frame::reply* reply, const caf::error& why) {
      if (reply == nullptr)
        parts.commands.pass_error(ref, why);
      else if (then)
        then(*reply);
      else
        answer(*reply);
    };
  }

  /// Commits `make(privileged)`. As in `client_calls::escalate`, an admin first
  /// tries with the rights of a member, and leaves a line if those are too few.
  void commit(shard_id shard, const conv_id& conv, const frame::op& op,
              std::function<command(bool)> make,
              reply_handler then = {}) const {
    const bool may_escalate = by.role == user_role::admin && !is_direct(conv);
    parts.calls.call_log(
      ref, shard, make(by.role == user_role::service),
      [=, *this](const frame::reply* reply, const caf::error& why) {
        const auto code = to_errc(why);
        if (reply != nullptr || !may_escalate || parts.client.closing
            || (code != errc::conv_not_found && code != errc::forbidden))
          return on_success(then)(reply, why);
        audit(op);
        parts.calls.call_log(ref, shard, make(true), on_success(then));
      });
  }

  void read_user(const user_id& user,
                 std::function<void(const user_row&)> then) const {
    parts.calls.call_user(ref, user, frame::user_info{user},
                          on_success([then](const frame::reply& reply) {
                            then(std::get<frame::user_reply>(reply).row);
                          }));
  }

  void read_link(const std::string& code,
                 std::function<void(const frame::invite_info&)> then) const {
    if (!valid_invite_code(code))
      return forbid(unknown_invite_text);
    parts.calls.call_list(ref, make_invite_lookup(code, by.user, now()),
                          on_success([*this, then](const frame::reply& reply) {
                            if (const auto* found = invite_in(reply))
                              then(*found);
                            else
                              forbid(unknown_invite_text);
                          }));
  }
};

void store_link(const command_chain& chain, const frame::invite_create& request,
                const user_row& creator) {
  const auto& client = chain.parts.client;
  invite_row link{.conv = request.conv,
                  .creator = creator.user,
                  .created_ms = chain.now(),
                  .max_uses = request.max_uses,
                  .makers = client.makers};
  // A member's session may belong to whoever made the member's login.
  merge_keys(link.makers, keys_behind_login(creator.grants, link.created_ms));
  if (request.expires_s != 0)
    link.expires_ms = link.created_ms + unix_ms{request.expires_s} * 1000;
  link.code
    = auth::make_invite_code(*client.services->tokens, link, request.cid);
  const auto make = [link](bool privileged) {
    create_invite command{link};
    command.link.privileged = privileged;
    return command;
  };
  chain.commit(shard_of_invite(link.code), link.conv, request, make,
               [chain, code = link.code](const frame::reply&) {
                 chain.read_link(code, [chain](const frame::invite_info& made) {
                   chain.answer(made);
                 });
               });
}

/// A page of links that waits for the accounts of their creators.
struct unchecked_links {
  frame::invite_page page;
  std::set<user_id> creators{};
};

/// Reads one account after the other: most pages have only a few creators.
void check_creators(const command_chain& chain,
                    const std::shared_ptr<unchecked_links>& links) {
  if (links->creators.empty())
    return chain.answer(links->page);
  const auto next = links->creators.extract(links->creators.begin());
  chain.parts.commands.pay(1);
  chain.read_user(next.value(), [chain, links](const user_row& creator) {
    for (auto& info : links->page.invites)
      if (info.link.creator == creator.user
          && !chain.policy().allows(info.link, creator))
        info.mark_revoked();
    check_creators(chain, links);
  });
}

void join_by_link(const command_chain& chain, const invite_row& link) {
  const frame::invite_accepted accepted{link.conv};
  if (!link.has_group()) // the user has an account, so this is no use
    return chain.answer(accepted);
  // As a member, so that the link alone decides.
  chain.parts.calls.call_conversation(
    chain.ref, {chain.by.user}, link.conv, frame::invite_accept{link.code},
    chain.on_success(
      [chain, accepted](const frame::reply&) { chain.answer(accepted); }));
}

} // namespace

// -- invite links -------------------------------------------------------------

void run_for_back_end(command_parts parts, command_ref ref, const person& by,
                      frame::invite_create request) {
  const command_chain chain{parts, ref, by};
  const auto& policy = chain.policy();
  const bool has_group = !request.conv.value().empty();
  if (!has_group && !policy.may_invite(by.role))
    return chain.forbid(policy.mode == registration::closed
                          ? "registration is closed on this server"
                          : "only admins may invite people to this server");
  // Letting new people in is a privilege, unless members may do it too.
  if (by.role == user_role::admin && policy.may_invite(by.role)
      && !(has_group ? policy.may_register(user_role::member)
                     : policy.members_invite))
    chain.audit(request);
  chain.read_user(by.user, [chain, request](const user_row& creator) {
    store_link(chain, request, creator);
  });
}

void run_for_back_end(command_parts parts, command_ref ref, const person& by,
                      frame::invite_list request) {
  const command_chain chain{parts, ref, by};
  if (is_direct(request.conv))
    return chain.forbid("that works only in a group");
  if (by.role == user_role::admin)
    chain.audit(request);
  const invites_query query{.creator = by.role == user_role::member ? by.user
                                                                    : user_id{},
                            .conv = request.conv,
                            .viewer = by.user,
                            .now_ms = chain.now()};
  read_list list{query, request.after, request.limit};
  if (!request.conv.value().empty())
    list.shards = {shard_of(request.conv)};
  parts.calls.call_list(
    ref, std::move(list), chain.on_success([chain](const frame::reply& reply) {
      const auto links = std::make_shared<unchecked_links>(
        unchecked_links{std::get<frame::invite_page>(reply)});
      for (const auto& info : links->page.invites)
        links->creators.insert(info.link.creator);
      check_creators(chain, links);
    }));
}

void run_for_back_end(command_parts parts, command_ref ref, const person& by,
                      frame::invite_revoke request) {
  const command_chain chain{parts, ref, by};
  chain.read_link(request.code, [chain](const frame::invite_info& found) {
    const auto& link = found.link;
    const frame::invite_revoke named{{}, link.conv, link.creator};
    // The connection only counts what a service does for itself.
    if (chain.by.role == user_role::service && link.creator != chain.by.user)
      chain.audit(named);
    chain.commit(shard_of_invite(link.code), link.conv, named,
                 [code = link.code, from = chain.by.user](bool privileged) {
                   return revoke_invite{code, from, privileged};
                 });
  });
}

void run_for_back_end(command_parts parts, command_ref ref, const person& by,
                      frame::invite_accept request) {
  const command_chain chain{parts, ref, by};
  chain.read_link(request.code, [chain](const frame::invite_info& found) {
    const auto& link = found.link;
    if (found
          .is_member) // perhaps by an earlier try, which has used the link up
      return chain.answer(frame::invite_accepted{link.conv});
    if (!admits(link, found.state, chain.by.user))
      return chain.forbid(describe(found.state));
    chain.read_user(link.creator, [chain, link](const user_row& creator) {
      if (chain.policy().allows(link, creator))
        join_by_link(chain, link);
      else
        chain.forbid(describe(invite_state::revoked));
    });
  });
}

// -- reports ------------------------------------------------------------------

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
