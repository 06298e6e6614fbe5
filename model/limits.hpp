// The limits that most of a node needs. Each file of model/limits/ has those of
// one subject, and says what happens beyond them.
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
