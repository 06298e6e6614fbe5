// Reads the node's options from flags, the `CAUCUS_*` environment and a file.
#include "node/config/config.hpp"

#include "files/store_url.hpp"
#include "model/limits/retention.hpp"
#include "net/discovery/discovery_text.hpp"
#include "node/config/config_checks.hpp"
#include "node/release.hpp"
#include "support/text.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <string_view>
#include <thread>
#include <unistd.h>

namespace caucus::node {

namespace {

using texts = std::vector<std::string>;

constexpr std::string_view env_prefix = "CAUCUS_";

std::string env_of(std::string_view option) {
  std::string env{env_prefix};
  for (const unsigned char c : option)
    env += c == '-' ? '_' : static_cast<char>(std::toupper(c));
  return env;
}

/// Adds an option under the same name as a flag, in the environment and in the
/// configuration file.
template <class T>
CLI::Option* add(CLI::App& app, const char* name, T& into, const char* help) {
  return app.add_option(std::string{"--"} + name, into, help)
    ->envname(env_of(name))
    ->capture_default_str();
}

/// Like `add`, for a value that `read` converts and stores.
template <class T>
CLI::Option* add_read(CLI::App& app, const char* name,
                      std::function<void(const T&)> read, const char* help) {
  return app
    .add_option_function<T>(std::string{"--"} + name, std::move(read), help)
    ->envname(env_of(name));
}

using text_check = std::function<std::string(const std::string&)>;

/// Refuses a text that is not `good`, with the error "TEXT is FORM".
template <class Good>
text_check check_that(Good good, const char* form) {
  return [good, form](const std::string& text) {
    return good(text) ? std::string{} : text + " is " + form;
  };
}

/// Like `check_that`, but an empty text is good: the option is not given.
template <class Good>
text_check check_if_given(Good good, const char* form) {
  return check_that(
    [good](const std::string& text) { return text.empty() || good(text); },
    form);
}

/// Like `add`, for a flag, which may also be set to true or false.
void add_flag(CLI::App& app, const char* name, bool& into, const char* help) {
  const auto is_bool = [](const std::string& text) {
    bool value = false;
    return CLI::detail::lexical_cast(text, value);
  };
  app.add_flag(std::string{"--"} + name, into, help)
    ->envname(env_of(name))
    ->check(check_that(is_bool, "not true or false"));
}

/// Whether another process can connect to this HOST:PORT.
bool is_address(const std::string& text) {
  const auto where = split_address(text);
  return where && where->port != 0;
}

bool is_web_url(const std::string& text) {
  return (text.starts_with("http://") || text.starts_with("https://"))
         && text.size() <= limits::address_bytes_max;
}

constexpr int usage_error = 2;

/// `CAUCUS_` variables that are not options: the path of the configuration
/// file, and those of other programs and scripts. Tests use `CAUCUS_TEST_*`.
constexpr std::array<std::string_view, 9> other_envs{
  "CAUCUS_ADMIN_TOKEN", "CAUCUS_BENCH_DIR", "CAUCUS_CONFIG",
  "CAUCUS_KEY",         "CAUCUS_PASSWORD",  "CAUCUS_REDIS_PASSWORD",
  "CAUCUS_SCREENSHOTS", "CAUCUS_SEED",      "CAUCUS_SEEDS"};

void describe_threads(CLI::App& app, config& c) {
  const auto threads = CLI::Range(std::size_t{0}, std::size_t{256});
  add(app, "io-threads", c.io_threads,
      "threads that own sockets; 0: half as many as cores")
    ->check(threads);
  add(app, "worker-threads", c.worker_threads,
      "threads that run actors; 0: one for each of the other cores")
    ->check(threads);
  add(app, "reader-threads", c.reader_threads,
      "threads that read from disk; 0: two threads")
    ->check(threads);
  add(app, "account-threads", c.account_threads,
      "threads that hash passwords; 0: half as many as cores")
    ->check(threads);
}

/// Reads a time such as 30m or 365d. 0: it is none.
std::chrono::seconds parse_duration(const std::string& text) {
  using std::chrono::seconds;
  static const std::map<char, seconds> units{{'s', seconds{1}},
                                             {'m', std::chrono::minutes{1}},
                                             {'h', std::chrono::hours{1}},
                                             {'d', std::chrono::days{1}}};
  const auto unit = text.empty() ? units.end() : units.find(text.back());
  const auto count
    = parse_number<std::uint32_t>(text.substr(0, text.size() - 1));
  return count && unit != units.end() ? *count * unit->second : seconds{0};
}

void describe_uploads(CLI::App& app, config& c) {
  const auto add_size
    = [&app](const char* name, std::uint64_t& bytes, const char* help) {
        const auto read = [name, &bytes](const std::string& text) {
          const auto size = size_of(text);
          if (!size)
            refuse_option(name, text + " is no size such as 500M or 2G");
          bytes = size.value_or(bytes);
        };
        return add_read<std::string>(app, name, read, help);
      };
  add_size("max-file", c.max_file,
           "the largest file that people may upload; 0 turns uploads off")
    ->default_str("100M");
  add_size("file-quota", c.file_quota,
           "space for the files of one user; 0: no limit")
    ->default_str("10G");
}

void describe_retention(CLI::App& app, config& c) {
  const auto read = [&c](const std::string& text) {
    c.keep_messages = parse_duration(text);
    if (text != "forever"
        && (c.keep_messages < limits::keep_messages_min
            || c.keep_messages > limits::keep_messages_max))
      refuse_option("keep-messages",
                    text + " is neither forever nor a time from 10s to 36500d");
    // Somebody who means months would lose everything.
    if (text.ends_with('m'))
      refuse_option(
        "keep-messages",
        text + " could be minutes or months; use s, h or d, such as 180d");
  };
  add_read<std::string>(
    app, "keep-messages", read,
    "removes older messages and their files for good, such as 24h or 365d")
    ->default_str("forever");
}

void describe_streams(CLI::App& app, config& c) {
  const auto read = [&c](const std::string& text) {
    c.stream_silence = parse_duration(text);
    // The client packages keep a message open with an append every 2 s.
    constexpr std::chrono::seconds silence_min{5};
    if (c.stream_silence < silence_min
        || c.stream_silence > limits::stream_silence_max)
      refuse_option("stream-silence", text + " is no time from 5s to 1h");
  };
  add_read<std::string>(
    app, "stream-silence", read,
    "a streamed message fails after this time without an append")
    ->default_str("60s");
}

void describe_purges(CLI::App& app, config& c) {
  const auto read = [&c](const std::string& text) {
    c.purge_interval = parse_duration(text);
    if (c.purge_interval < limits::purge_interval_min
        || c.purge_interval > limits::purge_interval_max)
      refuse_option("purge-interval",
                    text + " is no time from 10s to 365d, such as 30m or 12h");
  };
  add_read<std::string>(app, "purge-interval", read,
                        "deleted text leaves the files of all nodes within "
                        "this time, such as 30m, 12h or 7d")
    ->default_str("1d");
}

void describe_options(CLI::App& app, config& c) {
  add(app, "data", c.data,
      "folder of the store and the secret; `./dev run` uses "
      "~/.local/share/caucus");
  const auto listen = [&c](const std::string& text) {
    const auto where = split_address(text);
    if (!where)
      refuse_option("listen", text + " is not HOST:PORT");
    c.host = where->host;
    c.port = where->port;
  };
  add_read<std::string>(
    app, "listen", listen,
    "HOST:PORT of the page, HTTP and WebSocket; port 0 takes any free port")
    ->default_str(join_address({c.host, c.port}));
  add_read<std::uint16_t>(
    app, "node", [&c](const std::uint16_t& number) { c.node = number; },
    "the number that this node would like, a part of every message id; "
    "default: the cluster chooses it")
    ->check(CLI::Range(0, limits::node_count_max - 1));
  describe_threads(app, c);
  add(app, "block-cache-mib", c.block_cache_mib,
      "memory that keeps what was read from disk, in MiB")
    ->check(CLI::Range(std::size_t{1}, std::size_t{1} << 20));
  add(app, "min-free", c.min_free,
      "disk space that must stay free, such as 10% or 2G; with less, the node "
      "refuses writes; default: 5% or 2G, whichever is less; 0 uses the whole "
      "disk")
    ->check(check_that([](auto& text) { return min_free_of(text, 0); },
                       "no size such as 500M, 2G or 10%"));
  add(app, "files", c.files,
      "where uploads are kept: s3://BUCKET, or a folder that all nodes share; "
      "default: in the data folder, for one node only")
    ->check(check_if_given(files::complete_url, files::url_advice));
  add(app, "feed-days", c.feed_days,
      "how long back ends can read an event from the feed; 0: no feed")
    ->check(CLI::Range(0, limits::feed_days_max));
  add(app, "search", c.search,
      "keep an index, so that people can search their messages")
    ->type_name("on|off")
    ->default_str("on");
  describe_purges(app, c);
  describe_uploads(app, c);
  describe_retention(app, c);
  describe_streams(app, c);
  app
    .add_flag("--repair", c.repair,
              "repair a damaged store, list what is lost, and end")
    ->configurable(false);
  add(app, "metrics-token-file", c.access.metrics_token_file,
      "file with a token that opens only /metrics; SIGHUP reads it again");
  add(app, "log-level", c.log_level, "how much to log to stderr")
    ->check(CLI::IsMember(
      {"trace", "debug", "info", "warn", "error", "critical", "off"}));
}

std::vector<auth::issuer_options> read_issuers(const texts& given) {
  constexpr const char* option = "jwt-issuer";
  if (given.size() > limits::jwt_issuers_max)
    refuse_option(option, "has too many values");
  std::vector<auth::issuer_options> out;
  for (const auto& text : given) {
    auto [issuer, error] = auth::parse_issuer(text);
    if (!error.empty())
      refuse_option(option, error);
    for (const auto& other : out)
      if (other.issuer == issuer.issuer)
        refuse_option(option, issuer.issuer + " is there twice");
    out.push_back(std::move(issuer));
  }
  return out;
}

net::allowed_origins read_origins(const texts& given) {
  constexpr const char* option = "allow-origin";
  if (given.size() > limits::option_values_max)
    refuse_option(option, "has too many values");
  net::allowed_origins origins;
  for (const auto& text : given)
    if (!origins.add(text))
      refuse_option(option, text
                              + " is not an origin such as "
                                "https://app.example, https://*.app.example or "
                                "capacitor://localhost");
  return origins;
}

void describe_sign_on(CLI::App& app, access_config& c) {
  const auto read = [&c](const std::string& text) {
    auto [settings, error] = auth::oidc::parse_options(text);
    if (error.empty())
      error = auth::oidc::load_client_secret(settings);
    if (!error.empty())
      refuse_option("oidc", error);
    c.oidc = std::move(settings);
  };
  add_read<std::string>(app, "oidc", read,
                        "issuer=URL,client_id=ID: single sign-on with this "
                        "provider; see docs/guides/single_sign_on.md");
}

void describe_rights(CLI::App& app, access_config& c) {
  const auto deny = [&c](const texts& names) {
    for (const auto& name : names)
      if (const auto denied = find_right(name))
        c.denied_rights = c.denied_rights | *denied;
  };
  const auto names = all_rights.names();
  add_read<texts>(app, "deny", deny,
                  "rights that members lack by default, such as edit,delete; "
                  "see docs/reference/rights.md")
    ->delimiter(',')
    ->check(CLI::IsMember(texts(names.begin(), names.end())));
  add_read<std::string>(
    app, "provider-users",
    [&c](const std::string& text) {
      c.restricts_provider_users = text == "restricted";
    },
    "new users of --jwt-issuer and --oidc: ordinary, or restricted to the "
    "conversations that they are put into")
    ->check(CLI::IsMember(texts{"ordinary", "restricted"}))
    ->default_str("ordinary");
}

void describe_directory(CLI::App& app, access_config& c) {
  const auto read = [&c](const std::string& text) {
    using enum directory_mode;
    for (const auto mode : {all, shared, off})
      if (text == to_string(mode))
        c.directory = mode;
  };
  add_read<std::string>(
    app, "directory", read,
    "whom members can find: all (everybody, and open "
    "groups), shared (people in their conversations) or off")
    ->check(CLI::IsMember(texts{"all", "shared", "off"}))
    ->default_str("all");
}

void describe_invites(CLI::App& app, access_config& c) {
  add_read<std::string>(
    app, "invites",
    [&c](const std::string& text) { c.members_invite = text == "members"; },
    "who may make invite links that create accounts: admins (the default) or "
    "members")
    ->check(CLI::IsMember(texts{"admins", "members"}));
}

void describe_access(CLI::App& app, access_config& c) {
  add(app, "client-tls-cert", c.tls_cert,
      "certificate for clients, PEM; SIGHUP reads it again");
  add(app, "client-tls-key", c.tls_key, "key of this certificate, PEM");
  add_read<texts>(
    app, "jwt-issuer",
    [&c](const texts& given) { c.issuers = read_issuers(given); },
    "issuer=NAME,key=FILE: also accept the tokens of this identity provider; "
    "can be repeated; see docs/guides/accounts.md");
  describe_sign_on(app, c);
  describe_directory(app, c);
  describe_rights(app, c);
  constexpr auto& modes = registration_names;
  const auto registering = [&c](const std::string& text) {
    c.registering = static_cast<registration>(
      std::find(modes.begin(), modes.end(), text) - modes.begin());
  };
  add_read<std::string>(
    app, "registration", registering,
    "who may register with a password: open (everybody), invite (with an "
    "invite link, or `caucus admin invite`) or closed (nobody); default: open, "
    "but closed if there is a --jwt-issuer or --oidc")
    ->check(CLI::IsMember(texts{modes.begin(), modes.end()}));
  describe_invites(app, c);
  add_read<texts>(
    app, "allow-origin",
    [&c](const texts& given) { c.origins = read_origins(given); },
    "https://app.example, https://*.app.example or capacitor://localhost: "
    "pages of this origin may use the node, and show "
    "conversations in a frame; can be repeated; * allows all, but only if the "
    "node listens on loopback")
    ->delimiter(',');
}

CLI::Option* add_networks(CLI::App& app, const char* name,
                          std::vector<net::network>& into, const char* help) {
  const auto read = [&into, name](const texts& given) {
    if (given.size() > limits::option_values_max)
      refuse_option(name, "has too many values");
    into.clear();
    for (const auto& text : given) {
      const auto one = net::parse_network(text);
      if (!one)
        refuse_option(name, text + " is not ADDRESS or ADDRESS/BITS");
      into.push_back(*one);
    }
  };
  return add_read<texts>(app, name, read, help)->delimiter(',');
}

void describe_limits(CLI::App& app, access_config& c) {
  const auto limit = [&app](auto* name, std::uint32_t& into, auto* help) {
    add(app, name, into, help)->check(CLI::Range(0, 1'000'000'000));
  };
  auto& limits = c.limits;
  limit("commands-per-second", limits.commands_per_second,
        "commands of one connection; here and below, 0 means no limit");
  limit("user-commands-per-second", limits.user_commands_per_second,
        "units of work that one user may cause on this node: a small command "
        "is 1 unit, a group with 5000 people is 5000");
  const auto read_size = [&limits](const std::string& text) {
    const auto bytes = size_of(text);
    if (!bytes)
      refuse_option("user-bytes-per-day",
                    text + " is no size such as 500M or 2G");
    limits.user_bytes_per_day = *bytes;
  };
  add_read<std::string>(
    app, "user-bytes-per-day", read_size,
    "what one user may write in a day (UTC) on all nodes together, such as "
    "500M or 2G")
    ->default_str("2G");
  limit("connections-per-user", limits.connections_per_user,
        "connections of one user to this node");
  limit("connections-per-address", limits.connections_per_address,
        "connections from one IPv4 address or IPv6 /64");
  limit("connects-per-second", limits.connects_per_second,
        "new connections from one address");
  limit("logins-per-minute", limits.logins_per_minute,
        "logins, registrations and new passwords from one address");
  add_networks(app, "trusted-proxy", c.addresses.proxies,
               "ADDRESS or ADDRESS/BITS of a proxy whose X-Forwarded-For "
               "counts; can be repeated");
  for (const auto* own : {"127.0.0.0/8", "::1"})
    c.addresses.free.push_back(*net::parse_network(own));
  add_networks(app, "unlimited-address", c.addresses.free,
               "ADDRESS or ADDRESS/BITS that the limits for addresses ignore; "
               "can be repeated")
    ->default_str("[127.0.0.0/8,::1]");
}

void describe_push(CLI::App& app, push_config& c) {
  const auto is_contact = [](const std::string& text) {
    return text.starts_with("mailto:") || text.starts_with("https://");
  };
  add(app, "push-contact", c.contact,
      "mailto:... or https://... where the push services of browsers can reach "
      "you")
    ->check(check_if_given(is_contact, "no mailto: or https: address"));
  add(app, "push-fcm", c.fcm,
      "key=FILE of a Firebase service account, to notify phones through FCM");
  add(app, "push-apns", c.apns,
      "key=FILE,id=ID,team=ID,topic=BUNDLE, to notify phones through APNs");
  add_flag(app, "push-private", c.private_addresses,
           "like --webhook-private, and also for the devices of all users");
  add_flag(app, "webhook-private", c.private_webhooks,
           "allow webhooks and checks at private addresses and without TLS");
}

void describe_discovery(CLI::App& app, cluster_config& c,
                        std::string& multicast) {
  add(app, "discovery-seed", c.seeds,
      "HOST:PORT of a node of the cluster; can be repeated")
    ->default_str("")
    ->delimiter(',')
    ->check(check_that(is_address, "not HOST:PORT"));
  add_read<std::string>(
    app, "discovery-dns", [&c](auto& text) { c.dns = split_address(text); },
    "NAME:PORT: all addresses that DNS has for this name are nodes of the "
    "cluster")
    ->check(check_if_given(is_address, "not NAME:PORT"));
  add(app, "discovery-multicast", multicast,
      "off, GROUP:PORT, or auto: only on loopback, and only without the other "
      "--discovery options");
  add(app, "discovery-interface", c.interface,
      "IPv4 address of the interface for multicast; default: the one that "
      "other nodes connect to")
    ->check(check_if_given(is_ipv4, "not the IPv4 address of an interface"));
}

void describe_cluster(CLI::App& app, cluster_config& c) {
  const auto is_host_port = check_if_given(is_address, "not HOST:PORT");
  add_read<std::string>(
    app, "cluster-listen", [&c](auto& text) { c.listen = split_address(text); },
    "HOST:PORT for links from other nodes; default: none, so no node can join")
    ->check(is_host_port);
  add(
    app, "cluster-advertise", c.advertise,
    "HOST:PORT that other nodes connect to; default: that of --cluster-listen")
    ->check(is_host_port);
  add(
    app, "client-url", c.client_url,
    "http(s)://... where clients reach this node; default: made from --listen")
    ->check(check_if_given(is_web_url, "not http://... or https://..."));
  add(app, "cluster-name", c.name,
      "name that differs between the clusters of one network")
    ->check(check_that(net::valid_cluster_name,
                       "not 1 to 64 letters, digits, dots, dashes"));
  add_flag(
    app, "bootstrap", c.bootstrap,
    "begin a new cluster if the data folder is new and no cluster is found");
  add(app, "tls-ca", c.tls_ca,
      "certificate of the cluster's certificate authority, PEM");
  add(app, "tls-cert", c.tls_cert, "this node's certificate, PEM");
  add(app, "tls-key", c.tls_key, "key of this certificate, PEM");
}

/// Whether the environment has a value for `option`. An empty one is ignored.
bool in_env(const std::string& option) {
  const char* value = std::getenv(env_of(option).c_str());
  return value != nullptr && *value != '\0';
}

/// Since version 2.4, CLI11 ignores a variable that fails a check, and it
/// checks a list as one text. This reads these variables again, as if they were
/// flags.
void read_ignored_env(CLI::App& app) {
  for (auto* option : app.get_options()) {
    const auto name = option->get_envname();
    const char* value = name.empty() ? nullptr : std::getenv(name.c_str());
    if (value == nullptr || *value == '\0' || !option->empty())
      continue;
    option->add_result(value);
    option->run_callback();
  }
}

/// The configuration file, and where the value of each option comes from.
class option_sources : public CLI::ConfigBase {
public:
  option_sources(const CLI::App& app, int argc, const char* const* argv)
    : app_(app), args_(argv + 1, argv + argc) {}

  /// In CLI11 the file overrides the environment. To reverse that, this hides
  /// each line of the file whose option is also in the environment.
  std::vector<CLI::ConfigItem> from_config(std::istream& in) const override {
    items_ = ConfigBase::from_config(in);
    auto items = items_;
    std::erase_if(items, [this](const CLI::ConfigItem& item) {
      return fault_of(item).empty() && in_env(item.name);
    });
    return items;
  }

  /// Tells the operator what is wrong, and in which flag, variable or line.
  [[nodiscard]] std::string explain(const CLI::ParseError& why) const {
    if (dynamic_cast<const CLI::ConfigError*>(&why) != nullptr)
      for (const auto& item : items_)
        if (auto found = fault_of(item); !found.empty())
          return file() + ": " + found;
    if (dynamic_cast<const CLI::FileError*>(&why) != nullptr)
      return file() + ": there is no such file, or it cannot be read";
    // `--NAME: what is wrong`
    const std::string said = why.what();
    const auto colon = said.find(": ");
    if (!said.starts_with("--") || colon == std::string::npos)
      return said;
    return location_of(said.substr(2, colon - 2)) + said.substr(colon);
  }

private:
  /// Does not call as(): in CLI11 2.4 it crashes if the option has no value.
  [[nodiscard]] std::string file() const {
    const auto* option = app_.get_config_ptr();
    const auto& values = option->results();
    return values.empty() ? option->get_default_str() : values.back();
  }

  /// Where the value of `option` came from.
  [[nodiscard]] std::string location_of(const std::string& option) const {
    const auto flag = "--" + option;
    const auto is_flag = [&flag](const std::string& arg) {
      return arg == flag || arg.starts_with(flag + '=');
    };
    if (std::any_of(args_.begin(), args_.end(), is_flag))
      return flag;
    if (in_env(option))
      return env_of(option);
    for (const auto& item : items_)
      if (item.name == option)
        return file() + ": " + option;
    return flag;
  }

  /// What is wrong with this line of the file. Empty: nothing.
  [[nodiscard]] std::string fault_of(const CLI::ConfigItem& item) const {
    if (!item.parents.empty())
      return "there are no sections: [" + item.parents.front() + ']';
    const auto* option = app_.get_option_no_throw("--" + item.name);
    if (option == nullptr)
      return "unknown option " + item.name;
    return option->get_configurable() ? ""
                                      : item.name + " is not for this file";
  }

  const CLI::App& app_;
  const texts args_;
  mutable std::vector<CLI::ConfigItem> items_; // of the file
};

/// Reads CAUCUS_CONFIG here, because CLI11 would look for the file first.
void describe_file(CLI::App& app) {
  const bool given = in_env("config");
  app.set_config("--config", given ? std::getenv("CAUCUS_CONFIG") : "",
                 "read options from this file (Env:CAUCUS_CONFIG)", given);
  app.allow_config_extras(CLI::config_extras_mode::error);
}

/// Lists variables that look like options but are none, such as typing errors.
/// Kubernetes sets some if a service has our name.
std::string unknown_env(const CLI::App& app) {
  std::string result;
  for (char** at = environ; at != nullptr && *at != nullptr; ++at) {
    const std::string_view entry{*at};
    const auto name = entry.substr(0, entry.find('='));
    if (!name.starts_with(env_prefix) || name.starts_with("CAUCUS_TEST_")
        || std::ranges::find(other_envs, name) != other_envs.end())
      continue;
    const auto has_name
      = [name](const auto* option) { return option->get_envname() == name; };
    if (app.get_options(has_name).empty())
      result.append(result.empty() ? "" : ", ").append(name);
  }
  return result;
}

void fill_zeros(config& c) {
  const std::size_t cores = std::max(1U, std::thread::hardware_concurrency());
  const auto half = std::max<std::size_t>(1, cores / 2);
  if (c.io_threads == 0)
    c.io_threads = half;
  if (c.worker_threads == 0)
    c.worker_threads = std::max<std::size_t>(1, cores - half);
  if (c.reader_threads == 0)
    c.reader_threads = 2;
  if (c.account_threads == 0)
    c.account_threads = half;
}

} // namespace

parsed parse(int argc, const char* const* argv) {
  CLI::App app{"caucusd: a chat node. Each option can also come from the "
               "environment, or from the file that --config names, one "
               "`name = value` per line. A flag beats the environment, the "
               "environment beats the file."};
  const auto sources = std::make_shared<option_sources>(app, argc, argv);
  app.config_formatter(sources);
  app.set_version_flag("--version",
                       "caucusd " + std::string{release_version()});
  describe_file(app);
  config out;
  std::string multicast = "auto";
  describe_options(app, out);
  const auto group = [&app](const char* name) {
    app.option_defaults()->group(name); // for the options that follow
  };
  group("Who may come in");
  describe_access(app, out.access);
  group("Limits (0: none)");
  describe_limits(app, out.access);
  group("Cluster");
  describe_cluster(app, out.cluster);
  describe_discovery(app, out.cluster, multicast);
  group("Push messages");
  describe_push(app, out.push);
  try {
    app.parse(argc, argv);
    read_ignored_env(app);
    if (const auto names = unknown_env(app); !names.empty())
      std::cerr << "caucusd: ignored, as no option has this name: " << names
                << '\n';
    check_access(out.access, out.host);
    check_cluster(out.cluster, multicast);
  } catch (const CLI::Success& done) {
    return {std::nullopt, app.exit(done)};
  } catch (const CLI::ParseError& why) {
    std::cerr << "caucusd: " << sources->explain(why) << " (see --help)\n";
    return {std::nullopt, usage_error};
  }
  fill_zeros(out);
  return {std::move(out), 0};
}

} // namespace caucus::node
