// Loads the credential files that a setting's value refers to.
#include "apps/caucusd/settings/setting_input.hpp"

#include "model/limits.hpp"
#include "support/file.hpp"
#include "support/text.hpp"

#include <sys/stat.h>

#include <ranges>

namespace caucus::node {

namespace {

struct file_field {
  std::string_view name;
  std::string_view path;
};

/// Fields are `name=value`, with a comma or a line break between them.
std::vector<file_field> find_file_fields(std::string_view text) {
  std::vector<file_field> fields;
  while (!text.empty())
    for (auto line = take_part(text, '\n'); !line.empty();) {
      auto value = take_part(line, ',');
      const auto name = take_part(value, '=');
      if (name == "key" || name == "jwks" || name == "secret"
          || name == "secret64")
        fields.push_back({name, value});
    }
  return fields;
}

std::string read_key_file(const file_field& field) {
  const std::string path{field.path};
  const bool is_secret = field.name.starts_with("secret");
  // Keep the value out of errors if it may be a secret pasted in place of a
  // path.
  const bool may_show
    = !is_secret && path.size() < 128 && path.find_first_of(" {") == path.npos;
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0 || !S_ISREG(info.st_mode))
    throw bad_setting{std::string{field.name} + "= must name a file"
                      + (may_show ? ", but " + path + " is not a file" : "")};
  if (is_secret && (info.st_mode & 077) != 0)
    throw bad_setting{"other users can access " + path
                      + "; restrict it with chmod 600"};
  if (static_cast<std::size_t>(info.st_size) > limits::setting_value_bytes_max)
    throw bad_setting{path + " is too large for a key file"};
  auto bytes = read_whole_file(path);
  if (bytes.empty())
    throw bad_setting{path + " is empty or unreadable"};
  return bytes;
}

} // namespace

setting_input load_setting_files(std::string text) {
  setting_input input{std::move(text)};
  for (const auto& field : find_file_fields(input.text))
    input.files.push_back(read_key_file(field));
  return input;
}

std::string hide_paths(const setting_input& input) {
  const auto fields = find_file_fields(input.text);
  if (fields.size() != input.files.size())
    throw bad_setting{"needs exactly one file for each key=, jwks=, secret= "
                      "and secret64= field"};
  auto text = input.text;
  for (const auto& [name, path] : fields | std::views::reverse)
    text.replace(static_cast<std::size_t>(path.data() - input.text.data()),
                 path.size(), "FILE");
  return text;
}

} // namespace caucus::node
