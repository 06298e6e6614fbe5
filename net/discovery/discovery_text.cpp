// Writes and parses the multicast messages of discovery.
#include "net/discovery/discovery_text.hpp"

#include "model/limits.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ranges>
#include <vector>

namespace caucus::net {

namespace {

constexpr std::string_view magic = "caucus1";

bool parse_cluster(std::string_view text, cluster_id& out) {
  const auto number = parse_number<std::uint64_t>(text, 16);
  out = cluster_id{number.value_or(0)};
  return text.size() == 16 && number;
}

/// Whether `text` looks like HOST:PORT: printable, not too long, a valid port.
bool plausible_address(std::string_view text) noexcept {
  const auto colon = text.rfind(':');
  if (text.size() > limits::address_bytes_max || colon == 0
      || colon == std::string_view::npos)
    return false;
  const auto printable = [](char c) { return c > ' ' && c < 0x7f; };
  return std::ranges::all_of(text, printable)
         && parse_number<std::uint16_t>(text.substr(colon + 1)).value_or(0)
              != 0;
}

} // namespace

bool valid_cluster_name(std::string_view name) noexcept {
  return !name.empty() && name.size() <= limits::cluster_name_bytes_max
         && is_plain_name(name);
}

std::string encode_note(const discovery_note& note) {
  std::string out{magic};
  if (note.type == discovery_note::kind::ask)
    return out + " ask " + note.cluster_name;
  std::array<char, 17> hex{};
  std::snprintf(hex.data(), hex.size(), "%016llx",
                static_cast<unsigned long long>(note.cluster.value()));
  return out + " here " + note.cluster_name + ' ' + hex.data() + ' '
         + note.address;
}

std::optional<discovery_note> parse_note(std::string_view datagram) {
  if (datagram.size() > limits::discovery_datagram_bytes_max)
    return std::nullopt;
  std::vector<std::string> words;
  for (const auto word : std::views::split(datagram, ' '))
    words.emplace_back(word.begin(), word.end());
  if (words.size() < 3 || words[0] != magic || !valid_cluster_name(words[2]))
    return std::nullopt;
  discovery_note note{discovery_note::kind::ask, words[2]};
  if (words[1] == "ask" && words.size() == 3)
    return note;
  note.type = discovery_note::kind::here;
  if (words[1] != "here" || words.size() != 5
      || !parse_cluster(words[3], note.cluster) || !plausible_address(words[4]))
    return std::nullopt;
  note.address = words[4];
  return note;
}

} // namespace caucus::net
