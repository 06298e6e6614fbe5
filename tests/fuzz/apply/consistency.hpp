// Checks that a shard's rows agree with each other. The server cannot assert
// this, because it would need scans, and a database repair can lose any row.
#pragma once

#include "tests/fixtures/map_rows.hpp"

namespace caucus::apply_fuzz {

/// Checks the committed rows of the users and conversations in the id pools.
/// `oldest` is the lowest cluster version that wrote them, whose bugs must
/// stay.
void check_consistency(test::machine_fixture& replica, version_number oldest);

} // namespace caucus::apply_fuzz
