// `caucus export`: exports one user's data, or the whole server.
#include "apps/caucus/back_end/http_api.hpp"
#include "apps/caucus/export/exporter.hpp"
#include "apps/caucus/import/import_summary.hpp"
#include "model/ids.hpp"
#include "support/counted_noun.hpp"

#include <iostream>

namespace caucus::cli {

namespace {

struct export_options {
  service_options service{};
  std::string directory = "caucus-export";
  std::string user{};
  bool all = false;
};

int export_data(const export_options& options) {
  // An empty `--user "$NAME"` must never export all users.
  if (!options.all && options.user.empty())
    throw wrong_options{"pass --user with a user id, or --all"};
  if (!options.all && !valid_user_id(options.user))
    throw wrong_options{"--user: `" + options.user
                        + "` is not a valid user id"};
  const auto summary = write_export(open_http_api(options.service),
                                    options.directory, options.user);
  std::cout << options.directory << ": " << counted_noun(summary.users, "user")
            << ", " << counted_noun(summary.messages, "message") << " and "
            << counted_noun(summary.files, "file") << ", in "
            << counted_noun(summary.conversations, "conversation") << '\n'
            << write_lines("error: could not export:", summary.lost);
  if (summary.operators > 0)
    std::cout << "left out: the email address, contacts and blocks of "
              << counted_noun(summary.operators, "operator")
              << ", which an API key cannot read\n";
  return summary.lost.count == 0 ? 0 : 1;
}

} // namespace

runner add_export(CLI::App& app) {
  const auto options = std::make_shared<export_options>();
  auto& command = *app.add_subcommand(
    "export", "Export user data as JSON, with uploaded files");
  command.add_option("folder", options->directory, "Directory to create")
    ->capture_default_str();
  auto* user
    = command.add_option("--user", options->user, "Export this user's data")
        ->type_name("NAME");
  command
    .add_flag("--all", options->all,
              "Export the whole server, for `caucus import caucus`")
    ->excludes(user);
  add_service_options(command, options->service);
  return [options] { return export_data(*options); };
}

} // namespace caucus::cli
