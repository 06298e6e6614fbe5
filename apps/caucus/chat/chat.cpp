// Runs `caucus chat`: logs in, then waits for the socket, the keyboard, signals
// and timers.
//
//   client.hpp     implements the protocol, and stores the conversations
//   presenter.hpp  executes user input, and updates the view
//   view.hpp       renders: plain_view prints lines, screen/ is full-screen
#include "apps/caucus/chat/presenter.hpp"
#include "apps/caucus/chat/safe_text.hpp"
#include "apps/caucus/chat/screen/screen_view.hpp"
#include "apps/caucus/commands.hpp"
#include "apps/caucus/http_client.hpp"
#include "apps/caucus/target.hpp"
#include "apps/caucus/ws_connection.hpp"
#include "model/ids.hpp"
#include "model/limits/input_files.hpp"
#include "support/file.hpp"
#include "support/text.hpp"
#include "support/text_file.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <nlohmann/json.hpp>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <iostream>
#include <memory>
#include <optional>
#include <poll.h>
#include <random>
#include <stdexcept>
#include <termios.h>
#include <unistd.h>

namespace caucus::cli::chat {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using namespace std::chrono_literals;

/// How long to wait for outstanding responses after the user quits.
constexpr auto exit_grace = 30s;
/// How long we wait for the node's close frame.
constexpr auto close_time = 1s;
/// If the node rejects a token this soon after a login, another login will not
/// help.
constexpr auto login_again_time = 10s;

struct options {
  std::vector<std::string> urls{"http://127.0.0.1:8080"};
  std::string user{};
  std::string open{};       // conversation to open first; empty: none
  std::string otp{};        // empty: prompt if required
  std::string token_file{}; // empty: log in with a password
  std::string ca_file{};    // certificates to trust; empty: the system's
  bool registers = false;
  bool plain = false;
  bool shows_ids = false;
  bool allow_remote = false;
};

// -- obtaining the user's token -----------------------------------------------

constexpr std::chrono::seconds login_time{15};

struct missing_otp : std::runtime_error {
  missing_otp() : runtime_error{"logging in requires a one-time code"} {}
};

struct wrong_password : std::domain_error {
  using domain_error::domain_error;
};

json post_json(http_client& client, const char* path, const json& body,
               unsigned wanted) {
  const auto reply = client.post(path, body.dump());
  auto response = json::parse(reply.body, nullptr, false);
  if (reply.status == wanted && response.is_object())
    return response;
  const auto code = response.is_object() ? response["code"] : json{};
  if (code == "otp_required")
    throw missing_otp{};
  if (code == "second_factor_required")
    throw std::domain_error{"this server requires two-factor authentication: "
                            "log in to the web client to set it up"};
  const auto problem = "request rejected: " + reply.problem();
  if (code == "bad_credentials")
    throw wrong_password{problem};
  if (reply.status >= 500) // another node may succeed
    throw std::runtime_error{problem};
  throw std::domain_error{problem};
}

std::string log_in_at(const target& where, const options& flags,
                      const std::string& password) {
  http_client client{
    where, http_client::clock::now() + login_time, {}, flags.ca_file};
  json who{{"user", flags.user}, {"password", secret_in(password)}};
  if (flags.registers)
    (void)post_json(client, "/api/v1/register", who, 201);
  if (!flags.otp.empty())
    who["otp"] = flags.otp;
  try {
    return post_json(client, "/api/v1/login", who, 200).value("token", "");
  } catch (const wrong_password&) {
    if (secret_in(password) == password)
      throw;
  }
  // The API accepts any character in a password, even a final line end.
  who["password"] = password;
  return post_json(client, "/api/v1/login", who, 200).value("token", "");
}

std::string token_in(const std::string& file) {
  const auto bytes = read_small_file(file, limits::secret_file_bytes_max);
  if (!bytes)
    throw std::runtime_error{file + ' ' + bytes.error()};
  const auto secret = trimmed(secret_in(*bytes));
  if (secret.empty())
    throw std::runtime_error{file + ": the file contains no token"};
  return std::string{secret.substr(0, secret.find_first_of(" \t\r\n"))};
}

constexpr char interrupt = 3; // Ctrl-C

/// Disables terminal echo during its lifetime. Ctrl-C only ends the line, so
/// that it cannot kill the process before echo is restored.
class silent_terminal {
public:
  explicit silent_terminal(int tty) : tty_(tty) {
    checked(::tcgetattr(tty_, &before_), "tcgetattr");
    auto now = before_;
    now.c_iflag |= ICRNL | IUTF8;
    now.c_lflag &= ~static_cast<tcflag_t>(ECHO | ISIG);
    now.c_cc[VEOL] = interrupt;
    checked(::tcsetattr(tty_, TCSAFLUSH, &now), "tcsetattr");
  }
  ~silent_terminal() { ::tcsetattr(tty_, TCSAFLUSH, &before_); }
  silent_terminal(const silent_terminal&) = delete;
  silent_terminal& operator=(const silent_terminal&) = delete;

  [[nodiscard]] std::string read_line() const {
    std::string typed;
    char c = 0;
    while (::read(tty_, &c, 1) == 1 && c != interrupt) {
      if (c == '\n')
        return typed;
      typed += c;
    }
    throw std::runtime_error{"no password was entered"};
  }

private:
  int tty_;
  termios before_{};
};

/// Returns the token from `--token-file`, or logs in at the first node that
/// responds. With `--register`, creates the account first. Blocks for up to 15
/// s per node. Throws std::runtime_error with a user-facing message.
std::string log_in(const options& flags, const std::string& password) {
  if (!flags.token_file.empty())
    return token_in(flags.token_file);
  std::string why;
  for (const auto& url : flags.urls)
    try {
      return log_in_at(parse_target(url).value(), flags, password);
    } catch (const missing_otp&) {
      throw;
    } catch (const std::domain_error& rejected) {
      throw std::runtime_error{rejected.what()};
    } catch (const std::runtime_error& unreachable) {
      why = unreachable.what();
    }
  throw std::runtime_error{why};
}

/// Prompts on the terminal without echo. Throws std::runtime_error on Ctrl-C,
/// or with `advice` if there is no terminal.
std::string read_secret(const std::string& prompt, const std::string& advice) {
  const fd tty{::open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)};
  if (tty.raw() < 0)
    throw std::runtime_error{"there is no terminal to ask for " + advice};
  const auto say = [&tty](std::string_view text) {
    return ::write(tty.raw(), text.data(), text.size());
  };
  const silent_terminal silent{tty.raw()};
  (void)say(prompt);
  auto typed = silent.read_line();
  (void)say("\n");
  return typed;
}

std::string read_password(const std::string& user) {
  if (const auto* given = std::getenv("CAUCUS_PASSWORD"))
    return given;
  return read_secret("Password for " + user + ": ",
                     "the password: set CAUCUS_PASSWORD, or pass --token-file");
}

std::string read_code() {
  return read_secret("Code from your app, or a recovery code: ",
                     "a one-time code: pass --otp");
}

/// Logs in, and calls `prompt` for a one-time code if the account has 2FA.
std::string log_in_with_code(options flags, const std::string& password,
                             const auto& prompt) {
  try {
    return log_in(flags, password);
  } catch (const missing_otp&) {
    flags.otp = prompt();
    return log_in(flags, password);
  }
}

// -- the event loop -----------------------------------------------------------

/// Buffers scripted input from stdin, and splits it into lines.
class line_source {
public:
  /// Reading pauses when this much is buffered. A longer line is truncated.
  static constexpr std::size_t bytes_max = 64 * 1024;

  explicit line_source(std::string first) : text_(std::move(first)) {}

  /// Reads once. Blocks unless stdin is readable.
  void read() {
    std::array<char, 16 * 1024> bytes{};
    const auto count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (count > 0)
      text_.append(bytes.data(), static_cast<std::size_t>(count));
    else
      ended_ = count == 0 || (errno != EINTR && errno != EAGAIN);
    if (is_skipping_)
      drop_line();
  }
  [[nodiscard]] bool wants_more() const noexcept {
    return !ended_ && text_.size() < bytes_max;
  }

  /// The next line, or nothing if it is not complete.
  [[nodiscard]] std::optional<std::string_view> next() const {
    const auto end = text_.find('\n');
    if (end == text_.npos && (text_.empty() || wants_more()))
      return std::nullopt;
    return std::string_view{text_}.substr(0, end);
  }
  /// Discards the current line, including any part that has not arrived yet.
  /// Otherwise that remainder could be mistaken for a slash command.
  void drop_line() {
    const auto end = text_.find('\n');
    is_skipping_ = end == text_.npos;
    text_.erase(0, is_skipping_ ? text_.size() : end + 1);
  }

private:
  std::string text_;
  bool ended_ = false;
  bool is_skipping_ = false; // discarding the rest of a truncated line
};

/// Runs one chat client. Use it on one thread only.
class chat_loop final : client_port, connection_owner {
public:
  /// `screen`: the same object as `shown`, or null if the view prints lines.
  chat_loop(const options& flags, std::string password, client_options who,
            view& shown, screen_view* screen)
    : flags_(flags), password_(std::move(password)), screen_(screen),
      presenter_(std::move(who), *this, shown),
      lines_(flags.open.empty() ? "" : "/open " + flags.open + '\n') {
    if (screen_ != nullptr)
      screen_->attach(presenter_);
  }

  /// Runs until the client exits. Returns the error lines to print.
  std::vector<std::string> run() {
    if (screen_ != nullptr)
      signals_.add(SIGWINCH);
    wait_for_signal();
    error_code not_pollable;
    input_.assign(STDIN_FILENO, not_pollable);
    client().start(clock::now());
    if (screen_ != nullptr) {
      client().note_input();
      // The status line counts the unread messages of all conversations.
      presenter_.load_all_with_names([] {});
    }
    while (!ends_) {
      client().run(clock::now());
      if (login_due_)
        log_in();
      run_waiting_lines();
      check_for_end();
      wait_for_input();
      if (screen_ != nullptr)
        screen_->draw();
      if (!ends_)
        io_.run_one_until(next_due());
    }
    say_goodbye();
    std::vector<std::string> problems;
    for (const auto& one : client().unsent().all())
      problems.push_back("! not sent: " + safe_text(one.text));
    if (screen_ == nullptr && (lines_.next() || presenter_.awaits_list())
        && !presenter_.quits())
      problems.emplace_back("! some input was not processed");
    if (const auto count = presenter_.failed_lines();
        screen_ == nullptr && count > 0)
      problems.push_back("! failed messages and commands: "
                         + std::to_string(count));
    if (!failure_.empty())
      problems.push_back("caucus chat: " + safe_text(failure_));
    return problems;
  }

private:
  // -- implementation of `client_port`
  void connect(const std::string& url) override {
    cut();
    const auto where = parse_target(url);
    // Validate the URL again, because it may come from the server, in a
    // `goaway` (reconnect) event.
    if (!where || (!flags_.allow_remote && is_exposed(*where)))
      return client().on_closed(1006, "invalid or unencrypted URL: " + url,
                                clock::now());
    connection_ = open_connection(io_, *this, *where, flags_.ca_file);
  }

  void send(std::string command) override {
    if (connection_)
      connection_->send(std::move(command));
  }
  void close() override {
    if (connection_)
      connection_->close();
  }
  void cut() override {
    if (connection_)
      connection_->cut();
    connection_.reset();
  }
  void login_needed() override { login_due_ = true; }
  // -- implementation of `connection_owner`
  void on_open() override { client().on_open(clock::now()); }
  void on_frame(std::string_view frame) override {
    client().on_frame(frame, clock::now());
  }
  void on_closed(const closing& how) override {
    connection_.reset();
    client().on_closed(how.code, how.why, clock::now());
  }

  chat::client& client() { return presenter_.client(); }

  void log_in() {
    login_due_ = false;
    const auto now = clock::now();
    if (password_.empty()
        || (logged_in_at_ && now - *logged_in_at_ < login_again_time))
      return fail(client().reason());
    try {
      const auto token = log_in_with_code(flags_, password_,
                                          [this] { return prompt_for_code(); });
      logged_in_at_ = clock::now();
      client().log_in(token, *logged_in_at_);
    } catch (const std::runtime_error& problem) {
      fail(problem.what());
    }
  }

  std::string prompt_for_code() {
    if (screen_ == nullptr)
      return read_code();
    signals_.remove(SIGWINCH); // it would interrupt the prompt
    screen_->suspend();
    auto code = read_code();
    screen_->resume();
    signals_.add(SIGWINCH);
    return code;
  }

  void wait_for_signal() {
    signals_.async_wait([this](error_code ec, int number) {
      if (ec)
        return;
      if (number == SIGWINCH)
        screen_->resize();
      else
        ends_ = true;
      wait_for_signal();
    });
  }

  void wait_for_input() {
    if (reading_ || (screen_ == nullptr && !lines_.wants_more()))
      return;
    reading_ = true;
    const auto ready = [this](error_code ec = {}) {
      reading_ = false;
      // epoll rejects regular files and /dev/null, which are always readable.
      if (!ec || ec == asio::error::operation_not_supported)
        on_input();
    };
    if (input_.is_open())
      input_.async_wait(asio::posix::stream_descriptor::wait_read, ready);
    else
      asio::post(io_, ready); // stdin is closed: reading reports the end
  }

  void on_input() {
    client().run(clock::now()); // commands need the current time
    if (screen_ == nullptr)
      return lines_.read();
    client().note_input();
    if (auto* open = presenter_.current())
      client().mark_read(*open);
    pollfd tty{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
    ::poll(&tty, 1, 0);
    if (!screen_->read_keys() || (tty.revents & (POLLHUP | POLLERR)) != 0)
      ends_ = true;
  }

  void run_waiting_lines() {
    for (auto line = lines_.next();
         line && !presenter_.quits() && presenter_.takes(*line);
         line = lines_.next()) {
      exit_deadline_.reset();
      presenter_.take_script_line(*line);
      lines_.drop_line();
    }
  }

  void check_for_end() {
    if (client().state() == client_state::stopped && !ends_)
      return fail(client().reason());
    if (screen_ == nullptr && !std::cout)
      return fail("standard output is closed");
    // Keep running while more input is expected. If the input buffer is full,
    // EOF cannot be detected, so the exit timeout below applies too.
    if (!presenter_.quits() && lines_.wants_more())
      return;
    const auto now = clock::now();
    const auto all_taken = presenter_.quits() || !lines_.next();
    if ((all_taken && presenter_.idle())
        || (exit_deadline_ && now >= *exit_deadline_))
      ends_ = true;
    else if (!exit_deadline_) {
      exit_deadline_ = now + exit_grace;
      if (screen_ != nullptr)
        screen_->notice(
          "waiting for the server to respond; press Ctrl-C to quit now");
    }
  }

  void fail(const std::string& why) {
    failure_ = why;
    ends_ = true;
  }

  /// When the loop must wake up even without I/O.
  [[nodiscard]] clock::time_point next_due() {
    const auto latest = exit_deadline_.value_or(clock::now() + 60s);
    return std::min(latest, client().next_due().value_or(latest));
  }

  void say_goodbye() {
    client().stop();
    const auto until = clock::now() + close_time;
    while (connection_ && io_.run_one_until(until) > 0) {
    }
    cut();
    if (input_.is_open())
      input_.release(); // leave stdin open
  }

  const options& flags_;
  std::string password_;
  boost::asio::io_context io_{1};
  boost::asio::signal_set signals_{io_, SIGINT, SIGTERM, SIGHUP};
  boost::asio::posix::stream_descriptor input_{io_};
  screen_view* screen_; // null: the view prints lines
  presenter presenter_;
  std::shared_ptr<client_connection> connection_;
  line_source lines_; // scripted input, and `--open`
  std::optional<clock::time_point> exit_deadline_;
  std::optional<clock::time_point> logged_in_at_;
  std::string failure_; // user-facing error
  bool login_due_ = false;
  bool reading_ = false;
  bool ends_ = false;
};

double random_share() {
  static std::mt19937_64 engine{std::random_device{}()};
  return std::uniform_real_distribution<double>{0, 1}(engine);
}

void check_flags(const options& flags) {
  for (const auto& url : flags.urls) {
    const auto where = parse_target(url);
    if (!where)
      throw wrong_options{
        "--url must be http://HOST:PORT or https://HOST:PORT, not " + url};
    if (!flags.allow_remote && is_exposed(*where))
      throw wrong_options{
        "everything would be sent over the network unencrypted; use https://, "
        "or allow it with --allow-remote"};
  }
  if (!flags.token_file.empty() && flags.registers)
    throw wrong_options{
      "--register needs a password, so it does not work with --token-file"};
  if (!flags.token_file.empty())
    return;
  if (flags.user.empty())
    throw wrong_options{"pass --user or --token-file"};
  if (!valid_user_id(flags.user))
    throw wrong_options{
      "a username must be 1 to 64 characters: letters, digits and ._@|+=~-"};
  if (flags.registers && !valid_own_name(flags.user))
    throw wrong_options{"a new username may contain only a-z, 0-9, '_', '.' "
                        "and '-', and must start with a letter or a digit"};
}

/// Logs in and runs until the user or a signal ends it.
int run_chat(options flags) {
  check_flags(flags);
  use_utf8_locale();
  // These signals would kill the client by default. With SIGPIPE ignored, a
  // write to a closed pipe returns an error instead.
  for (const int one : {SIGPIPE, SIGALRM, SIGUSR1, SIGUSR2})
    std::signal(one, SIG_IGN);
  const auto password
    = flags.token_file.empty() ? read_password(flags.user) : std::string{};
  std::random_device chance;
  const client_options who{
    .user = flags.user,
    .token = log_in_with_code(flags, password, read_code),
    .urls = flags.urls,
    .cid_prefix = std::to_string(chance()) + std::to_string(chance()),
    .random = random_share,
    .shows_ids = flags.shows_ids};
  flags.registers = false; // do not register again at the next login
  flags.otp.clear();       // a one-time code cannot be reused
  std::vector<std::string> problems;
  if (!flags.plain && ::isatty(STDIN_FILENO) && ::isatty(STDOUT_FILENO)) {
    screen_view screen; // its destructor restores the terminal
    problems = chat_loop{flags, password, who, screen, &screen}.run();
  } else {
    plain_view lines{std::cout};
    problems = chat_loop{flags, password, who, lines, nullptr}.run();
  }
  for (const auto& one : problems)
    std::cerr << one << '\n';
  return problems.empty() ? 0 : 1;
}

} // namespace

runner add_chat(CLI::App& app) {
  const auto flags = std::make_shared<options>();
  auto& into = *flags;
  auto& chat = *app.add_subcommand("chat", "Chat in the terminal");
  chat
    .add_option(
      "--url", into.urls,
      "http(s)://HOST:PORT of a node. Repeat it to fail over to other nodes")
    ->capture_default_str();
  chat.add_option("--user", into.user, "Your username");
  chat.add_flag("--register", into.registers,
                "Create the account before logging in");
  chat.add_option("--otp", into.otp,
                  "The code from your authenticator app, or a recovery code");
  chat.add_option("--token-file", into.token_file,
                  "Use the token in this file instead of a password");
  chat
    .add_option("--open", into.open,
                "Name or id of the conversation to open at startup")
    ->type_name("CONV");
  chat.add_flag("--ids", into.shows_ids,
                "Show user ids instead of display names");
  chat.add_flag("--plain", into.plain,
                "Print lines instead of a full screen. This is the default if "
                "input or output is not a terminal");
  chat
    .add_option(
      "--ca", into.ca_file,
      "CA certificate file to trust instead of the system's CA certificates")
    ->type_name("FILE");
  chat.add_flag(
    "--allow-remote", into.allow_remote,
    "Allow http:// to a remote host, which sends everything unencrypted");
  chat.footer("The client prompts for the password unless CAUCUS_PASSWORD is "
              "set. In the client, /help lists the commands.");
  return [flags] { return run_chat(*flags); };
}

} // namespace caucus::cli::chat
