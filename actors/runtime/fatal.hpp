// How an actor reports an error after which the process must end.
#pragma once

#include <functional>
#include <string_view>

namespace caucus {

/// Call it once, with one line for the log, when the disk has failed or
/// returned wrong data. The process ends and recovers by replay, so do no more
/// work after the call. Thread safe. `damaged`: the store is wrong
/// (io_status::damaged), so a restart will not help, and the log says what
/// does.
using fatal_handler = std::function<void(std::string_view line, bool damaged)>;

} // namespace caucus
