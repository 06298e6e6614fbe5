// Treats any bytes as an export of Mattermost, and as the files of an export of
// Slack, with a form feed between them.
#include "cli/import/chat_export.hpp"

#include <cstddef>
#include <cstdint>
#include <sstream>
#include <stdexcept>

using namespace caucus::cli;

namespace {

void read_all(chat_export& from) {
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < from.rooms.size(); ++i)
    from.read(i, [&bytes](const old_post& post) { bytes += post.text.size(); });
}

file_source split_files(const std::string& text) {
  file_source result;
  result.names
    = {"users.json", "channels.json",           "groups.json",
       "dms.json",   "general/2017-12-01.json", "general/2017-12-02.json"};
  std::map<std::string, std::string> files;
  std::istringstream in{text};
  for (const auto& name : result.names)
    std::getline(in, files[name], '\f');
  result.read = [files = std::move(files)](const std::string& name) {
    return files.at(name);
  };
  return result;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string text{reinterpret_cast<const char*>(data), size};
  try {
    read_all(*open_slack(split_files(text), id_source::email));
  } catch (const std::runtime_error&) { // no export: the user gets an error
  }
  try {
    std::istringstream in{text};
    read_all(*open_mattermost(in, id_source::name));
  } catch (const std::runtime_error&) {
  }
  return 0;
}
