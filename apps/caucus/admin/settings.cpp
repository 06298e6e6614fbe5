// `caucus admin settings`: shows and changes cluster-wide settings.
#include "apps/caucus/admin/settings.hpp"

#include "apps/caucus/admin/dialogue.hpp"
#include "apps/caucus/admin/requests.hpp"
#include "apps/caucus/admin/responses.hpp"
#include "apps/caucus/commands.hpp"
#include "apps/caucusd/settings/setting_table.hpp"
#include "support/encoding/base64.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace caucus::cli {

namespace {

const std::string settings_path = "/api/v1/admin/settings";

std::string put_setting(const admin_options& options,
                        const node::setting& declared) {
  const auto input
    = node::load_setting_files(node::join_values(declared, options.values));
  nlohmann::json body{{"value", node::hide_paths(input)}};
  for (const auto& file : input.files)
    body["files"].push_back({{"base64", to_base64(file)}});
  const auto path = settings_path + '/' + declared.name;
  try {
    return ask(options, "PUT", path, body);
  } catch (const rejected_request& rejection) {
    const auto problem = nlohmann::json::parse(rejection.body, nullptr, false);
    if (!problem.is_object() || problem.value("code", "") != "conflict")
      throw;
    std::cerr << problem.at("detail").get<std::string>() << '\n';
  }
  if (!options.is_confirmed)
    confirm_on_terminal();
  body["confirm"] = true;
  return ask(options, "PUT", path, body);
}

} // namespace

int manage_settings(const admin_options& options) {
  const auto* declared = node::find_setting(options.name);
  if (!options.name.empty() && declared == nullptr)
    throw wrong_options{options.name + ": "
                        + node::describe_unknown_setting(options.name)};
  const bool changes = declared != nullptr && !options.values.empty();
  const auto response
    = nlohmann::json::parse(changes ? put_setting(options, *declared)
                                    : ask(options, "GET", settings_path));
  if (declared == nullptr)
    std::cout << (options.json ? response.dump() + '\n'
                               : table_of_settings(response));
  for (const auto& item : response.at("settings")) {
    if (item.at("name") != options.name)
      continue;
    const std::string value = item.at("value");
    const auto line = changes ? options.name + " is now " + value : value;
    std::cout << (options.json ? item.dump() : line) << '\n';
    if (item.contains("problem"))
      std::cerr << "warning: " << item.at("problem").get<std::string>() << '\n';
  }
  return 0;
}

} // namespace caucus::cli
