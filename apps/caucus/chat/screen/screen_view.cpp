// Draws the whole terminal with ncurses: conversations, messages, status and
// the line that the user is typing.
#include "apps/caucus/chat/screen/screen_view.hpp"

#include "apps/caucus/chat/safe_text.hpp"

#include <sys/ioctl.h>

#include <algorithm>
#include <cstdio>
#include <stdexcept>
#include <unistd.h>
#include <utility>

#define NCURSES_NOMACROS 1
#include <curses.h>

namespace caucus::cli::chat {

namespace {

constexpr std::size_t remarks_max = 500;
/// Narrower terminals do not show the list of conversations.
constexpr int wide_columns = 80;
constexpr int list_columns = 24;
/// Screen rows reserved for the title, the status and the input line.
constexpr int frame_rows = 3;

/// The indent of a wrapped line's continuation rows.
constexpr std::size_t indent = 4;

/// The terminal height, clamped so that the fixed rows always fit.
int height() noexcept {
  return std::max(4, ::getmaxy(stdscr));
}

int width() noexcept {
  return std::max(10, ::getmaxx(stdscr));
}

/// Writes `text` at (row, column), padded or truncated to `size` columns.
/// `text` must come from `safe_text`. `look` is an attribute such as A_BOLD.
void write_at(int row, int column, const std::string& text, int size,
              attr_t look = A_NORMAL) {
  if (size <= 0)
    return;
  auto cut = cut_to(text, size);
  cut.append(size - width_of(code_points(cut)), ' ');
  ::wattrset(stdscr, static_cast<int>(look));
  ::mvwaddstr(stdscr, row, column, cut.c_str());
  ::wattrset(stdscr, A_NORMAL);
}

constexpr char32_t ctrl(char letter) {
  return static_cast<char32_t>(letter & 0x1F);
}

/// Custom key codes for bracketed paste, above those that ncurses assigns.
constexpr int paste_start_code = 2000;
constexpr int paste_end_code = 2001;

void set_bracketed_paste(bool is_on) {
  std::fputs(is_on ? "\x1b[?2004h" : "\x1b[?2004l", stdout);
  std::fflush(stdout);
}

key of_function_key(wint_t code) {
  switch (code) {
    case paste_start_code: return key::paste_start;
    case paste_end_code: return key::paste_end;
    case KEY_LEFT: return key::left;
    case KEY_RIGHT: return key::right;
    case KEY_HOME: return key::home;
    case KEY_END: return key::end;
    case KEY_UP: return key::older;
    case KEY_DOWN: return key::newer;
    case KEY_BACKSPACE: return key::backspace;
    case KEY_DC: return key::erase;
    case KEY_PPAGE: return key::page_up;
    case KEY_NPAGE: return key::page_down;
    case KEY_ENTER: return key::enter;
    default: return key::other;
  }
}

key of_character(char32_t point) {
  switch (point) {
    case U'\n':
    case U'\r': return key::enter;
    case 0x7F:
    case 0x08: return key::backspace;
    case ctrl('a'): return key::home;
    case ctrl('e'): return key::end;
    case ctrl('b'): return key::left;
    case ctrl('f'): return key::right;
    case ctrl('k'): return key::erase_rest;
    case ctrl('u'): return key::erase_all;
    case ctrl('w'): return key::erase_word;
    case ctrl('p'): return key::older;
    case ctrl('n'): return key::newer;
    case ctrl('l'): return key::redraw;
    case ctrl('d'): return key::end_of_input;
    default: return key::character;
  }
}

std::vector<keystroke> read_waiting_keys() {
  constexpr std::size_t keys_max = 1 << 20; // the rest is read next time
  std::vector<keystroke> keys;
  for (wint_t typed = 0; keys.size() < keys_max;) {
    const auto kind = ::wget_wch(stdscr, &typed);
    if (kind == OK)
      keys.push_back({of_character(typed), typed});
    else if (kind == KEY_CODE_YES)
      keys.push_back({of_function_key(typed)});
    else
      break;
  }
  return keys;
}

} // namespace

screen_view::screen_view() {
  // Use `newterm`, because `initscr` exits the process on an error.
  if (::newterm(nullptr, stdout, stdin) == nullptr)
    throw std::runtime_error{"unknown terminal type (TERM): use --plain"};
  ::cbreak();
  ::noecho();
  ::nonl();
  ::set_escdelay(50);
  ::keypad(stdscr, TRUE);
  ::nodelay(stdscr, TRUE);
  ::define_key("\x1b[200~", paste_start_code);
  ::define_key("\x1b[201~", paste_end_code);
  set_bracketed_paste(true);
}

screen_view::~screen_view() {
  suspend();
}

void screen_view::suspend() {
  set_bracketed_paste(false);
  ::endwin();
}

void screen_view::resume() {
  ::doupdate();
  set_bracketed_paste(true);
  resize();
}

void screen_view::resize() {
  winsize size{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0)
    ::resizeterm(size.ws_row, size.ws_col);
  ::clearok(stdscr, TRUE);
}

pane_rows rows_of(const conversation* conversation,
                  const std::deque<remark>& remarks, const send_queue& unsent,
                  pane_size size, std::size_t scroll, const name_cache& book) {
  std::vector<std::string> rows; // from bottom to top
  const auto add = [&rows, &size](const std::string& line) {
    const auto wrapped = wrap(line, size.columns, indent);
    rows.insert(rows.end(), wrapped.rbegin(), wrapped.rend());
  };
  const auto enough = scroll + size.rows;
  const auto conv
    = conversation == nullptr ? std::string{} : conversation->conv();
  for (auto i = unsent.all().rbegin(); i != unsent.all().rend(); ++i)
    if (i->conv == conv)
      add("... " + safe_text(i->text) + " (not sent yet)");
  auto said = remarks.rbegin();
  const auto add_remarks = [&](std::uint64_t not_below) {
    for (; said != remarks.rend() && rows.size() < enough; ++said) {
      if (said->conv != conv)
        continue;
      if (said->seq < not_below)
        return;
      add("* " + said->text);
    }
  };
  if (conversation != nullptr) {
    const auto& lines = conversation->log.lines();
    for (auto i = lines.rbegin(); i != lines.rend() && rows.size() < enough;
         ++i) {
      add_remarks(i->seq);
      const auto own = lines_of(*i, conversation->log, book);
      std::for_each(own.rbegin(), own.rend(), add);
    }
  }
  add_remarks(0);
  scroll = std::min(scroll, rows.size() - std::min(rows.size(), size.rows));
  rows.resize(std::min(rows.size(), scroll + size.rows));
  return {.rows = {rows.rbegin(), rows.rend() - scroll}, .scroll = scroll};
}

bool screen_view::read_keys() {
  bool has_typed = false;
  bool is_cut = false;
  for (const auto& [pressed, point] :
       pastes_.filter(read_waiting_keys(), of_->client().now())) {
    has_typed |= pressed == key::character;
    if (pressed == key::character)
      is_cut |= !editor_.insert(point);
    else if (!press(pressed))
      return false;
  }
  if (is_cut)
    problem("the input is too long and was truncated");
  if (editor_.empty() || editor_.text().starts_with('/'))
    of_->typing(false);
  else if (has_typed)
    of_->typing(true);
  return true;
}

bool screen_view::press(key pressed) {
  switch (pressed) {
    case key::enter:
      scroll_ = 0;
      of_->take_line(editor_.enter());
      return true;
    case key::page_up: scroll(true); return true;
    case key::page_down: scroll(false); return true;
    case key::redraw: ::clearok(stdscr, TRUE); return true;
    case key::end_of_input:
      if (editor_.empty())
        return false;
      editor_.press(key::erase);
      return true;
    default: editor_.press(pressed); return true;
  }
}

void screen_view::scroll(bool up) {
  const auto page
    = static_cast<std::size_t>(std::max(1, height() - frame_rows - 1));
  wants_older_ = up;
  scroll_ = up ? scroll_ + page : scroll_ - std::min(scroll_, page);
}

void screen_view::remember(const std::string& text) {
  const auto* conversation = of_->current();
  remarks_.push_back(
    {.conv = conversation == nullptr ? std::string{} : conversation->conv(),
     .seq = conversation == nullptr ? 0 : conversation->log.seen(),
     .text = text});
  if (remarks_.size() > remarks_max)
    remarks_.pop_front();
}

void screen_view::entries(const conversation& conversation,
                          const std::vector<entry>& entries,
                          const name_cache& book, bool are_new) {
  // Only the scroll position may need updating, because `draw` reads the
  // messages directly from the conversation.
  if (!are_new || scroll_ == 0 || conversation.conv() != shown_conv_)
    return;
  // Keep the scroll position while the user reads older messages.
  const std::size_t columns = width() - list_width();
  for (const auto& one : entries)
    if (is_line(one))
      for (const auto& line : lines_of(one, conversation.log, book))
        scroll_ += wrap(line, columns, indent).size();
}

int screen_view::list_width() const {
  return width() >= wide_columns ? list_columns : 0;
}

std::string screen_view::title() {
  auto* conversation = of_->current();
  if (conversation == nullptr)
    return " no conversation is open: /list, /open NAME, /dm USER, /help";
  auto text = ' ' + list_line(*conversation, of_->client().registry());
  text.resize(text.size() - conversation->conv().size() - 1);
  const auto newest = conversation->log.lines().empty()
                        ? 0
                        : conversation->log.lines().back().seq;
  if (conversation->peer_read > 0 && conversation->peer_read >= newest)
    text += ", seen";
  std::size_t named = 0;
  for (const auto& [user, until] : conversation->typists)
    if (named < 3)
      text += (named++ == 0 ? " - " : ", ")
              + of_->client().registry().names.label(user);
  return named == 0 ? text : text + " typing";
}

std::string screen_view::status() {
  auto text = ' ' + state_;
  std::uint64_t unread = 0;
  for (const auto* one : of_->client().registry().sorted())
    if (one != of_->current())
      unread += one->all_unread();
  if (unread > 0)
    text += " | " + std::to_string(unread) + " unread elsewhere";
  if (scroll_ > 0)
    text += " | older messages: PageDown";
  return text;
}

void screen_view::draw_list(int columns) {
  int row = 1;
  for (auto* one : of_->client().registry().sorted()) {
    if (row >= height() - 2)
      return;
    auto text = std::to_string(one->number) + ' ';
    if (one->about.kind == "direct") {
      const auto there = presence_of(one->about.peer, of_->client().registry());
      text += there == "online"                    ? "+"
              : there == "away" || there == "busy" ? "-"
                                                   : " ";
    }
    text += of_->client().registry().label(*one);
    const auto open = one == of_->current();
    if (one->all_unread() > 0 && !open)
      text += " (" + std::to_string(one->all_unread()) + ')';
    write_at(row++, 0, text, columns - 1,
             open                    ? A_REVERSE
             : one->all_unread() > 0 ? A_BOLD
                                     : A_NORMAL);
  }
}

void screen_view::draw_pane(int column, int columns) {
  const auto rows = std::max(1, height() - frame_rows);
  const pane_size size{.rows = static_cast<std::size_t>(rows),
                       .columns = static_cast<std::size_t>(columns)};
  const auto* conversation = of_->current();
  if (const auto conv
      = conversation == nullptr ? std::string{} : conversation->conv();
      conv != std::exchange(shown_conv_, conv))
    scroll_ = 0;
  const auto& unsent = of_->client().unsent();
  const auto& book = of_->client().registry().names;
  auto found = rows_of(conversation, remarks_, unsent, size, scroll_, book);
  if (std::exchange(wants_older_, false) && found.scroll < scroll_
      && conversation != nullptr && conversation->log.base() > 0) {
    loading_ = true;
    of_->load_page([this] { loading_ = false; });
    found = rows_of(conversation, remarks_, unsent, size, scroll_,
                    book); // `load_page` may have added an error line
  }
  // Do not clamp the scroll position while older messages are loading.
  if (!loading_)
    scroll_ = found.scroll;
  auto row = 1 + rows - static_cast<int>(found.rows.size());
  for (const auto& text : found.rows)
    write_at(row++, column, text, columns);
}

void screen_view::draw() {
  ::werase(stdscr);
  const auto rows = height();
  const auto columns = width();
  const auto side = list_width();
  write_at(0, 0, title(), columns, A_REVERSE);
  if (side > 0)
    draw_list(side);
  draw_pane(side, columns - side);
  write_at(rows - 2, 0, status(), columns, A_REVERSE);
  const auto line = editor_.window(static_cast<std::size_t>(columns - 2));
  write_at(rows - 1, 0, "> " + line.text, columns - 1);
  ::wmove(stdscr, rows - 1, 2 + static_cast<int>(line.cursor));
  ::wrefresh(stdscr);
}

} // namespace caucus::cli::chat
