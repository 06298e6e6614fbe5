// Queues outgoing messages until the node acknowledges them.
#pragma once

#include <cstdint>
#include <list>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace caucus::cli::chat {

/// A message to send. A retry with the same idempotency key (`cid`) never
/// stores it twice.
struct outgoing_message {
  std::string cid{};
  std::string conv{};
  std::string text{};
  std::uint64_t reply_to = 0;
  bool in_flight = false; // sent, but not yet acknowledged
  int faults = 0;         // number of `internal` errors
};

/// A FIFO queue with at most one message in flight per conversation, so that
/// messages arrive in the order they were written.
class send_queue {
public:
  static constexpr std::size_t messages_max = 1000;
  static constexpr int faults_max = 20;

  /// Adds a message. Returns false if the send queue is full.
  [[nodiscard]] bool add(outgoing_message one) {
    if (messages_.size() >= messages_max)
      return false;
    messages_.push_back(std::move(one));
    return true;
  }

  /// Returns the messages to send now, and marks them as in flight.
  [[nodiscard]] std::vector<outgoing_message> take_turn() {
    std::vector<outgoing_message> turn;
    std::set<std::string> passed; // conversations already visited
    for (auto& one : messages_) {
      if (!passed.insert(one.conv).second || one.in_flight)
        continue;
      one.in_flight = true;
      turn.push_back(one);
    }
    return turn;
  }

  /// Removes a message that was stored or permanently rejected. Returns false
  /// if it is not queued. An idempotency key (`cid`) is unique per user and
  /// conversation.
  bool settle(const std::string& conv, const std::string& cid) {
    return std::erase_if(messages_,
                         [&](const auto& one) {
                           return one.conv == conv && one.cid == cid;
                         })
           > 0;
  }

  /// Counts an `internal` error, which this message may have caused. Returns
  /// whether to drop the message, so that it does not block the queue.
  [[nodiscard]] bool should_drop_after_error(const std::string& cid) {
    for (auto& one : messages_)
      if (one.cid == cid)
        return ++one.faults >= faults_max;
    return false;
  }

  /// Requeues a message after a temporary failure, so that it is sent again.
  void put_back(const std::string& cid) {
    for (auto& one : messages_)
      if (one.cid == cid)
        one.in_flight = false;
  }

  /// Requeues all in-flight messages after a lost connection.
  void put_all_back() {
    for (auto& one : messages_)
      one.in_flight = false;
  }

  /// The user has left this conversation. Removes and returns its messages.
  std::vector<outgoing_message> drop(const std::string& conv) {
    std::vector<outgoing_message> lost;
    std::erase_if(messages_, [&](const auto& one) {
      if (one.conv == conv)
        lost.push_back(one);
      return one.conv == conv;
    });
    return lost;
  }

  [[nodiscard]] std::size_t size() const noexcept { return messages_.size(); }
  [[nodiscard]] bool empty() const noexcept { return messages_.empty(); }
  [[nodiscard]] const std::list<outgoing_message>& all() const noexcept {
    return messages_;
  }

private:
  std::list<outgoing_message> messages_;
};

} // namespace caucus::cli::chat
