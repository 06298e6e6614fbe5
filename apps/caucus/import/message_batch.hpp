// Sends messages in batches with `msg.import`.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "apps/caucus/import/import_summary.hpp"

#include <optional>
#include <span>

namespace caucus::cli {

/// Batches messages, and counts each as imported or rejected. A rejected batch
/// is resent message by message, so that one invalid message does not block the
/// others.
class message_batch {
public:
  message_batch(const node_api& node, import_summary& summary, std::string conv)
    : node_(node), summary_(summary), conv_(std::move(conv)) {}

  /// Queues a message. `record` identifies the source message: if that was
  /// split, add its parts consecutively with the same `record`.
  void add(std::string json, std::uint64_t record);
  void flush();

private:
  struct part {
    std::string json;
    std::uint64_t record = 0;
  };

  void send(std::span<const part> parts);
  void count(std::uint64_t record, bool is_rejected);

  const node_api& node_;
  import_summary& summary_;
  std::string conv_;
  std::vector<part> waiting_;
  std::size_t waiting_bytes_ = 0;
  std::optional<std::uint64_t> last_counted_;
  std::optional<std::uint64_t> last_rejected_;
};

} // namespace caucus::cli
