// Sends each command to the node and the actor that own its conversation or
// user.
// long: one actor, whose parts all need the table of leaders.
#include "actors/shard/router.hpp"

#include "actors/actor_clock.hpp"
#include "actors/forward.hpp"
#include "actors/shard/feed_pager.hpp"
#include "actors/shard/leader_table.hpp"
#include "actors/shard/scatter.hpp"
#include "actors/shard/user_lists.hpp"
#include "actors/type_ids.hpp"
#include "model/feed_limits.hpp"
#include "model/limits.hpp"

#include <cstdlib>
#include <functional>
#include <map>
#include <set>

namespace caucus {

namespace {

class router_state {
  using presence_rows = std::vector<frame::presence_row>;
  using promise = caf::typed_response_promise<frame::reply>;

  template <class R, class Message>
  using receiver = caf::typed_actor<caf::result<R>(Message)>;

  // Receivers on this node are functions that are called only if the message
  // stays here. `reader()` is round robin: an unused call would skip a reader.
  [[nodiscard]] auto shard_here(shard_id shard) const {
    return [this, shard]() -> const shard_actor& {
      return world_->shards.at(shard.value());
    };
  }
  [[nodiscard]] auto reader_here() const {
    return [this]() -> const reader_actor& { return world_->reader(); };
  }

public:
  static inline const char* name = "router";

  router_state(router_actor::pointer self, services_ptr world)
    : self_(self), world_(std::move(world)) {
    if (world_->shards.size() != limits::group_count
        || world_->replicas.size() != limits::group_count)
      std::abort(); // a bug in the node's wiring
  }

  router_actor::behavior_type make_behavior() {
    return {
      [this](const conv_call& call) { return on_conversation(call); },
      [this](const user_call& call) {
        const auto shard = shard_of(call.user);
        return forward_to_leader<frame::reply>(call, shard, shard_here(shard));
      },
      [this](const session_up& session) { forward_session(session); },
      [this](const session_down& session) { forward_session(session); },
      [this](const propose& proposal) {
        const auto shard = proposal.shard;
        return forward_to_leader<apply_result>(
          proposal, shard, [this, shard]() -> const replica_actor& {
            return world_->replicas.at(shard.value());
          });
      },
      [this](const find_users& query) { return on_find(query); },
      [this](const list_users& query) { return on_users(query); },
      [this](const presence_query& query) { return on_presence(query); },
      [this](const read_summaries& query) { return on_summaries(query); },
      [this](const read_sync& query) { return on_sync(query); },
      [this](const read_members& query) { return on_members(query); },
      [this](const list_events& query) { return on_events(query); },
      [this](const webhook_call& call) {
        return forward_to_leader<webhook_answer>(
          call, control_shard,
          [this]() -> const webhooks_actor& { return world_->webhooks; });
      },
      [this](const read_credentials& query) {
        return forward_to_leader<storage::credentials_row>(
          query, shard_of(query.user), reader_here());
      },
      [this](const check_token& request) {
        return forward_to_leader<frame::reply>(request, shard_of(request.user),
                                               reader_here());
      },
      [this](const leadership& leadership) { on_leadership(leadership); },
      [this](const leader_news& news) { on_news(news); },
      [this](const leader_report& report) { on_report(report); },
      [this](const link_changed& change) { on_link(change); },
      [this](const sessions_told& told) { count_finished_relay(told); },
      [this](const delivery& news) { on_feed_news(news); },
    };
  }

private:
  // -- requests to one owner --------------------------------------------------

  /// Forwards the message to the node that leads the shard. If that is this
  /// one, to `local()`.
  template <class R, class Message, class Local>
  caf::result<R> forward_to_leader(const Message& message, shard_id shard,
                                   Local local) {
    const auto target
      = find_receiver<R, Message>(leaders_.server(shard), local);
    if (!target)
      return caf::make_error(errc::unavailable);
    return forward(self_, target, message);
  }

  /// The receiver of `Message`s on that node: `local()` on this one, else the
  /// link. Null: the node is unknown or cannot be reached.
  template <class R, class Message, class Local>
  receiver<R, Message> find_receiver(std::optional<node_id> node,
                                     Local local) const {
    if (!node)
      return {};
    if (*node == world_->node)
      return local();
    return world_->links.find(*node);
  }

  /// Dropped if the shard has no leader: the next one is told of all sessions.
  template <class Message>
  void forward_session(const Message& message) {
    const auto shard = shard_of(message.user);
    if (const auto target = find_receiver<void, Message>(leaders_.server(shard),
                                                         shard_here(shard)))
      forward(self_, target, message);
  }

  /// A history is read on this node if its tables have all that its clients may
  /// know of. Otherwise the leader answers, as for all other calls.
  caf::result<frame::reply> on_conversation(const conv_call& call) {
    const auto shard = shard_of(call.conv);
    const auto* page = std::get_if<frame::msg_history>(&call.op);
    if (page == nullptr)
      return forward_to_leader<frame::reply>(call, shard, shard_here(shard));
    const auto admitted
      = page->linearizable ? std::nullopt : world_->reads.admit(shard);
    if (!admitted) {
      ++world_->histories.passed;
      return forward_to_leader<frame::reply>(call, shard, shard_here(shard));
    }
    auto to = self_->make_response_promise<frame::reply>();
    self_
      ->request(world_->reader(), caf::infinite,
                read_history{call.user, *page, call.by, call.privileged})
      .then(
        [this, to, call, shard, life = *admitted](frame::reply& found) mutable {
          if (!world_->reads.intact(shard, life))
            return forward_history(std::move(to), call);
          ++world_->histories.here;
          to.deliver(std::move(found));
        },
        [this, to, call](const caf::error& why) mutable {
          if (to_errc(why) == errc::overloaded)
            to.deliver(why); // do not load the leader as well
          else
            forward_history(to, call); // the leader may know of newer changes
        });
    return to;
  }

  void forward_history(promise to, const conv_call& call) {
    ++world_->histories.passed;
    const auto shard = shard_of(call.conv);
    if (const auto target = find_receiver<frame::reply, conv_call>(
          leaders_.server(shard), shard_here(shard)))
      to.delegate(target, call);
    else
      to.deliver(caf::make_error(errc::unavailable));
  }

  // -- questions to several nodes ---------------------------------------------

  /// Collects the answers to a question that went to several nodes. If one
  /// fails, all fail: a partial answer would show users as offline or missing.
  template <class Whole, class Part>
  struct gathering {
    caf::typed_response_promise<Whole> to;
    std::function<Whole(std::vector<Part>)> merge;
    std::vector<Part> parts;
    std::size_t missing = parts.size();
  };

  /// Asks for part number `at` of the answer. Fails if `target` is null.
  template <class Whole, class Part, class Query>
  void ask(std::shared_ptr<gathering<Whole, Part>> job, std::size_t at,
           const receiver<Part, Query>& target, Query query) {
    if (!target) // a promise ignores all results but the first
      return job->to.deliver(caf::make_error(errc::unavailable));
    self_->request(target, caf::infinite, std::move(query))
      .then(
        [job, at](Part& part) {
          job->parts[at] = std::move(part);
          if (--job->missing == 0)
            job->to.deliver(job->merge(std::move(job->parts)));
        },
        [job](const caf::error& why) {
          job->to.deliver(caf::make_error(to_errc(why)));
        });
  }

  /// Splits `items` between the nodes that lead their shards, and asks a reader
  /// on each. `make` makes the query for some items, `merge` the whole answer.
  template <class Whole, class Part, class Item, class Make, class Merge>
  caf::result<Whole> scatter(const std::vector<Item>& items, Make make,
                             Merge merge) {
    auto asked = share_out(items, [this](const Item& item) {
      if constexpr (std::is_same_v<Item, shard_id>)
        return leaders_.server(item);
      else if constexpr (requires { item.conv; })
        return leaders_.server(shard_of(item.conv));
      else
        return leaders_.server(shard_of(item));
    });
    if (asked.lacks_node)
      return caf::make_error(errc::unavailable);
    const auto nodes = asked.nodes;
    auto parts = std::move(asked.parts);
    auto finish
      = [asked = std::move(asked), merge = std::move(merge)](
          std::vector<Part> found) { return merge(asked, std::move(found)); };
    if (nodes.empty())
      return finish({});
    auto job = std::make_shared<gathering<Whole, Part>>(
      self_->make_response_promise<Whole>(), std::move(finish),
      std::vector<Part>(nodes.size()));
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      auto query = make(std::move(parts[i]));
      const auto target
        = find_receiver<Part, decltype(query)>(nodes[i], reader_here());
      ask(job, i, target, std::move(query));
    }
    return job->to;
  }

  caf::result<std::vector<user_id>> on_find(const find_users& query) {
    return scatter<std::vector<user_id>, std::vector<user_row>>(
      query.users, [](auto part) { return read_users{std::move(part)}; },
      [all = query.users](const auto&, auto found) {
        return missing_users(all, found);
      });
  }

  caf::result<frame::reply> on_users(const list_users& query) {
    std::vector<shard_id> shards;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      shards.emplace_back(i);
    const auto limit = page_rows(query.request.limit);
    return scatter<frame::reply, std::vector<user_row>>(
      shards,
      [&](auto part) {
        return read_user_page{std::move(part), query.request.after, limit + 1};
      },
      [limit](const auto&, auto found) {
        return frame::reply{make_user_page(std::move(found), limit)};
      });
  }

  caf::result<std::vector<user_id>> on_members(const read_members& query) {
    return scatter<std::vector<user_id>, std::vector<user_id>>(
      query.convs, [](auto part) { return read_members{std::move(part)}; },
      [](const auto&, auto found) { return merge_members(std::move(found)); });
  }

  caf::result<std::vector<frame::conv_summary>>
  on_summaries(const read_summaries& query) {
    using rows = std::vector<frame::conv_summary>;
    return scatter<rows, rows>(
      query.links,
      [&](auto part) {
        return read_summaries{query.user, std::move(part), query.by};
      },
      [links = query.links](const auto& asked, auto found) {
        return merge_summaries(asked, links, std::move(found));
      });
  }

  caf::result<sync_rows> on_sync(const read_sync& query) {
    return scatter<sync_rows, sync_rows>(
      query.links,
      [&](auto part) {
        return read_sync{query.user, std::move(part), query.since, query.by};
      },
      [links = query.links](const auto& asked, auto found) {
        return merge_sync(asked, links, std::move(found));
      });
  }

  /// Asks the shards, not the readers: only a shard knows who is connected.
  caf::result<presence_rows> on_presence(const presence_query& request) {
    if (request.users.empty())
      return presence_rows{};
    std::map<shard_id, presence_query> parts;
    for (const auto& user : request.users)
      parts[shard_of(user)].users.push_back(user);
    const auto merge = [](std::vector<presence_rows> found) {
      presence_rows all;
      for (const auto& part : found)
        all.insert(all.end(), part.begin(), part.end());
      return all;
    };
    auto job = std::make_shared<gathering<presence_rows, presence_rows>>(
      self_->make_response_promise<presence_rows>(), merge,
      std::vector<presence_rows>(parts.size()));
    std::size_t at = 0;
    for (auto& [shard, part] : parts)
      ask(job, at++,
          find_receiver<presence_rows, presence_query>(leaders_.server(shard),
                                                       shard_here(shard)),
          std::move(part));
    return job->to;
  }

  // -- the event feed ---------------------------------------------------------
  // A waiting reader costs nothing until something happens in the cluster.
  // All frames for clients pass this node's relays, which tell the router.

  /// A page of events that is being read, or waits for its first event.
  struct feed_job {
    promise to;
    list_events query;
    feed_pager pager;
    mono_ms until = 0;
    bool waits = false;     // for news
    std::size_t open = 0;   // nodes that have not answered
    std::uint64_t news = 0; // `feed_news_` when they were asked
    feed_pager::result found{};
    std::vector<std::string> live{}; // events that are not stored

    /// Whether the reader asks for events that are not stored.
    [[nodiscard]] bool wants_live() const {
      return std::ranges::any_of(query.request.types, [](const auto& type) {
        return type == "mark" || type == "typing" || type == "presence";
      });
    }
  };

  using feed_job_ptr = std::shared_ptr<feed_job>;

  caf::result<frame::reply> on_events(const list_events& query) {
    const auto map = world_->map.get();
    const auto cluster = map ? map->cluster : cluster_id{};
    if (cluster == cluster_id{}) // the node has just started
      return caf::make_error(errc::unavailable);
    std::vector<feed_start> from;
    if (const auto why = read_cursor(query.request.after, cluster, from);
        why != errc::none)
      return caf::make_error(why, std::string{why == errc::bad_request
                                                ? "`after` is not a cursor"
                                                : describe(why)});
    const std::chrono::seconds wait{query.request.wait_s};
    const bool waits = wait.count() > 0;
    if (waits && !has_room_for_reader())
      return caf::make_error(errc::overloaded);
    auto job = std::make_shared<feed_job>(
      self_->make_response_promise<frame::reply>(), query,
      feed_pager{std::move(from), cluster, query.request.limit},
      mono_now(self_) + in_ms(waits ? wait : limits::feed_search_time), waits);
    if (waits)
      add_waiting_reader(job);
    read_feeds(job);
    return job->to;
  }

  bool has_room_for_reader() {
    std::erase_if(feed_readers_, [](const feed_job_ptr& job) {
      return job->open == 0 && job->query.by.has_left();
    });
    return feed_readers_.size() < limits::feed_readers_max;
  }

  void add_waiting_reader(const feed_job_ptr& job) {
    feed_readers_.push_back(job);
    if (job->wants_live())
      world_->feed_awaited |= services::live_event;
    self_->run_delayed(std::chrono::seconds{job->query.request.wait_s},
                       [this, weak = std::weak_ptr{job}] {
                         const auto late = weak.lock();
                         if (late && late->open == 0)
                           answer_reader(late);
                       });
  }

  /// Asks a reader on each node that leads shards.
  void read_feeds(const feed_job_ptr& job) {
    std::map<node_id, std::vector<feed_start>> parts;
    for (const auto& start : job->pager.from())
      if (const auto node = leaders_.server(start.shard))
        parts[*node].push_back(start);
    job->open = 1; // for this function, until the loop ends
    job->news = feed_news_;
    if (job->waits)
      world_->feed_awaited |= services::stored_event;
    for (auto& [node, from] : parts) {
      const auto target
        = find_receiver<feed_part, read_feed>(node, reader_here());
      if (!target)
        continue;
      ++job->open;
      self_
        ->request(target, caf::infinite,
                  read_feed{job->query.user, std::move(from),
                            job->pager.limit(), job->query.request.types,
                            job->query.by})
        .then(
          [this, job](feed_part& part) {
            job->pager.add(std::move(part));
            finish_feeds(job);
          },
          [this, job](const caf::error&) { finish_feeds(job); });
    }
    finish_feeds(job);
  }

  /// Answers when all nodes have answered. If a filter has skipped everything
  /// that was read, reads on. If there is nothing, the reader may wait.
  void finish_feeds(const feed_job_ptr& job) {
    if (--job->open > 0)
      return;
    job->found = job->pager.finish();
    const auto& page = job->found.page;
    // Without `next`, the places in some shards are not known yet.
    const bool goes_on = page.events.empty() && !page.next.empty()
                         && job->live.empty() && !job->query.by.has_left()
                         && mono_now(self_) < job->until;
    if (goes_on && job->found.more)
      read_feeds(job);
    else if (!goes_on || !job->waits)
      answer_reader(job);
    else if (job->news != feed_news_)
      wake_readers();
    else if (job->found.error != errc::none // a node has not answered
             && !std::exchange(retry_planned_, true))
      self_->run_delayed(limits::feed_retry, [this] {
        retry_planned_ = false;
        note_event();
      });
  }

  void answer_reader(feed_job_ptr job) {
    std::erase(feed_readers_, job);
    auto& [error, more, page] = job->found;
    if (error != errc::none && (job->live.empty() || page.next.empty()))
      return job->to.deliver(caf::make_error(error));
    for (auto& json : job->live)
      page.events.push_back({std::move(json), page.next});
    job->to.deliver(frame::reply{std::move(page)});
  }

  void on_feed_news(const delivery& news) {
    if (news.outgoing.kind != net::traffic::ephemeral)
      return note_event();
    for (const auto& job : std::vector(feed_readers_)) { // answers remove some
      if (!has_type(*news.outgoing.frame, job->query.request.types))
        continue;
      if (job->live.size() < job->pager.limit())
        job->live.push_back(*news.outgoing.frame);
      if (job->open == 0)
        answer_reader(job);
    }
    if (std::ranges::none_of(feed_readers_, &feed_job::wants_live))
      world_->feed_awaited &= ~services::live_event;
  }

  /// The feed may have an event that the readers have not seen.
  void note_event() {
    if (feed_readers_.empty())
      return;
    ++feed_news_;
    wake_readers();
  }

  /// Many events in a short time wake the readers once, because a filter may
  /// skip all of them.
  void wake_readers() {
    const auto now = mono_now(self_);
    if (now >= next_wake_) {
      next_wake_ = now + in_ms(limits::feed_pause);
      for (const auto& job : std::vector(feed_readers_))
        if (job->open == 0 && job->news != feed_news_)
          read_feeds(job);
    } else if (!std::exchange(wake_planned_, true)) {
      self_->run_delayed(std::chrono::milliseconds{next_wake_ - now}, [this] {
        wake_planned_ = false;
        wake_readers();
      });
    }
  }

  // -- who leads --------------------------------------------------------------

  void on_leadership(const leadership& leadership) {
    const bool serving = leadership.leading && leadership.applied_all;
    // The term in which this node led: a later one may belong to another node.
    const auto term
      = serving ? leadership.term : leaders_.term(leadership.shard);
    const leader_news news{leadership.shard, term, world_->node, serving};
    if (!serving && leaders_.server(leadership.shard) != world_->node)
      return;
    learn(news);
    world_->links.each([this, &news](node_id, const link_actor& link) {
      self_->send(link, news);
    });
  }

  void on_news(const leader_news& news) {
    if (news.node != world_->node && news.shard.value() < limits::group_count)
      learn(news);
  }

  void on_report(const leader_report& report) {
    if (report.node == world_->node)
      return;
    if (missed_.contains(report.node)) { // clients resync below, once is enough
      unserved_.clear();
      cut_off_ = false;
    }
    std::set<shard_id> led;
    for (const auto& news : report.led)
      led.insert(news.shard);
    for (const auto& news : leaders_.led_by(report.node))
      if (!led.contains(news.shard))
        leaders_.forget(news.shard, report.node);
    for (const auto& news : report.led)
      on_news(news);
    count_served();
    // We did not know this peer, but it led shards before. Clients may have
    // come to us before its link was up, and have missed its frames.
    const bool first = known_.insert(report.node).second;
    if (missed_.erase(report.node) > 0 || (first && !report.led.empty()))
      resync();
  }

  /// Tells all clients of this node to sync.
  void resync() {
    for (const auto& relay : world_->relays)
      self_->send(relay, resync_clients{});
  }

  /// Stores who leads a shard.
  void learn(const leader_news& news) {
    const auto before = leaders_.server(news.shard);
    const bool changed = leaders_.learn(news);
    count_served();
    if (!changed)
      return;
    request_sessions(news.shard, news.term);
    note_event(); // we may have missed the old leader's last frames
    if (before && *before != news.node)
      if (const auto link = world_->links.find(*before))
        self_->send(caf::actor_cast<link_core_actor>(link),
                    shard_moved{news.shard});
  }

  /// Counts the served shards. After a crash, a new leader comes soon and sends
  /// the newest heads again. After a longer gap our clients resync: the old
  /// leader may have gone on working while we could not reach it.
  void count_served() {
    world_->shards_ready.store(leaders_.served(), std::memory_order_relaxed);
    constexpr auto soon = in_ms(2 * limits::link_timeout);
    const auto now = mono_now(self_);
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (const shard_id shard{i}; !leaders_.server(shard))
        unserved_.try_emplace(shard, now);
      else if (const auto gap = unserved_.extract(shard); !gap.empty())
        cut_off_ |= now - gap.mapped() > soon;
    if (unserved_.empty() && std::exchange(cut_off_, false))
      resync();
  }

  // -- who can be reached -----------------------------------------------------

  void on_link(const link_changed& change) {
    leaders_.forget(change.peer); // until it reports them again
    count_served();
    if (!change.up && known_.contains(change.peer))
      missed_.insert(change.peer);
    for (const auto& shard : world_->shards)
      self_->send(shard, change);
    if (world_->controller)
      self_->send(world_->controller, change);
    if (world_->steward)
      self_->send(world_->steward, change);
    if (!change.up)
      return;
    // Send this after the shards have heard of the link: the peer answers with
    // its sessions, and by then the shards must know that the link is up.
    if (const auto link = world_->links.find(change.peer))
      self_->send(link,
                  leader_report{world_->node, leaders_.led_by(world_->node)});
  }

  // -- who has told its sessions ----------------------------------------------

  /// Asks the relays to tell a new leader their sessions.
  void request_sessions(shard_id shard, log_term term) {
    if (shard == control_shard)
      return; // has no users
    // After a broken link, the same leader gets a second round in one term.
    // The answers to both rounds look alike, so wait for all of them.
    auto& round = session_rounds_[shard];
    if (round.term != term)
      round = {term};
    round.missing += world_->relays.size();
    if (world_->relays.empty())
      confirm_sessions(shard, term);
    for (const auto& relay : world_->relays)
      self_->send(relay, announce_sessions{shard, term});
  }

  void count_finished_relay(const sessions_told& told) {
    const auto i = session_rounds_.find(told.shard);
    if (i == session_rounds_.end() || i->second.term != told.term)
      return;
    if (--i->second.missing == 0)
      confirm_sessions(told.shard, told.term);
  }

  /// Tells the leader that all relays have reported their sessions.
  void confirm_sessions(shard_id shard, log_term term) {
    session_rounds_.erase(shard);
    if (const auto leader = find_receiver<void, sessions_told>(
          leaders_.server(shard), shard_here(shard)))
      self_->send(leader, sessions_told{shard, world_->node, term});
  }

  router_actor::pointer self_;
  services_ptr world_;
  leader_table leaders_;
  /// How many relays have not told a new leader their sessions yet.
  struct session_round {
    log_term term;
    std::size_t missing = 0;
  };
  std::map<shard_id, session_round> session_rounds_;
  std::set<node_id> known_; // peers that have reported which shards they lead
  /// Peers whose frames for our clients may have been lost.
  std::set<node_id> missed_;
  std::vector<feed_job_ptr> feed_readers_; // those that may wait for events
  std::uint64_t feed_news_ = 0;            // how often they had to look again
  mono_ms next_wake_ = 0;
  bool wake_planned_ = false;
  bool retry_planned_ = false;
  /// Shards that nobody is known to serve, and since when.
  std::map<shard_id, mono_ms> unserved_;
  /// One of them had no server for so long that clients may have missed events.
  bool cut_off_ = false;
};

} // namespace

router_actor spawn_router(caf::actor_system& system, services_ptr world) {
  return system.spawn<router_actor::stateful_impl<router_state>>(
    std::move(world));
}

} // namespace caucus
