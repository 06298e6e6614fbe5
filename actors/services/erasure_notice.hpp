// Announces an account deletion to the nodes' backup destinations.
#pragma once

#include "actors/services/requests.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Ends when every reachable node has written the deletion, or after `wait`.
/// Ignore a failure: each node reports and retries its own.
inline task<> announce_erasure(caf::scheduled_actor* self,
                               const node_services& services,
                               const record_erasure& notice,
                               caf::timespan wait) {
  std::vector<task<>> requests;
  requests.push_back(ask(self, services.actors.erasure_recorder, notice, wait));
  if (services.settings.cluster_version() >= record_erasure::added_in)
    services.actors.links.each([&](node_id, const link_actor& link) {
      requests.push_back(ask(self, link, notice, wait));
    });
  return when_all_ended(std::move(requests));
}

} // namespace caucus
