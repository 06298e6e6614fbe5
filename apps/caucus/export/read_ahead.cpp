// Sends predicted reads in batches, with several requests in flight.
#include "apps/caucus/export/read_ahead.hpp"

#include "model/limits.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace caucus::cli {

namespace {

/// The node limits each response to 4 MiB, so this also limits our memory.
constexpr std::size_t read_ahead_requests_max = 4;
constexpr std::size_t read_ahead_commands_max
  = read_ahead_requests_max * limits::frame_commands_max;

} // namespace

read_ahead::read_ahead(const node_api& node, predictor predict)
  : node_(node), predict_(std::move(predict)), api_(node) {
  if (node.start)
    api_.run = [this](const std::string& commands) { return run(commands); };
}

std::string read_ahead::run(const std::string& commands) {
  extend_window();
  const auto command = commands.substr(1, commands.size() - 2);
  const auto found
    = std::ranges::find(window_, command, &predicted_read::command);
  if (found == window_.end())
    return node_.run(commands);
  window_.erase(window_.begin(), found); // the caller has skipped these
  if (window_.front().response.empty())
    fetch_window();
  const auto response = std::move(window_.front().response);
  window_.pop_front();
  return response.empty() ? node_.run(commands) : '[' + response + ']';
}

void read_ahead::extend_window() {
  while (window_.size() < read_ahead_commands_max) {
    const auto commands = predict_();
    if (commands.empty())
      return;
    for (const auto& command : commands)
      window_.push_back({.command = command.text(), .response = {}});
  }
}

/// Keeps no errors, because a rate limit or the batch's size may cause them.
void read_ahead::fetch_window() {
  std::vector<predicted_read*> wanted;
  for (auto& read : window_ | std::views::take(read_ahead_commands_max))
    if (read.response.empty())
      wanted.push_back(&read);
  const auto batches = wanted | std::views::chunk(limits::frame_commands_max);
  std::vector<std::future<std::string>> replies;
  for (const auto batch : batches) {
    std::string request;
    for (const auto* read : batch)
      request += (request.empty() ? '[' : ',') + read->command;
    replies.push_back(node_.start(request + ']'));
  }
  for (auto [batch, pending] : std::views::zip(batches, replies)) {
    const auto reply = pending.get();
    const auto responses = json_view::parse(reply);
    if (responses.count() != batch.size())
      throw std::runtime_error{"the node did not respond to a command"};
    auto read = batch.begin();
    for (const auto response : responses) {
      if (response["err"].is_null())
        (*read)->response = response.raw();
      ++read;
    }
  }
}

} // namespace caucus::cli
