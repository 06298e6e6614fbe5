// Progress output and confirmation prompts for admin commands.
#pragma once

#include <iostream>
#include <stdexcept>
#include <string>
#include <unistd.h>

namespace caucus::cli {

inline void print_progress(const std::string& line) {
  std::cerr << "  " << line << std::endl;
}

/// Prompts for confirmation. Throws std::runtime_error if the operator declines
/// or there is no terminal.
inline void confirm_on_terminal() {
  if (::isatty(STDIN_FILENO) == 0)
    throw std::runtime_error{"nothing was changed; to continue, add --yes"};
  std::cerr << "Continue? [y/N] " << std::flush;
  std::string response;
  std::getline(std::cin, response);
  if (response != "y" && response != "yes")
    throw std::runtime_error{"nothing was changed"};
}

} // namespace caucus::cli
