// Decodes client frames. Each command's `describe` method defines its fields,
// and `field_reader` produces the `bad_request` messages.
#include "net/protocol/command_rules.hpp"
#include "net/protocol/field_decoder.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/cbor.hpp"
#include "support/expected.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

namespace caucus::net {

namespace {

template <class Command>
frame::op read_declared(field_reader& in) {
  Command command{};
  decode_fields(in, command);
  if constexpr (requires { apply_rules(in, command); })
    if (in.ok())
      apply_rules(in, command);
  return command;
}

struct command_entry {
  std::string_view name;
  /// Decodes the command, and records the first error in `in`.
  frame::op (*read)(field_reader& in);
  /// If set, this command shares its name with the previous command in the
  /// table, and is selected when the request contains the field named here.
  std::string_view chosen_by{};
};

template <class Command>
constexpr command_entry make_entry() {
  command_entry entry{Command::declared.name, read_declared<Command>};
  if constexpr (requires { Command::chosen_by; })
    entry.chosen_by = Command::chosen_by;
  return entry;
}

template <class... Commands>
constexpr auto make_entries(type_list<Commands...>) {
  return std::array{make_entry<Commands>()...};
}

/// Returns null for an unknown command.
const command_entry* find_command(std::string_view name,
                                  const field_reader& in) {
  static constexpr auto all = make_entries(frame::op::types{});
  const auto* found = std::ranges::find(all, name, &command_entry::name);
  if (found == all.end())
    return nullptr;
  const auto* next = found + 1;
  return next != all.end() && next->name == name && in.has(next->chosen_by)
           ? next
           : found;
}

// -- frames -------------------------------------------------------------------

using element = frame::incoming::value_type;

element bad(std::optional<std::uint64_t> rid, errc code, std::string text) {
  return frame::bad_command{rid, code, std::move(text)};
}

/// Reads only the request id (`rid`), for the error response to a rejected
/// command.
std::optional<std::uint64_t> rid_of(json_value command) {
  std::optional<std::uint64_t> rid;
  for (json_walk walk{command}; walk.next();)
    if (json_key_is(walk.key(), "rid"))
      rid = json_uint(walk.value());
  return rid;
}

element read_command(json_value command) {
  if (command.kind != json_kind::object)
    return bad({}, errc::bad_request, "a command must be an object");
  field_reader in{command};
  auto rid = in.ok() ? in.number("rid", field_reader::need::optional)
                     : rid_of(command);
  const auto name = in.opaque("op", limits::frame_bytes_max);
  auto as = in.has("as") ? in.user("as") : user_id{};
  if (const auto* entry = find_command(name, in)) {
    auto op = entry->read(in);
    const auto& declared = frame::declaration_of(op);
    const bool allows_disabled = declared.does == effect::reads
                                 && !as.value().empty()
                                 && in.flag("allow_disabled", false);
    // Reject unknown fields in writes. Otherwise the node would acknowledge a
    // newer client's command while silently dropping part of it.
    if (declared.does != effect::reads && declared.where != runs_at::connection)
      in.reject_unknown();
    if (in.ok())
      return frame::command{rid, std::move(op), std::move(as), allows_disabled};
  } else {
    in.fail(errc::unknown_op,
            "unknown `op`"); // an earlier error wins
  }
  return bad(rid, in.code(), std::move(in.why()));
}

/// Whether a frame, JSON or CBOR, is an array of commands.
bool is_list(std::string_view frame) noexcept {
  if (is_cbor_frame(frame))
    return (static_cast<unsigned char>(frame.front()) >> 5) == 4;
  const auto start = frame.find_first_not_of(" \n\r\t");
  return start != std::string_view::npos && frame[start] == '[';
}

/// Fails with the first encoding error within `command`.
expected<void, std::string_view> check_encoding(json_value command,
                                                std::string_view json,
                                                const json_flaws& flaws) {
  const auto start = static_cast<std::size_t>(command.raw.data() - json.data());
  const auto found = std::ranges::lower_bound(flaws, start, {}, &json_flaw::at);
  if (found != flaws.end() && found->at < start + command.raw.size())
    return unexpected{found->why};
  return {};
}

/// Rejects a command beyond the limit on commands per WebSocket message. There
/// may be thousands, so consecutive commands without a request id (`rid`) share
/// one error.
void reject_further(json_value command, frame::incoming& out) {
  const auto rid = rid_of(command);
  const auto* last = std::get_if<frame::bad_command>(&out.back());
  constexpr auto why = "too many commands in one frame";
  if (rid || last == nullptr || last->rid || last->text != why)
    out.push_back(bad(rid, errc::bad_request, why));
}

} // namespace

frame::incoming decode_frame(std::string_view text) {
  // The enclosing array does not count towards a command's nesting limit.
  const auto depth_max = limits::json_depth_max + (is_list(text) ? 1 : 0);
  std::string json;
  json_flaws flaws;
  expected<void, std::string_view> parsed;
  if (is_cbor_frame(text)) {
    parsed = cbor_to_json(text, depth_max, json, flaws);
    text = json;
  } else {
    parsed = validate_json(text, depth_max, flaws);
  }
  if (!parsed)
    return {frame::bad_command{
      {}, errc::bad_request, std::string{parsed.error()}, true}};
  const auto read = [&](json_value command) {
    const auto valid = check_encoding(command, text, flaws);
    return valid ? read_command(command)
                 : bad(rid_of(command), errc::bad_request,
                       std::string{valid.error()});
  };
  const auto root = json_root(text);
  if (root.kind != json_kind::array)
    return {read(root)};
  frame::incoming result;
  for (json_walk walk{root}; walk.next();) {
    if (result.size() < limits::frame_commands_max)
      result.push_back(read(walk.value()));
    else
      reject_further(walk.value(), result);
  }
  if (result.empty())
    result.push_back(bad({}, errc::bad_request, "the command array is empty"));
  return result;
}

} // namespace caucus::net
