// Runs a connection and its relay on one thread, with a scripted router.
#pragma once

#include "actors/client/connection.hpp"
#include "actors/fanout/relay.hpp"
#include "no_members.hpp"
#include "support/deterministic.hpp"
#include "support/fake_outbox.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace caucus::test {

inline constexpr unix_ms now = 1'800'000'000'000;

/// Stores the calls to the router and answers them as the test wants.
struct router_script {
  std::vector<conv_call> conv_calls;
  std::vector<user_call> user_calls;
  std::vector<session_up> ups;
  std::vector<session_down> downs;
  int feed_news = 0; // what relays told the readers of the event feed
  std::function<caf::result<frame::reply>(const conv_call&)> on_conv
    = [](const conv_call&) { return frame::reply{frame::done{}}; };
  std::function<caf::result<frame::reply>(const user_call&)> on_user
    = [](const user_call&) { return frame::reply{frame::done{}}; };
  /// Used instead of `on_conv` if set, and for the event feed. The test answers
  /// later.
  std::function<void(caf::typed_response_promise<frame::reply>)> on_conv_late;
  std::vector<check_token> checks;
  std::function<caf::result<frame::reply>(const check_token&)> on_check
    = no_check;
  std::function<caf::result<storage::credentials_row>(const read_credentials&)>
    on_credentials = no_credentials;
  std::function<caf::result<apply_result>(const propose&)> on_propose
    = [](const propose&) { return apply_result{}; };
};

class scripted_router_state {
public:
  static inline const char* name = "scripted_router";

  scripted_router_state(router_actor::pointer self, router_script* script)
    : self_(self), script_(script) {}

  router_actor::behavior_type make_behavior() {
    return {
      [this](const conv_call& call) -> caf::result<frame::reply> {
        script_->conv_calls.push_back(call);
        return script_->on_conv_late ? answer_late() : script_->on_conv(call);
      },
      [this](const user_call& call) -> caf::result<frame::reply> {
        script_->user_calls.push_back(call);
        return script_->on_user(call);
      },
      [this](const session_up& session) { script_->ups.push_back(session); },
      [this](const session_down& session) {
        script_->downs.push_back(session);
      },
      [this](const propose& proposal) { return script_->on_propose(proposal); },
      [](const find_users&) { return std::vector<user_id>{}; },
      no_list_users,
      [](const presence_query&) { return std::vector<frame::presence_row>{}; },
      [](const read_summaries&) { return std::vector<frame::conv_summary>{}; },
      [](const read_sync&) { return sync_rows{}; },
      no_read_members,
      [this](const list_events&) {
        return script_->on_conv_late
                 ? answer_late()
                 : caf::result<frame::reply>{frame::reply{frame::event_page{}}};
      },
      no_webhooks,
      [this](const read_credentials& query) {
        return script_->on_credentials(query);
      },
      [this](const check_token& request) {
        script_->checks.push_back(request);
        return script_->on_check(request);
      },
      no_leadership,
      no_news,
      no_report,
      no_link,
      no_told,
      [this](const delivery&) { ++script_->feed_news; },
    };
  }

private:
  caf::result<frame::reply> answer_late() {
    auto to = self_->make_response_promise<frame::reply>();
    script_->on_conv_late(to);
    return to;
  }

  router_actor::pointer self_;
  router_script* script_;
};

class counting_sequencer_state {
public:
  static inline const char* name = "counting_sequencer";
  explicit counting_sequencer_state(sequencer_actor::pointer) {}
  sequencer_actor::behavior_type make_behavior() {
    return {[this](const lease_ids& request) {
              return id_lease{message_id{++last_}, request.count};
            },
            [](caf::tick_atom) {}};
  }

private:
  std::uint64_t last_ = 0;
};

struct connection_fixture : deterministic {
  connection_fixture() {
    world->node = node_id{1};
    world->now = [] { return now; };
    world->router
      = spawn<router_actor::stateful_impl<scripted_router_state>>(&script);
    world->sequencer
      = spawn<sequencer_actor::stateful_impl<counting_sequencer_state>>();
    relay = keep(spawn_relay(unit(), world));
    world->relays.push_back(relay);
    auto shared = std::make_shared<connection_world>();
    shared->services = world;
    shared->relay = relay;
    shared->tokens = tokens;
    shared->new_session
      = [n = std::uint64_t{0}]() mutable { return session_id{++n}; };
    shared->new_group
      = [n = 0](const user_id& user, const std::string& cid) mutable {
          return conv_id{
            "g:new"
            + (cid.empty() ? std::to_string(++n) : user.value() + "." + cid)};
        };
    conn_world = shared;
  }

  ~connection_fixture() { world->clear(); }

  connection_actor connect(std::shared_ptr<fake_outbox> out) {
    return keep(spawn_connection(unit(), conn_world, std::move(out)));
  }

  std::string hello(const char* user, unix_ms expires = now + 60'000) {
    return R"({"op":"hello","rid":1,"token":")"
           + tokens->issue({user_id{user}, expires}, now) + "\"}";
  }

  void say(const connection_actor& conn, std::string text) {
    tell(conn, frame_in{std::move(text)});
    run();
  }

  /// Sends a request to an accounts actor, and returns its answer.
  template <class Request>
  net::account_answer ask_account(const accounts_actor& accounts,
                                  const Request& request) {
    const auto found = std::make_shared<std::vector<net::account_answer>>();
    tell(accounts, request, account_callback{[found](auto answer) {
           found->push_back(std::move(answer));
         }});
    run();
    REQUIRE(found->size() == 1);
    return found->front();
  }

  /// Makes a connection on which `user` has said hello.
  connection_actor enter(const char* user, std::shared_ptr<fake_outbox> out) {
    auto conn = connect(out);
    say(conn, hello(user));
    REQUIRE(out->take().size() == 1);
    return conn;
  }

  router_script script;
  services_ptr world = std::make_shared<services>();
  std::shared_ptr<const auth::token_authority> tokens
    = std::make_shared<auth::token_authority>(std::string(32, 'k'));
  relay_actor relay;
  std::shared_ptr<const connection_world> conn_world;
  std::shared_ptr<fake_outbox> out = std::make_shared<fake_outbox>();
};

inline bool has(const std::string& text, const char* part) {
  return text.find(part) != std::string::npos;
}

} // namespace caucus::test
