// One person's page in the scenario `day`.
#include "apps/caucus/load/day/web_page.hpp"

#include "support/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace caucus::cli {

namespace {

// The constants of the JavaScript client and the page.
constexpr std::uint64_t screen_lines = 50;
constexpr std::size_t names_batch_max = 100;
constexpr std::size_t unwatched_members_max = 100;
constexpr auto hole_patience = std::chrono::milliseconds{250};

std::string conv_field_of(const web_page::chat& shown) {
  return R"(,"conv":")" + shown.room->conv + '"';
}

bool needs_watch(const web_page::chat& shown) {
  return shown.room->members.size() > unwatched_members_max;
}

/// Calls `take` with each object of the first list behind `key`.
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

} // namespace

web_page::web_page(load_context& run, client& session, company& firm,
                   std::size_t person)
  : run_(run), session_(session), firm_(firm), me_(person) {
  for (auto& room : firm.rooms)
    if (std::ranges::binary_search(room.members, person))
      chats_.push_back({.room = &room});
}

bool web_page::is_idle() const {
  return is_online_ && session_.unanswered() == 0;
}

std::uint64_t web_page::count_missing() const {
  std::uint64_t missing = 0;
  for (const auto& each : chats_)
    missing += each.room->acked - std::min(each.room->acked, each.seen);
  return missing;
}

void web_page::ask(std::string_view op, const std::string& fields,
                   reader then) {
  session_.ask(op, fields,
               [this, asked = loop::clock::now(),
                then = std::move(then)](const frame_item& answer) {
                 if (answer.type == frame_item::kind::failure)
                   return run_.count_error(answer);
                 if (run_.measures(asked))
                   run_.report.errand.record_span(loop::clock::now() - asked);
                 if (then)
                   then(answer.text);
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

// -- what the person does -----------------------------------------------------

void web_page::connect() {
  session_.open(run_.loop);
}

void web_page::disconnect() {
  session_.cut();
  is_online_ = is_loading_names_ = false;
  for (auto& each : chats_)
    each.is_loading = each.is_filling = false;
}

void web_page::close() {
  disconnect();
  resumes_ = false;
  for (auto& each : chats_)
    each = {.room = each.room};
}

void web_page::open(std::size_t index) {
  const auto* before = std::exchange(current_, &chats_.at(index));
  if (before == current_ || !is_online_)
    return;
  if (before && needs_watch(*before))
    ask("presence.unwatch", conv_field_of(*before));
  enter_current();
  draw();
}

void web_page::type() {
  session_.tell("typing", conv_field_of(*current_) + R"(,"on":true)");
}

void web_page::send(const std::string& text, loop::clock::time_point due) {
  auto& shown = *current_;
  session_.tell("typing", conv_field_of(shown) + R"(,"on":false)");
  // The `cid` tells the receivers when the message was due.
  session_.ask(
    "msg.send",
    fmt::format(R"({},"cid":"{}","body":{{"text":"{}"}})", conv_field_of(shown),
                due.time_since_epoch().count(), text),
    [this, &shown, due](const frame_item& answer) {
      if (answer.type == frame_item::kind::failure)
        return run_.count_error(answer);
      run_.count_ack(due, loop::clock::now(), shown.room->members.size() - 1);
      const auto seq = number_after(answer.text, R"("seq")");
      shown.room->acked = std::max(shown.room->acked, seq);
      take_entry(shown, seq, me_);
      confirm(shown);
    });
}

void web_page::scroll() {
  load_older(*current_, screen_lines);
}

void web_page::search(const std::string& word) {
  ask("msg.search", R"(,"text":")" + word + '"');
}

// -- the client ---------------------------------------------------------------

void web_page::on_open() {
  const auto fields
    = fmt::format(R"(,"token":"{}","device":"load","agent":"caucus load")",
                  run_.accounts[session_.number].token);
  if (resumes_)
    ask("hello", fields + since_field());
  else
    ask("hello", fields, [this](std::string_view) { load_list(); });
}

void web_page::on_event(const frame_item& event) {
  const auto name = string_after(event.text, R"("ev")");
  if (name == "message") {
    if (auto* shown = find_chat(event.text)) {
      take_message(*shown, event.text, true);
      confirm(*shown);
      draw();
    }
  } else if (name == "sync") {
    take_sync(event.text);
  } else if (name == "resync") {
    sync("");
  } else if (name == "heads") {
    ++run_.report.totals.heads;
    for (auto& each : chats_) {
      each.head = std::max(
        each.head, number_after(event.text, '"' + each.room->conv + '"'));
      fill_hole(each);
    }
  } else if (name == "conv.added") {
    if (const auto* shown = find_chat(event.text); shown && !shown->is_known)
      load_row(*shown);
  } else if (name == "error") {
    run_.count_error(event);
  }
}

std::string web_page::since_field() const {
  std::vector<std::string> heads;
  for (const auto& each : chats_)
    heads.push_back(fmt::format(R"("{}":{})", each.room->conv, each.seen));
  return fmt::format(R"(,"since":{{{}}})", fmt::join(heads, ","));
}

void web_page::sync(std::string_view after) {
  auto fields = since_field();
  if (!after.empty())
    fields += fmt::format(R"(,"after":"{}")", after);
  ask("sync", fields, [this](std::string_view page) { take_sync(page); });
}

void web_page::take_sync(std::string_view page) {
  for_each_object(page, R"("conversations")",
                  [this](std::string_view row) { take_row(row); });
  if (const auto next = string_after(page, R"("next")"); !next.empty())
    return sync(next);
  on_ready();
  load_list(); // for the marks
}

void web_page::load_list() {
  ask("conv.list", R"(,"limit":100)", [this](std::string_view page) {
    for_each_object(page, R"("conversations")",
                    [this](std::string_view row) { take_row(row); });
    on_ready();
  });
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
  if (shown.read > read)
    tell_mark("mark.read", shown, shown.read);
  if (shown.delivered > std::max(shown.read, delivered))
    tell_mark("mark.delivered", shown, shown.delivered);
  shown.head = std::max(shown.head, head);
  shown.read = std::max(shown.read, read);
  shown.delivered = std::max({shown.delivered, delivered, read});
  // The time that a person was away is not the node's delay.
  for_each_object(row, R"("messages")", [&](std::string_view message) {
    take_message(shown, message, is_online_);
  });
  const auto last = value_after(row, R"("last")");
  if (const auto seq = number_after(last, R"("seq")"); seq > shown.last) {
    shown.last = seq;
    shown.last_author = firm_.person_of(string_after(last, R"("from")"));
  }
  confirm(shown);
}

void web_page::take_message(chat& shown, std::string_view message,
                            bool is_timed) {
  const auto seq = number_after(message, R"("seq")");
  const auto author = firm_.person_of(string_after(message, R"("from")"));
  if (is_timed && author != me_ && seq > shown.seen
      && !shown.held.contains(seq)) {
    const loop::clock::duration due{static_cast<loop::clock::rep>(
      leading_number(string_after(message, R"("cid")")))};
    run_.count_delivery(loop::clock::time_point{due}, loop::clock::now());
  }
  take_entry(shown, seq, author);
}

void web_page::take_entry(chat& shown, std::uint64_t seq, std::size_t author) {
  if (!shown.is_known)
    load_row(shown);
  begin_chat_at(shown, seq - 1);
  if (seq <= shown.seen || !shown.held.insert(seq).second)
    return;
  while (shown.held.erase(shown.seen + 1) > 0)
    ++shown.seen;
  shown.head = std::max(shown.head, seq);
  shown.authors.set(author);
  if (seq > shown.last) {
    shown.last = seq;
    shown.last_author = author;
  }
  if (author == me_) { // a sender has read everything before the message
    shown.read = std::max(shown.read, seq);
    shown.unread = 0;
  } else if (seq > shown.read) {
    ++shown.unread;
  }
}

void web_page::fill_hole(chat& shown) {
  if (shown.seen >= shown.head || std::exchange(shown.is_filling, true))
    return;
  run_.loop.at(loop::clock::now() + hole_patience, [this, &shown] {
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
          confirm(shown);
        });
  });
}

/// Acts on new entries: loads those before them, and says that they arrived.
void web_page::confirm(chat& shown) {
  fill_hole(shown);
  if (shown.last_author == me_ || shown.last <= shown.delivered)
    return;
  shown.delivered = shown.last;
  tell_mark("mark.delivered", shown, shown.last);
}

void web_page::tell_mark(std::string_view op, const chat& shown,
                         std::uint64_t seq) {
  session_.tell(op, fmt::format(R"({},"seq":{})", conv_field_of(shown), seq));
}

// -- the page -----------------------------------------------------------------

void web_page::on_ready() {
  if (std::exchange(is_online_, true))
    return;
  resumes_ = true;
  named_.reset();
  for (auto& each : chats_) {
    each.has_members = false;
    if (each.has_rights)
      ask("conv.info", conv_field_of(each));
    fill_hole(each);
  }
  ask("block.list", R"(,"limit":100)");
  ask("contact.list", R"(,"limit":100)");
  if (current_)
    enter_current();
  draw();
}

void web_page::enter_current() {
  auto& shown = *current_;
  ask("conv.pins",
      fmt::format(R"({},"seen":{})", conv_field_of(shown), shown.head));
  if (needs_watch(shown))
    ask("presence.watch", conv_field_of(shown),
        [this, &shown](std::string_view) {
          named_.reset();
          shown.has_members = false;
        });
}

/// Asks for everything that the screen lacks.
void web_page::draw() {
  if (!is_online_)
    return;
  if (current_ && current_->is_known)
    prepare(*current_);
  wanted_.set(me_);
  for (const auto& each : chats_)
    if (each.room->is_direct())
      wanted_.set(each.room->members[0]).set(each.room->members[1]);
    else if (each.last > 0)
      wanted_.set(each.last_author);
  load_names();
}

void web_page::prepare(chat& shown) {
  if (shown.base > 0 && shown.seen - shown.base < screen_lines) {
    load_older(shown,
               std::clamp(shown.unread + 10, screen_lines, 2 * screen_lines));
  } else if (shown.unread > 0) {
    shown.unread = 0;
    shown.read = shown.last;
    tell_mark("mark.read", shown, shown.last);
  }
  if (!std::exchange(shown.has_members, true))
    ask("conv.members", conv_field_of(shown) + R"(,"limit":100)",
        [this](std::string_view page) {
          for_each_object(page, R"("members")", [this](std::string_view row) {
            wanted_.set(firm_.person_of(string_after(row, R"("user")")));
          });
        });
  if (!std::exchange(shown.has_rights, true))
    ask("conv.info", conv_field_of(shown));
  wanted_ |= shown.authors;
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
          shown.authors.set(firm_.person_of(string_after(line, R"("from")")));
        });
      });
}

void web_page::load_names() {
  wanted_ &= ~named_;
  wanted_.reset(firm_.size);
  if (wanted_.none() || std::exchange(is_loading_names_, true))
    return;
  std::vector<std::string> users;
  for (std::size_t i = 0; i < firm_.size && users.size() < names_batch_max; ++i)
    if (wanted_[i]) {
      users.push_back(firm_.user_of(i));
      named_.set(i);
    }
  ask("profile.get",
      fmt::format(R"(,"users":["{}"])", fmt::join(users, R"(",")")),
      [this](std::string_view) { is_loading_names_ = false; });
}

} // namespace caucus::cli
