// `caucus import`: brings people, conversations and messages from another chat
// system to a running node.
#include "cli/commands.hpp"
#include "cli/http_client.hpp"
#include "cli/import/importer.hpp"
#include "cli/import/json_parts.hpp"
#include "cli/load/progress.hpp"

#include <nlohmann/json.hpp>

#include <fstream>
#include <iostream>
#include <stdexcept>
#include <thread>

namespace caucus::cli {

namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr seconds answer_patience{30};
/// How long to try again while no node can carry out the commands.
constexpr seconds outage_patience{120};
constexpr seconds pause_between_tries{1};

struct import_options {
  std::string source{}; // slack, mattermost or redis
  std::string file{};
  std::string redis_url{};
  redis_layout redis{};
  std::string url = "http://127.0.0.1:8080";
  std::string key{};
  std::string ca_file{};
  id_source ids = id_source::name;
  bool allow_remote = false;
};

/// The node has answered, so another try makes no sense.
struct refused : std::logic_error {
  using std::logic_error::logic_error;
};

/// Whether one of the answers says that a later try may succeed.
bool wants_retry(const std::string& answers) {
  for (const auto& one : parse_json(answers))
    if (flag_in(part_of(one, "err"), "retry"))
      return true;
  return false;
}

std::string refusal_text(const http_reply& reply) {
  if (reply.status == 401)
    return "the node does not know this key. Make one with `caucus admin key "
           "add NAME`";
  const auto detail = text_in(parse_json(reply.body), "detail");
  return detail.empty()
           ? "the node answers with status " + std::to_string(reply.status)
           : detail;
}

/// Retries after an outage. That is safe: all commands are idempotent.
std::string run_commands(const import_options& options, const target& where,
                         const std::string& commands) {
  const auto until = steady_clock::now() + outage_patience;
  bool is_told = false;
  for (;; std::this_thread::sleep_for(pause_between_tries)) {
    const bool gives_up = steady_clock::now() > until;
    try {
      http_client node{where, steady_clock::now() + answer_patience,
                       options.key, options.ca_file};
      auto reply = node.post("/api/v1/commands", commands);
      const bool is_answered = reply.status == 200;
      if (is_answered && !wants_retry(reply.body))
        return std::move(reply.body);
      const bool may_pass
        = is_answered || reply.status == 429 || reply.status >= 500;
      if (gives_up || !may_pass)
        throw refused{is_answered ? "the cluster is not available. Run the "
                                    "import again later: it continues"
                                  : refusal_text(reply)};
    } catch (const std::runtime_error& why) { // no connection, or it broke
      if (gives_up)
        throw;
      if (!std::exchange(is_told, true))
        std::cerr << "  " << why.what() << "; trying again for "
                  << outage_patience.count() << " s\n";
    }
  }
}

std::unique_ptr<chat_export> open_export(const import_options& options,
                                         std::ifstream& file) {
  if (options.source == "redis")
    return open_redis(connect_redis(options.redis_url), options.redis);
  if (options.source == "slack")
    return open_slack(open_zip(options.file), options.ids);
  file.open(options.file, std::ios::binary);
  if (!file)
    throw std::runtime_error{"cannot open " + options.file};
  return open_mattermost(file, options.ids);
}

void print_counts(const char* title,
                  const std::map<std::string, std::uint64_t>& counts) {
  bool is_first = true;
  for (const auto& [name, count] : counts) {
    if (count == 0)
      continue;
    if (std::exchange(is_first, false))
      std::cout << title << ":\n";
    std::cout << "  " << count << "  " << name << '\n';
  }
}

int import_chats(const import_options& options) {
  const auto where = parse_url(options.url);
  if (!where)
    throw wrong_options{"--url must be http://HOST:PORT or https://HOST:PORT"};
  if (options.key.empty())
    throw wrong_options{
      "give the key of a service with --key, or set CAUCUS_KEY"};
  if (!options.allow_remote && is_exposed(*where))
    throw wrong_options{"the key would be sent over the network unencrypted; "
                        "use https://, or allow it with --allow-remote"};
  std::ifstream file;
  const auto from = open_export(options, file);
  progress meter{from->unit};
  const auto result = import_history(
    *from,
    [&](const std::string& commands) {
      return run_commands(options, *where, commands);
    },
    [&] { meter.show(from->done, from->total); });
  std::cout << "new: " << result.people << " users and " << result.messages
            << " messages, in " << result.rooms << " conversations\n";
  if (result.known > 0)
    std::cout << "there already: " << result.known << " messages\n";
  print_counts("not taken", from->left_out);
  print_counts("refused by the node", result.refused);
  return result.refused.empty() ? 0 : 1;
}

void add_file_options(CLI::App& source, import_options& into) {
  source.add_option("file", into.file, "The export")->required();
  add_choice(source, "--users", into.ids,
             {{"name", id_source::name},
              {"email", id_source::email},
              {"id", id_source::id}},
             "What becomes a person's user id");
}

void add_redis_options(CLI::App& source, import_options& into) {
  source
    .add_option("--from", into.redis_url,
                "redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE]")
    ->required()
    ->envname("REDIS_URL");
  source.add_option("--match", into.redis.match, "Keys of the rooms")
    ->capture_default_str();
  source
    .add_option("--user-field", into.redis.user_field,
                "Field of a message that names its author")
    ->capture_default_str();
  source
    .add_option("--text-field", into.redis.text_field,
                "Field of a message that has its text")
    ->capture_default_str();
}

} // namespace

runner add_import(CLI::App& app) {
  const auto options = std::make_shared<import_options>();
  auto& into = *options;
  auto& command
    = *app.add_subcommand("import", "Brings messages from another chat system");
  command.require_subcommand(1);
  auto& slack = *command.add_subcommand("slack", "From a zip file of Slack");
  auto& mattermost = *command.add_subcommand(
    "mattermost", "From a bulk export of Mattermost, a .jsonl file");
  auto& redis = *command.add_subcommand(
    "redis", "From caucus-redis, or another chat that keeps a sorted set for "
             "each room");
  add_file_options(slack, into);
  add_file_options(mattermost, into);
  add_redis_options(redis, into);
  for (auto* each : {&slack, &mattermost, &redis}) {
    each->callback([&into, each] { into.source = each->get_name(); });
    each->add_option("--url", into.url, "http://HOST:PORT or https://HOST:PORT")
      ->capture_default_str();
    each
      ->add_option("--key", into.key,
                   "Key of a service, from `caucus admin key add`")
      ->envname("CAUCUS_KEY");
    each->add_option(
      "--ca", into.ca_file,
      "https: file with certificates to trust instead of the system's");
    each->add_flag("--allow-remote", into.allow_remote,
                   "Allow http:// to another machine, although it sends the "
                   "key unencrypted");
  }
  return [options] { return import_chats(*options); };
}

} // namespace caucus::cli
