// Includes the most widely used limits. Each file in model/limits/ covers one
// subject, and documents what happens when a limit is exceeded.
//
// The simulator lowers the limits that are `constinit`, so that a short run
// reaches them (tests/simulator/cluster/small_limits.cpp). Nothing else writes
// to them.
#pragma once

#include "model/limits/accounts.hpp"
#include "model/limits/back_ends.hpp"
#include "model/limits/clients.hpp"
#include "model/limits/cluster.hpp"
#include "model/limits/commands.hpp"
#include "model/limits/conversations.hpp"
#include "model/limits/links.hpp"
#include "model/limits/node.hpp"
#include "model/limits/preferences.hpp"
#include "model/limits/presence.hpp"
#include "model/limits/push.hpp"
#include "model/limits/replication.hpp"
#include "model/limits/shares.hpp"
