// All commands that clients send. The headers beside this one have their
// structs.
//
// Each struct says what its command is (model/frames/declaration.hpp) and what
// it costs (model/frames/cost.hpp). Without both it does not compile.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/conversations/message.hpp"
#include "model/error.hpp"
#include "model/frames/back_end_ops.hpp"
#include "model/frames/button_ops.hpp"
#include "model/frames/conversation_ops.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "model/frames/directory_ops.hpp"
#include "model/frames/file_ops.hpp"
#include "model/frames/hook_ops.hpp"
#include "model/frames/invite_ops.hpp"
#include "model/frames/link_ops.hpp"
#include "model/frames/message_ops.hpp"
#include "model/frames/moderation_ops.hpp"
#include "model/frames/preference_ops.hpp"
#include "model/frames/presence_ops.hpp"
#include "model/frames/removal_ops.hpp"
#include "model/frames/report_ops.hpp"
#include "model/frames/search_ops.hpp"
#include "model/frames/session_ops.hpp"
#include "model/frames/stream_ops.hpp"
#include "model/ids.hpp"
#include "support/large_variant.hpp"

#include <span>
#include <variant>

namespace caucus::frame {

/// The decoder's search is linear, so frequent commands come first.
using op = large_variant<
  joined_lists<session_ops, message_ops, stream_ops, button_ops,
               conversation_ops, moderation_ops, presence_ops, preference_ops,
               directory_ops, search_ops, file_ops, invite_ops, hook_ops,
               report_ops, removal_ops, back_end_ops, link_ops>>;

[[nodiscard]] const declaration& declaration_of(const op& command);
[[nodiscard]] quota_cost cost_of(const op& command);
/// The lowest cluster version that has the command and the fields that are set.
[[nodiscard]] version_number version_of(const op& command);

/// The declarations of all commands. `conv.update` has two.
[[nodiscard]] std::span<const declaration> all_declarations() noexcept;

/// The first declaration with this name. Null: there is no such command.
[[nodiscard]] const declaration*
find_declaration(std::string_view name) noexcept;

/// One command. Without `rid` there is no reply; an error is an event then.
struct command {
  std::optional<std::uint64_t> rid;
  frame::op op;
  user_id as{}; // for whom a service acts; empty: for itself
};

/// A command that could not be understood.
struct bad_command {
  std::optional<std::uint64_t> rid;
  errc code = errc::bad_request;
  std::string text;
  /// The frame is neither JSON nor CBOR, so that none of its commands was read.
  bool whole_frame = false;
};

/// One decoded WebSocket message: one or many commands, good or bad.
using incoming = std::vector<std::variant<command, bad_command>>;

} // namespace caucus::frame

extern template class caucus::large_variant<caucus::frame::op::types>;
