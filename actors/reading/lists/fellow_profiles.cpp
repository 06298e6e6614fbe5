// Looks for people in the conversations that a connection has used lately, and
// then in the user's list, until all are found.
#include "actors/reading/lists/fellow_profiles.hpp"

#include "actors/services/messaging.hpp"
#include "model/limits/directory.hpp"

namespace caucus {

namespace {

/// Each step gives a copy to the handler of its answer.
struct fellow_search {
  shard_actor::pointer self;
  services_ptr services;
  user_id user;
  cancel_token by;
  caf::typed_response_promise<frame::reply> to;
  std::vector<user_id> missing; // sorted
  std::vector<user_id> fellows{};
  std::string after{}; // in the user's list
  std::size_t pages_left = limits::fellow_pages_max;
  reading work{};

  void note_fellow(const user_id& person) {
    if (std::erase(missing, person) > 0)
      fellows.push_back(person);
  }

  void search_in(std::vector<conv_id> convs) {
    if (convs.empty() || missing.empty())
      return read_next_page();
    work.rows += 2 * convs.size();
    work.members
      += std::min(convs.size() * missing.size(), limits::presence_members_max);
    self
      ->request(services->router, caf::infinite,
                read_members{std::move(convs), user, missing})
      .then(
        [*this](const std::vector<user_id>& members) mutable {
          for (const auto& member : members)
            note_fellow(member);
          read_next_page();
        },
        pass_error_to(to));
  }

  void read_next_page() {
    if (missing.empty() || pages_left == 0)
      return read_profiles();
    self
      ->request(services->reader(), caf::infinite,
                read_memberships{user, after, limits::shared_conversations_max})
      .then(
        [*this](const std::vector<membership_row>& page) mutable {
          const bool is_last = page.size() < limits::shared_conversations_max;
          pages_left = is_last ? 0 : pages_left - 1;
          work.members += page.size();
          std::vector<conv_id> groups;
          for (const auto& membership : page) {
            after = membership.conv.value();
            if (membership.kind == conv_kind::group)
              groups.push_back(membership.conv);
            else
              note_fellow(peer_in(membership.conv, user));
          }
          search_in(std::move(groups));
        },
        pass_error_to(to));
  }

  void read_profiles() {
    self
      ->request(services->router, caf::infinite,
                read_list{.query = profiles_query{sorted_unique(fellows)},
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
read_fellow_profiles(shard_actor::pointer self, const services_ptr& services,
                     const user_call& call, const frame::profile_get& request) {
  auto to = self->make_response_promise<frame::reply>();
  fellow_search search{self,    services, call.user,
                       call.by, to,       sorted_unique(request.users)};
  search.note_fellow(call.user);
  search.search_in(request.recent);
  return to;
}

} // namespace caucus
