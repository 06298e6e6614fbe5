// Reads a user's conversations, then their members, and then those who match.
#include "actors/reading/lists/people_search.hpp"

#include "actors/services/messaging.hpp"
#include "model/limits/directory.hpp"

namespace caucus {

namespace {

/// One search under way. Each step gives a copy to the handler of its answer.
struct known_people_search {
  shard_actor::pointer self;
  services_ptr services;
  user_id user;
  cancel_token by;
  frame::user_search request;
  caf::typed_response_promise<frame::reply> to;
  std::vector<user_id> people{};
  reading work{};

  void read_conversations() {
    self
      ->request(services->reader(), caf::infinite,
                read_memberships{user, {}, limits::shared_conversations_max})
      .then(
        [*this](const std::vector<membership_row>& memberships) mutable {
          std::vector<conv_id> groups;
          people.push_back(user);
          for (const auto& membership : memberships)
            if (membership.kind == conv_kind::group)
              groups.push_back(membership.conv);
            else
              people.push_back(peer_in(membership.conv, user));
          work.rows += memberships.size() + groups.size();
          read_people(std::move(groups));
        },
        pass_error_to(to));
  }

  void read_people(std::vector<conv_id> convs) {
    const auto count = convs.size();
    self
      ->request(services->router, caf::infinite,
                read_members{std::move(convs), user})
      .then(
        [*this, count](const std::vector<user_id>& members) mutable {
          people.insert(people.end(), members.begin(), members.end());
          if (people.empty()) // not even the user is in it
            return to.deliver(caf::make_error(errc::conv_not_found));
          // At worst, each of them is in each conversation.
          work.members
            += std::min(count * members.size(), limits::presence_members_max);
          read_matches();
        },
        pass_error_to(to));
  }

  void read_matches() {
    // Before the first message, the other person is not yet a member.
    for (auto& person : people_in(request.conv))
      people.push_back(std::move(person));
    self
      ->request(
        services->router, caf::infinite,
        read_list{.query = people_query{request.text, sorted_unique(people)},
                  .limit = request.limit,
                  .user = user,
                  .by = by})
      .then(
        [to = to, units = work.units()](const frame::reply& page) mutable {
          to.deliver(frame::with_units(page, units));
        },
        pass_error_to(to));
  }
};

} // namespace

caf::result<frame::reply>
search_known_people(shard_actor::pointer self, const services_ptr& services,
                    const user_call& call, const frame::user_search& request) {
  auto to = self->make_response_promise<frame::reply>();
  known_people_search search{self, services, call.user, call.by, request, to};
  if (request.conv.value().empty())
    search.read_conversations();
  else
    search.read_people({request.conv});
  return to;
}

} // namespace caucus
