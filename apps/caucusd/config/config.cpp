// Reads the node's options from flags, the `CAUCUS_*` environment and a file.
#include "apps/caucusd/config/config.hpp"

#include "apps/caucusd/config/config_checks.hpp"
#include "apps/caucusd/release.hpp"
#include "apps/caucusd/settings/setting_table.hpp"
#include "model/limits/backups.hpp"
#include "net/discovery/discovery_text.hpp"
#include "storage/files/store_url.hpp"
#include "support/text.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <string_view>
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

/// Whether another process can connect to this HOST:PORT.
bool is_address(const std::string& text) {
  const auto where = split_address(text);
  return where && where->port != 0;
}

bool is_web_url(const std::string& text) {
  return (text.starts_with("http://") || text.starts_with("https://"))
         && text.size() <= limits::address_bytes_max;
}

bool is_zone_name(const std::string& text) {
  return text.size() <= limits::zone_bytes_max && is_plain_name(text);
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
  add(app, "io-threads", c.sizes.io_threads,
      "threads that own sockets; 0: half as many as cores")
    ->check(threads);
  add(app, "worker-threads", c.sizes.worker_threads,
      "threads that run actors; 0: one for each of the other cores")
    ->check(threads);
  add(app, "reader-threads", c.sizes.reader_threads,
      "threads that read from disk; 0: two threads")
    ->check(threads);
  add(app, "account-threads", c.sizes.account_threads,
      "threads that hash passwords; 0: half as many as cores, if the memory "
      "allows it")
    ->check(threads);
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
  add(app, "block-cache-mib", c.sizes.block_cache_mib,
      "memory that keeps what was read from disk, in MiB; 0: up to 64, as the "
      "memory allows")
    ->check(CLI::Range(std::size_t{0}, std::size_t{1} << 20));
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
  app
    .add_flag("--repair", c.repair,
              "repair a damaged store, list what is lost, and end")
    ->configurable(false);
  app
    .add_flag("--trust-clock", c.trusts_clock,
              "the date at the start is right: after a long stop, remove old "
              "messages at once")
    ->envname(env_of("trust-clock"));
  add(app, "initial-registration", c.initial_registration,
      "like --registration, but only for a server that has no such setting yet")
    ->check(CLI::IsMember(find_setting("registration")->type.choices));
  add(app, "metrics-token-file", c.access.metrics_token_file,
      "file with a token that opens only /metrics; SIGHUP reads it again");
  add(app, "log-level", c.log_level, "how much to log to stderr")
    ->check(CLI::IsMember(
      {"trace", "debug", "info", "warn", "error", "critical", "off"}));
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

void describe_access(CLI::App& app, access_config& c) {
  add(app, "client-tls-cert", c.tls_cert,
      "certificate for clients, PEM; SIGHUP reads it again");
  add(app, "client-tls-key", c.tls_key, "key of this certificate, PEM");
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

void describe_setting(CLI::App& app, const setting& declared,
                      std::string& text) {
  const auto& name = declared.name;
  const auto& help = declared.help;
  const auto& type = declared.type;
  const auto join
    = [&](const texts& given) { text = join_values(declared, given); };
  if (type.form == setting_form::flag) {
    app.add_flag("--" + name, text, help)->envname(env_of(name));
    return;
  }
  const bool repeats
    = type.form == setting_form::list || type.form == setting_form::field_lines;
  auto* option = repeats
                   ? add_read<texts>(app, name.c_str(), join, help.c_str())
                   : add(app, name.c_str(), text, help.c_str());
  option->default_str(type.default_text);
  if (!type.choices.empty())
    option->type_name(CLI::detail::join(type.choices, "|"));
}

void describe_backups(CLI::App& app, backup_config& c) {
  const auto add_parsed
    = [&app](const char* name, auto read, const char* help) {
        const auto read_or_refuse = [=](const std::string& text) {
          try {
            read(text);
          } catch (const std::exception& why) {
            refuse_option(name, why.what());
          }
        };
        return add_read<std::string>(app, name, read_or_refuse, help);
      };
  add(app, "backup-to", c.to,
      "back up the whole cluster regularly, to s3://BUCKET or a folder")
    ->check(check_if_given(files::complete_url, files::url_advice));
  add_parsed(
    "backup-interval",
    [&c](const std::string& text) {
      c.rules.interval = parse_time(text, limits::backup_interval_min,
                                    limits::backup_interval_max);
    },
    "time between backups, such as 5m or 1d")
    ->default_str(time_text(c.rules.interval));
  add(app, "backup-keep", c.rules.keep, "how many of the newest backups stay")
    ->check(CLI::Range(std::size_t{1}, limits::backups_kept_max));
  add(app, "backup-keep-daily", c.rules.keep_daily,
      "the last backup of this many earlier days stays too")
    ->check(CLI::Range(std::size_t{0}, limits::backups_kept_max));
  add_parsed(
    "backup-key-file",
    [&c](const std::string& path) { c.key = backups::cipher::from_file(path); },
    "file with a secret that encrypts backups, from `caucus admin secret`");
}

void describe_proxy(CLI::App& app, outbound_proxy& c) {
  // The error leaves the value out, because it may contain a password.
  const auto read = [&c](const std::string& url) {
    if (!url.empty() && !url.starts_with("http://")
        && !url.starts_with("https://"))
      refuse_option("outbound-proxy", "must begin with http:// or https://");
    c.url = url;
  };
  add_read<std::string>(app, "outbound-proxy", read,
                        "http://HOST:PORT of a proxy for single sign-on, "
                        "webhooks, the bucket and known push services");
  add(app, "no-proxy", c.direct_domains,
      "a host or a domain that the node reaches without --outbound-proxy; can "
      "be repeated")
    ->default_str("")
    ->delimiter(',');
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
      "off, GROUP:PORT, or auto: on without the other --discovery options");
}

void describe_cluster(CLI::App& app, cluster_config& c) {
  const auto is_host_port = check_if_given(is_address, "not HOST:PORT");
  add(app, "cluster-secret-file", c.secret_file,
      "file with the secret that all nodes share, from `caucus admin secret`; "
      "SIGHUP reads it again");
  add_read<std::string>(
    app, "cluster-listen", [&c](auto& text) { c.listen = split_address(text); },
    "HOST:PORT for links from other nodes; default: port 7600 of all addresses "
    "if the node has a secret or certificates, else none")
    ->check(is_host_port);
  add(app, "cluster-advertise", c.advertise,
      "HOST:PORT that other nodes connect to; default: that of "
      "--cluster-listen, or the address that leads to them")
    ->check(is_host_port);
  add(
    app, "client-url", c.client_url,
    "http(s)://... where clients reach this node; default: made from --listen")
    ->check(check_if_given(is_web_url, "not http://... or https://..."));
  add(app, "zone", c.zone,
      "rack or data centre of this node; the copies of a shard go to different "
      "zones")
    ->check(check_if_given(is_zone_name,
                           "not up to 63 letters, digits, '-', '_' or '.'"));
  add(app, "cluster-name", c.name,
      "name that differs between the clusters of one network")
    ->check(check_that(net::valid_cluster_name,
                       "not 1 to 64 letters, digits, dots, dashes"));
  add(app, "bootstrap-expect", c.bootstrap_expect,
      "found a cluster when this many empty nodes have met and see no existing "
      "one; default: only join one")
    ->default_str("")
    ->check(CLI::Range(1, int{limits::bootstrap_expected_max}));
  const auto refuse_bootstrap = [] {
    refuse_option("bootstrap",
                  "no longer exists: give every node --bootstrap-expect with "
                  "the number of nodes, such as 3");
  };
  app.add_flag_callback("--bootstrap", refuse_bootstrap)
    ->envname(env_of("bootstrap"))
    ->group("");
  add(app, "tls-ca", c.tls_ca,
      "instead of a secret: certificate of your own authority for nodes, PEM");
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
  describe_proxy(app, out.proxy);
  add_networks(app, "outbound-deny", out.outbound_deny,
               "ADDRESS or ADDRESS/BITS that link previews and pushes must not "
               "connect to; can be repeated");
  const auto group = [&app](const char* name) {
    app.option_defaults()->group(name); // for the options that follow
  };
  group("Clients of this machine");
  describe_access(app, out.access);
  group("Backups");
  describe_backups(app, out.backup);
  group("Cluster");
  describe_cluster(app, out.cluster);
  describe_discovery(app, out.cluster, multicast);
  group("Settings of the whole server, see `caucus admin settings`");
  for (const auto& declared : all_settings())
    describe_setting(app, declared, out.settings[declared.name]);
  try {
    app.parse(argc, argv);
    read_ignored_env(app);
    if (const auto names = unknown_env(app); !names.empty())
      std::cerr << "caucusd: ignored, as no option has this name: " << names
                << '\n';
    std::erase_if(out.settings, [&app](auto& given) {
      return app.count("--" + given.first) == 0;
    });
    check_settings(out.settings, out.host);
    check_access(out.access);
    check_cluster(out.cluster, multicast);
  } catch (const CLI::Success& done) {
    return {std::nullopt, app.exit(done)};
  } catch (const CLI::ParseError& why) {
    std::cerr << "caucusd: " << sources->explain(why) << " (see --help)\n";
    return {std::nullopt, usage_error};
  }
  out.allowed = read_resources();
  out.sizes = choose_sizing(out.sizes, out.allowed);
  return {std::move(out), 0};
}

} // namespace caucus::node
