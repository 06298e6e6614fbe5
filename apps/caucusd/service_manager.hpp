// Notifies systemd of readiness, using the sd_notify(3) protocol.
#pragma once

namespace caucus::node {

/// Reports that the client port is open, so that `systemctl start` returns.
/// Does nothing if NOTIFY_SOCKET is unset. Logs failures.
void notify_service_ready();

} // namespace caucus::node
