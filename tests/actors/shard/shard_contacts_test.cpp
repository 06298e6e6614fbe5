// Tests the commands about a user's contacts.
#include "tests/fixtures/actors/fake_node.hpp"

#include <doctest/doctest.h>

namespace shard_contacts_test {

using namespace caucus;
using namespace caucus::test;
using namespace std::chrono_literals;

namespace {

struct with_users : fake_node {
  with_users() {
    for (const auto* name : {"ann", "bob", "cat", "dan"})
      disk->add_user(name, 42);
  }

  frame::presence_row add(const std::string& contact) {
    const auto reply = ask_user("ann", frame::contact_add{user_id{contact}});
    REQUIRE(error_of(reply) == errc::none);
    return get<frame::presence_row>(*reply);
  }

  frame::contact_page page(const std::string& after, std::uint32_t limit) {
    const auto reply = ask_user("ann", frame::contact_list{after, limit});
    REQUIRE(error_of(reply) == errc::none);
    return get<frame::contact_page>(*reply);
  }

  static std::vector<std::string>
  users(const std::vector<frame::presence_row>& rows) {
    std::vector<std::string> out;
    for (const auto& row : rows)
      out.push_back(row.user.value());
    return out;
  }
};

using list = std::vector<std::string>;

} // namespace

TEST_CASE_FIXTURE(with_users,
                  "a new contact is returned with its current status") {
  up("bob", 1);
  auto row = add("bob");
  CHECK(row.user == user_id{"bob"});
  CHECK(row.status == presence_status::online);
  row = add("cat");
  CHECK(row.status == presence_status::offline);
  CHECK(row.last_seen_ms == 42);
  CHECK(disk->logged<add_contact>().size() == 2);
  CHECK(add("cat").user == user_id{"cat"}); // the same contact again
}

TEST_CASE_FIXTURE(with_users, "an invisible contact looks offline") {
  up("bob", 1);
  ask_user("bob", frame::presence_set{presence_status::invisible});
  CHECK(add("bob").status == presence_status::offline);
  CHECK(page("", 0).contacts.at(0).status == presence_status::offline);
}

TEST_CASE_FIXTURE(with_users,
                  "unknown users and the user itself cannot be contacts") {
  for (const bool adds : {true, false}) {
    const auto change = [adds](const char* name) {
      return adds ? frame::op{frame::contact_add{user_id{name}}}
                  : frame::contact_remove{user_id{name}};
    };
    CHECK(error_of(ask_user("ann", change("eve"))) == errc::user_not_found);
    CHECK(error_of(ask_user("ann", change("ann"))) == errc::bad_request);
  }
  CHECK(disk->logged<add_contact>().empty());
}

TEST_CASE_FIXTURE(with_users, "contacts are listed in pages by name") {
  CHECK(page("", 0).contacts.empty());
  up("cat", 1);
  for (const auto* name : {"dan", "bob", "cat"})
    add(name);
  auto found = page("", 2);
  CHECK(users(found.contacts) == list{"bob", "cat"});
  CHECK(found.contacts[1].status == presence_status::online);
  CHECK(found.next == "cat");
  found = page(found.next, 2);
  CHECK(users(found.contacts) == list{"dan"});
  CHECK(found.next.empty());
  const auto gone = ask_user("ann", frame::contact_remove{user_id{"cat"}});
  REQUIRE(error_of(gone) == errc::none);
  CHECK(holds_alternative<frame::done>(*gone));
  CHECK(users(page("", 0).contacts) == list{"bob", "dan"});
}

TEST_CASE_FIXTURE(
  with_users, "watched users are returned with their status if they exist") {
  up("bob", 1);
  const auto reply = ask_user(
    "ann",
    frame::presence_watch{{user_id{"cat"}, user_id{"eve"}, user_id{"bob"}}});
  REQUIRE(error_of(reply) == errc::none);
  const auto& rows = get<frame::presence_list>(*reply).rows;
  CHECK(users(rows) == list{"bob", "cat"});
  CHECK(rows[0].status == presence_status::online);
}

TEST_CASE_FIXTURE(
  with_users,
  "a commit that takes too long or whose leader is replaced is a timeout") {
  auto ann = new_client();
  const auto add_late = [&](const char* label) {
    tell(ann, std::string{label},
         user_call{user_id{"ann"}, connection_id{1},
                   frame::contact_add{user_id{"bob"}}});
  };
  script->hold = true;
  add_late("slow");
  advance(limits::command_timeout - 2s);
  CHECK(responses->empty());
  advance(4s);
  REQUIRE(responses->size() == 1);
  CHECK(responses->front().error == errc::timeout);
  commit();
  CHECK(disk->contacts(user_id{"ann"}) == std::vector{user_id{"bob"}});
  add_late("lost");
  run();
  lead(false);
  REQUIRE(responses->size() == 2);
  CHECK(responses->back().error == errc::timeout);
}

TEST_CASE_FIXTURE(with_users,
                  "a shard that is led elsewhere refuses commands") {
  lead(false);
  CHECK(error_of(ask_user("ann", frame::contact_list{})) == errc::unavailable);
  CHECK(error_of(ask_user("ann", frame::contact_add{user_id{"bob"}}))
        == errc::unavailable);
}

TEST_CASE_FIXTURE(with_users, "a device that cannot be reached is refused") {
  const auto add = [this](push_kind kind, std::string url = "https://a.b") {
    const push_device phone{
      .device = "phone", .kind = kind, .target = std::move(url)};
    return error_of(ask_user("ann", frame::push_register{phone}));
  };
  CHECK(add(push_kind::fcm) == errc::forbidden);
  for (const auto kind : {push_kind::webhook, push_kind::webpush})
    for (const auto* url : {"https://10.0.0.1/", "http://a.b/", "https:///a.b"})
      CHECK(add(kind, url) == errc::bad_request);
  CHECK(disk->logged<register_device>().empty());
  CHECK(add(push_kind::webhook) == errc::none);
  CHECK(disk->logged<register_device>().size() == 1);
}

} // namespace shard_contacts_test
