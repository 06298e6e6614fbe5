// Commands, response and event for streamed messages.
#pragma once

#include "model/conversations/stream.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

struct msg_append {
  static constexpr unsigned wire_id = 79;

  conv_id conv{};
  message_seq seq{};
  std::uint64_t offset = 0; // in bytes of UTF-8
  std::string text{};
  user_id from{};         // the author, if not the sender
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&msg_append::target_id, 4}};

  static constexpr declaration declared{.name = "msg.append",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::author,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::with_appends,
                                        .audit = audited::unless_service};
  using response = struct stream_reply;

  void describe(auto& d) {
    d.about("Appends text to a streamed message.",
            "`offset` is measured in UTF-8 bytes. Repeating an append has no "
            "effect.");
    d.method("append(conv, seq, offset, text)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("id", target_id, api::expected_id);
    d.required("offset", offset);
    d.required("text", text, api::opaque(0, api::unbounded),
               "The text to append, at most 16 KiB.");
    d.optional("from", from, api::author);
    d.error(errc::gap, "`offset` is beyond the end of the text.");
    d.error(errc::closed, "The streamed message is already closed.");
    d.error(errc::conflict,
            "The message already has different text at this offset.");
    d.error(errc::too_large,
            "The appended text or the resulting message body is too large.");
    d.error(errc::message_not_found, "The message does not exist.");
  }

  void named_rights(auto& need) const {
    need.in_conversation(right::send);
    need.in_conversation(right::stream);
  }

  [[nodiscard]] quota_cost cost() const {
    // Charge the write quota for every search index term. Unlike an ordinary
    // message, a short append gets no free allowance, because many appends add
    // up to a long text.
    const auto terms = estimate_terms(text);
    return {1 + chunk_units(text.size()) + terms / terms_per_unit,
            text.size() + terms * term_bytes};
  }

  [[nodiscard]] std::string_view field_for_services() const noexcept {
    return from.value().empty() ? "" : "`from`";
  }
};

struct msg_close {
  static constexpr unsigned wire_id = 80;

  conv_id conv{};
  message_seq seq{};
  std::optional<stream_status> status{}; // as in close_message
  user_id from{};                        // the author, if not the sender
  std::optional<std::uint64_t> length{}; // as in close_message
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&msg_close::length, 3}, added_field{&msg_close::target_id, 4}};

  static constexpr declaration declared{.name = "msg.close",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::unless_service};
  using response = struct closed_stream;

  void describe(auto& d) {
    d.about("Closes a streamed message.",
            "Closing an already closed message has no effect. Members other "
            "than the author may only cancel the stream.");
    d.method("closeMessage(conv, seq, status)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("id", target_id, api::expected_id);
    d.optional("status", status, api::closed_status);
    d.optional("length", length,
               "The expected text length in bytes. The message is closed only "
               "if the length matches.");
    d.optional("from", from, api::author);
    d.error(errc::message_not_found, "The message does not exist.");
    d.error(errc::conflict, "The message was not streamed, or its text length "
                            "differs from `length`.");
  }

  void named_rights(auto& need) const {
    // This permission is listed here only for the API reference. The state
    // machine enforces it, because the check depends on the message's author.
    need.in_conversation(right::cancel, false, "for another user's message");
  }

  /// Closing a streamed message uses no write quota, because `msg.send` charged
  /// for it in advance. Closing thus works even when the quota is exhausted.
  [[nodiscard]] static quota_cost cost() { return {}; }

  [[nodiscard]] std::string_view field_for_services() const noexcept {
    return from.value().empty() ? "" : "`from`";
  }
};

using stream_ops = type_list<msg_append, msg_close>;

/// The response to `msg.append` and `msg.close`.
struct stream_reply {
  static constexpr unsigned wire_id = 53;

  stream_state state{};
  /// If set to `gap` or `closed`, the connection actor sends the client an
  /// error instead of this response. The code travels in a response because
  /// errors sent between actors cannot carry the streamed message's state.
  errc error = errc::none;

  void describe(auto& d) const {
    if (state.status == stream_status::open) {
      d.object("StreamLength", "The response to `msg.append`.");
    } else {
      d.object("StreamClosed", "The response to `msg.close`.");
      d.required("status", state.status, api::closed_status);
    }
    d.required("length", state.length,
               "The length of the text after this command, in UTF-8 bytes.");
  }
};

/// The `msg.close` form of `stream_reply`, used to generate the API reference.
struct closed_stream : stream_reply {
  closed_stream() { state.status = stream_status::done; }
};

struct appended_event {
  conv_id conv;
  message_seq seq;
  std::uint64_t offset = 0;
  std::string text;

  void describe(auto& d) const {
    d.event("msg.appended", "Text was appended to a streamed message.",
            "The event contains only the new text. If the offsets show a gap, "
            "call `msg.get` to fetch the full text.");
    d.required("conv", conv);
    d.required("seq", seq);
    d.required("offset", offset,
               "The position of the appended text, in UTF-8 bytes.");
    d.required("text", text, api::opaque(1, api::unbounded));
  }
};

} // namespace caucus::frame
