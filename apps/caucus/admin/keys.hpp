// `caucus admin key`: manages API keys.
#pragma once

#include "apps/caucus/admin/admin.hpp"

#include <string>

namespace caucus::cli {

/// What a key of each role can do.
[[nodiscard]] std::string describe_key_roles(const std::string& separator);

/// Prints only the key to stdout, because scripts capture it.
int add_key(const admin_options& options);

int rotate_key(const admin_options& options);
int retire_key(const admin_options& options);
int list_keys(const admin_options& options);
int remove_key(const admin_options& options);
int trace_key(const admin_options& options);

/// Revokes an API key and the access that it granted. Repeats until a pass
/// finds nothing left to revoke, because a node may briefly accept the API key
/// after its deletion.
int revoke_key(const admin_options& options);

} // namespace caucus::cli
