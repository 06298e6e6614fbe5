// Executes the user's input, and passes client events to the view.
#pragma once

#include "apps/caucus/chat/client.hpp"
#include "apps/caucus/chat/detail_loader.hpp"
#include "apps/caucus/chat/line_command.hpp"
#include "apps/caucus/chat/view.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli::chat {

/// Owns the client. Use it on one thread only.
class presenter final : public client_watcher {
public:
  presenter(client_options options, client_port& port, view& shown);

  /// Runs a command or sends a message.
  void take_line(std::string_view line);
  /// Like `take_line`, but a failed attempt to open a conversation leaves none
  /// open. Otherwise a script's next messages would reach the wrong recipients.
  /// For the same reason, `/open` does not accept a name prefix.
  void take_script_line(std::string_view line);

  /// Whether the line can run now, because the previous lines have completed.
  /// Paces scripted input, which arrives all at once.
  [[nodiscard]] bool takes(std::string_view line) const;
  /// Whether no request or message is pending.
  [[nodiscard]] bool idle() const;
  /// Whether a command is waiting for the list of all conversations.
  [[nodiscard]] bool awaits_list() const noexcept { return list_waits_ > 0; }
  [[nodiscard]] bool quits() const noexcept { return quits_; }
  /// How many messages and commands this client or the node has rejected.
  [[nodiscard]] std::size_t failed_lines() const noexcept {
    return failed_lines_;
  }

  /// Loads a page of older lines of the open conversation, then calls `next`.
  void load_page(std::function<void()> next);

  /// Loads all conversations and their users' names, without delaying input.
  void load_all_with_names(std::function<void()> next);

  /// Starts or stops the user's typing indicator.
  void typing(bool on);

  /// The open conversation, or null.
  [[nodiscard]] conversation* current();
  [[nodiscard]] chat::client& client() noexcept { return client_; }

  // -- implementation of `client_watcher`
  void state_changed() override;
  void joined(conversation& conversation,
              const std::vector<entry>& entries) override;
  void dropped(const conversation& which) override;
  void presence_changed(const std::string& user) override;
  void not_sent(const outgoing_message& outgoing, const failure& why) override;
  void rolled_back() override;
  void problem(const std::string& text) override;
  /// Reports that an input line has failed.
  void fail(const std::string& why);

private:
  void run(const line_command& line);
  void run_here(const line_command& line, conversation& conversation);
  /// Shows the `count` most recent of the loaded conversations.
  void list(std::size_t count);
  /// Like `load_all_with_names`, but a script's next line waits.
  void load_all(std::function<void()> next);
  void load_peer_names(std::function<void()> next);
  void open(conversation& conversation);
  void open_named(const std::string& name, bool may_be_prefix);
  /// Loads the summary of a new conversation and opens it.
  void open_new(const std::string& conv);
  void show_members(const conversation& conversation);
  void show_pins(const conversation& conversation);
  void show_older(std::size_t count, std::uint64_t base_before = 0);
  void show_entries(const conversation& conversation,
                    const std::vector<entry>& entries, bool are_new);
  /// Fetches the display names and quoted messages for the whole open
  /// conversation, because the full-screen view can draw any loaded message.
  void load_details();
  [[nodiscard]] const name_cache& book() { return client_.registry().names; }
  /// Sends a command. Shows an error, or passes the response to `next`.
  void ask(
    const json& command,
    std::function<void(const packet&)> next = [](const packet&) {});

  view& view_;
  chat::client client_;
  detail_loader details_{client_};
  std::string current_;                     // ID of the open conversation
  std::uint64_t shown_from_ = 0;            // seq of the oldest line shown
  std::map<std::string, std::string> told_; // last presence shown, by user
  std::size_t in_flight_ = 0;
  std::size_t list_waits_ = 0;
  std::uint64_t openings_ = 0; // lets a later `/open` cancel a waiting one
  std::size_t failed_lines_ = 0;
  /// The server has lost data, so the message numbers on screen may be wrong.
  /// Reset by the next `/open`.
  bool shows_stale_seqs_ = false;
  bool types_ = false;
  clock::time_point typed_at_{};
  bool quits_ = false;
};

} // namespace caucus::cli::chat
