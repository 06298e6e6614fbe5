// The cluster link actor, which carries messages to and from one peer node.
#include "actors/cluster/link/link.hpp"

#include "actors/cluster/link/link_connection.hpp"
#include "actors/cluster/link/link_items.hpp"
#include "actors/cluster/link/link_rollback_check.hpp"
#include "actors/cluster/link/link_target.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/backoff.hpp"
#include "actors/runtime/fresh_seed.hpp"
#include "actors/runtime/mailbox.hpp"
#include "actors/runtime/transport/segment_counts.hpp"
#include "actors/services/dropped_frames.hpp"
#include "actors/services/messaging.hpp"
#include "cluster/map_rules.hpp"
#include "cluster/packet_loss_meter.hpp"
#include "cluster/round_trip_meter.hpp"
#include "cluster/version_rules.hpp"
#include "support/expected.hpp"

#include <caf/all.hpp>

#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <utility>

namespace caucus {

namespace {

/// A batch that is relayed through a third node is nested in another batch, so
/// its size limit must leave space for the outer batch's other messages.
constexpr auto relayed_batch_bytes_max
  = limits::link_batch_bytes_hard - limits::link_batch_bytes_max;
static_assert(limits::link_item_bytes_max + limits::link_batch_bytes_max
                < relayed_batch_bytes_max
              && limits::snapshot_chunk_bytes_max
                   < limits::link_item_bytes_max);

class link_state {
public:
  static inline const char* name = "link";

  link_state(link_core_actor::pointer self, link_deps deps, node_row peer)
    : self_(self), deps_(std::move(deps)), peer_(std::move(peer)),
      wait_(limits::link_retry_min, limits::link_retry_max), rng_(fresh_seed()),
      next_epoch_(deps_.boot.value()) {
    self_->set_down_handler([this](const caf::down_msg& message) {
      if (!connection_ || message.source != remote_)
        return;
      down("the connection was lost");
      suspect_peer();
    });
    // A single handler forwards all link_actor messages to the peer.
    handle_all_of<link_actor>(self_, [this] { carry(); });
    self_->delayed_send(self_, limits::link_ping_interval, caf::tick_atom_v);
  }

  link_core_actor::behavior_type make_behavior() {
    // Start connecting here, because CAF's mailbox size metric would not count
    // a message sent from the constructor.
    if (is_dialer())
      self_->send(self_, caf::connect_atom_v);
    deps_.services->actors.links.add_link(peer_.node, self_as<link_actor>());
    return {
      [this](const link_batch& batch) { on_batch(batch); },
      [this](const link_ack& ack) { on_ack(ack); },
      [this](const link_ping& ping) { on_ping(ping); },
      [this](const link_bye& bye) {
        if (is_current(bye.epoch))
          down("the peer closed the link");
      },
      [this](const link_forward& relayed) { on_relay(relayed); },
      [this](const link_hello& hello, const link_peer_actor& peer) {
        return accept(hello, peer);
      },
      [this](const node_row& row) { peer_ = row; },
      [this](const shard_moved& move) { on_shard_moved(move.shard); },
      [this](const link_response& response) { on_response(response); },
      [this](caf::flush_atom) { flush(); },
      [this](caf::connect_atom) {
        dial_due_ = false;
        dial();
      },
      [this](caf::tick_atom) { tick(); },
    };
  }

  /// Called when the actor terminates. Fails all pending requests.
  void end() {
    ended_ = true;
    deps_.services->actors.links.remove_link(peer_.node, self_as<link_actor>());
    down("this node closed the link");
    deps_.services->status.link_latencies.update(
      [this](auto& links) { links.erase(peer_.node); });
    if (deps_.dialer)
      caf::anon_send_exit(deps_.dialer, caf::exit_reason::user_shutdown);
  }

  /// Whether a request id belongs to a request forwarded from the peer, rather
  /// than to an ordinary CAF request.
  [[nodiscard]] static bool is_from_peer(std::uint64_t request) noexcept {
    return (request >> number_bits) != 0;
  }

private:
  struct requester {
    open_request request;
    /// If the request is a client command, the shard that it is for.
    std::optional<shard_id> shard{};
  };

  template <class Handle>
  [[nodiscard]] Handle self_as() const {
    return caf::actor_cast<Handle>(link_core_actor{self_});
  }

  [[nodiscard]] bool is_dialer() const noexcept {
    return deps_.services->actors.node > peer_.node;
  }

  [[nodiscard]] bool is_current(std::uint64_t epoch) const noexcept {
    return connection_ && connection_->epoch() == epoch;
  }

  void carry() {
    drop_outdated_peer();
    const auto& message = current_message(self_);
    const auto request = take_request(self_);
    if (!request)
      return carry_post(message);
    if (const auto why = carry_request(*request, message); why != errc::none)
      reject({*request}, why);
  }

  errc carry_request(const open_request& request, const caf::message& message) {
    if (!connection_ || requests_.full() || !connection_->has_credit())
      return errc::unavailable;
    const auto number
      = requests_.add({request, find_early_retry_shard(message)});
    const auto bytes = add_item(link_item_kind::request, number, message);
    if (bytes == 0) {
      (void)requests_.take(number);
      return writer_.rejection();
    }
    count_item(bytes);
    return errc::none;
  }

  /// Adds a message to the current batch, and returns its encoded size. Returns
  /// 0 if the message cannot be sent; the link stays up.
  std::size_t add_item(link_item_kind kind, std::uint64_t number,
                       const caf::message& message) {
    const auto bytes = writer_.add(kind, number, message,
                                   message.match_elements<link_forward>()
                                     ? relayed_batch_bytes_max
                                     : limits::link_item_bytes_max);
    static_assert(wire_ids_end == link_counts::types);
    if (bytes != 0)
      ++deps_.services->metrics.links.messages.at(message.type_at(0));
    else
      deps_.services->events.add(
        log_level::error, "link_item_refused", {"node", peer_.node.value()},
        "a message cannot be sent over the cluster link ("
          + to_string(writer_.rejection())
          + "), which is a bug: " + caf::to_string(message));
    return bytes;
  }

  /// No `heads` event can replace a presence, profile or block event, because
  /// those belong to no conversation.
  [[nodiscard]] static bool may_drop(const fan_out& event) {
    const auto& frame = event.content.outgoing;
    const bool is_about_user = frame.kind == net::traffic::ephemeral
                               && frame.conv.value().empty()
                               && !event.is_typing;
    return !event.leaves && !event.joins && !is_about_user;
  }

  void carry_post(const caf::message& message) {
    if (!connection_)
      return;
    if (!connection_->has_credit()) {
      // Raft messages and relayed traffic can safely be dropped: Raft
      // retransmits, and a relayed link reconnects.
      if (message.match_elements<raft_mail>()
          || message.match_elements<link_forward>())
        return;
      if (message.match_elements<fan_out>()
          && may_drop(message.get_as<fan_out>(0))) {
        must_resync_ |= !heads_.dropped(message.get_as<fan_out>(0));
        return;
      }
      // All other messages bypass flow control: connection, leadership,
      // presence and group membership changes must not be lost while the link
      // is up.
    }
    if (const auto bytes = add_item(link_item_kind::post, 0, message);
        bytes != 0)
      count_item(bytes);
  }

  void count_item(std::size_t bytes) {
    connection_->add(bytes);
    if (connection_->overrun())
      return down("the peer is too slow: the send queue overflowed");
    if (connection_->batch_full())
      send_batch();
    else
      flush_soon();
  }

  void flush_soon() {
    if (!std::exchange(flush_due_, true))
      self_->send(self_, caf::flush_atom_v);
  }

  void flush() {
    flush_due_ = false;
    if (!connection_)
      return;
    if (connection_->batch_due())
      send_batch();
  }

  void send_batch() {
    requests_.all_sent();
    ++deps_.services->metrics.links.batches;
    const auto seq = connection_->next_batch();
    // Read the Raft log positions last, so that they are at least as recent as
    // every message in the batch.
    link_batch batch{connection_->epoch(), seq, writer_.take(),
                     floor_told_.take(deps_.services->status.reads)};
    rollback_.stamp(batch);
    if (deps_.services->settings.cluster_version() >= version_1_3)
      batch.acked = connection_->ack_now();
    send_to_peer(caf::make_message(std::move(batch)));
  }

  /// Recovers from client events dropped by flow control: sends the peer's
  /// clients the latest seq of each affected conversation, or makes them
  /// resync.
  void send_heads() {
    if (std::exchange(must_resync_, false)) {
      heads_ = {};
      return carry_post(caf::make_message(resync_clients{}));
    }
    for (auto& frame : heads_.take_all()) {
      carry_post(caf::make_message(std::move(frame)));
      if (!connection_)
        return;
    }
  }

  /// Called when a shard has a new leader. Pending sends and reads fail
  /// immediately with errc::timeout, so that they are retried. Other requests
  /// keep waiting, because a late copy could undo a newer change.
  void on_shard_moved(shard_id shard) {
    const auto waiting = requests_.take_if(
      [shard](const requester& one) { return one.shard == shard; });
    for (const auto& each : waiting)
      reject(each, errc::timeout);
  }

  void respond(const requester& to, caf::message message) {
    to.request.respond(self_, std::move(message));
  }

  void reject(const requester& to, errc why) {
    respond(to, caf::make_message(caf::make_error(why)));
  }

  // -- receiving from the peer ------------------------------------------------

  /// Records that the peer is alive. Returns false if the message must be
  /// ignored, because its connection was closed or has timed out. After a long
  /// pause, the socket can still hold stale messages, such as old leadership
  /// announcements.
  [[nodiscard]] bool note_sign_of_life(std::uint64_t epoch) {
    if (!is_current(epoch))
      return false;
    const auto now = mono_now(self_);
    if (connection_->dead(now)) {
      down("the peer stopped responding");
      return false;
    }
    connection_->heard(now);
    pulse_.heard();
    return true;
  }

  void on_ping(const link_ping& ping) {
    if (!note_sign_of_life(ping.epoch))
      return;
    if (ping.now_ms > 0)
      deps_.services->status.clocks.put(peer_.node,
                                        ping.now_ms - deps_.services->now());
    if (!ping.timing)
      return;
    meter_.receive(*ping.timing, connection_->is_congested(),
                   mono_now_us(self_));
    peer_timing_ = *ping.timing;
    publish_latency();
  }

  void on_batch(const link_batch& batch) {
    if (!note_sign_of_life(batch.epoch))
      return;
    if (batch.items.size() > limits::link_batch_bytes_hard)
      return down("a batch from the peer was too large");
    if (!connection_->arrived(batch.seq, batch.items.size()))
      return down("a batch from the peer was lost");
    if (!rollback_.accept(batch)) // the next handshake reports the details
      return down("a disk rollback was detected");
    for (const auto& position : batch.seen)
      // Record the peer's log positions before delivering its messages.
      deps_.services->status.reads.heard(position);
    link_items_reader items{batch.items,
                            deps_.services->settings.program.highest};
    link_item item;
    while (connection_ && items.next(item))
      hand_on(item);
    if (!connection_)
      return;
    if (!items.ok())
      return down("a batch from the peer was malformed");
    if (const auto seq = connection_->ack())
      send_to_peer(caf::make_message(link_ack{connection_->epoch(), *seq}));
    if (batch.acked != 0)
      on_ack({batch.epoch, batch.acked});
  }

  void on_ack(const link_ack& ack) {
    if (!note_sign_of_life(ack.epoch))
      return;
    if (!connection_->taken(ack.seq))
      return down("an acknowledgement from the peer was invalid");
    if (connection_->batch_due())
      send_batch();
    if ((must_resync_ || !heads_.empty()) && connection_->has_credit())
      send_heads();
  }

  /// Handles a message that this version cannot decode, and fails the request
  /// that waits for it. The link stays up, because the peer would send the
  /// message again after reconnecting.
  void reject_unknown(const link_item& item) {
    deps_.services->events.add(log_level::error, "link_item_unknown",
                               {"node", peer_.node.value()},
                               "ignored a message from the peer that this "
                               "version of Caucus does not support");
    if (item.kind == link_item_kind::request)
      respond_with_error(item.number, errc::upgrade_pending, {});
    else if (item.kind == link_item_kind::response
             || item.kind == link_item_kind::error)
      if (const auto to = requests_.take(item.number))
        reject(*to, errc::internal);
  }

  void hand_on(link_item& item) {
    if (item.is_unknown)
      return reject_unknown(item);
    switch (item.kind) {
      case link_item_kind::post: return hand_on_post(item.message);
      case link_item_kind::request: return hand_on_request(item);
      case link_item_kind::response:
      case link_item_kind::error:
        if (const auto to = requests_.take(item.number))
          respond(*to, std::move(item.message));
        return;
    }
  }

  void hand_on_post(const caf::message& message) {
    const auto to = target_of(deps_.services->actors, message);
    if (to.one)
      post_shared(self_, to.one, message);
    if (message.match_elements<fan_out>()
        || message.match_elements<revoke_connections>())
      ++deps_.services->metrics.frames.from_links;
    if (to.relays)
      post_to_relays(self_, deps_.services->actors, message);
  }

  void hand_on_request(link_item& item) {
    if (item.number == 0 || item.number > number_mask)
      return down("a request from the peer had no valid id");
    const auto to = target_of(deps_.services->actors, item.message);
    if (!to.one)
      return respond_with_error(
        item.number, errc::unavailable,
        "the target actor is not available on the peer");
    request_numbered(self_, to.one, (tag_ << number_bits) | item.number,
                     std::move(item.message));
  }

  void on_response(const link_response& response) {
    if (!connection_ || (response.number >> number_bits) != tag_)
      return; // the link broke, so the peer has already failed the request
    const auto number = response.number & number_mask;
    const auto& message = response.message;
    if (message.match_elements<caf::error>()) {
      const auto& why = message.get_as<caf::error>(0);
      return respond_with_error(number, to_errc(why), text_of(why));
    }
    const auto had_credit = connection_->has_credit();
    const auto bytes = add_item(link_item_kind::response, number, message);
    if (bytes == 0)
      return respond_with_error(
        number,
        writer_.rejection() == errc::too_large ? errc::too_large
                                               : errc::internal,
        "the response cannot be sent over the cluster link");
    if (!had_credit && bytes > limits::link_small_response_bytes) {
      writer_.remove_last(bytes);
      return respond_with_error(
        number, errc::unavailable,
        "too much data is in flight on the cluster link");
    }
    count_item(bytes);
  }

  void respond_with_error(std::uint64_t number, errc code,
                          const std::string& text) {
    count_item(writer_.add_error(number, code, text));
  }

  // -- connecting and disconnecting -------------------------------------------

  void dial() {
    const auto direct = connection_ && !via_;
    if (direct || dialing_ || ended_ || deps_.services->status.stopping)
      return;
    if (via_ && mono_now(self_) < distrust_until_)
      return dial_later();
    dialing_ = true;
    self_->request(deps_.dialer, caf::infinite, peer_.cluster_address)
      .then([this](const gate_actor& gate) { say_hello(gate); },
            [this](const caf::error& why) { on_dial_failed(why); });
  }

  void dial_later() {
    if (!std::exchange(dial_due_, true))
      self_->delayed_send(self_, wait_.next(rng_), caf::connect_atom_v);
  }

  void say_hello(const gate_actor& gate) {
    const auto mine = hello(++next_epoch_);
    awaits_welcome_ = true;
    self_
      ->request(gate, limits::link_hello_timeout, mine,
                self_as<link_peer_actor>())
      .then(
        [this, epoch = mine.epoch](const link_welcome& welcome,
                                   const link_peer_actor& remote) {
          dialing_ = awaits_welcome_ = false;
          if (const auto allowed = rollback_.check_peer(welcome.disks);
              !allowed) {
            self_->send(remote, link_bye{epoch});
            down(allowed.error());
            report(allowed.error());
            return dial_later();
          }
          down("switching from a relayed link back to a direct connection");
          up(remote, welcome, epoch);
        },
        [this](const caf::error& why) {
          awaits_welcome_ = false;
          on_dial_failed(why);
        });
  }

  void on_dial_failed(const caf::error& why) {
    dialing_ = false;
    const auto text = text_of(why);
    report(text.empty() ? to_string(why) : text,
           to_errc(why) == errc::node_removed);
    dial_later();
    // Try relaying through a third node only after a second failure: the peer
    // may just be restarting.
    if (++failures_ >= 2)
      seek_third_node();
  }

  caf::result<link_welcome, link_peer_actor>
  accept(const link_hello& hello, const link_peer_actor& peer) {
    if (is_dialer())
      return caf::make_error(
        errc::forbidden,
        std::string{"the link must be opened in the opposite direction"});
    if (const auto allowed = check_version(hello.program, hello.format);
        !allowed) {
      report(allowed.error());
      return caf::make_error(errc::incompatible, allowed.error());
    }
    down("the peer opened a new link");
    // If either node's data directory was rolled back, reject the link but
    // still send link_welcome. The peer needs the report in that message to
    // detect the rollback too.
    if (const auto allowed = rollback_.check_peer(hello.disks); !allowed)
      report(allowed.error());
    else
      up(peer, hello, hello.epoch);
    return {link_welcome{deps_.boot, deps_.services->settings.program,
                         deps_.services->token_keys->encode_if_rotated(),
                         rollback_.make_report()},
            self_as<link_peer_actor>()};
  }

  /// Fails if the peer's version is incompatible.
  expected<void> check_version(const program_format& program,
                               const cluster_format& heard) const {
    const auto& here = *deps_.services;
    return cluster::check_link_versions(
      {here.actors.node, here.settings.program, here.settings.map.format()},
      {peer_.node, program, heard});
  }

  /// The peer may have been downgraded just before the cluster version was
  /// raised. Disconnect it, so that it receives no Raft log entries that it
  /// cannot apply.
  void drop_outdated_peer() {
    if (!connection_
        || peer_format_.highest
             >= deps_.services->settings.map.format().version)
      return;
    if (const auto allowed = check_version(peer_format_, {}); !allowed)
      down(allowed.error());
  }

  /// Brings the link up. `greeting` is the peer's link_hello or link_welcome.
  void up(const link_peer_actor& remote, const auto& greeting,
          std::uint64_t epoch, std::optional<node_id> via = {}) {
    // The controller later persists the signing keys, or reports a mismatch.
    (void)deps_.services->token_keys->merge(greeting.token_keys);
    constexpr std::uint64_t tags = 0xfffff; // 20 bits, above number_bits
    tag_ = tag_ % tags + 1;
    up_at_ = mono_now(self_);
    connection_.emplace(epoch, up_at_, deps_.services->cache_percent,
                        deps_.services->actors.links.send_memory);
    rollback_.begin_epoch();
    meter_.restart();
    remote_ = remote;
    via_ = via;
    peer_boot_ = greeting.boot;
    peer_format_ = greeting.program;
    writer_ = link_items_writer{
      std::min(peer_format_.highest, deps_.services->settings.program.highest)};
    flush_due_ = false;
    failures_ = 0;
    wait_.reset();
    pulse_.heard();
    if (via_) {
      distrust_until_ = up_at_ + distrust_.next(rng_).count();
      if (is_dialer())
        dial_later(); // keep trying to connect directly
    } else {
      self_->monitor(remote_);
    }
    deps_.services->actors.links.put(peer_.node, self_as<link_actor>());
    announce_change(true);
    report({});
  }

  void down(const std::string& why) {
    if (!connection_)
      return;
    deps_.services->actors.links.drop(peer_.node);
    deps_.services->status.clocks.drop(peer_.node);
    if (!via_) {
      self_->demonitor(remote_);
      if (mono_now(self_) - up_at_ >= limits::link_trust_time.count())
        distrust_.reset();
    }
    send_to_peer(caf::make_message(link_bye{connection_->epoch()}));
    connection_.reset();
    publish_latency();
    remote_ = nullptr;
    via_.reset();
    writer_ = {};
    heads_ = {};
    must_resync_ = false;
    floor_told_.clear();
    const auto left = requests_.take_all();
    for (const auto& each : left.sent)
      reject(each, errc::timeout);
    for (const auto& each : left.unsent)
      reject(each, errc::unavailable);
    announce_change(false);
    report(why);
    if (is_dialer() && !ended_)
      dial_later();
  }

  void tick() {
    self_->delayed_send(self_, limits::link_ping_interval, caf::tick_atom_v);
    const auto now = mono_now(self_);
    pulse_.tick(now);
    meter_.tick(mono_now_us(self_));
    if (deps_.services->status.rollback.is_quarantined())
      down(link_rollback_check::quarantined);
    drop_outdated_peer();
    if (!connection_)
      return;
    if (connection_->dead(now)
        || (via_ && !deps_.services->actors.links.find(*via_))) {
      down(via_ ? "the relaying node stopped responding"
                : "the peer stopped responding");
      seek_third_node();
      return;
    }
    const auto ping = caf::make_message(
      link_ping{connection_->epoch(), deps_.services->now(), stamp_ping()});
    send_to_peer(ping);
    if (pulse_.suspects_peer())
      send_via_all(ping);
    watch_silence(now);
    measure_loss();
  }

  [[nodiscard]] cluster::ping_timing stamp_ping() {
    const auto now = mono_now_us(self_);
    const auto& services = *deps_.services;
    cluster::ping_timing timing{
      now, meter_.take_echo(connection_->is_congested(), now),
      services.status.round_trip_us};
    if (services.settings.cluster_version() >= version_1_3) {
      timing.loses_packets = loss_->get().is_lossy();
      timing.is_node_lossy = services.status.has_mostly_lossy_links;
    }
    return timing;
  }

  void measure_loss() {
    if (remote_ && remote_->node() != self_->node())
      read_segment_counts(self_->system(), remote_->node(),
                          [loss = loss_](net::tcp_segments sent) {
                            loss->update([sent](auto& meter) {
                              meter.observe(sent.delivered, sent.lost);
                            });
                          });
  }

  void publish_latency() {
    const cluster::link_latency latency{
      meter_.round_trip_us(), peer_timing_.node_round_trip_us,
      connection_.has_value(),
      loss_->get().is_lossy() || peer_timing_.loses_packets,
      peer_timing_.is_node_lossy};
    if (latency.round_trip_us != 0 || latency.is_lossy)
      deps_.services->status.link_latencies.update(
        [&](auto& links) { links[peer_.node] = latency; });
  }

  /// Suspects a peer whose silence reaches limits::link_silence before the next
  /// tick. A hung process, unlike a killed one, keeps its sockets open.
  void watch_silence(mono_ms now) {
    const auto left = in_ms(limits::link_silence) - connection_->silence(now);
    if (left < 0 || left > in_ms(limits::link_ping_interval))
      return;
    self_->run_delayed(std::chrono::milliseconds{left}, [this] {
      if (connection_ && meter_.is_calm(mono_now_us(self_))
          && connection_->silence(mono_now(self_))
               >= in_ms(limits::link_silence))
        suspect_peer();
    });
  }

  /// Makes the peer's followers start an election. The pre-vote fails while
  /// another follower still receives the leader's heartbeats.
  void suspect_peer() {
    for (const auto& replica : deps_.services->actors.replicas)
      self_->send(replica, peer_suspected{peer_.node});
  }

  /// Reports the link state to the link manager. `removed` means that,
  /// according to the peer, this node was removed from the cluster.
  void report(const std::string& problem, bool removed = false) {
    if (deps_.link_manager)
      self_->send(deps_.link_manager,
                  link_report{peer_.node, connection_.has_value(), peer_boot_,
                              connection_ ? connection_->epoch() : 0, problem,
                              removed, via_});
  }

  /// Reports the link's state to the pub/sub broker first, then to the router.
  /// The router makes the peer's clients resync, and the broker's subscriptions
  /// must be up to date by then. The rebalancer is told directly, because it
  /// gets the peer's fitness directly, and only once. After a detour, the end
  /// of an old link could erase the fitness that has arrived on the new one.
  void announce_change(bool is_up) {
    const link_changed change{peer_.node, peer_boot_, is_up};
    if (const auto& broker = deps_.services->actors.broker)
      self_->send(broker, change);
    self_->send(deps_.services->actors.rebalancer, change);
    self_->send(deps_.services->actors.router, change);
  }

  // -- relaying traffic through a third node ----------------------------------
  // Two nodes that cannot reach each other are linked through a third node.
  // Messages still arrive in order and at most once.

  /// Sends to the peer's end of the link, directly or through a third node.
  void send_to_peer(caf::message message) {
    if (via_)
      return send_via(*via_, message);
    send_shared(self_, remote_, std::move(message));
  }

  void send_via(node_id via, const caf::message& message) {
    const auto link = deps_.services->actors.links.find(via);
    if (!link || via == peer_.node)
      return;
    link_items_writer writer;
    writer.add(link_item_kind::post, 0, message, relayed_batch_bytes_max);
    self_->send(caf::actor_cast<link_core_actor>(link),
                link_forward{deps_.services->actors.node, peer_.node, via,
                             writer.take()});
  }

  /// Sends the message to the peer via every other node. Nodes that cannot
  /// reach the peer drop the message.
  void send_via_all(const caf::message& message) {
    std::vector<node_id> others;
    deps_.services->actors.links.each(
      [&others](node_id node, const link_actor&) { others.push_back(node); });
    for (const auto node : others)
      send_via(node, message);
  }

  void seek_third_node() {
    if (!is_dialer() || connection_ || awaits_welcome_ || ended_
        || deps_.services->status.stopping)
      return;
    send_via_all(caf::make_message(hello(++next_epoch_)));
  }

  [[nodiscard]] link_hello hello(std::uint64_t epoch) const {
    const auto& here = *deps_.services;
    const auto map = here.settings.map.get();
    const auto* row
      = map ? cluster::find_node(*map, here.actors.node) : nullptr;
    return {here.settings.program,
            deps_.cluster,
            here.actors.node,
            peer_.node,
            deps_.boot,
            epoch,
            here.settings.map.format(),
            row != nullptr ? row->since_ms : 0,
            here.token_keys->encode_if_rotated(),
            rollback_.make_report()};
  }

  void on_relay(const link_forward& relayed) {
    deps_.services->status.relayed_until
      = mono_now(self_) + in_ms(limits::link_timeout);
    if (relayed.to != deps_.services->actors.node) {
      if (!via_) // relay through one node at most, to prevent loops
        carry_post(caf::make_message(relayed));
      return;
    }
    link_items_reader words{relayed.words};
    link_item item;
    if (ended_ || relayed.from != peer_.node || !words.next(item)
        || item.kind != link_item_kind::post)
      return;
    const auto& said = item.message;
    if (said.match_elements<link_batch>())
      on_batch(said.get_as<link_batch>(0));
    else if (said.match_elements<link_ack>())
      on_ack(said.get_as<link_ack>(0));
    else if (said.match_elements<link_ping>())
      on_relayed_ping(relayed.via, said.get_as<link_ping>(0));
    else if (said.match_elements<link_hello>())
      on_relayed_hello(relayed.via, said.get_as<link_hello>(0));
    else if (said.match_elements<link_bye>()
             && is_current(said.get_as<link_bye>(0).epoch)) {
      down("the peer closed the link");
      seek_third_node();
    }
  }

  /// Handles a ping that was relayed through node `via`. If that is not the
  /// link's current route, the peer is not receiving this node's traffic.
  void on_relayed_ping(node_id via, const link_ping& ping) {
    if (via_ == via)
      return on_ping(ping);
    if (!is_current(ping.epoch) || !pulse_.steady(mono_now(self_)))
      return;
    send_via(via, caf::make_message(link_bye{ping.epoch}));
    down("the relayed route to the peer failed");
    seek_third_node();
  }

  /// The connecting node sends its link_hello handshake through all other nodes
  /// at once. The peer accepts the first one that arrives, and responds with
  /// its own hello.
  void on_relayed_hello(node_id via, const link_hello& greeting) {
    if (greeting.cluster != deps_.cluster)
      return;
    if (const auto allowed = check_version(greeting.program, greeting.format);
        !allowed)
      return report(allowed.error());
    if (const auto allowed = rollback_.check_peer(greeting.disks); !allowed) {
      if (!is_dialer())
        send_via(via, caf::make_message(hello(greeting.epoch)));
      down(allowed.error());
      return report(allowed.error());
    }
    if (is_dialer()) {
      if (!connection_ && greeting.epoch == next_epoch_)
        up({}, greeting, greeting.epoch, via);
      return;
    }
    if (connection_ && greeting.boot == peer_boot_
        && greeting.epoch <= connection_->epoch())
      return; // a duplicate that took another route
    down("the peer opened a new link");
    up({}, greeting, greeting.epoch, via);
    send_to_peer(caf::make_message(hello(greeting.epoch)));
  }

  /// The low bits of a request id hold the request's number. The high bits
  /// identify the connection (epoch), so that a late response to a request from
  /// an earlier connection can be dropped.
  static constexpr unsigned number_bits = 40;
  static constexpr std::uint64_t number_mask = (1ull << number_bits) - 1;

  link_core_actor::pointer self_;
  link_deps deps_;
  node_row peer_;
  link_rollback_check rollback_{*deps_.services, peer_.node};
  backoff wait_;
  /// How long to stay on a relayed route before dialling directly again. Grows
  /// if the direct connection flaps, because each switch makes clients resync.
  backoff distrust_{limits::link_retry_max, limits::link_distrust_max};
  mono_ms distrust_until_ = 0;
  mono_ms up_at_ = 0;
  std::minstd_rand rng_;
  std::uint64_t next_epoch_;
  bool dialing_ = false;
  bool dial_due_ = false;
  bool awaits_welcome_ = false; // a direct link_hello is in flight
  std::uint32_t failures_ = 0;  // failed dials since the last success
  link_pulse pulse_;
  cluster::round_trip_meter meter_{mono_now_us(self_)};
  cluster::ping_timing peer_timing_; // from the peer's last heartbeat
  /// Updated on CAF's I/O thread.
  std::shared_ptr<synchronized<cluster::packet_loss_meter>> loss_
    = std::make_shared<synchronized<cluster::packet_loss_meter>>();
  bool ended_ = false;
  /// The members below belong to the current connection to the peer, and are
  /// empty while the link is down.
  std::optional<link_connection> connection_;
  link_peer_actor remote_; // null while the link is relayed
  std::optional<node_id> via_;
  boot_id peer_boot_;
  program_format peer_format_;
  std::uint64_t tag_ = 0;
  link_requests<requester> requests_;
  link_items_writer writer_;
  dropped_frames heads_;
  // Whether the peer's clients must resync. Set when they have missed an event
  // that they cannot detect from a conversation's latest seq.
  bool must_resync_ = false;
  sent_positions floor_told_;
  bool flush_due_ = false;
};

using link_base
  = with_numbered_responses<link_core_actor::stateful_impl<link_state>,
                            link_response, link_state::is_from_peer>;

class link_impl : public link_base {
public:
  using link_base::link_base;

  void on_exit() override {
    state.end();
    link_base::on_exit();
  }
};

} // namespace

link_core_actor spawn_link(link_manager_actor::pointer parent, link_deps deps,
                           node_row peer) {
  return parent->spawn<link_impl>(std::move(deps), std::move(peer));
}

} // namespace caucus
