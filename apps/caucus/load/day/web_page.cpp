// Simulates one user's web client in the `day` scenario.
#include "apps/caucus/load/day/web_page.hpp"

#include "support/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace caucus::cli {

namespace {

// These constants mirror the JavaScript SDK and the web client.
constexpr std::uint64_t screen_lines = 50;
constexpr std::size_t small_group_members_max = 100;
constexpr auto delivered_mark_wait = std::chrono::milliseconds{250};
constexpr auto pause_between_marks = std::chrono::seconds{1};
constexpr std::ptrdiff_t touched_chats_max = 4;
constexpr double checkpoint_seconds = 120;
constexpr double sync_soon_seconds = 0.5;
constexpr double name_life_seconds = 600;
constexpr auto settings_life = std::chrono::minutes{1};
constexpr auto gap_fill_delay = std::chrono::milliseconds{250};

std::string conv_field_of(const web_page::chat& shown) {
  return R"(,"conv":")" + shown.room->conv + '"';
}

bool is_large_chat(const web_page::chat& shown) {
  return shown.room->members.size() > small_group_members_max;
}

/// Calls `take` for each object in the first array after `key`.
void for_each_object(std::string_view text, std::string_view key,
                     const auto& take) {
  auto rest = value_after(text, key);
  for (frame_item item; take_item(rest, item);)
    take(item.text);
}

void begin_chat_at(web_page::chat& shown, std::uint64_t seq) {
  if (!std::exchange(shown.is_known, true))
    shown.base = shown.seen = seq;
}

/// Records the conversation event with this seq. Returns whether it is new.
bool take_seq(web_page::chat& shown, std::uint64_t seq) {
  if (seq <= shown.seen || !shown.held.insert(seq).second)
    return false;
  while (shown.held.erase(shown.seen + 1) > 0)
    ++shown.seen;
  shown.head = std::max(shown.head, seq);
  return true;
}

/// Records the seqs of the edits that a history page covers but does not list.
void take_page_range(web_page::chat& shown, std::string_view page) {
  const auto last = number_after(page, R"("to_seq")");
  for (auto seq = number_after(page, R"("from_seq")"); seq <= last; ++seq)
    take_seq(shown, seq);
}

} // namespace

web_page::web_page(load_context& run, client& connection, company& firm,
                   std::size_t user)
  : run_(run), connection_(connection), firm_(firm), me_(user),
    random_(std::random_device{}()) {
  for (auto& room : firm.rooms)
    if (std::ranges::binary_search(room.members, user))
      chats_.push_back({.room = &room});
  for (const auto& each : chats_)
    if (each.room->is_direct())
      partners_.set(each.room->members[each.room->members[0] == me_ ? 1 : 0]);
  // Stagger the cache expiry, because real clients do not start together.
  names_expire_
    = loop::clock::now()
      + span_of(name_life_seconds * static_cast<double>(firm.size - user)
                / static_cast<double>(firm.size));
}

bool web_page::is_idle() const {
  std::size_t marks = 0;
  for (const auto& each : chats_)
    marks += each.delivered.in_flight + each.read.in_flight;
  return is_online_ && connection_.pending() == marks;
}

bool web_page::is_settled() const {
  return is_online_ && connection_.pending() == 0 && count_missing() == 0
         && std::ranges::none_of(chats_, [](const chat& each) {
              return each.delivered.is_owed || each.read.is_owed;
            });
}

std::uint64_t web_page::count_missing() const {
  std::uint64_t missing = 0;
  for (const auto& each : chats_)
    missing += each.room->acked - std::min(each.room->acked, each.seen);
  return missing;
}

void web_page::ask(std::string_view op, const std::string& fields,
                   reader then) {
  connection_.ask(op, fields,
                  [this, asked = loop::clock::now(),
                   then = std::move(then)](const frame_item& response) {
                    if (response.type == frame_item::kind::failure)
                      return run_.count_error(response);
                    if (run_.measures(asked))
                      run_.report.errand.record_span(loop::clock::now()
                                                     - asked);
                    if (then)
                      then(response.text);
                    draw();
                  });
}

web_page::chat* web_page::find_chat(std::string_view object) {
  const auto conv = string_after(object, R"("conv")");
  for (auto& each : chats_)
    if (each.room->conv == conv)
      return &each;
  return nullptr;
}

// -- user actions -------------------------------------------------------------

void web_page::connect() {
  connection_.open(run_.loop);
}

void web_page::disconnect() {
  connection_.cut();
  is_online_ = is_catching_up_ = false;
  names_.end_request();
  presence_.end_request();
  for (auto& each : chats_) {
    each.is_loading = each.is_filling = false;
    each.has_members &= each.members.any();
    for (auto* mark : {&each.delivered, &each.read})
      mark->is_owed |= std::exchange(mark->in_flight, 0) > 0;
  }
}

void web_page::close() {
  disconnect();
  cursor_.clear();
  newest_id_ = 0;
  settings_expire_ = {};
  names_ = {};
  presence_ = {};
  has_contacts_ = was_watched_ = false;
  for (auto& each : chats_)
    each = {.room = each.room};
}

void web_page::open(std::size_t index) {
  const auto* before = std::exchange(current_, &chats_.at(index));
  if (before == current_ || !is_online_)
    return;
  was_watched_ = false;
  const bool was_group = before && !before->room->is_direct();
  const bool moves = was_group && !current_->room->is_direct();
  if (was_group && !moves)
    ask("presence.unwatch", conv_field_of(*before));
  watch_current(moves ? R"(,"replaces":")" + before->room->conv + '"' : "");
  load_contacts();
  draw();
}

void web_page::look(bool is_looking) {
  if (std::exchange(is_looking_, is_looking) != is_looking)
    ask("session.set", fmt::format(R"(,"active":{})", is_looking));
}

void web_page::type() {
  connection_.tell("typing", conv_field_of(*current_) + R"(,"on":true)");
}

void web_page::send(const std::string& text, loop::clock::time_point due) {
  auto& shown = *current_;
  // The idempotency key (`cid`) carries the scheduled send time, for measuring
  // delivery latency.
  connection_.ask(
    "msg.send",
    fmt::format(R"({},"cid":"{}","body":{{"text":"{}"}})", conv_field_of(shown),
                due.time_since_epoch().count(), text),
    [this, &shown, due](const frame_item& response) {
      if (response.type == frame_item::kind::failure)
        return run_.count_error(response);
      run_.count_ack(due, loop::clock::now(), shown.room->online - 1);
      const auto seq = number_after(response.text, R"("seq")");
      shown.room->acked = std::max(shown.room->acked, seq);
      sent_chat_ = &shown;
      sent_seq_ = seq;
      sent_id_ = string_after(response.text, R"("id")");
      note_newest(shown, response.text);
      take_entry(shown, seq, me_);
      confirm(shown);
    });
}

void web_page::edit(const std::string& text) {
  if (!is_online_ || !sent_chat_)
    return;
  ask("msg.edit",
      fmt::format(R"({},"seq":{},"id":"{}","cid":"e{}","body":{{"text":"{}"}})",
                  conv_field_of(*sent_chat_), sent_seq_, sent_id_, random_(),
                  text),
      [room = sent_chat_->room](std::string_view response) {
        room->acked = std::max(room->acked, number_after(response, R"("seq")"));
      });
}

void web_page::scroll() {
  load_older(*current_, screen_lines);
}

void web_page::search(const std::string& word) {
  ask("msg.search", R"(,"text":")" + word + '"');
}

void web_page::skip_wait() {
  if (sync_due_ != loop::clock::time_point::max())
    catch_up();
}

// -- simulated SDK behaviour --------------------------------------------------

void web_page::on_open() {
  const auto fields = fmt::format(
    R"(,"token":"{}","device":"","agent":"caucus load","active":{})",
    run_.accounts[connection_.number].token, is_looking_);
  ask("hello", fields, [this](std::string_view) {
    if (cursor_.empty())
      names_since_ = loop::clock::now();
    verify_newest();
    catch_up();
  });
}

void web_page::note_newest(const chat& shown, std::string_view message) {
  const std::uint64_t id = leading_number(string_after(message, R"("id")"));
  if (id > newest_id_) {
    newest_id_ = id;
    newest_seq_ = number_after(message, R"("seq")");
    newest_chat_ = &shown;
  }
}

/// Refetches the newest known message, as the real client does to detect server
/// data loss.
void web_page::verify_newest() {
  if (!cursor_.empty() && newest_chat_)
    ask("msg.history",
        fmt::format(R"({},"after":{},"limit":1,"entries":true)",
                    conv_field_of(*newest_chat_), newest_seq_ - 1));
}

void web_page::on_event(const frame_item& event) {
  const auto name = string_after(event.text, R"("ev")");
  if (name == "presence")
    return presence_.take(firm_, event.text);
  if (name == "presence.batch")
    return take_presence(event.text);
  if (name == "heads" || name == "resync")
    return take_gap(event.text);
  if (name == "error")
    return run_.count_error(event);
  auto* const shown = name == "typing" ? nullptr : find_chat(event.text);
  if (!shown)
    return;
  touch(*shown);
  if (name == "message") {
    take_message(*shown, event.text, true);
    confirm(*shown);
    draw();
  } else if (name == "message.edited") {
    note_newest(*shown, event.text);
    take_edit(*shown, number_after(event.text, R"("seq")"));
  } else if (name == "conv.added" && !shown->is_known) {
    load_row(*shown);
  }
}

/// Resyncs after the node reports that it dropped events. The real web client
/// spreads this work over time.
void web_page::take_gap(std::string_view event) {
  ++run_.report.totals.heads;
  plan_sync(0,
            std::max(sync_soon_seconds,
                     static_cast<double>(number_after(event, R"("within_ms")"))
                       / 1000));
  names_.mark_unverified(~user_set{});
  if (is_online_)
    on_ready();
}

void web_page::touch(chat& shown) {
  if (!cursor_.empty() && !std::exchange(shown.is_touched, true)
      && std::ranges::count_if(chats_, &chat::is_touched)
           == touched_chats_max + 1)
    plan_sync(checkpoint_seconds, 2 * checkpoint_seconds);
}

/// Schedules a `sync`, unless one is already scheduled earlier.
void web_page::plan_sync(double min_seconds, double max_seconds) {
  const auto due = loop::clock::now()
                   + span_of(std::uniform_real_distribution<>{
                     min_seconds, max_seconds}(random_));
  sync_due_ = std::min(sync_due_, due);
  if (!run_.options.scripted)
    run_.loop.at(due, [this, due] {
      // Skip periodic syncs after the run, or the clients would never go idle.
      if (is_online_ && sync_due_ == due
          && (due < run_.to || count_missing() > 0))
        catch_up();
    });
}

void web_page::catch_up() {
  if (std::exchange(is_catching_up_, true))
    return;
  sync_due_ = loop::clock::time_point::max();
  if (cursor_.empty())
    return ask("conv.list", R"(,"order":"recent","limit":100)",
               [this](std::string_view page) {
                 take_changes(page);
                 end_catch_up();
               });
  std::vector<std::string> heads;
  for (auto& each : chats_)
    if (std::exchange(each.is_touched, false))
      heads.push_back(fmt::format(R"("{}":{})", each.room->conv, each.seen));
  sync(heads.empty() ? ""
                     : fmt::format(R"(,"since":{{{}}})", fmt::join(heads, ",")),
       "");
}

void web_page::sync(const std::string& since, std::string_view after) {
  auto fields = fmt::format(R"(,"cursor":"{}"{})", cursor_, since);
  if (!after.empty())
    fields += fmt::format(R"(,"after":"{}")", after);
  ask("sync", fields, [this, since](std::string_view page) {
    take_changes(page);
    if (const auto next = string_after(page, R"("next")"); !next.empty())
      sync(since, next);
    else
      end_catch_up();
  });
}

void web_page::take_changes(std::string_view page) {
  for_each_object(page, R"("conversations")",
                  [this](std::string_view row) { take_row(row); });
  cursor_ = string_after(page, R"("cursor")");
  if (value_after(page, R"("partial")").starts_with("true"))
    ++run_.report.totals.errors["partial"];
}

void web_page::end_catch_up() {
  is_catching_up_ = false;
  if (!std::exchange(is_online_, true))
    on_ready();
  if (sync_due_ <= loop::clock::now())
    catch_up();
}

void web_page::load_row(const chat& shown) {
  ask("conv.info", conv_field_of(shown),
      [this](std::string_view row) { take_row(row); });
}

void web_page::take_row(std::string_view row) {
  auto* const found = find_chat(row);
  if (!found)
    return;
  auto& shown = *found;
  const auto head = number_after(row, R"("head")");
  const auto read = number_after(row, R"("read")");
  const auto delivered = number_after(row, R"("delivered")");
  if (!shown.is_known)
    shown.unread = number_after(row, R"("unread")");
  begin_chat_at(shown, head);
  if (value_after(row, R"("marks_changed")").starts_with("true"))
    shown.has_members = false;
  shown.may_have_pins |= !value_after(row, R"("has_pins")").empty();
  shown.head = std::max(shown.head, head);
  shown.read.seq = std::max(shown.read.seq, read);
  shown.delivered.seq = std::max({shown.delivered.seq, delivered, read});
  // Do not count the time spent offline as delivery latency.
  for_each_object(row, R"("messages")", [&](std::string_view message) {
    take_message(shown, message, is_online_);
  });
  take_page_range(shown, row);
  const auto last = value_after(row, R"("last")");
  note_newest(shown, last);
  if (const auto seq = number_after(last, R"("seq")"); seq > shown.last) {
    shown.last = seq;
    shown.last_author = firm_.index_of_user(string_after(last, R"("from")"));
  }
  confirm(shown);
}

void web_page::take_message(chat& shown, std::string_view message,
                            bool is_timed) {
  const auto seq = number_after(message, R"("seq")");
  const auto author = firm_.index_of_user(string_after(message, R"("from")"));
  if (is_timed && author != me_ && seq > shown.seen
      && !shown.held.contains(seq)) {
    const loop::clock::duration due{static_cast<loop::clock::rep>(
      leading_number(string_after(message, R"("cid")")))};
    run_.count_delivery(loop::clock::time_point{due}, loop::clock::now());
    if (&shown != current_ || !is_looking_)
      alert();
  }
  if (!value_after(message, R"("author")").empty()
      && names_.take_author(author))
    shown.hinted.set(author);
  note_newest(shown, message);
  take_entry(shown, seq, author);
}

void web_page::take_entry(chat& shown, std::uint64_t seq, std::size_t author) {
  if (!shown.is_known)
    load_row(shown);
  begin_chat_at(shown, seq - 1);
  if (!take_seq(shown, seq))
    return;
  shown.authors.set(author);
  if (seq > shown.last) {
    shown.last = seq;
    shown.last_author = author;
  }
  // As on the server, sending a message marks it as read if the sender had read
  // everything before it.
  if (author == me_ && seq == shown.read.seq + 1)
    shown.read.seq = seq;
  else if (author != me_ && seq > shown.read.seq)
    ++shown.unread;
}

void web_page::take_edit(chat& shown, std::uint64_t seq) {
  if (!shown.is_known)
    load_row(shown);
  begin_chat_at(shown, seq - 1);
  take_seq(shown, seq);
  fill_hole(shown);
}

void web_page::fill_hole(chat& shown) {
  if (shown.seen >= shown.head || std::exchange(shown.is_filling, true))
    return;
  run_.loop.at(loop::clock::now() + gap_fill_delay, [this, &shown] {
    shown.is_filling = is_online_ && shown.seen < shown.head;
    if (!shown.is_filling)
      return;
    ask("msg.history",
        fmt::format(R"({},"after":{},"limit":100,"seen":{})",
                    conv_field_of(shown), shown.seen, shown.head),
        [this, &shown](std::string_view page) {
          shown.is_filling = false;
          for_each_object(page, R"("messages")", [&](std::string_view message) {
            take_message(shown, message, true);
          });
          take_page_range(shown, page);
          confirm(shown);
        });
  });
}

/// Handles new messages: fills any gap before them and sends a delivery
/// receipt.
void web_page::confirm(chat& shown) {
  fill_hole(shown);
  if (shown.last_author != me_ && shown.last > shown.delivered.seq
      && !is_large_chat(shown))
    schedule_receipt(shown, shown.delivered);
}

/// Schedules a read or delivery receipt for the newest message.
void web_page::schedule_receipt(chat& shown, own_mark& mark) {
  mark.seq = shown.last;
  if (std::exchange(mark.is_owed, true))
    return;
  if (const auto now = loop::clock::now();
      &mark == &shown.delivered && mark.paused_until <= now)
    mark.paused_until = now + delivered_mark_wait;
  send_mark(shown, mark);
}

void web_page::send_mark(chat& shown, own_mark& mark) {
  if (!mark.is_owed || !is_online_)
    return;
  const auto now = loop::clock::now();
  if (now < mark.paused_until)
    return run_.loop.at(mark.paused_until,
                        [this, &shown, &mark] { send_mark(shown, mark); });
  mark.is_owed = false;
  const auto is_read = &mark == &shown.read;
  if (!is_read && mark.seq <= shown.read.seq)
    return;
  mark.paused_until = now + pause_between_marks;
  ++mark.in_flight;
  // Receipts are left out of the latency figures, because the node delays them
  // deliberately.
  connection_.ask(is_read ? "mark.read" : "mark.delivered",
                  fmt::format(R"({},"seq":{})", conv_field_of(shown), mark.seq),
                  [this, &shown, &mark](const frame_item& response) {
                    --mark.in_flight;
                    if (response.type == frame_item::kind::failure)
                      run_.count_error(response);
                    touch(shown);
                  });
}

// -- simulated web client behaviour -------------------------------------------

void web_page::on_ready() {
  presence_.mark_unverified(~user_set{});
  ask("block.list", R"(,"limit":1000)");
  load_contacts();
  watch_current();
  for (auto& each : chats_) {
    send_mark(each, each.read);
    send_mark(each, each.delivered);
    fill_hole(each);
  }
}

/// The header of a direct conversation shows whether the peer is a contact.
void web_page::load_contacts() {
  if (current_ && current_->room->is_direct()
      && !std::exchange(has_contacts_, true))
    ask("contact.list", R"(,"limit":1000)");
}

void web_page::alert() {
  const auto now = loop::clock::now();
  if (now < settings_expire_)
    return;
  settings_expire_ = run_.options.scripted ? loop::clock::time_point::max()
                                           : now + settings_life;
  ask("notifications.get", "");
}

void web_page::watch_current(const std::string& fields) {
  is_watching_ = false;
  if (!current_ || current_->room->is_direct())
    return;
  ask("presence.watch", conv_field_of(*current_) + fields,
      [this, shown = current_](std::string_view response) {
        if (shown != current_)
          return;
        is_watching_ = true;
        const auto others = (~partners_).reset(me_);
        presence_.mark_unverified(shown->members & others);
        if (std::exchange(was_watched_, true))
          return;
        names_.mark_unverified(std::exchange(shown->hinted, {}) & others);
        const std::chrono::milliseconds unchanged{
          number_after(response, R"("profiles_unchanged_ms")")};
        if (const auto now = loop::clock::now();
            names_since_ <= now - unchanged) {
          names_.mark_unverified(others);
          names_since_ = now;
        }
      });
}

/// Fetches the data that rendering the current view would need.
void web_page::draw() {
  if (!is_online_)
    return;
  if (const auto now = loop::clock::now(); now >= names_expire_) {
    names_.mark_unverified(~user_set{});
    names_expire_ = now + span_of(name_life_seconds);
  }
  if (current_ && current_->is_known)
    prepare(*current_);
  auto sidebar = partners_;
  for (const auto& each : chats_)
    if (each.last > 0)
      sidebar.set(each.last_author);
  names_.want(sidebar.set(me_));
  presence_.want(partners_, false);
  load_users();
}

void web_page::prepare(chat& shown) {
  if (shown.may_have_pins && !std::exchange(shown.has_pins, true))
    ask("conv.pins",
        fmt::format(R"({},"seen":{})", conv_field_of(shown), shown.head));
  if (shown.base > 0 && shown.seen - shown.base < screen_lines) {
    load_older(shown,
               std::clamp(shown.unread + 10, screen_lines, 2 * screen_lines));
  } else if (shown.unread > 0 && is_looking_) {
    shown.unread = 0;
    schedule_receipt(shown, shown.read);
  }
  if (!std::exchange(shown.has_members, true))
    load_members(shown);
  names_.want(shown.authors);
  if (is_watching_ || shown.room->is_direct())
    presence_.want(user_set{shown.members}.reset(me_), shown.room->is_direct());
}

void web_page::load_older(chat& shown, std::uint64_t limit) {
  if (shown.base == 0 || std::exchange(shown.is_loading, true))
    return;
  ask("msg.history",
      fmt::format(R"({},"before":{},"limit":{},"seen":{})",
                  conv_field_of(shown), shown.base + 1, limit, shown.head),
      [this, &shown](std::string_view page) {
        shown.is_loading = false;
        shown.base = number_after(page, R"("from_seq")") - 1;
        for_each_object(page, R"("messages")", [&](std::string_view line) {
          shown.authors.set(
            firm_.index_of_user(string_after(line, R"("from")")));
        });
      });
}

void web_page::load_members(chat& shown) {
  ask("conv.members", conv_field_of(shown) + R"(,"limit":100)",
      [this, &shown](std::string_view page) {
        for_each_object(page, R"("members")", [&](std::string_view row) {
          shown.members.set(
            firm_.index_of_user(string_after(row, R"("user")")));
          presence_.take(firm_, row);
        });
        names_.want(shown.members);
      });
}

void web_page::load_users() {
  const bool awaits_members
    = current_ && current_->has_members && current_->members.none();
  if (const auto fields = awaits_members ? "" : names_.begin_request(firm_);
      !fields.empty())
    ask("profile.get", fields,
        [this](std::string_view) { names_.end_request(); });
  if (const auto fields = presence_.begin_request(firm_); !fields.empty())
    ask("presence.get", fields, [this](std::string_view response) {
      presence_.end_request();
      take_presence(response);
    });
}

void web_page::take_presence(std::string_view object) {
  for_each_object(object, R"("presence")",
                  [this](std::string_view row) { presence_.take(firm_, row); });
}

} // namespace caucus::cli
