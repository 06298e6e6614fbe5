#include "actors/delivery/fanout/group_watches.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <string>

namespace group_watches_test {

using namespace caucus;

namespace {

const conv_id tea{"g:1"};
const conv_id den{"g:2"};
constexpr mono_ms batch_ms
  = std::chrono::milliseconds{limits::presence_batch_time}.count();

frame::presence_row row(const std::string& user,
                        presence_status status = presence_status::online) {
  return {user_id{user}, status, 1};
}

void watch(group_watches& groups, group_watches::watcher who,
           const conv_id& conv) {
  REQUIRE(groups.ask(who, conv));
  groups.grant(who, conv);
}

/// Returns the due batches, with every user still a member.
std::vector<group_watches::batch> send(group_watches& groups, mono_ms now) {
  std::vector<group_watches::batch> batches;
  for (const auto& check : groups.due(now))
    if (auto batch = groups.take(check, check.users, now))
      batches.push_back(std::move(*batch));
  return batches;
}

std::vector<group_watches::watcher> ids_of(const group_watches::batch& batch) {
  std::vector<group_watches::watcher> ids;
  for (const auto& to : batch.who)
    ids.push_back(to.id);
  return ids;
}

} // namespace

TEST_CASE("watchers get one batch per interval, with the latest status of each "
          "member") {
  group_watches groups;
  watch(groups, 1, tea);
  watch(groups, 2, tea);
  watch(groups, 3, den);
  groups.changed(row("ann"), {tea}, 1000);
  groups.changed(row("bob"), {tea}, 1500);
  groups.changed(row("ann", presence_status::away), {tea}, 1600);
  CHECK(groups.next() == 1000 + batch_ms);
  CHECK(send(groups, 999 + batch_ms).empty());
  const auto told = send(groups, 1000 + batch_ms);
  REQUIRE(told.size() == 1);
  CHECK(told[0].event.conv == tea);
  CHECK(ids_of(told[0]) == std::vector<group_watches::watcher>{1, 2});
  REQUIRE(told[0].event.rows.size() == 2);
  CHECK(told[0].event.rows[0].status == presence_status::away);
  CHECK(told[0].event.rows[1].user == user_id{"bob"});
  CHECK_FALSE(groups.next());
}

TEST_CASE("a group that the user has left sends no outdated status") {
  group_watches groups;
  watch(groups, 1, tea);
  watch(groups, 1, den);
  groups.changed(row("ann", presence_status::away), {tea, den}, 0);
  groups.changed(row("ann"), {tea}, 1);
  groups.drop_changes_outside(user_id{"ann"}, {tea});
  const auto told = send(groups, batch_ms);
  REQUIRE(told.size() == 1);
  CHECK(told[0].event.rows.at(0).status == presence_status::online);
}

TEST_CASE("a check of the members covers no later change") {
  for (const bool has_resynced : {false, true}) {
    group_watches groups;
    watch(groups, 1, tea);
    groups.changed(row("ann"), {tea}, 0);
    const auto check = groups.due(batch_ms).at(0);
    if (has_resynced) {
      groups.clear();
      watch(groups, 1, tea);
    }
    groups.changed(row("ann", presence_status::away), {tea}, batch_ms);
    CHECK_FALSE(groups.take(check, check.users, batch_ms));
    CHECK(send(groups, 2 * batch_ms).at(0).event.rows.at(0).status
          == presence_status::away);
  }
}

TEST_CASE("a batch is limited, and the next one has the rest") {
  group_watches groups;
  watch(groups, 1, tea);
  for (std::size_t i = 0; i < limits::presence_batch_max + 1; ++i)
    groups.changed(row("u" + std::to_string(i)), {tea}, 0);
  CHECK(send(groups, batch_ms).at(0).event.rows.size()
        == limits::presence_batch_max);
  CHECK(send(groups, batch_ms).empty());
  CHECK(send(groups, 2 * batch_ms).at(0).event.rows.size() == 1);
  CHECK(send(groups, 9 * batch_ms).empty());
}

TEST_CASE(
  "a session gets no presence of a group before permission or after removal") {
  group_watches groups;
  REQUIRE(groups.ask(1, tea));
  groups.changed(row("ann"), {tea}, 0);
  CHECK(send(groups, batch_ms).empty());
  // The subscription ends before its permission check has finished.
  groups.drop(1, tea);
  groups.grant(1, tea);
  groups.changed(row("ann"), {tea}, batch_ms);
  CHECK(send(groups, 9 * batch_ms).empty());
}

TEST_CASE("a watcher gets exactly the changes that follow its grant") {
  // Watcher i is granted just before user i changes.
  constexpr group_watches::watcher count = 4;
  group_watches groups;
  for (group_watches::watcher i = 0; i <= count; ++i)
    REQUIRE(groups.ask(i, tea));
  groups.changed(row("early"), {tea}, 0);
  for (group_watches::watcher i = 0; i < count; ++i) {
    groups.grant(i, tea);
    groups.changed(row("user" + std::to_string(i)), {tea}, 0);
  }
  groups.grant(count, tea);
  groups.grant(0, tea); // watching again loses nothing
  const auto batch = send(groups, batch_ms).at(0);
  REQUIRE(batch.who.size() == count + 1);
  for (const auto& to : batch.who) {
    const auto rows = batch.filter_for(to, user_id{"eve"}).value().rows;
    REQUIRE(rows.size() == count - to.id);
    for (std::size_t i = 0; i < rows.size(); ++i)
      CHECK(rows[i].user == user_id{"user" + std::to_string(to.id + i)});
  }
}

TEST_CASE("a watch ends alone, with its session, or with all others") {
  group_watches groups;
  for (const group_watches::watcher who : {1, 2, 3}) {
    watch(groups, who, tea);
    watch(groups, who, den);
  }
  groups.drop(1, tea);
  groups.drop_all(2);
  groups.changed(row("ann"), {tea, den}, 0);
  auto told = send(groups, batch_ms);
  REQUIRE(told.size() == 2);
  CHECK(ids_of(told[0]) == std::vector<group_watches::watcher>{3});
  CHECK(ids_of(told[1]) == std::vector<group_watches::watcher>{1, 3});
  groups.changed(row("ann"), {tea, den}, 0);
  groups.clear();
  CHECK_FALSE(groups.next());
}

TEST_CASE("watching a group again starts a new interval") {
  group_watches groups;
  watch(groups, 1, tea);
  groups.changed(row("ann"), {tea}, 0);
  groups.drop(1, tea);
  watch(groups, 1, tea);
  groups.changed(row("bob"), {tea}, 10);
  CHECK(send(groups, batch_ms).empty());
  const auto told = send(groups, 10 + batch_ms);
  REQUIRE(told.size() == 1);
  CHECK(told[0].event.rows.size() == 1);
}

TEST_CASE("a session can watch a limited number of groups") {
  group_watches groups;
  for (std::size_t i = 0; i < limits::group_watches_max; ++i)
    CHECK(groups.ask(1, conv_id{"g:" + std::to_string(i)}));
  CHECK_FALSE(groups.ask(1, conv_id{"g:one more"}));
  CHECK(groups.ask(1, conv_id{"g:0"})); // this group is already watched
  groups.drop(1, conv_id{"g:0"});
  CHECK(groups.ask(1, conv_id{"g:one more"}));
}

TEST_CASE("a block hides a presence change from one watcher, even if it is "
          "already queued") {
  group_watches groups;
  watch(groups, 1, tea);
  groups.changed(row("ann"), {tea}, 0, {user_id{"cat"}});
  groups.changed(row("bob"), {tea}, 0);
  groups.withdraw(user_id{"bob"}, user_id{"dan"});
  const auto batch = send(groups, batch_ms).at(0);
  CHECK_FALSE(batch.filter_for(batch.who.at(0), user_id{"eve"}));
  for (const auto& names : {std::pair{"cat", "bob"}, std::pair{"dan", "ann"}}) {
    const auto rows
      = batch.filter_for(batch.who.at(0), user_id{names.first}).value().rows;
    REQUIRE(rows.size() == 1);
    CHECK(rows.front().user == user_id{names.second});
  }
}

TEST_CASE("the interval between batches grows with the watchers") {
  for (const auto& [count, interval] :
       {std::pair{10U, 1000}, {20U, 2000}, {900U, 3000}}) {
    group_watches groups;
    for (group_watches::watcher who = 1; who <= count; ++who)
      watch(groups, who, tea);
    groups.changed(row("ann"), {tea}, 0);
    const mono_ms expected = interval;
    CHECK(groups.next() == expected);
  }
}

TEST_CASE("with many watchers, batches are smaller and less frequent") {
  group_watches groups;
  for (group_watches::watcher who = 1; who <= 5000; ++who)
    watch(groups, who, tea);
  watch(groups, 1, den);
  for (int i = 0; i < 60; ++i)
    groups.changed(row("u" + std::to_string(i)), {tea, den}, 0);
  CHECK(send(groups, batch_ms).at(0).event.conv == den);
  CHECK(groups.next() == 5000);
  CHECK(send(groups, 5000).at(0).event.rows.size() == 50);
  CHECK(send(groups, 10'000).at(0).event.rows.size() == 10);
}

} // namespace group_watches_test
