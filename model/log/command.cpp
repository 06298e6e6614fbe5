// Serialisation of Raft commands.
#include "model/log/command.hpp"

#include "support/codec.hpp"

namespace caucus {

namespace {

/// Rejects unknown fields from a newer version. A replica that ignored them
/// would diverge from the other replicas.
template <class T>
std::optional<T> read(std::string_view bytes) {
  T result;
  decoder from{bytes, true};
  from.get(result);
  if (!from.done())
    return std::nullopt;
  return result;
}

} // namespace

std::string encode_command(const command& command) {
  return to_bytes(command);
}

std::string encode_command(const command& command, version_number& needed) {
  std::string bytes;
  bytes.reserve(256); // fits the Raft command for a short message
  encoder to{bytes};
  to.put(command);
  needed = to.version();
  return bytes;
}

std::optional<command> decode_command(std::string_view bytes) {
  return read<command>(bytes);
}

std::string encode_batch(std::span<const std::string> commands,
                         version_number version) {
  std::size_t size = 0;
  for (const auto& one : commands)
    size += one.size();
  std::string out(1, static_cast<char>(version));
  out.reserve(out.size() + encoder::number_bytes_max + size);
  encoder{out}.put_number(commands.size());
  for (const auto& one : commands)
    out += one;
  return out;
}

version_number version_of_batch(std::string_view payload) {
  return payload.empty() ? 0 : static_cast<version_number>(payload.front());
}

std::optional<std::vector<command>> decode_batch(std::string_view payload) {
  const auto version = version_of_batch(payload);
  if (version < first_version || version > this_program().highest)
    return std::nullopt;
  return read<std::vector<command>>(payload.substr(1));
}

} // namespace caucus
