// Reads the files of a Caucus export, and sends commands that may be rejected.
#pragma once

#include "apps/caucus/import/import_context.hpp"

namespace caucus::cli {

/// State shared by all steps of the import.
struct caucus_import_context : import_context {
  caucus_import_context(const file_opener& open, const node_api& node,
                        const import_rules& rules)
    : import_context(node, rules), open(open) {}

  const file_opener& open;
  /// User IDs whose account on this server is verified to be the exported
  /// user's.
  std::set<std::string> accounts{};
  std::set<std::string> removed_in_export{};
  std::optional<std::string> own_user{}; // cache of `find_own_user`

  /// Returns the account that runs the import, or an empty string if unknown.
  /// `profile.set` without fields changes nothing, and responds with the
  /// caller.
  const std::string& find_own_user();

  /// Whether `user` may be added to conversations. An ID without an imported
  /// user record could belong to an unrelated account.
  [[nodiscard]] bool may_be_member(const std::string& user) const {
    return accounts.contains(user);
  }

  /// Reads a JSON Lines file. Skips invalid lines, and lists them in `faults`.
  void read_lines(const std::string& path, const row_sink& take,
                  line_list* faults = nullptr) const;

  /// Runs a non-essential command. A rejection is only reported in the import
  /// summary.
  void try_call(const json_object& command, const std::string& subject);

  /// Runs `command` with the optional fields `details` from the exported record
  /// `row`, dropping any that the node rejects. Throws `node_rejection` if the
  /// bare command fails too.
  void call_with_details(const json_object& command, json_view row,
                         std::initializer_list<std::string_view> details,
                         const std::string& subject);

  /// Returns null if the file is missing. Throws if it does not match the hash
  /// in its name.
  [[nodiscard]] std::unique_ptr<std::istream>
  open_checked(const std::string& path) const;

  /// Uploads an exported file. The result is that of `upload`.
  expected<std::string> upload_exported(json_view file, upload_details details);

  /// Returns false if a repeated import should try again.
  bool set_avatar(json_object command, json_view file,
                  const upload_details& owner);
};

} // namespace caucus::cli
