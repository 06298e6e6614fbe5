// Interfaces of the actors that handle file uploads and downloads.
#pragma once

#include "net/transfer/file_service.hpp"

#include <caf/all.hpp>

namespace caucus {

/// The upload and download requests of `net::file_service`, as actor messages.
struct upload_step {
  part_call call;
  net::file_service::on_response done;
};
struct download_step {
  net::piece_request request;
  net::file_service::on_response done;
};

/// TRANSFERS: one per node. Owns partial uploads, and shares the disk, the file
/// store and the cluster links fairly between callers.
using transfers_actor = caf::typed_actor<
  // Upload and download requests from a local client. The partial upload may be
  // stored on another node.
  caf::result<void>(upload_step), caf::result<void>(download_step),
  // A peer's request for a partial upload stored on this node.
  caf::result<part_offset>(part_call),
  // Returns a time in milliseconds. Uploads that ended longer ago than that
  // have no partial data left on this node (`node_jobs::parts_unchecked_ms`).
  caf::result<mono_ms>(caf::get_atom),
  // INTERNAL: a timer that fires every limits::part_check_interval while
  // partial uploads exist.
  caf::result<void>(caf::tick_atom)>;

struct file_work {
  std::function<void()> run;
};

/// FILE WORKER: does blocking I/O for the transfers actor on a dedicated
/// thread.
using file_worker_actor = caf::typed_actor<caf::result<void>(file_work)>;

} // namespace caucus
