// Runs `caucus chat`, a client for terminals and scripts.
//
//   chat.cpp        waits for the socket, the keyboard and timers
//   login.cpp       gets the token, with the functions below
//   client.hpp      speaks the protocol, and keeps all conversations (book.hpp)
//   presenter.hpp   runs what the user types, and tells the view what happens
//   view.hpp        draws: plain_view prints lines, screen/ fills the terminal
#pragma once

#include <string>
#include <vector>

namespace caucus::cli::chat {

struct options {
  std::vector<std::string> urls{"http://127.0.0.1:8080"};
  std::string user{};
  std::string open{};       // conversation to open first; empty: none
  std::string token_file{}; // empty: log in with a password
  std::string ca_file{};    // certificates to trust; empty: the system's
  bool registers = false;
  bool plain = false;
  bool allow_remote = false;
};

/// Returns the token from the file, or logs in with the password at the first
/// node that answers. Registers the user first if the flags say so. Blocks for
/// up to 15 s for each node. Throws std::runtime_error with a text for the
/// user.
[[nodiscard]] std::string log_in(const options& flags,
                                 const std::string& password);

/// Returns CAUCUS_PASSWORD, or asks for the password at the terminal. Throws
/// std::runtime_error if there is no terminal or the user presses Ctrl-C.
[[nodiscard]] std::string read_password(const std::string& user);

} // namespace caucus::cli::chat
