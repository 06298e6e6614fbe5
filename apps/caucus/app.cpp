// Parses the `caucus` command line and runs a subcommand.
#include "apps/caucus/app.hpp"

#include "apps/caucus/admin/diagnosis.hpp"
#include "apps/caucus/commands.hpp"
#include "apps/caucusd/release.hpp"
#include "support/command_line.hpp"

#include <exception>
#include <iostream>

namespace caucus::cli {

namespace {

constexpr int usage_error = 2;

/// Describes a parse error, prefixed with the selected subcommand.
std::string usage_text(const CLI::App& app, const CLI::ParseError& error) {
  const auto* last = &app;
  std::string path = "caucus";
  while (!last->get_subcommands().empty()) {
    last = last->get_subcommands().front();
    path += ' ' + last->get_name();
  }
  return path + ": " + command_line::describe_error(*last, error);
}

int run_command(int argc, const char* const* argv) {
  CLI::App app{"caucus: the command-line client and admin tool for Caucus"};
  command_line::use_help_layout(
    app, {{"caucus chat --user ann", "Chat from the terminal"},
          {"caucus admin status --data ./caucus-data",
           "Show the health of the cluster"},
          {"caucus admin --help", "List the admin commands"}});
  app.set_version_flag("--version", "caucus " + std::string{release_version()});
  app.require_subcommand(1);
  const std::map<std::string, runner> commands{
    {"chat", chat::add_chat(app)}, {"load", add_load(app)},
    {"probe", add_probe(app)},     {"admin", add_admin(app)},
    {"import", add_import(app)},   {"export", add_export(app)}};
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& done) {
    return app.exit(done);
  } catch (const CLI::ParseError& error) {
    std::cerr << usage_text(app, error) << " (see --help)\n";
    if (app.get_subcommand("admin")->got_subcommand("status"))
      return monitor_unknown; // to a monitoring system, 2 means an outage
    return usage_error;
  }
  const auto name = app.get_subcommands().front()->get_name();
  try {
    return commands.at(name)();
  } catch (const wrong_options& problem) {
    std::cerr << "caucus " << name << ": " << problem.what() << '\n';
    return usage_error;
  }
}

} // namespace

int run(int argc, const char* const* argv) {
  try {
    return run_command(argc, argv);
  } catch (const std::exception& e) {
    std::cerr << "caucus: " << e.what() << '\n';
    return 1;
  }
}

} // namespace caucus::cli
