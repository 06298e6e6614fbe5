// Tests when the commands of a connection may start.
#include "actors/connection/command_order.hpp"

#include <doctest/doctest.h>

namespace command_order_test {

using namespace caucus;

namespace {

struct fixture {
  std::uint64_t add(char name, overlaps overlap, const char* subject = "g:1") {
    const auto id = order.add(subject, overlap, name);
    order.release(id);
    return id;
  }

  std::string started() {
    std::string names;
    while (const auto next = order.next())
      names += next->second;
    return names;
  }

  command_order<char> order;
};

} // namespace

TEST_CASE_FIXTURE(fixture, "a change waits only for its own subject") {
  const auto first = add('a', overlaps::never);
  const auto second = add('b', overlaps::never);
  const auto other = add('c', overlaps::never, "g:2");
  CHECK(started() == "ac");
  order.finish(first);
  CHECK(started() == "b");
  order.finish(second);
  order.finish(other);
}

TEST_CASE_FIXTURE(fixture, "sends overlap, and so do reads, but not both") {
  const auto first = add('a', overlaps::with_sends);
  const auto second = add('b', overlaps::with_sends);
  add('c', overlaps::with_reads);
  add('d', overlaps::with_reads);
  add('e', overlaps::with_sends); // must not overtake the reads
  CHECK(started() == "ab");
  order.finish(second);
  CHECK(started().empty());
  order.finish(first);
  CHECK(started() == "cd");
}

TEST_CASE_FIXTURE(fixture, "a command holds its place until it is released") {
  const auto held = order.add("g:1", overlaps::with_sends, 'a');
  add('b', overlaps::with_sends);
  CHECK(started().empty());
  order.release(held);
  CHECK(started() == "ab");
}

TEST_CASE_FIXTURE(
  fixture, "a receipt waits for a change, but blocks only `mark.unread`") {
  const auto join = add('a', overlaps::never);
  const auto mark = add('b', overlaps::with_later_commands);
  const auto page = add('c', overlaps::with_reads);
  const auto send = add('d', overlaps::with_sends);
  CHECK(started() == "a");
  order.finish(join);
  CHECK(started() == "bc");
  order.finish(page);
  CHECK(started() == "d");
  order.finish(send);
  add('e', overlaps::not_even_marks);
  CHECK(started().empty());
  order.finish(mark);
  CHECK(started() == "e");
}

TEST_CASE_FIXTURE(
  fixture, "a barrier is ordered with every command that has a subject") {
  add('a', overlaps::with_reads, "");
  const auto earlier = add('b', overlaps::never);
  const auto barrier = order.add("ann", overlaps::never, 'c');
  order.make_barrier(barrier);
  order.release(barrier);
  add('d', overlaps::with_sends, "g:2");
  add('e', overlaps::with_reads, "");
  CHECK(started() == "abe");
  order.finish(earlier);
  CHECK(started() == "c");
  order.finish(barrier);
  CHECK(started() == "d");
}

TEST_CASE_FIXTURE(fixture, "a barrier waits for an earlier receipt") {
  const auto receipt = add('a', overlaps::with_later_commands);
  const auto barrier = order.add("ann", overlaps::never, 'b');
  order.make_barrier(barrier);
  order.release(barrier);
  CHECK(started() == "a");
  order.finish(receipt);
  CHECK(started() == "b");
}

} // namespace command_order_test
