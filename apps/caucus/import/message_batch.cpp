// Sends messages in batches with `msg.import`.
#include "apps/caucus/import/message_batch.hpp"

#include "apps/caucus/back_end/node_calls.hpp"
#include "model/limits.hpp"

#include <utility>

namespace caucus::cli {

void message_batch::add(std::string json, std::uint64_t record) {
  // Reserves space for the enclosing command. A larger message is sent alone.
  constexpr std::size_t bytes_max = limits::frame_bytes_max - 1024;
  if (waiting_.size() == limits::import_messages_max
      || waiting_bytes_ + json.size() >= bytes_max)
    flush();
  waiting_bytes_ += json.size();
  waiting_.push_back({std::move(json), record});
}

void message_batch::flush() {
  if (!waiting_.empty())
    send(waiting_);
  waiting_.clear();
  waiting_bytes_ = 0;
}

void message_batch::send(std::span<const part> parts) {
  std::vector<std::string> messages;
  for (const auto& each : parts)
    messages.push_back(each.json);
  try {
    call_node(
      node_,
      make_op("msg.import").set("conv", conv_).set_list("messages", messages));
    for (const auto& each : parts)
      count(each.record, false);
  } catch (const node_rejection& reason) {
    if (parts.size() > 1) {
      for (const auto& each : parts)
        send({&each, 1});
      return;
    }
    count(parts[0].record, true);
    summary_.rejected.add("the message "
                          + json_view::parse(messages[0])["cid"].text() + " in "
                          + conv_ + ": " + reason.what());
  }
}

void message_batch::count(std::uint64_t record, bool is_rejected) {
  auto& counts = summary_.messages;
  if (std::exchange(last_counted_, record) != record)
    ++counts.added;
  if (is_rejected && std::exchange(last_rejected_, record) != record) {
    --counts.added;
    ++counts.left_out[reasons::rejected];
  }
}

} // namespace caucus::cli
