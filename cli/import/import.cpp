// `caucus import`: brings people, conversations and messages from another chat
// system to a running node.
#include "cli/commands.hpp"
#include "cli/http_client.hpp"
#include "cli/import/importer.hpp"
#include "cli/load/progress.hpp"
#include "model/ids.hpp"
#include "net/encoding/json_view.hpp"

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
  std::vector<std::string> existing_users{};
  std::string existing_users_file{};
  std::vector<std::string> renames{}; // OLD=NEW
  bool allow_remote = false;
};

/// The node has answered, so another try makes no sense.
struct refused : std::logic_error {
  using std::logic_error::logic_error;
};

/// The text of the first error after which a later try may succeed, or nothing.
std::optional<std::string> passing_error(const std::string& answers) {
  for (const auto answer : net::json_view::parse(answers))
    if (answer["err"]["retry"].is_true())
      return answer["err"]["text"].text();
  return std::nullopt;
}

std::string refusal_text(const http_reply& reply) {
  if (reply.status == 401)
    return "the node does not know this key. Make one with `caucus admin key "
           "add NAME`";
  const auto detail = net::json_view::parse(reply.body)["detail"].text();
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
      if (reply.status != 200 && reply.status != 429 && reply.status < 500)
        throw refused{refusal_text(reply)};
      const auto error
        = reply.status == 200 ? passing_error(reply.body) : refusal_text(reply);
      if (!error)
        return std::move(reply.body);
      if (gives_up)
        throw refused{*error + " Run the import again later: it continues"};
      throw std::runtime_error{*error};
    } catch (const std::runtime_error& why) { // also a broken connection
      if (gives_up)
        throw;
      if (!std::exchange(is_told, true))
        std::cerr << "  " << why.what() << "; trying again for "
                  << outage_patience.count() << " s\n";
    }
  }
}

id_options read_id_options(const import_options& options) {
  id_options ids{.source = options.ids};
  for (const auto& rename : options.renames) {
    const auto sign = rename.rfind('=');
    if (sign == std::string::npos || !valid_user_id(rename.substr(sign + 1)))
      throw wrong_options{
        "--rename-user must be NAME=OTHER, with two user ids"};
    ids.renames[rename.substr(0, sign)] = rename.substr(sign + 1);
  }
  return ids;
}

std::set<std::string> read_existing_users(const import_options& options) {
  std::set<std::string> users{options.existing_users.begin(),
                              options.existing_users.end()};
  std::ifstream file{options.existing_users_file};
  for (std::string user; file >> user;)
    users.insert(user);
  return users;
}

std::unique_ptr<chat_export> open_export(const import_options& options,
                                         std::ifstream& file) {
  const auto ids = read_id_options(options);
  if (options.source == "redis")
    return open_redis(connect_redis(options.redis_url), options.redis, ids);
  if (options.source == "slack")
    return open_slack(open_zip(options.file), ids);
  file.open(options.file, std::ios::binary);
  if (!file)
    throw std::runtime_error{"cannot open " + options.file};
  return open_mattermost(file, ids);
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
  // An admin's key could create the groups, but not bring their messages.
  const auto probe
    = run_commands(options, *where, R"([{"op":"event.list","limit":1}])");
  for (const auto answer : net::json_view::parse(probe))
    if (answer["err"]["code"].text() == "forbidden")
      throw std::runtime_error{"an import needs a key with the role service"};
  progress meter{from->unit};
  const auto summary = import_history(
    *from, read_existing_users(options),
    [&](const std::string& commands) {
      return run_commands(options, *where, commands);
    },
    [&] { meter.show(from->done, from->total); });
  std::cout << summary.to_text();
  return summary.is_complete() ? 0 : 1;
}

void add_file_options(CLI::App& source, import_options& into) {
  source.add_option("file", into.file, "The export")->required();
  add_choice(source, "--users", into.ids,
             {{"name", id_source::name},
              {"email", id_source::email},
              {"id", id_source::id}},
             "What becomes a person's user id");
}

void add_account_options(CLI::App& source, import_options& into) {
  source
    .add_option("--existing-user", into.existing_users,
                "An account in Caucus that belongs to the person with this id "
                "in the source. Repeat it for each")
    ->type_name("NAME")
    ->allow_extra_args(false);
  source
    .add_option("--existing-users", into.existing_users_file,
                "A file with such a name on each line")
    ->check(CLI::ExistingFile);
  source
    .add_option("--rename-user", into.renames,
                "Gives a person of the source another id. Repeat it for each")
    ->type_name("NAME=OTHER")
    ->allow_extra_args(false);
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
    add_account_options(*each, into);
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
