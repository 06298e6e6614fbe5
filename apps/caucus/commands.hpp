// The subcommands of `caucus`. Each `add_` function registers a subcommand and
// its options, and returns the function that runs it.
#pragma once

#include <CLI/CLI.hpp>

#include <functional>
#include <map>
#include <stdexcept>
#include <string>

namespace caucus::cli {

/// Runs a subcommand after option parsing, and returns the exit code. Throws
/// `wrong_options` or std::runtime_error with a user-facing message.
using runner = std::function<int()>;
using wrong_options = std::invalid_argument;

namespace chat {
/// `caucus chat` exits with 1 on failure, or if messages remain unsent.
[[nodiscard]] runner add_chat(CLI::App& app);
} // namespace chat
/// `caucus load` exits with 1 if the run had errors or losses (see `good` in
/// load/report.hpp).
[[nodiscard]] runner add_load(CLI::App& app);
[[nodiscard]] runner add_probe(CLI::App& app);
[[nodiscard]] runner add_admin(CLI::App& app);
/// `caucus import` exits with 1 if some records were not imported.
[[nodiscard]] runner add_import(CLI::App& app);
/// `caucus export` exits with 1 if files are missing from the export.
[[nodiscard]] runner add_export(CLI::App& app);

/// Adds an option that takes one of the words in `names`. CLI11's own support
/// for enums would show their numbers in --help.
template <class Value>
void add_choice(CLI::App& app, const std::string& flag, Value& into,
                const std::map<std::string, Value>& names,
                const std::string& text) {
  auto& option
    = *app
         .add_option_function<std::string>(
           flag,
           [&into, names](const std::string& name) { into = names.at(name); },
           text)
         ->check(CLI::IsMember(names));
  for (const auto& [name, value] : names)
    if (value == into)
      option.default_str(name);
}

} // namespace caucus::cli
