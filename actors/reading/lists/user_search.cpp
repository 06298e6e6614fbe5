// Searches the users who share a conversation with the caller: reads the
// caller's conversations, then their members, then the matching profiles.
#include "actors/reading/lists/user_search.hpp"

#include "actors/reading/scatter_gather.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/directory.hpp"

namespace caucus {

namespace {

/// Collects the users who share a conversation with `user`.
struct co_member_search {
  user_id user;
  std::vector<conv_id> convs{}; // conversations whose members are read next
  std::size_t pages_left = 0;   // conversation list pages still to read
  /// The users still to be found, sorted. With nullopt, the search collects
  /// everyone who shares a conversation with `user`.
  std::optional<std::vector<user_id>> missing{};
  std::vector<user_id> co_members{};
  std::string after{}; // cursor in the user's conversation list
  reading work{};

  [[nodiscard]] bool has_found_all() const {
    return missing && missing->empty();
  }

  void note_co_member(const user_id& other) {
    if (!missing || std::erase(*missing, other) > 0)
      co_members.push_back(other);
  }

  void add_members(const std::vector<user_id>& members) {
    const auto count = std::exchange(convs, {}).size();
    work.rows += 2 * count;
    // Charge the rate limit for the worst case, where each user is in every
    // conversation.
    work.members += std::min(count * (missing ? *missing : members).size(),
                             limits::shared_members_max);
    for (const auto& member : members)
      note_co_member(member);
  }

  void add_page(const std::vector<membership_row>& page) {
    const bool is_last = page.size() < limits::shared_conversations_max;
    pages_left = is_last ? 0 : pages_left - 1;
    work.members += page.size();
    for (const auto& membership : page) {
      after = membership.conv.value();
      if (membership.kind == conv_kind::group)
        convs.push_back(membership.conv);
      else
        note_co_member(peer_in(membership.conv, user));
    }
  }
};

task<co_member_search> collect_co_members(caf::scheduled_actor* self,
                                          const actor_registry& actors,
                                          co_member_search search) {
  while (!search.has_found_all()) {
    if (!search.convs.empty()) {
      const auto members = AWAIT(ask_leaders(
        self, actors,
        read_members{search.convs, search.user,
                     search.missing.value_or(std::vector<user_id>{})}));
      search.add_members(members);
    } else if (search.pages_left > 0) {
      const auto page
        = AWAIT(ask(self, actors.reader(),
                    read_memberships{search.user, search.after,
                                     limits::shared_conversations_max}));
      search.add_page(page);
    } else {
      break;
    }
  }
  co_return search;
}

/// Searches a group that has too many members to read: queries the server-wide
/// user directory first, then checks which matches are members.
task<co_member_search> add_matching_members(caf::scheduled_actor* self,
                                            const actor_registry& actors,
                                            co_member_search search,
                                            conv_id conv, read_list list) {
  std::vector<user_id> matches;
  for (std::size_t i = 0; i < limits::member_search_pages_max; ++i) {
    const auto reply = AWAIT(ask_leaders(self, actors, list));
    const auto& page = get<frame::search_page>(reply);
    search.work.rows += reply.units * rows_per_unit + page.profiles.size();
    for (const auto& profile : page.profiles)
      matches.push_back(profile.user);
    list.after = page.next;
    if (page.next.empty())
      break;
  }
  if (matches.empty())
    co_return search;
  const read_members query{{conv}, search.user, sorted_unique(matches)};
  const auto members = AWAIT(ask_leaders(self, actors, query));
  search.add_members(members);
  co_return search;
}

} // namespace

task<frame::reply> search_known_users(caf::scheduled_actor* self,
                                      const actor_registry& actors,
                                      user_id user, cancel_token by,
                                      frame::user_search request) {
  co_member_search search{user};
  const bool has_conv = !request.conv.value().empty();
  if (!has_conv) {
    search.pages_left = 1;
    search.note_co_member(user);
  } else {
    search.convs.push_back(request.conv);
  }
  search = AWAIT(collect_co_members(self, actors, std::move(search)));
  if (search.co_members.empty()) // the caller is not a member
    co_return error_with(errc::conv_not_found);
  // In a direct conversation without messages, the other user is not a member
  // yet.
  for (const auto& other : participants_of(request.conv))
    search.note_co_member(other);
  const bool with_disabled = has_conv && request.with_disabled;
  read_list list{.user = user, .by = by};
  if (has_conv && !request.text.empty()
      && search.co_members.size() >= read_members::limit()) {
    list.query = user_search_query{.text = request.text,
                                   .with_restricted = true,
                                   .with_disabled = with_disabled};
    search = AWAIT(add_matching_members(self, actors, std::move(search),
                                        request.conv, list));
  }
  list.query = user_search_query{.text = request.text,
                                 .among = sorted_unique(search.co_members),
                                 .with_disabled = with_disabled};
  list.limit = request.limit;
  auto page = AWAIT(ask_leaders(self, actors, list));
  co_return frame::with_units(std::move(page), search.work.units());
}

task<frame::reply> read_co_member_profiles(caf::scheduled_actor* self,
                                           const actor_registry& actors,
                                           user_id user, cancel_token by,
                                           frame::profile_get request) {
  co_member_search search{user, request.recent, limits::co_member_pages_max,
                          sorted_unique(request.users)};
  search.note_co_member(user);
  search = AWAIT(collect_co_members(self, actors, std::move(search)));
  const read_list list{.query
                       = profiles_query{sorted_unique(search.co_members)},
                       .user = user,
                       .by = by};
  auto page = AWAIT(ask_leaders(self, actors, list));
  co_return frame::with_units(std::move(page), search.work.units());
}

} // namespace caucus
