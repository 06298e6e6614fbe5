// A REST API client that authenticates with an API key.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "apps/caucus/commands.hpp"

namespace caucus::cli {

struct service_options {
  std::string url = "http://127.0.0.1:8080";
  std::string key{};
  std::string ca_file{};
  bool allow_remote = false;
};

void add_service_options(CLI::App& command, service_options& into);

/// Connects on the first call. Calls retry for two minutes while the node is
/// unavailable. Throws `wrong_options`.
[[nodiscard]] node_api open_http_api(const service_options& options);

} // namespace caucus::cli
