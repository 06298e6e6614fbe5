// Tests when a `sync` response is full.
#include "actors/reading/user_lists.hpp"

#include <doctest/doctest.h>

namespace sync_budget_test {

using namespace caucus;

namespace {

sync_rows rows(std::size_t count, std::size_t messages, std::size_t bytes) {
  frame::sync_row row;
  row.messages.resize(messages);
  for (auto& message : row.messages)
    message.as<message_entry>()->body.assign(bytes, 'x');
  return {std::vector<frame::sync_row>(count, row), false};
}

} // namespace

TEST_CASE("a complete response is flagged as complete") {
  sync_budget budget;
  CHECK(budget.add(rows(3, 10, 100)));
  const auto page = budget.take();
  CHECK(page.conversations.size() == 3);
  CHECK(!page.more);
}

TEST_CASE("an answer stops at the message limit, between two rows") {
  sync_budget budget;
  CHECK(budget.add(rows(4, 100, 10)));
  CHECK(!budget.add(rows(4, 100, 10)));
  const auto page = budget.take();
  CHECK(page.conversations.size() == 5);
  CHECK(page.more);
}

TEST_CASE("an answer stops at the byte limit") {
  sync_budget budget;
  CHECK(!budget.add(rows(40, 1, 16 * 1024)));
  const auto page = budget.take();
  CHECK(page.conversations.size() >= 30);
  CHECK(page.conversations.size() <= 32);
  CHECK(page.more);
}

TEST_CASE("an incomplete answer names its last row, a complete one does not") {
  for (const bool full : {false, true}) {
    sync_budget budget;
    auto part = rows(2, 1, 1);
    part.rows[1].summary.conv.conv = conv_id{"g:7"};
    part.more = full;
    budget.add(std::move(part));
    CHECK(budget.take().next == (full ? "g:7" : ""));
  }
}

TEST_CASE("an answer has at least one row, so that the client makes progress") {
  sync_budget budget;
  CHECK(budget.add(rows(1, 40, 16 * 1024)));
  CHECK(budget.take().conversations.size() == 1);
}

TEST_CASE("a read that reached its own limit ends the answer") {
  sync_budget budget;
  auto part = rows(1, 1, 1);
  part.more = true;
  CHECK(!budget.add(std::move(part)));
  CHECK(budget.take().more);
}

} // namespace sync_budget_test
