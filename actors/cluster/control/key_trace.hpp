// Lists or revokes the webhooks and account access created with an API key.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

#include <string>

namespace caucus {

struct key_trace_request {
  std::string key;   // key name; the key may have been removed
  std::string after; // the previous page's `next`, or empty
  bool revokes = false;
};

/// Returns one page of what the API key has created. With `revokes`, the key
/// and everything on the page are revoked first. The calling actor must outlive
/// the task, which also closes the affected connections. Safe to retry after an
/// error.
task<key_trace> trace_key(caf::scheduled_actor* self, services_ptr services,
                          key_trace_request request);

} // namespace caucus
