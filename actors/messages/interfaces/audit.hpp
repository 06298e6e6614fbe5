// Interfaces of the actors that store the audit log.
#pragma once

#include "model/cluster/audit_files.hpp"
#include "storage/audit/audit_search.hpp"

#include <caf/all.hpp>

namespace caucus {

/// AUDIT WRITER: one per node. Writes the node's own records to disk.
using audit_writer_actor = caf::typed_actor<
  // Responds when the records that were queued before have been handled.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: the periodic sync is due.
  caf::result<void>(caf::tick_atom)>;

struct search_audit {
  storage::audit_query query{};
  bool copies_first = false; // fetch the other nodes' newest records
};

/// A node whose newest records this node may lack.
struct uncopied_node {
  node_id node{};
  std::string reason{};
};

struct audit_findings {
  storage::audit_matches matches{};
  std::vector<uncopied_node> uncopied{};
};

/// AUDIT ARCHIVE: one per node. Copies the other nodes' records, searches all
/// records, and deletes expired ones.
using audit_archive_actor = caf::typed_actor<
  // From the operator.
  caf::result<audit_findings>(search_audit),
  caf::result<void>(copy_audit_files),
  // From other nodes.
  caf::result<audit_listing>(list_audit_files),
  caf::result<audit_chunk>(read_audit_file),
  // INTERNAL: the next copy is due.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
