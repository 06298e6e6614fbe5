// Runs the lines that the user enters.
#include "apps/caucus/chat/presenter.hpp"

#include "apps/caucus/chat/safe_text.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>
#include <utility>

namespace caucus::cli::chat {

namespace {

/// How many lines a conversation shows when it is opened.
constexpr std::size_t opening_lines = 20;
/// Input piped to stdin pauses while this many messages wait to be sent.
constexpr std::size_t unsent_pause = 200;
/// The typing event is repeated at this interval, because indicators expire.
constexpr std::chrono::seconds typing_again{4};

/// Maps an input line to a protocol command. Null if it is handled locally.
json command_of(const line_command& line) {
  const auto& [action, number, text, words] = line;
  switch (action) {
    case verb::edit:
      return {{"op", "msg.edit"}, {"seq", number}, {"body", {{"text", text}}}};
    case verb::erase: return {{"op", "msg.delete"}, {"seq", number}};
    case verb::stop:
      return {{"op", "msg.close"}, {"seq", number}, {"status", "cancelled"}};
    case verb::react:
    case verb::unreact:
      return {{"op", "msg.react"},
              {"seq", number},
              {"reaction", text},
              {"on", action == verb::react}};
    case verb::pin:
    case verb::unpin:
      return {{"op", "msg.pin"}, {"seq", number}, {"on", action == verb::pin}};
    case verb::direct:
      return {{"op", "conv.create"}, {"kind", "direct"}, {"members", words}};
    case verb::group:
      return {{"op", "conv.create"},
              {"kind", "group"},
              {"title", text},
              {"members", words}};
    case verb::join: return {{"op", "conv.join"}, {"conv", text}};
    case verb::add: return {{"op", "conv.add"}, {"members", words}};
    case verb::remove: return {{"op", "conv.remove"}, {"members", words}};
    case verb::leave: return {{"op", "conv.leave"}};
    case verb::title: return {{"op", "conv.update"}, {"title", text}};
    case verb::access: return {{"op", "conv.update"}, {"open", text == "open"}};
    case verb::role:
      return {{"op", "conv.update"}, {"members", words}, {"role", text}};
    case verb::status: return {{"op", "presence.set"}, {"status", text}};
    default: return nullptr;
  }
}

} // namespace

presenter::presenter(client_options options, client_port& port, view& shown)
  : view_(shown), client_(std::move(options), port, *this) {}

conversation* presenter::current() {
  return client_.registry().at(current_);
}

// -- user actions -------------------------------------------------------------

bool presenter::takes(std::string_view line) const {
  const auto action = read_line(typed_text(line)).action;
  if (action == verb::quit || action == verb::help)
    return true;
  if (in_flight_ > 0 || awaits_list()
      || client_.unsent().size() >= unsent_pause)
    return false;
  // A message is accepted even while offline, because the send queue holds it.
  if (action == verb::send && !current_.empty())
    return true;
  return client_.state() == client_state::online && idle();
}

bool presenter::idle() const {
  return in_flight_ == 0 && !awaits_list() && client_.unsent().empty()
         && details_.idle();
}

void presenter::take_line(std::string_view line) {
  types_ = false; // sending a message implicitly ends the typing indicator
  run(read_line(typed_text(line)));
}

void presenter::take_script_line(std::string_view line) {
  const auto text = typed_text(line);
  if (may_open_conversation(text))
    current_.clear();
  if (const auto command = read_line(text); command.action == verb::open)
    open_named(command.text, /*may_be_prefix=*/false);
  else
    run(command);
}

void presenter::run(const line_command& line) {
  switch (line.action) {
    case verb::nothing: return;
    case verb::wrong: return fail(line.text);
    case verb::help:
      for (const auto& help : help_lines())
        view_.notice(help);
      return;
    case verb::quit: quits_ = true; return;
    case verb::list:
      if (line.text.empty())
        return list(limits::list_page_max);
      return load_all([this] { list(client_.registry().all().size()); });
    case verb::open: return open_named(line.text, /*may_be_prefix=*/true);
    case verb::direct:
    case verb::group:
      return ask(command_of(line),
                 [this](const packet& done) { open_new(done.content.conv); });
    case verb::join:
      return ask(command_of(line),
                 [this, conv = line.text](const packet&) { open_new(conv); });
    case verb::status:
      return ask(command_of(line), [this, status = line.text](const packet&) {
        view_.notice("you are " + status);
      });
    default: break;
  }
  if (auto* conversation = current())
    return run_here(line, *conversation);
  fail("no conversation is open: /list, /open NAME, /dm USER, "
       "/new group TITLE USER...");
}

/// Runs an input line that applies to the open conversation.
void presenter::run_here(const line_command& line, conversation& conversation) {
  auto command = command_of(line);
  const bool has_target = command.contains("seq");
  if (shows_stale_seqs_ && (has_target || line.action == verb::reply))
    return fail(
      "message numbers may have changed: /open the conversation again");
  // Until it has caught up, the client cannot rule out that the server was
  // restored and has reused message numbers.
  if (has_target && client_.state() == client_state::catching_up)
    return fail("still connecting: try again in a moment");
  switch (line.action) {
    case verb::send:
    case verb::reply:
      if (client_.send(conversation.conv(), line.text, line.number))
        return;
      return fail("not sent: the send queue is full, try again later");
    case verb::history:
      return show_older(line.number == 0 ? opening_lines : line.number);
    case verb::who: return show_members(conversation);
    case verb::pins: return show_pins(conversation);
    default: break;
  }
  command["conv"] = conversation.conv();
  const auto id = client_.precondition(conversation.conv(), line.number);
  if (has_target && !id.empty())
    command["id"] = id;
  ask(command);
}

void presenter::ask(const json& command,
                    std::function<void(const packet&)> next) {
  ++in_flight_;
  client_.ask(command, [this, next = std::move(next)](const packet& response) {
    --in_flight_;
    if (!response.rejected)
      return next(response);
    fail(response.rejected->text + " (" + response.rejected->code + ')');
  });
}

void presenter::list(std::size_t count) {
  const auto all = client_.registry().sorted();
  if (all.empty() && client_.has_all())
    view_.notice("no conversations: /dm USER, /new group TITLE USER...");
  for (const auto* conversation : all | std::views::take(count))
    view_.notice(list_line(*conversation, client_.registry()));
  if (all.size() > count || !client_.has_all())
    view_.notice("and more: /list all");
}

void presenter::load_all(std::function<void()> next) {
  if (client_.has_all())
    return next();
  ++list_waits_;
  load_all_with_names([this, next = std::move(next)] {
    --list_waits_;
    next();
  });
}

void presenter::load_all_with_names(std::function<void()> next) {
  client_.load_all([this, next = std::move(next)] { load_peer_names(next); });
}

void presenter::load_peer_names(std::function<void()> next) {
  std::vector<std::string> users{client_.user()};
  for (const auto* conversation : client_.registry().sorted())
    users.push_back(conversation->about.peer);
  details_.load_names(users, std::move(next));
}

/// Only an ID or a number is unambiguous before all conversations are loaded.
void presenter::open_named(const std::string& name, bool may_be_prefix) {
  const auto found = client_.registry().find(name, may_be_prefix);
  if (found
      && (client_.has_all() || found.value()->conv() == name
          || std::to_string(found.value()->number) == name))
    return open(*found.value());
  if (client_.has_all())
    return fail(found.error());
  // Text that is typed meanwhile must not reach the previous conversation.
  current_.clear();
  const auto retry = [this, name, may_be_prefix, mine = ++openings_] {
    if (mine == openings_)
      open_named(name, may_be_prefix);
  };
  if (!valid_conv_id(name))
    return load_all(retry);
  ++in_flight_;
  client_.ask({{"op", "conv.info"}, {"conv", name}},
              [this, name, retry](const packet& response) {
                --in_flight_;
                if (response.rejected || response.info.conv != name)
                  return load_all(retry); // a title can look like an ID
                client_.take_row(response.info);
                ++in_flight_;
                load_peer_names([this, retry] {
                  --in_flight_;
                  retry();
                });
              });
}

void presenter::open(conversation& conversation) {
  current_ = conversation.conv();
  ++openings_;
  shows_stale_seqs_ = false;
  client_.watch(conversation);
  shown_from_ = conversation.log.seen() + 1;
  view_.notice("in " + list_line(conversation, client_.registry()));
  client_.mark_read(conversation);
  show_older(opening_lines);
}

void presenter::open_new(const std::string& conv) {
  ask({{"op", "conv.info"}, {"conv", conv}}, [this](const packet& response) {
    client_.take_row(response.info);
    ++in_flight_;
    details_.load_names({response.info.peer},
                        [this, conv = response.info.conv] {
                          --in_flight_;
                          if (auto* conversation = client_.registry().at(conv))
                            open(*conversation);
                        });
  });
}

void presenter::show_members(const conversation& conversation) {
  ask({{"op", "conv.members"},
       {"conv", conversation.conv()},
       {"limit", limits::list_page_max}},
      [this](const packet& page) {
        std::vector<std::string> users;
        for (const auto& member : page.users)
          users.push_back(member.user);
        details_.load_names(users, [this, page] {
          for (const auto& member : page.users)
            view_.notice(member_line(member, book()));
          if (!page.next.empty())
            view_.notice("and more");
        });
      });
}

void presenter::show_pins(const conversation& conversation) {
  ask({{"op", "conv.pins"},
       {"conv", conversation.conv()},
       {"seen", conversation.log.head()}},
      [this](const packet& page) {
        if (page.messages.empty())
          view_.notice("no pinned messages: /pin SEQ");
        details_.load_entries(page.messages, [this, page] {
          for (const auto& message : page.messages)
            view_.notice(line_of(message, book()));
          if (page.more)
            view_.notice("and more");
        });
      });
}

/// Shows up to `count` lines that are older than those on the screen. Loads
/// pages until there are enough. `base_before` is where the loaded history
/// began before the last page, or 0 for the first call.
void presenter::show_older(std::size_t count, std::uint64_t base_before) {
  auto* conversation = current();
  if (conversation == nullptr)
    return;
  const auto& lines = conversation->log.lines();
  const auto end
    = std::ranges::lower_bound(lines, shown_from_, {}, &entry::seq);
  const auto held = static_cast<std::size_t>(end - lines.begin());
  const auto base = conversation->log.base();
  if (held < count && conversation->log.has_older() && base != base_before)
    return load_page([this, count, base, conv = current_] {
      if (conv == current_)
        show_older(count, base);
    });
  const auto take = static_cast<std::ptrdiff_t>(std::min(held, count));
  const std::vector<entry> shown(end - take, end);
  if (!shown.empty())
    shown_from_ = shown.front().seq;
  show_entries(*conversation, shown, false);
}

void presenter::show_entries(const conversation& conversation,
                             const std::vector<entry>& entries, bool are_new) {
  details_.load_entries(entries,
                        [this, conv = conversation.conv(), entries, are_new] {
                          if (const auto* still = client_.registry().at(conv))
                            view_.entries(*still, entries, book(), are_new);
                        });
}

void presenter::load_details() {
  if (const auto* conversation = current()) {
    const auto& lines = conversation->log.lines();
    details_.load_entries({lines.begin(), lines.end()}, [] {});
  }
}

void presenter::load_page(std::function<void()> next) {
  ++in_flight_;
  client_.load_older(current_,
                     [this, next = std::move(next)](const failure* why) {
                       --in_flight_;
                       load_details();
                       next();
                       if (why != nullptr)
                         fail("cannot load older messages: " + why->code);
                     });
}

void presenter::typing(bool on) {
  const auto now = client_.now();
  if (on == types_ && (!on || now - typed_at_ < typing_again))
    return;
  if (const auto* conversation = current())
    client_.tell(
      {{"op", "typing"}, {"conv", conversation->conv()}, {"on", on}});
  types_ = on;
  typed_at_ = now;
}

// -- client events ------------------------------------------------------------

void presenter::state_changed() {
  view_.state(client_.state(), state_line(client_));
  if (client_.state() != client_state::online)
    return;
  load_peer_names([this] { load_details(); });
}

void presenter::joined(conversation& conversation,
                       const std::vector<entry>& entries) {
  if (conversation.conv() == current_)
    client_.mark_read(conversation);
  show_entries(conversation, entries, true);
}

void presenter::dropped(const conversation& gone) {
  details_.flush(); // show the conversation's remaining lines first
  view_.notice("you are not in " + safe_text(gone.name()) + " any more");
  if (gone.conv() == current_)
    current_.clear();
}

void presenter::rolled_back() {
  shows_stale_seqs_ = true;
  problem("reloading: the server was restored or upgraded");
}

void presenter::presence_changed(const std::string& user) {
  const auto status = presence_of(user, client_.registry());
  const auto before = std::exchange(told_[user], status);
  if (client_.state() == client_state::online && before != status
      && user != client_.user())
    details_.load_names({user}, [this, user, status] {
      view_.notice(book().label(user) + " is " + status);
    });
}

void presenter::not_sent(const outgoing_message& outgoing, const failure& why) {
  fail("not sent: " + outgoing.text + " (" + why.code + ')');
}

void presenter::fail(const std::string& why) {
  ++failed_lines_;
  problem(why);
}

void presenter::problem(const std::string& text) {
  view_.problem(safe_text(text));
}

} // namespace caucus::cli::chat
