// Fetches display names and quoted messages before lines are shown.
#pragma once

#include "apps/caucus/chat/client.hpp"

#include <deque>

namespace caucus::cli::chat {

/// A printed line cannot be corrected, so lines wait here, in order, for their
/// display names and quoted messages. One request is in flight at a time, and
/// covers all queued lines. If it fails, the lines are shown without these
/// details.
class detail_loader {
public:
  /// When the queue is full, the oldest line is shown without display names or
  /// quotes.
  static constexpr std::size_t waiting_max = 1000;

  explicit detail_loader(client& asker) : client_(asker) {}

  /// Both `load_` functions call `show` immediately if nothing is missing and
  /// the queue is empty.
  void load_names(const std::vector<std::string>& users,
                  std::function<void()> show);
  void load_entries(const std::vector<entry>& entries,
                    std::function<void()> show);

  /// Shows all queued lines immediately.
  void flush();

  [[nodiscard]] bool idle() const noexcept { return waiting_.empty(); }

private:
  struct waiting_lines {
    std::string conv{};
    std::set<std::uint64_t> originals{}; // quoted seqs to fetch
    std::set<std::string> users{};       // display names to fetch
    std::function<void()> show{};
  };

  void add(waiting_lines lines);
  void advance();
  void show_oldest();
  void ask_for_originals();
  void ask_for_names();
  void ask(const json& command, client::response_handler then);

  client& client_;
  std::deque<waiting_lines> waiting_;
  bool is_asking_ = false;
};

} // namespace caucus::cli::chat
