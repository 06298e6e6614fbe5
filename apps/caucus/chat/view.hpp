// The view interface, the line-based view, and the formatting functions. The
// full-screen view is in screen/screen_view.hpp.
#pragma once

#include "apps/caucus/chat/client.hpp"
#include "apps/caucus/chat/conversation_registry.hpp"
#include "apps/caucus/chat/packet.hpp"

#include <iosfwd>
#include <string>
#include <vector>

namespace caucus::cli::chat {

// The text of other users goes through `safe_text`, so it is safe to print.

/// Formats a message or other conversation event, such as `#12 21:04 ann: hello
/// (edited) [+1 bob]`.
[[nodiscard]] std::string line_of(const entry& one, const name_cache& book);

/// Like `line_of`, but puts a quote such as `> #3 Bob: hi` before a reply.
[[nodiscard]] std::vector<std::string>
lines_of(const entry& one, const message_log& log, const name_cache& book);

/// Formats a line of the conversation list, with the ID last:
/// `2 club (group, 3 members, 4 unread) g:...`.
[[nodiscard]] std::string list_line(const conversation& one,
                                    const conversation_registry& known);

/// Formats a member as `Ann (ann), owner, online`. The user ID is included
/// because slash commands need it.
[[nodiscard]] std::string member_line(const member& one,
                                      const name_cache& book);

/// A user's status, such as `online`. Empty if it is unknown.
[[nodiscard]] std::string presence_of(const std::string& user,
                                      const conversation_registry& known);

/// Formats the connection state, such as `online as ann` or `offline (reason):
/// retrying in 2 s`.
[[nodiscard]] std::string state_line(const client& of);

class view {
public:
  virtual ~view() = default;

  /// The state of the connection changed. `line` describes it.
  virtual void state(client_state state, const std::string& line) = 0;
  /// Shows an informational line, such as a command's output.
  virtual void notice(const std::string& text) = 0;
  /// Shows an error.
  virtual void problem(const std::string& text) = 0;
  /// Shows new conversation events, or older messages that the user asked for,
  /// in `seq` order.
  virtual void entries(const conversation& conversation,
                       const std::vector<entry>& entries,
                       const name_cache& book, bool are_new)
    = 0;
};

/// Prints each event on one line: `[conversation] #seq time ...`. Status lines
/// begin with `* `, errors with `! `.
class plain_view final : public view {
public:
  explicit plain_view(std::ostream& out) : out_(out) {}

  void state(client_state state, const std::string& line) override;
  void notice(const std::string& text) override;
  void problem(const std::string& text) override;
  void entries(const conversation& conversation,
               const std::vector<entry>& entries, const name_cache& book,
               bool are_new) override;

private:
  std::ostream& out_;
  std::string state_;
};

} // namespace caucus::cli::chat
