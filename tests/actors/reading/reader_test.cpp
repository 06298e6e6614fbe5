// Tests the responses of the disk reader actor, with a real database.
#include "actors/messages/type_ids.hpp"
#include "actors/reading/reader.hpp"
#include "model/limits.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

namespace reader_test {

using namespace caucus;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cat{"cat"};
const conv_id tea{"g:1"};

struct fixture : caucus::test::deterministic {
  fixture() {
    reader = keep(spawn_reader(system(), &disk.db->state(), disk.log.get(),
                               disk.fatal.handler(), &floor));
  }

  frame::history_page page(frame::msg_history request) {
    return page_of(std::move(request));
  }

  frame::history_page page_of(decltype(read_history::request) request) {
    auto got = ask<frame::reply>(reader, read_history{ann, std::move(request)});
    REQUIRE(got);
    return get<frame::history_page>(*got);
  }

  static std::vector<std::uint64_t> seqs(const frame::history_page& page) {
    std::vector<std::uint64_t> out;
    for (const auto& one : page.messages)
      out.push_back(one.seq.value());
    return out;
  }

  caucus::test::shard_disk disk;
  caucus::test::state_filler fill{*disk.db};
  read_floor floor;
  reader_actor reader;
};

using seq_list = std::vector<std::uint64_t>;

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "online users and the cluster's settings can be read") {
  fill.put(shard_of(ann), create_user{ann, "", "", 1});
  fill.put(shard_of(ann), set_last_seen{ann, 0, presence_status::away});
  auto online
    = ask<std::vector<user_id>>(reader, read_online{shard_of(ann), "", 9});
  REQUIRE(online);
  CHECK(*online == std::vector{ann});
  fill.put(control_shard, admit_node{"a:1"});
  fill.put(control_shard, set_setting{"name", "value"});
  auto map = ask<cluster_map>(reader, read_cluster{});
  REQUIRE(map);
  CHECK(map->version == 1);
  CHECK(map->nodes.size() == 1);
  auto setting = ask<setting_value>(reader, read_setting{"name"});
  REQUIRE(setting);
  CHECK(setting->value == "value");
}

TEST_CASE_FIXTURE(fixture, "a corrupt account fails a login, not the node") {
  fill.put(shard_of(ann), create_user{ann, "", "", 1});
  const auto& handles = disk.db->handles();
  const storage::data_keys keys{shard_of(ann)};
  for (const std::string& key :
       {std::string{keys.user(ann)}, std::string{keys.credentials(ann)}})
    REQUIRE(handles.db->Put({}, handles.data, key, "\xff\xff\xff").ok());
  const auto fails = [](const auto& response) {
    return !response && to_errc(response.error()) == errc::internal;
  };
  CHECK(fails(ask<storage::credentials_row>(reader, read_credentials{ann})));
  CHECK(fails(ask<frame::reply>(reader, check_token{ann, {}})));
  CHECK(fails(ask<std::vector<user_row>>(reader, read_users{{ann}})));
  CHECK_FALSE(handles.corruption.cause().empty());
}

TEST_CASE_FIXTURE(fixture,
                  "a page is not read for a client that has disconnected") {
  fill.converse(tea, {ann, bob});
  const auto by = cancel_token::of_client();
  const read_history asked{ann, frame::msg_history{tea, {}, {}}, by};
  CHECK(ask<frame::reply>(reader, asked));
  by.leave();
  const auto rejected = ask<frame::reply>(reader, asked);
  REQUIRE_FALSE(rejected);
  CHECK(rejected.error() == errc::overloaded);
  CHECK(ask<frame::reply>(reader,
                          read_history{ann, frame::msg_history{tea, {}, {}}}));
}

TEST_CASE_FIXTURE(fixture,
                  "a node that no longer leads a shard does not answer "
                  "clients with its old tables") {
  fill.converse(tea, {ann, bob});
  const membership_row membership{.conv = tea};
  const read_sync sync{ann, {membership}, {}};
  CHECK(ask<sync_rows>(reader, sync));
  floor.heard({shard_of(tea), log_index{99}}); // committed by a new leader
  const auto rejected = [](const auto& response) {
    return !response && response.error() == errc::unavailable;
  };
  CHECK(rejected(ask<sync_rows>(reader, sync)));
  CHECK(rejected(ask<std::vector<frame::conv_summary>>(
    reader, read_summaries{ann, {membership}})));
  CHECK(rejected(ask<frame::reply>(
    reader, read_history{ann, frame::msg_history{tea, {}, {}}})));
  const read_feed feed{{}, {{shard_of(tea), 0}}, 9};
  CHECK(rejected(ask<feed_part>(reader, feed)));
  floor.committed(shard_of(tea), log_index{99}); // the replica has caught up
  CHECK(ask<sync_rows>(reader, sync));
  CHECK(ask<feed_part>(reader, feed));
  floor.heard({shard_of(ann), log_index{99}});
  CHECK(rejected(
    ask<std::vector<membership_row>>(reader, read_memberships{ann, "", 9})));
  CHECK(rejected(ask<frame::reply>(reader, check_token{ann, {}})));
}

TEST_CASE_FIXTURE(fixture, "contacts and watchers can be read") {
  fill.put(shard_of(ann), create_user{ann, "", "", 1});
  fill.put(shard_of(ann), add_contact{ann, bob});
  fill.put(shard_of(bob), note_watcher{bob, {ann, 1, false}});
  const auto contacts
    = ask<std::vector<user_id>>(reader, read_contacts{ann, "", 9});
  REQUIRE(contacts);
  CHECK(*contacts == std::vector{bob});
  const auto watchers = ask<std::vector<user_id>>(reader, read_watchers{bob});
  REQUIRE(watchers);
  CHECK(*watchers == std::vector{ann});
}

TEST_CASE_FIXTURE(fixture,
                  "history without a position returns the newest page") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 7);
  auto got = page({tea, {}, {}, 3});
  CHECK(got.conv == tea);
  CHECK(seqs(got) == seq_list{5, 6, 7});
  CHECK(got.more);
  got = page({tea, {}, {}, 7});
  CHECK(seqs(got) == seq_list{1, 2, 3, 4, 5, 6, 7});
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(
  fixture, "history before a position returns the newest messages below it") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 7);
  auto got = page({tea, message_seq{5}, {}, 3});
  CHECK(seqs(got) == seq_list{2, 3, 4});
  CHECK(got.more);
  got = page({tea, message_seq{2}, {}, 3});
  CHECK(seqs(got) == seq_list{1});
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(
  fixture, "history after a position returns the oldest messages above it") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 7);
  auto got = page({tea, {}, message_seq{2}, 3});
  CHECK(seqs(got) == seq_list{3, 4, 5});
  CHECK(got.more);
  got = page({tea, {}, message_seq{4}, 3});
  CHECK(seqs(got) == seq_list{5, 6, 7});
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(fixture, "a page has a default size and a limit") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 120);
  CHECK(page({tea, {}, {}, 0}).messages.size() == limits::history_page_default);
  CHECK(page({tea, {}, {}, 5000}).messages.size() == limits::history_page_max);
}

TEST_CASE_FIXTURE(
  fixture,
  "a page of large messages stops at the byte limit and reports more") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 40, limits::body_bytes_max - 2);
  const auto fit = limits::page_bytes_max / limits::body_bytes_max - 1;
  auto got = page({tea, {}, {}, 100});
  REQUIRE(got.messages.size() == fit);
  CHECK(got.messages.back().seq == message_seq{40});
  CHECK(got.messages.front().seq == message_seq{41 - fit});
  CHECK(got.more);
  got = page({tea, {}, message_seq{3}, 100});
  REQUIRE(got.messages.size() == fit);
  CHECK(got.messages.front().seq == message_seq{4});
  CHECK(got.messages.back().seq == message_seq{3 + fit});
  CHECK(got.more);
  got = page({tea, {}, message_seq{30}, 100});
  CHECK(seqs(got) == seq_list{31, 32, 33, 34, 35, 36, 37, 38, 39, 40});
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(fixture, "pinned messages are read, the newest first") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 3);
  for (const auto seq : {2U, 3U, 1U})
    fill.put(shard_of(tea),
             pin_message{.conv = tea, .from = ann, .target = message_seq{seq}});
  const auto all = page_of(frame::conv_pins{tea});
  CHECK(seqs(all) == seq_list{3, 2, 1});
  CHECK(all.messages[0].is_message());
  CHECK_FALSE(all.more);
  CHECK(seqs(page_of(frame::conv_pins{tea, message_seq{3}})) == seq_list{2, 1});
}

TEST_CASE_FIXTURE(fixture,
                  "the history of a conversation without messages is empty") {
  fill.converse(tea, {ann, bob});
  const auto got = page({tea, {}, {}, 10});
  CHECK(got.messages.empty());
  CHECK_FALSE(got.more);
}

TEST_CASE_FIXTURE(
  fixture,
  "history is refused to non-members, and if the tables are behind `seen`") {
  const conv_id pair{"d:ann:bob"};
  fill.converse(tea, {ann, bob});
  fill.converse(pair, {ann, bob});
  fill.talk(tea, ann, 7);
  const auto rejection = [this](const user_id& who, const conv_id& conv,
                                std::optional<message_seq> seen = {}) {
    frame::msg_history request{conv, {}, {}, 10};
    request.seen = seen;
    const auto got = ask<frame::reply>(reader, read_history{who, request});
    return got ? errc::none : to_errc(got.error());
  };
  CHECK(rejection(ann, conv_id{"g:9"}) == errc::conv_not_found);
  // A non-member does not learn that the group exists.
  CHECK(rejection(cat, tea) == errc::conv_not_found);
  CHECK(rejection(cat, pair) == errc::conv_not_found);
  CHECK(rejection(ann, tea, message_seq{7}) == errc::none);
  CHECK(rejection(ann, tea, message_seq{8}) == errc::unavailable);
}

TEST_CASE_FIXTURE(fixture, "a conversation is returned with all its members") {
  fill.converse(tea, {bob, ann});
  const auto got = ask<conv_snapshot>(reader, read_conversation{tea});
  REQUIRE(got);
  REQUIRE(got->row);
  CHECK(got->members.size() == 2);
  const auto none
    = ask<conv_snapshot>(reader, read_conversation{conv_id{"g:9"}});
  REQUIRE(none);
  CHECK_FALSE(none->row);
}

TEST_CASE_FIXTURE(fixture,
                  "of a large group, only the wanted members are read") {
  std::vector<user_id> crowd;
  for (std::size_t i = 0; i <= limits::small_group_members_max; ++i)
    crowd.push_back(user_id{"u" + std::to_string(1000 + i)});
  const conv_id pair{"d:ann:bob"};
  fill.converse(tea, crowd);
  fill.converse(pair, {ann, bob});
  const auto members_of = [this](const read_conversation& query) {
    const auto got = ask<conv_snapshot>(reader, query);
    REQUIRE(got);
    CHECK(got->row);
    return got->members.size();
  };
  CHECK(members_of({tea}) == 0);
  CHECK(members_of({.conv = tea, .users = {ann, crowd[7]}}) == 1);
  CHECK(members_of({.conv = tea, .after = "u1090", .limit = 20}) == 10);
  CHECK(members_of({pair, true}) == 2);
}

TEST_CASE_FIXTURE(
  fixture,
  "a summary has read positions, the unread count and the last message") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 5);
  fill.put(shard_of(tea),
           advance_mark{tea, bob, message_seq{4}, message_seq{2}});
  const membership_row gone{conv_id{"g:9"}, conv_kind::group, {}, 1};
  const membership_row here{tea, conv_kind::group, {}, 1};
  const auto got = ask<std::vector<frame::conv_summary>>(
    reader, read_summaries{bob, {gone, here}});
  REQUIRE(got);
  REQUIRE(got->size() == 1);
  const auto& row = got->front();
  CHECK(row.conv.head == message_seq{5});
  CHECK(row.delivered == message_seq{4});
  CHECK(row.read == message_seq{2});
  CHECK(row.unread == 3);
  REQUIRE(row.last);
  CHECK(row.last->seq == message_seq{5});
}

TEST_CASE_FIXTURE(fixture, "deleted messages do not count as unread") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 5);
  fill.put(shard_of(tea),
           advance_mark{tea, bob, message_seq{2}, message_seq{2}});
  const auto unread = [this] {
    const auto got = ask<std::vector<frame::conv_summary>>(
      reader, read_summaries{bob, {{tea, conv_kind::group, {}, 1}}});
    REQUIRE(got);
    return got->at(0).unread;
  };
  std::uint64_t id = 1'000'000'000;
  const auto erase = [&](std::uint64_t seq) {
    fill.put(shard_of(tea),
             delete_message{tea, ann, message_seq{seq}, message_id{++id}});
  };
  CHECK(unread() == 3);
  erase(4);
  CHECK(unread() == 2);
  erase(1); // message 1 was already read
  CHECK(unread() == 2);
  erase(3);
  erase(5);
  CHECK(unread() == 0);
  fill.put(shard_of(tea),
           append_message{tea, ann, "new", "{}", {}, message_id{++id}});
  CHECK(unread() == 1);
}

TEST_CASE_FIXTURE(fixture,
                  "summaries end with the first row that is beyond a page") {
  read_summaries query{ann, {}};
  for (int i = 1000; i < 1020; ++i) {
    const conv_id conv{"g:" + std::to_string(i)};
    fill.converse(conv, {ann});
    fill.talk(conv, ann, 1, limits::body_bytes_max - 2);
    query.memberships.push_back({conv, conv_kind::group, {}, 1});
  }
  const auto got = ask<std::vector<frame::conv_summary>>(reader, query);
  REQUIRE(got);
  CHECK(got->size() == limits::page_bytes_max / limits::body_bytes_max);
}

TEST_CASE_FIXTURE(fixture, "only members get a summary") {
  fill.converse(tea, {ann, bob});
  const membership_row here{tea, conv_kind::group, {}, 1};
  const auto got = ask<std::vector<frame::conv_summary>>(
    reader, read_summaries{cat, {here}});
  REQUIRE(got);
  CHECK(got->empty());
}

TEST_CASE_FIXTURE(fixture,
                  "members of a user's conversations are listed, each once") {
  const conv_id juice{"g:3"};
  fill.converse(juice, {ann, bob});
  fill.converse(tea, {ann, bob, cat});
  fill.converse(conv_id{"g:2"}, {ann, user_id{"eve"}});
  const auto got = ask<std::vector<user_id>>(
    reader, read_members{{juice, tea, conv_id{"g:2"}, conv_id{"g:99"}}, bob});
  REQUIRE(got);
  CHECK(*got == std::vector{ann, bob, cat});
}

TEST_CASE_FIXTURE(fixture, "only existing users and credentials are returned") {
  fill.put(shard_of(ann), create_user{ann, "Ann", "hash", 1});
  const auto users = ask<std::vector<user_row>>(reader, read_users{{bob, ann}});
  REQUIRE(users);
  REQUIRE(users->size() == 1);
  CHECK(users->front().name == "Ann");
  const auto secret
    = ask<storage::credentials_row>(reader, read_credentials{ann});
  REQUIRE(secret);
  CHECK(secret->password_hash == "hash");
  CHECK(ask<storage::credentials_row>(reader, read_credentials{bob}).error()
        == errc::user_not_found);
}

TEST_CASE_FIXTURE(fixture, "a token is valid until the user's epoch changes") {
  fill.put(shard_of(ann), create_user{ann, "Ann", "hash", 1});
  const auto check = [&](const user_id& user) {
    const auto response
      = ask<frame::reply>(reader, check_token{user, {5, 0, 1, 0}});
    return response ? caf::error{} : response.error();
  };
  CHECK(check(ann) == caf::error{});
  CHECK(check(bob) == errc::user_not_found);
  fill.put(shard_of(ann), end_all_tokens{ann, 2});
  CHECK(check(ann) == errc::bad_token);
}

TEST_CASE_FIXTURE(fixture, "the check of a token returns the user's row") {
  fill.put(shard_of(ann), create_user{ann, "Ann", "hash", 1});
  fill.put(shard_of(ann), choose_status{ann, presence_status::busy, 1});
  put_user change{ann};
  change.role = user_role::admin;
  change.data = "{}";
  fill.put(shard_of(ann), change);
  const check_token request{ann, {5, 0, 1, 0}};
  const auto response = ask<frame::reply>(reader, request);
  REQUIRE(response);
  const auto& row = get<frame::user_reply>(*response).row;
  CHECK(row.user == ann);
  CHECK(row.chosen == presence_status::busy);
  CHECK(row.role == user_role::admin);
  CHECK(row.data.empty());
  change.disabled = true;
  fill.put(shard_of(ann), change);
  CHECK(ask<frame::reply>(reader, request).error() == errc::bad_token);
}

TEST_CASE_FIXTURE(
  fixture, "services and admins read conversations without being in them") {
  fill.converse(tea, {ann, bob});
  const membership_row here{tea, conv_kind::group, {}, 1};
  read_history page{cat, frame::msg_history{tea, {}, {}}};
  CHECK(ask<frame::reply>(reader, page).error() == errc::conv_not_found);
  page.privileged = true;
  CHECK(ask<frame::reply>(reader, page));
  get<frame::msg_history>(page.request).conv = conv_id{"g:99"};
  CHECK(ask<frame::reply>(reader, page).error() == errc::conv_not_found);
  const auto rows = ask<std::vector<frame::conv_summary>>(
    reader, read_summaries{cat, {here}, {}, true});
  REQUIRE(rows);
  REQUIRE(rows->size() == 1);
  const auto& row = rows->front();
  CHECK(row.role == member_role::member);
  CHECK(row.unread == 0);
  CHECK(row.read == row.conv.head);
  CHECK(row.delivered == row.conv.head);
}

TEST_CASE_FIXTURE(
  fixture,
  "a token from another issuer and a revoked token get different errors") {
  const auto idp = issuer_hash("idp");
  fill.put(shard_of(ann), create_user{ann, "Ann", "hash", 1});
  fill.put(shard_of(bob), create_user{bob, "Bob", {}, 1, idp});
  const auto check = [&](const user_id& user, std::uint64_t issuer) {
    const auto response
      = ask<frame::reply>(reader, check_token{user, {5, 0, 1, issuer}});
    return response ? caf::error{} : response.error();
  };
  CHECK(check(ann, idp) == errc::forbidden);
  CHECK(check(bob, 0) == errc::forbidden);
  CHECK(check(bob, issuer_hash("other")) == errc::forbidden);
  CHECK(check(bob, idp) == caf::error{});
}

} // namespace reader_test
