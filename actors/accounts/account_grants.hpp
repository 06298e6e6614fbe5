// Declares which changes to an account grant access, and so need an audit
// record first. Their requests come from unauthenticated clients, so the record
// is written only here, after the link or the identity has been verified.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// Commits the command. If it grants access, its audit record is on disk first.
task<apply_result> commit_with_audit(account_steps& steps, shard_id shard,
                                     command change, retry_kind kind);

} // namespace caucus
