// `caucus admin sso`: links existing accounts to SSO identities.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Links one account, or each account in `options.links_file`. Returns 1 if the
/// node rejected any line of the file.
int link_sso(const admin_options& options);

int unlink_sso(const admin_options& options);

} // namespace caucus::cli
