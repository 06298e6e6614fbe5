// Encodes and decodes messages between replicas.
#include "cluster/raft/message.hpp"

#include "cluster/raft/configuration.hpp"
#include "support/bytes.hpp"
#include "support/codec.hpp"

#include <algorithm>
#include <bit>
#include <cstring>

namespace caucus::replication {

namespace {

constexpr char format_version = 2;
constexpr std::size_t checksum_bytes = sizeof(std::uint64_t);
/// Larger indexes and terms are invalid. The limit keeps sums from overflowing.
constexpr std::uint64_t number_max = std::uint64_t{1} << 62;

/// Validates the entries of `append_entries`: indexes must be contiguous, and
/// terms must neither decrease nor exceed the leader's term.
bool valid_entries(const message& message) {
  auto index = message.index.value();
  auto last = message.index_term;
  return std::all_of(
    message.entries.begin(), message.entries.end(), [&](const auto& entry) {
      const bool in_order = entry.index.value() == ++index && entry.term >= last
                            && entry.term > log_term{}
                            && entry.term <= message.term;
      last = entry.term;
      return in_order
             && (entry.kind != entry_kind::change
                 || decode_configuration(*entry.payload));
    });
}

/// Validates the message properties that C-Raft assumes but does not check.
bool plausible(const message& message) {
  const auto is
    = [&message](message_kind kind) { return message.kind == kind; };
  const auto numbers
    = {message.term.value(),       message.index.value(),
       message.index_term.value(), message.commit.value(),
       message.rejected.value(),   message.configuration_index.value()};
  if (std::max(numbers) > number_max
      || (!message.entries.empty() && !is(message_kind::append_entries)))
    return false;
  if (is(message_kind::append_result) || is(message_kind::vote_result))
    return true;
  if (message.term == log_term{} || message.index_term > message.term)
    return false;
  if (is(message_kind::timeout_now))
    return true;
  const auto empty = message.index == log_index{};
  if (empty != (message.index_term == log_term{}) || !valid_entries(message))
    return false;
  return !is(message_kind::install_snapshot)
         || (!empty && message.configuration_index > log_index{}
             && message.configuration_index <= message.index
             && decode_configuration(message.configuration));
}

} // namespace

std::uint64_t message_checksum(std::string_view bytes) noexcept {
  // Multiply and fold, 8 bytes at a time: several GB/s. Each step is
  // reversible, so a single wrong word always changes the result.
  constexpr std::uint64_t factor = 0x9E3779B97F4A7C15;
  std::uint64_t sum = bytes.size();
  auto mix = [&sum](std::uint64_t word) {
    sum = (sum ^ word) * factor;
    sum ^= sum >> 32;
  };
  for (; bytes.size() >= sizeof(std::uint64_t);
       bytes.remove_prefix(sizeof(std::uint64_t))) {
    std::uint64_t word;
    std::memcpy(&word, bytes.data(), sizeof word);
    if constexpr (std::endian::native == std::endian::big)
      word = __builtin_bswap64(word);
    mix(word);
  }
  for (const auto byte : bytes)
    mix(static_cast<unsigned char>(byte));
  return sum;
}

std::string encode_message(const message& message) {
  // Estimated overhead per message and per entry.
  constexpr std::size_t head_bytes = 64;
  auto size = head_bytes + message.configuration.size();
  for (const auto& entry : message.entries)
    size += head_bytes + entry.payload->size();
  std::string bytes;
  bytes.reserve(size);
  bytes.push_back(format_version);
  encoder{bytes}.put_last(message);
  byte_writer{bytes}.u64(message_checksum(bytes));
  return bytes;
}

bool offers_snapshot(std::string_view bytes) noexcept {
  return bytes.size() > 1 && bytes[0] == format_version
         && bytes[1] == static_cast<char>(message_kind::install_snapshot);
}

std::optional<message> decode_message(std::string_view bytes) {
  if (bytes.size() <= checksum_bytes || bytes.front() != format_version)
    return std::nullopt;
  const auto body = bytes.substr(0, bytes.size() - checksum_bytes);
  if (byte_reader{bytes.substr(body.size())}.u64() != message_checksum(body))
    return std::nullopt;
  message out;
  decoder in{body.substr(1)};
  in.get_last(out);
  if (!in.done() || !plausible(out))
    return std::nullopt;
  return out;
}

} // namespace caucus::replication
