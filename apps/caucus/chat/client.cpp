// The chat client's protocol logic and local state.
#include "apps/caucus/chat/client.hpp"

#include "apps/caucus/chat/line_command.hpp"
#include "model/frames/frame_ops.hpp"
#include "model/limits.hpp"
#include "net/protocol/close_code.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace caucus::cli::chat {

namespace {

using namespace std::chrono_literals;

/// Longer than the 15 s after which the node itself times out a command.
constexpr auto reply_timeout = 20s;
constexpr auto open_timeout = 15s;
/// Commands must stay below the node's 64 KiB WebSocket frame limit, or the
/// node closes the connection.
constexpr std::size_t command_bytes_max = 60 * 1024;
/// Typing indicators expire after this time, in case the stop event is lost.
constexpr auto typing_shown = limits::typing_lease;
constexpr auto presence_retry = 2s;
/// Read and delivery receipts are delayed this long, so that they can be
/// batched.
constexpr auto marks_delay = 200ms;
/// Limits read and delivery receipts in flight, to leave request slots for
/// messages.
constexpr std::size_t marks_in_flight_max = 32;
/// How long to wait for a gap in a conversation's events to close before
/// fetching the missing events.
constexpr auto hole_grace = 250ms;
/// The retry delay if the error has no `retry_after_ms`.
constexpr std::uint64_t resend_ms = 1000;
/// The size limit for `since`, the per-conversation positions in a `sync`
/// request, so that the request fits into one WebSocket frame.
constexpr std::size_t since_bytes_max = 40 * 1024;
/// A reconnect fetches all changes since the last `sync`. To keep that cheap, a
/// background `sync` (a checkpoint) runs when more than this many conversations
/// have changed.
constexpr std::size_t touched_max = 4;
/// A background `sync` (a checkpoint) is delayed by one to two times this
/// duration.
constexpr auto checkpoint_delay = 30'000ms;
/// If a conversation lacks more events than this, the client skips them and
/// notifies the user.
constexpr std::uint64_t hole_max = 5000;
/// After a reconnect, the client detects server data loss by refetching an
/// event that it has already seen. It tries up to this many conversations,
/// because the user may have left some.
constexpr std::size_t unverified_max = 10;

/// Whether a close code (docs/reference/protocol/errors.md) means that the node
/// cannot parse this client's frames, so reconnecting would not help.
constexpr bool is_final(std::uint16_t code) noexcept {
  return (code >= 4200 && code < 4300) || code == 1003 || code == 1007
         || code == 1009;
}

} // namespace

// -- the connection -----------------------------------------------------------

client::client(client_options options, client_port& port,
               client_watcher& watcher)
  : options_(std::move(options)), port_(port), watcher_(watcher) {}

void client::set_state(client_state to, const std::string& why) {
  state_ = to;
  reason_ = why;
  watcher_.state_changed();
}

void client::later(clock::duration delay, std::function<void()> task) {
  timers_.at(now_ + delay, [this, mine = connection_, task = std::move(task)] {
    if (mine == connection_)
      task();
  });
}

clock::duration client::random_up_to(std::uint64_t ms) const {
  const std::chrono::duration<double, std::milli> longest{ms};
  return std::chrono::duration_cast<clock::duration>(longest
                                                     * options_.random());
}

void client::start(clock::time_point now) {
  now_ = now;
  if (state_ == client_state::stopped)
    open();
}

void client::stop() {
  send_marks();
  const auto open = has_socket();
  state_ = client_state::stopped;
  if (open)
    port_.close();
}

void client::open() {
  ++connection_;
  set_state(client_state::connecting, reason_);
  later(open_timeout, [this] {
    if (state_ == client_state::connecting)
      lose("no response");
  });
  port_.connect(next_url_.empty() ? options_.urls[url_] : next_url_);
}

void client::on_open(clock::time_point now) {
  now_ = now;
  if (state_ != client_state::connecting)
    return;
  if (unverified_.empty() && !cursor_.empty())
    unverified_ = registry_.newest_entries(unverified_max);
  add_request(
    {{"op", "hello"}, {"token", options_.token}, {"agent", "caucus chat"}},
    [this](const packet& response) { on_hello(response); });
}

void client::on_hello(const packet& response) {
  if (state_ != client_state::connecting)
    return;
  if (response.rejected) {
    const auto& [code, text, retry, delay] = *response.rejected;
    if (code == "bad_token" || code == "token_expired") {
      give_up(code == "token_expired" ? "the session has expired"
                                      : "the node rejected the token");
      return port_.login_needed();
    }
    if (retry)
      return lose("server error: " + code);
    return give_up("server error: " + code + ' ' + text);
  }
  options_.user = response.user;
  shows_names_ = !options_.shows_ids && !response.directory.empty();
  registry_.names.mark_outdated();
  set_state(client_state::catching_up);
  catch_up_at_.reset();
  may_lack_events_ = true;
  catch_up();
}

void client::go_online() {
  if (state_ != client_state::catching_up)
    return;
  report_activity();
  reload_presence();
  attempt_ = 0;
  set_state(client_state::online);
  for (auto& [conv, conversation] : registry_.all())
    plan_fill(conversation, 0ms);
  send_marks();
  send_queued();
}

void client::note_input() {
  idle_at_ = now_ + 3min; // same idle timeout as the web client
  if (std::exchange(is_active_, true) == true)
    return;
  report_activity();
  check_idleness();
}

void client::check_idleness() {
  if (now_ < idle_at_)
    return timers_.at(idle_at_, [this] { check_idleness(); });
  is_active_ = false;
  report_activity();
}

void client::report_activity() {
  if (is_active_)
    ask({{"op", "session.set"}, {"active", *is_active_}},
        [this](const packet& response) {
          if (response.rejected && response.rejected->retry && connected())
            later(1s, [this] { report_activity(); });
        });
}

void client::on_frame(std::string_view text, clock::time_point now) {
  now_ = now;
  const auto packets = read_frame(text);
  if (!packets)
    return lose("the node sent an invalid frame");
  for (const auto& packet : *packets) {
    if (!has_socket())
      return; // an earlier packet closed the connection
    if (packet.ev.empty())
      take_response(packet);
    else
      take_event(packet);
  }
}

void client::lose(const std::string& why) {
  port_.cut();
  on_closed(1006, why, now_);
}

void client::on_closed(std::uint16_t code, const std::string& why,
                       clock::time_point now) {
  now_ = now;
  if (!has_socket())
    return;
  if (state_ != client_state::online) { // try the next node
    if (next_url_.empty())
      url_ = (url_ + 1) % options_.urls.size();
    next_url_.clear();
  }
  // The callbacks below must not send new requests, so change the state first.
  state_ = client_state::waiting;
  reason_ = why;
  const packet no_response{
    .rejected = failure{disconnected, "the connection was lost", true}};
  for (const auto& [rid, request] : std::exchange(requests_, {}))
    request.then(no_response);
  send_queue_.put_all_back();
  for (auto& [conv, conversation] : registry_.all()) {
    conversation.filling = false;
    conversation.typists.clear();
  }
  stop_listing();
  rows_asked_.clear();
  texts_wanted_.clear();
  registry_.users.clear();
  if (code == static_cast<std::uint16_t>(net::close_code::unauthorized)) {
    give_up(why);
    return port_.login_needed();
  }
  if (is_final(code))
    return give_up(why);
  const auto delay
    = reconnect_delay(attempt_++, options_.random())
      + std::chrono::milliseconds{std::exchange(goaway_delay_ms_, 0)};
  retry_at_ = now_ + delay;
  later(delay, [this] {
    if (state_ == client_state::waiting)
      open();
  });
  watcher_.state_changed();
}

void client::give_up(const std::string& why) {
  port_.cut();
  set_state(client_state::stopped, why);
}

// -- commands and responses ---------------------------------------------------

void client::ask(const json& command, response_handler then) {
  if (!connected())
    return then(
      {.rejected = failure{.code = disconnected, .text = "not connected"}});
  if (command.dump().size() > command_bytes_max)
    return then({.rejected = failure{.code = "too_large",
                                     .text = "the input is too long"}});
  const auto rid = add_request(command, std::move(then));
  later(reply_timeout, [this, rid] {
    // After a timeout, treat the socket as dead, even if it looks open.
    const auto late = requests_.find(rid);
    if (late != requests_.end() && late->second.unsent.empty())
      lose("no response");
  });
}

std::uint64_t client::add_request(json command, response_handler then) {
  const auto* declared
    = frame::find_declaration(command["op"].get<std::string>());
  command["rid"] = ++last_rid_;
  // Replace invalid UTF-8 instead of throwing, because a token read from a file
  // may contain any bytes.
  requests_[last_rid_]
    = {.unsent = command.dump(-1, ' ', false, json::error_handler_t::replace),
       .then = std::move(then),
       .is_page = declared != nullptr && declared->is_paged};
  send_requests();
  return last_rid_;
}

void client::send_requests() {
  std::size_t pages = 0;
  for (auto& [rid, request] : requests_) {
    if (request.is_page && ++pages > limits::pages_in_flight_max)
      continue; // too many paginated requests in flight
    if (!request.unsent.empty())
      port_.send(std::exchange(request.unsent, {}));
  }
}

void client::take_response(const packet& packet) {
  const auto responded = requests_.extract(packet.re);
  if (!responded)
    return;
  send_requests();
  responded.mapped().then(packet);
}

std::string client::precondition(const std::string& conv, std::uint64_t seq) {
  const auto* known = registry_.at(conv);
  const auto* message = known == nullptr ? nullptr : known->log.find(seq);
  return message != nullptr ? message->id : std::string{};
}

void client::tell(const json& command) {
  if (connected())
    port_.send(command.dump());
}

// -- events and conversation summaries ----------------------------------------

void client::take_event(const packet& packet) {
  const auto& ev = packet.ev;
  if (packet.content.seq > 0 || ev == "mark")
    touch(packet.content.conv);
  if (ev == "conv.added") {
    load_row(packet.content.conv);
  } else if (ev == "conv.expired") {
    if (auto* known = registry_.at(packet.content.conv))
      take_first_seq(*known, packet.info.first_seq);
  } else if (ev == "conv.member_count") {
    if (auto* known = registry_.at(packet.content.conv);
        known != nullptr && packet.info.head >= known->log.seen())
      known->about.members = packet.info.members;
    else if (known != nullptr) // delayed, so a removal may have overtaken it
      load_row(packet.content.conv);
  } else if (ev == "conv.removed") {
    drop(packet.content.conv, {.code = "not_member"});
  } else if (packet.content.seq > 0
             && (ev.starts_with("message") || ev.starts_with("conv."))) {
    take_entry(packet.content);
  } else if (ev == "msg.appended") {
    take_append(packet);
  } else if (ev == "mark") {
    take_mark(packet);
  } else if (ev == "presence") {
    registry_.users[packet.user] = packet.status;
    watcher_.presence_changed(packet.user);
  } else if (ev == "presence.batch") {
    take_batch(packet);
  } else if (ev == "profile" && shows_names_) {
    registry_.names.put(packet.user, packet.name);
  } else if (ev == "typing") {
    take_typing(packet);
  } else if (ev == "heads") {
    may_lack_events_ = true;
    take_heads(packet);
    // `heads` means that the node dropped events, possibly including receipts.
    if (!cursor_.empty())
      plan_catch_up(random_up_to(retry_delay.count()));
  } else if (ev == "resync") {
    may_lack_events_ = true;
    registry_.names.mark_outdated();
    plan_catch_up(random_up_to(packet.within_ms));
    later(random_up_to(packet.within_ms), [this] { reload_presence(); });
  } else if (ev == "goaway") {
    goaway_delay_ms_ = packet.delay_ms;
    next_url_ = packet.url;
  } else if (ev == "error" && packet.rejected && !packet.rejected->retry) {
    watcher_.problem("server error: " + packet.rejected->code + ' '
                     + packet.rejected->text);
  }
}

void client::take_entry(const entry& entry) {
  if (entry.kind == entry_kind::member_removed
      && std::ranges::count(entry.members, options_.user) > 0)
    return drop(entry.conv, {.code = "not_member"});
  if (awaits_sync(entry.conv))
    return plan_catch_up(hole_grace);
  auto& conversation = registry_.ensure(entry.conv, entry.seq - 1);
  if (conversation.known())
    return deliver(conversation, {entry});
  // The conversation is unknown. Load its summary, then fetch this event again.
  conversation.log.note_head(entry.seq);
  load_row(entry.conv);
}

void client::take_append(const packet& packet) {
  const auto& message = packet.content;
  auto* conversation = registry_.at(message.conv);
  if (conversation != nullptr
      && !conversation->log.append(message.seq, packet.offset, packet.text))
    load_text(message.conv, message.seq);
}

void client::take_row(const row& from) {
  if (const auto* before = registry_.at(from.conv);
      before != nullptr && before->known() && before->about.start < from.start)
    drop(from.conv, {.code = "not_member"}); // deleted and recreated
  const auto start = from.from_seq == 0 ? from.head : from.from_seq - 1;
  auto& conversation = registry_.ensure(from.conv, start);
  conversation.take_row(from);
  take_first_seq(conversation, from.first_seq);
  plan_fill(conversation, 0ms);
  load_open_texts(conversation);
  // `from.messages` omits edit, reaction, pin and button click events.
  // This client shows those too, so it fetches them from the history.
  deliver(conversation, from.messages);
}

void client::take_first_seq(conversation& conversation,
                            std::uint64_t first_seq) {
  if (conversation.log.drop_before(first_seq) > 0)
    watcher_.problem("the node no longer has the history of "
                     + conversation.name() + " before #"
                     + std::to_string(first_seq));
}

void client::take_heads(const packet& packet) {
  for (const auto& [conv, head] : packet.heads) {
    if (awaits_sync(conv))
      continue;
    auto& conversation = registry_.ensure(conv, head);
    if (!conversation.known())
      load_row(conv);
    conversation.log.note_head(head);
    load_open_texts(conversation);
    plan_fill(conversation, 0ms);
  }
}

void client::take_mark(const packet& packet) {
  auto* conversation = registry_.at(packet.content.conv);
  if (conversation == nullptr)
    return;
  if (packet.user == options_.user) {
    conversation->raise_read(packet.read,
                             options_.user); // from the user's other device
    conversation->raise_delivered(packet.delivered);
  } else if (packet.user == conversation->about.peer) {
    conversation->raise_peer_read(packet.read);
  }
}

void client::take_typing(const packet& packet) {
  const auto& conv = packet.content.conv;
  auto* conversation = registry_.at(conv);
  if (conversation == nullptr || packet.user == options_.user)
    return;
  conversation->typists.erase(packet.user);
  if (!packet.content.on)
    return;
  conversation->typists[packet.user] = now_ + typing_shown;
  later(typing_shown, [this, conv] {
    if (auto* still = registry_.at(conv))
      std::erase_if(still->typists, [this](const auto& typist) {
        return typist.second <= now_;
      });
  });
}

void client::deliver(conversation& conversation,
                     const std::vector<entry>& entries) {
  std::vector<entry> joined;
  for (const auto& entry : entries)
    for (auto& each : conversation.log.offer(entry))
      joined.push_back(std::move(each));
  for (const auto& entry : joined) {
    // Our own message has come back from the server, so it needs no retry.
    if (entry.from == options_.user && !entry.cid.empty())
      send_queue_.settle(conversation.conv(), entry.cid);
    else if ((entry.kind == entry_kind::message || !entry.stream.empty())
             && conversation.raise_delivered(entry.seq))
      schedule_receipt(conversation.conv(), mark_kind::delivered);
    conversation.typists.erase(entry.from);
    conversation.follow(entry, options_.user);
  }
  if (!joined.empty())
    watcher_.joined(conversation, joined);
  plan_fill(conversation, hole_grace);
}

void client::drop(const std::string& conv, const failure& why) {
  const auto* conversation = registry_.at(conv);
  if (conversation == nullptr)
    return;
  for (const auto& lost : send_queue_.drop(conv))
    watcher_.not_sent(lost, why);
  watcher_.dropped(*conversation);
  registry_.drop(conv);
}

void client::mark_read(conversation& conversation) {
  if (is_active_ == false)
    return;
  if (conversation.raise_read(conversation.log.seen(), options_.user))
    schedule_receipt(conversation.conv(), mark_kind::read);
  // Thread replies are shown inline, so they count as read too.
  const auto is_shown = [&](std::uint64_t seq) {
    return seq > conversation.log.base() && seq <= conversation.read;
  };
  if (std::erase_if(conversation.unread_replies, is_shown) > 0)
    schedule_receipt(conversation.conv(), mark_kind::thread);
}

void client::schedule_receipt(const std::string& conv, mark_kind kind) {
  if (marks_owed_.empty() && state_ == client_state::online)
    later(marks_delay, [this] { send_marks(); });
  marks_owed_.emplace(conv, kind);
}

void client::send_marks() {
  if (state_ != client_state::online)
    return; // `go_online` calls this again
  for (const auto& [conv, kind] : std::exchange(marks_owed_, {})) {
    if (marks_in_flight_ >= marks_in_flight_max || now_ < marks_retry_at_)
      schedule_receipt(conv, kind);
    else if (const auto* conversation = registry_.at(conv))
      send_mark(*conversation, kind);
  }
}

void client::send_mark(const conversation& conversation, mark_kind kind) {
  const bool is_read = kind != mark_kind::delivered;
  // Skip the delivery receipt if a read receipt already implies it, or if the
  // group is too large to have receipts.
  if (!is_read
      && (conversation.delivered <= conversation.read
          || conversation.about.members > limits::small_group_members_max))
    return;
  ++marks_in_flight_;
  touch(conversation.conv());
  ask({{"op", kind == mark_kind::thread ? "mark.thread"
              : is_read                 ? "mark.read"
                                        : "mark.delivered"},
       {"conv", conversation.conv()},
       {"seq", is_read ? conversation.read : conversation.delivered}},
      [this, conv = conversation.conv(), kind](const packet& response) {
        --marks_in_flight_;
        if (!response.rejected || !response.rejected->retry)
          return;
        if (connected())
          marks_retry_at_ = now_ + retry_delay;
        schedule_receipt(conv, kind);
      });
}

// -- syncing missed events ----------------------------------------------------

std::map<std::string, std::uint64_t> client::since(const std::string& after) {
  std::map<std::string, std::uint64_t> result;
  std::size_t bytes = 0;
  auto& all = registry_.all();
  for (auto i = after.empty() ? all.begin() : all.upper_bound(after);
       i != all.end() && result.size() < limits::since_max; ++i) {
    if (!cursor_.empty() && !touched_.contains(i->first))
      continue;
    bytes += i->first.size() + 25; // quotes, colon, comma, digits
    if (bytes > since_bytes_max)
      break;
    result[i->first] = i->second.log.seen();
  }
  return result;
}

bool client::awaits_sync(const std::string& conv) {
  return may_lack_events_ && has_list_ && !has_all_
         && registry_.at(conv) == nullptr && !rows_asked_.contains(conv);
}

void client::touch(const std::string& conv) {
  if (!cursor_.empty() && touched_.insert(conv).second
      && touched_.size() == touched_max + 1)
    plan_catch_up(checkpoint_delay + random_up_to(checkpoint_delay.count()));
}

void client::plan_catch_up(clock::duration delay) {
  const auto due = now_ + delay;
  if (catch_up_at_ && *catch_up_at_ <= due)
    return;
  catch_up_at_ = due;
  later(delay, [this, due] {
    if (catch_up_at_ != due)
      return;
    catch_up_at_.reset();
    if (is_catching_up_)
      plan_catch_up(retry_delay);
    else if (connected())
      catch_up();
  });
}

void client::catch_up() {
  is_catching_up_ = true;
  if (has_list_)
    verify_newest_entry(false);
  else
    load_newest();
}

void client::verify_newest_entry(bool linearizable) {
  if (unverified_.empty())
    return load_changes(cursor_, {});
  const auto known = unverified_.front();
  const auto compare = [this, known, linearizable](const packet& page) {
    if (page.rejected && page.rejected->retry) {
      // Retry this check later, and sync now: other shards may be available.
      plan_catch_up(retry_delay);
      return load_changes(cursor_, {});
    }
    if (page.rejected || page.info.first_seq > known.seq) {
      // The user has left or the event has expired, so try the next
      // conversation.
      load_row(known.conv);
      unverified_.erase(unverified_.begin());
    } else if (!page.messages.empty() && page.messages.front().id == known.id) {
      unverified_.clear();
    } else if (!linearizable) { // this replica may just be lagging
      return verify_newest_entry(true);
    } else {
      report_rollback();
      return reload_everything();
    }
    verify_newest_entry(false);
  };
  ask({{"op", "msg.history"},
       {"conv", known.conv},
       {"after", known.seq - 1},
       {"limit", 1},
       {"entries", true},
       {"linearizable", linearizable}},
      compare);
}

void client::report_rollback() {
  watcher_.rolled_back();
  const auto unsent = send_queue_.all();
  for (const auto& reply : unsent)
    if (reply.reply_to != 0 && send_queue_.settle(reply.conv, reply.cid))
      watcher_.not_sent(reply, {.code = "message_not_found"});
}

void client::reload_everything() {
  // Drop the cache, because the server may have reused its sequence numbers.
  registry_.all().clear();
  unverified_.clear();
  marks_owed_.clear();
  has_list_ = has_all_ = false;
  is_reloaded_ = true;
  stop_listing();
  catch_up();
}

void client::end_catch_up(const packet& last_page) {
  is_catching_up_ = false;
  if (!last_page.rejected) {
    has_list_ = true;
    may_lack_events_ = may_lack_events_ && catch_up_at_.has_value();
    touched_.clear();
    go_online();
    serve_list_waiters();
  } else if (state_ == client_state::catching_up) {
    lose("server error: " + last_page.rejected->code); // try another node
  } else if (connected()) {
    plan_catch_up(random_up_to(retry_delay.count()));
  }
}

void client::load_changes(const std::string& cursor, const std::string& after) {
  const auto known = since(after);
  json command{{"op", "sync"}, {"since", known}};
  if (!cursor.empty())
    command["cursor"] = cursor;
  if (!after.empty())
    command["after"] = after;
  ask(command, [this, known, cursor](const packet& page) {
    const auto error = page.rejected ? page.rejected->code : std::string{};
    const bool has_expired = error == "cursor_expired";
    if (has_expired)
      report_rollback();
    if (has_expired || (error == "bad_request" && !cursor.empty()))
      return reload_everything();
    if (page.rejected)
      return end_catch_up(page);
    // Drop the removed conversations first, because a new conversation may
    // reuse a deleted one's ID.
    for (const auto& conv : page.gone)
      drop(conv, {.code = "not_member"});
    for (const auto& row : page.rows) {
      // Our latest seq is higher than the server's, so the server was restored
      // from a backup. Discard the cached conversation.
      const auto before = known.find(row.conv);
      if (before != known.end() && row.head < before->second) {
        report_rollback();
        registry_.drop(row.conv);
      }
      take_row(row);
    }
    if (page.partial)
      plan_catch_up(retry_delay + random_up_to(retry_delay.count()));
    if (!page.next.empty())
      return load_changes(page.cursor, page.next);
    cursor_ = page.cursor;
    end_catch_up(page);
  });
}

void client::load_row(const std::string& conv) {
  if (!connected() || !rows_asked_.insert(conv).second)
    return;
  ask({{"op", "conv.info"}, {"conv", conv}},
      [this, conv](const packet& response) {
        rows_asked_.erase(conv);
        if (!response.rejected)
          take_row(response.info);
        else if (!response.rejected->retry)
          drop(conv, *response.rejected);
        else
          later(retry_delay, [this, conv] { load_row(conv); });
      });
}

void client::load_open_texts(const conversation& conversation) {
  for (const auto& line : conversation.log.lines())
    if (is_open(line))
      load_text(conversation.conv(), line.seq);
}

void client::load_text(const std::string& conv, std::uint64_t seq) {
  if (!connected() || !texts_wanted_.emplace(conv, seq).second)
    return;
  const auto take_text = [this, conv, seq](const packet& page) {
    if (page.rejected && page.rejected->retry)
      later(retry_delay, [this, conv, seq] { load_text(conv, seq); });
    if (auto* still = registry_.at(conv))
      for (const auto& message : page.messages)
        // A finished stream gets its text from `message.closed` instead.
        if (is_open(message))
          still->log.append(seq, 0, message.text);
  };
  // Debounce the request: once a chunk of a streamed message is lost, every
  // later chunk triggers this function.
  later(hole_grace, [this, conv, seq, take_text] {
    texts_wanted_.erase({conv, seq});
    ask({{"op", "msg.get"}, {"conv", conv}, {"seqs", json::array({seq})}},
        take_text);
  });
}

void client::plan_fill(conversation& conversation,
                       std::chrono::milliseconds delay) {
  if (conversation.filling || conversation.log.missing() == 0 || !connected())
    return;
  conversation.filling = true;
  later(delay, [this, conv = conversation.conv()] { fill_hole(conv); });
}

void client::ask_history(const conversation& of, json command,
                         response_handler then) {
  command.update({{"op", "msg.history"},
                  {"conv", of.conv()},
                  {"limit", limits::history_page_max},
                  // Send the latest known seq, because this node may lag behind
                  // the previous one.
                  {"seen", of.log.head()}});
  ask(command, std::move(then));
}

void client::fill_hole(const std::string& conv) {
  auto* conversation = registry_.at(conv);
  if (conversation == nullptr)
    return;
  if (conversation->log.missing() > hole_max) {
    watcher_.problem(std::to_string(conversation->log.missing())
                     + " entries of " + conversation->name()
                     + " were skipped; /history shows them");
    conversation->log = message_log{conversation->log.head()};
  }
  if (conversation->log.missing() == 0) {
    conversation->filling = false;
    return;
  }
  const auto before = conversation->log.seen();
  ask_history(*conversation, {{"after", before}, {"entries", true}},
              [this, conv, before](const packet& page) {
                auto* still = registry_.at(conv);
                if (still == nullptr || !connected())
                  return;
                still->filling = false;
                if (page.rejected && !page.rejected->retry)
                  return load_row(conv); // the user may have been removed
                if (!page.rejected) {
                  take_first_seq(*still, page.info.first_seq);
                  deliver(*still, page.messages);
                }
                plan_fill(*still,
                          still->log.seen() > before ? 0ms : retry_delay);
              });
}

void client::load_older(const std::string& conv,
                        std::function<void(const failure*)> then) {
  auto* conversation = registry_.at(conv);
  if (conversation == nullptr || !conversation->log.has_older())
    return then(nullptr);
  ask_history(*conversation, {{"before", conversation->log.base() + 1}},
              [this, conv, then = std::move(then)](const packet& page) {
                if (page.rejected)
                  return then(&*page.rejected);
                if (auto* still = registry_.at(conv)) {
                  take_first_seq(*still, page.info.first_seq);
                  still->log.prepend(page.info);
                }
                then(nullptr);
              });
}

// -- presence -----------------------------------------------------------------

void client::watch(const conversation& opened) {
  const auto conv = opened.about.kind == "group" ? opened.conv() : "";
  if (!watched_.empty() && watched_ != conv)
    ask({{"op", "presence.unwatch"}, {"conv", watched_}}, [](const packet&) {
      // Ignore errors: the subscription also ends on disconnect.
    });
  watched_ = conv;
  start_watch();
  if (const auto& peer = opened.about.peer;
      !peer.empty() && !registry_.users.contains(peer))
    load_presence({peer});
}

void client::start_watch() {
  if (watched_.empty())
    return;
  ask({{"op", "presence.watch"}, {"conv", watched_}},
      [this](const packet& reply) {
        if (reply.rejected && reply.rejected->retry)
          later(presence_retry, [this] { start_watch(); });
      });
}

/// Loads presence only for recent direct chats, to keep reconnects cheap.
void client::reload_presence() {
  start_watch();
  registry_.users.clear();
  std::vector<std::string> partners;
  for (const auto* known : registry_.sorted())
    if (!known->about.peer.empty() && partners.size() < limits::list_page_max)
      partners.push_back(known->about.peer);
  if (!partners.empty())
    load_presence(partners);
}

void client::load_presence(const std::vector<std::string>& users) {
  ask({{"op", "presence.get"}, {"users", users}, {"unless", "offline"}},
      [this, users](const packet& reply) {
        if (reply.rejected && reply.rejected->retry)
          later(presence_retry, [this, users] { load_presence(users); });
        // Keep existing statuses, which may come from a newer presence event.
        for (const auto& listed : reply.users)
          registry_.users.try_emplace(listed.user, listed.status);
      });
}

/// Handles a batch of presence changes in a group. Ignores large groups, where
/// presence lines would drown out the messages.
void client::take_batch(const packet& packet) {
  const auto* group = registry_.at(packet.content.conv);
  if (group == nullptr
      || group->about.members > limits::small_group_members_max)
    return;
  for (const auto& listed : packet.users) {
    const bool is_new
      = registry_.users.insert_or_assign(listed.user, listed.status).second;
    watcher_.presence_changed(listed.user);
    // Cache only direct-message peers. Other users' presence would go stale
    // when the group subscription ends.
    if (is_new)
      registry_.users.erase(listed.user);
  }
}

// -- outgoing messages --------------------------------------------------------

bool client::send(const std::string& conv, const std::string& text,
                  std::uint64_t reply_to) {
  const auto cid = options_.cid_prefix + '-' + std::to_string(next_cid_++);
  if (!send_queue_.add(
        {.cid = cid, .conv = conv, .text = text, .reply_to = reply_to}))
    return false;
  send_queued();
  return true;
}

void client::send_queued() {
  if (state_ != client_state::online)
    return;
  for (const auto& outgoing : send_queue_.take_turn()) {
    json command{{"op", "msg.send"},
                 {"conv", outgoing.conv},
                 {"cid", outgoing.cid},
                 {"body", {{"text", outgoing.text}}}};
    if (outgoing.reply_to != 0)
      command["reply_to"] = outgoing.reply_to;
    if (const auto id = precondition(outgoing.conv, outgoing.reply_to);
        !id.empty())
      command["reply_to_id"] = id;
    ask(command,
        [this, outgoing](const packet& response) { sent(outgoing, response); });
  }
}

void client::sent(const outgoing_message& outgoing, const packet& response) {
  if (!response.rejected) {
    send_queue_.settle(outgoing.conv, outgoing.cid);
    if (response.checked || response.superseded) { // the stored text may differ
      take_heads({.heads = {{outgoing.conv, response.content.seq}}});
      return send_queued();
    }
    // Add the sent message to the conversation now, using the `seq` in the
    // response, because its `message` event may be lost.
    entry own = response.content;
    own.kind = entry_kind::message;
    own.from = options_.user;
    own.cid = outgoing.cid;
    own.text = outgoing.text;
    own.reply_to = outgoing.reply_to;
    own.has_body = true;
    if (auto* conversation = registry_.at(outgoing.conv);
        conversation != nullptr && own.seq > 0)
      deliver(*conversation, {own});
    return send_queued();
  }
  const auto& why = *response.rejected;
  if (why.code == disconnected)
    return; // the send queue sends it again after the reconnect
  if (!why.retry
      || (why.code == "internal"
          && send_queue_.should_drop_after_error(outgoing.cid))) {
    if (send_queue_.settle(outgoing.conv, outgoing.cid))
      watcher_.not_sent(outgoing, why);
    return send_queued();
  }
  // The message stays marked as in flight until the retry, so that no later
  // message overtakes it.
  const auto ms = why.retry_after_ms == 0 ? resend_ms : why.retry_after_ms;
  later(std::chrono::milliseconds{ms} + random_up_to(ms / 2),
        [this, cid = outgoing.cid] {
          send_queue_.put_back(cid);
          send_queued();
        });
}

} // namespace caucus::cli::chat
