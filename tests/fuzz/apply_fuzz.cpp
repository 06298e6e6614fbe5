// Turns arbitrary bytes into Raft commands for one group chat, four bytes per
// command. No assertion of the state machine may fail. Two replicas must end up
// equal, although one has no cache and the other applies everything in one
// batch.
#include "support/invariant.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <cstddef>
#include <cstdint>

using namespace caucus;

namespace {

const conv_id group{"a:fuzz"};

user_id user_of(unsigned byte) {
  return user_id{"user" + std::to_string(byte % 4)};
}

/// Builds a `Command` from four bytes, setting whichever common fields it has.
template <class Command>
command make(const std::uint8_t* bytes, std::uint64_t index) {
  Command made{};
  const message_seq seq{bytes[2] % (index + 1)};
#define SET_FIELD(field, value)                                                \
  if constexpr (requires { made.field = value; })                              \
  made.field = value
  SET_FIELD(conv, group);
  SET_FIELD(id, message_id{index});
  SET_FIELD(kind, conv_kind::group);
  SET_FIELD(from, user_of(bytes[1]));
  SET_FIELD(user, user_of(bytes[1]));
  SET_FIELD(creator, user_of(bytes[1]));
  SET_FIELD(members, std::vector{user_of(bytes[1])});
  SET_FIELD(users, std::vector{user_of(bytes[2])});
  SET_FIELD(cid, std::to_string(bytes[2]));
  SET_FIELD(body, "{\"n\":" + std::to_string(bytes[3]) + "}");
  SET_FIELD(text, "+");
  SET_FIELD(target, seq);
  SET_FIELD(read, seq);
  SET_FIELD(first_seq, seq);
  SET_FIELD(privileged, (bytes[3] & 1) != 0);
  SET_FIELD(on, (bytes[3] & 2) != 0);
  SET_FIELD(hidden, (bytes[3] & 2) != 0);
  SET_FIELD(is_thread_only, (bytes[3] & 2) != 0);
  SET_FIELD(is_in_thread, (bytes[3] & 8) != 0);
  SET_FIELD(thread, seq);
  SET_FIELD(seq, message_seq{bytes[3]});
  SET_FIELD(reply_to, (bytes[3] & 4) != 0 ? seq : message_seq{});
  SET_FIELD(role,
            (bytes[3] & 2) != 0 ? member_role::owner : member_role::member);
#undef SET_FIELD
  return made;
}

constexpr decltype(&make<append_message>) makers[]
  = {make<create_conversation>,  make<append_message>,
     make<edit_message>,         make<delete_message>,
     make<react_message>,        make<pin_message>,
     make<advance_mark>,         make<add_group_members>,
     make<remove_group_members>, make<set_roles>,
     make<expire_entries>,       make<delete_conversation>,
     make<mark_replies>,         make<set_following>};

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  test::machine_fixture batched{shard_of(group)};
  test::machine_fixture uncached{shard_of(group)};
  for (; size >= 4; data += 4, size -= 4) {
    const auto next
      = makers[data[0] % std::size(makers)](data, batched.index + 1);
    check_invariant(batched.apply(next) == uncached.run(next),
                    "replicas return the same results");
    uncached.view.forget();
  }
  batched.end_batch();
  check_invariant(batched.rows.committed == uncached.rows.committed,
                  "replicas store the same rows");
  return 0;
}
