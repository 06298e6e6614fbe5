// Tells systemd how the node is, with the protocol of sd_notify(3).
#pragma once

namespace caucus::node {

/// Reports that the client port answers, so that `systemctl start` returns.
/// Does nothing without NOTIFY_SOCKET in the environment. Logs a failure.
void notify_service_ready();

} // namespace caucus::node
