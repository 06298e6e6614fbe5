// Draws the whole terminal: conversations, messages, status and the
// line that the user is typing. Needs no ncurses header.
#pragma once

#include "apps/caucus/chat/presenter.hpp"
#include "apps/caucus/chat/screen/line_editor.hpp"
#include "apps/caucus/chat/screen/paste_filter.hpp"
#include "apps/caucus/chat/view.hpp"

#include <deque>
#include <string>

namespace caucus::cli::chat {

/// A local status or error line, shown after the message with this `seq`.
struct remark {
  std::string conv{}; // empty: no conversation was open
  std::uint64_t seq = 0;
  std::string text{};
};

struct pane_size {
  std::size_t rows = 0;
  std::size_t columns = 0;
};

/// The visible text of the message pane.
struct pane_rows {
  std::vector<std::string> rows{}; // from top to bottom
  std::size_t scroll = 0;          // scroll offset, clamped at the oldest row
};

/// Returns the screen rows to show: messages with local status lines (remarks)
/// between them, then unsent messages. The newest are at the bottom, and the
/// view is `scroll` rows above them. `conversation` is null if no conversation
/// is open.
[[nodiscard]] pane_rows rows_of(const conversation* conversation,
                                const std::deque<remark>& remarks,
                                const send_queue& unsent, pane_size size,
                                std::size_t scroll,
                                const name_cache& book = {});

/// Draws the state of the presenter. Call `attach` before anything else. Create
/// only one at a time.
class screen_view final : public view {
public:
  /// Throws std::runtime_error if ncurses does not know the terminal.
  screen_view();
  /// Restores the terminal.
  ~screen_view() override;
  screen_view(const screen_view&) = delete;
  screen_view& operator=(const screen_view&) = delete;

  void attach(presenter& to) noexcept { of_ = &to; }

  /// Handles the keys that were pressed. Returns false if the user quits.
  [[nodiscard]] bool read_keys();
  /// Adapts to the new size of the window. Call it after SIGWINCH.
  void resize();
  void draw();
  /// Restores the terminal for a prompt, until `resume`.
  void suspend();
  void resume();

  // -- implementation of `view`
  void state(client_state, const std::string& line) override { state_ = line; }
  void notice(const std::string& text) override { remember(text); }
  void problem(const std::string& text) override { remember("! " + text); }
  void entries(const conversation& conversation,
               const std::vector<entry>& entries, const name_cache& book,
               bool are_new) override;

private:
  [[nodiscard]] bool press(key pressed);
  void scroll(bool up);
  void remember(const std::string& text);
  void draw_list(int columns);
  void draw_pane(int column, int columns);
  [[nodiscard]] int list_width() const;
  [[nodiscard]] std::string title();
  [[nodiscard]] std::string status();

  line_editor editor_;
  paste_filter pastes_;
  presenter* of_ = nullptr;
  std::deque<remark> remarks_;
  std::string state_;
  std::string shown_conv_;
  std::size_t scroll_ = 0;   // rows hidden below the screen
  bool wants_older_ = false; // the user scrolled up: load a page if needed
  bool loading_ = false;
};

} // namespace caucus::cli::chat
