// The program caucus-redis: the first approach of the case study. README.md
// follows its steps through these files.
#include "auth/password.hpp"
#include "model/host_port.hpp"
#include "net/server.hpp"
#include "redis/accounts.hpp"
#include "redis/schema.hpp"
#include "web/web_assets.hpp"

#include <CLI/CLI.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <csignal>
#include <iostream>
#include <thread>
#include <unistd.h>

namespace {

using namespace caucus;
using namespace std::chrono_literals;

/// Time for clients to answer the close frame.
constexpr std::chrono::milliseconds farewell = 2s;
constexpr int cannot_start = 2;

/// Ends the process at once: Redis has everything, so nothing needs an order.
[[noreturn]] void end(int code, std::string_view why = {}) {
  if (!why.empty())
    std::cerr << "caucus-redis: " << why << '\n';
  spdlog::shutdown();
  std::_Exit(code);
}

std::optional<net::static_file> find_page(std::string_view path) {
  const auto* found = web::find(path);
  return found == nullptr ? std::nullopt
                          : std::optional{net::static_file{
                            found->content_type, found->etag, found->bytes}};
}

net::server_options options_of(const host_port& listen) {
  net::server_options out;
  out.host = listen.host;
  out.port = listen.port;
  for (const auto* own : {"127.0.0.0/8", "::1"}) // have no limits
    out.addresses.free.push_back(*net::parse_network(own));
  return out;
}

/// Serves clients until a signal comes.
[[noreturn]] void run(const host_port& listen, const redis::address& where,
                      const sigset_t& signals) {
  using namespace redis;
  const auto secret = shared_secret(where);
  if (secret.empty()) // the log says why
    end(cannot_start, "cannot use Redis at " + where.host + ':'
                        + std::to_string(where.port)
                        + "; start it, or name another one (--redis)");
  caf::actor_system_config config;
  config.set("caf.scheduler.policy", "sharing");
  caf::actor_system sys{config};
  world shared{spawn_data_link(sys, where, secret), secret};
  accounts people{sys, shared};
  net::server server{options_of(listen), people, people, find_page};
  const auto bound = server.bind();
  if (!bound.error.empty())
    end(cannot_start, bound.error);
  io_unit unit{sys, [&](auto work) {
                 boost::asio::post(server.context(0), std::move(work));
               }};
  const auto doorman = spawn_hall(sys, unit, shared.here);
  // A client must hear of a room before its first message, so these two share a
  // connection. What may come late has its own.
  spawn_topics_link(sys, where, {topic_messages, topic_room_add}, doorman);
  spawn_topics_link(sys, where,
                    {topic_member_add, topic_presence, topic_typing}, doorman);
  server.start({std::make_shared<acceptor>(sys, unit, shared)});
  spdlog::info("what=listening url=http://{}:{}/ redis={}:{} pid={}",
               listen.host.find(':') != std::string::npos
                 ? '[' + listen.host + ']'
                 : listen.host,
               bound.port, where.host, where.port, ::getpid());
  int signal = 0;
  sigwait(&signals, &signal);
  server.stop_accepting();
  caf::anon_send(doorman, caf::close_atom_v);
  for (auto left = farewell; left > 0ms; left -= 50ms) {
    std::this_thread::sleep_for(50ms);
    if (server.counts().open == 0)
      break;
  }
  spdlog::info("what=stopped signal={}", signal);
  end(0);
}

} // namespace

int main(int argc, char** argv) {
  CLI::App app{"caucus-redis: a small chat server that keeps everything in "
               "Redis. Several processes can share one Redis."};
  std::string listen = "127.0.0.1:8080";
  std::string redis = "127.0.0.1:6379";
  std::string password;
  app.add_option("--listen", listen, "HOST:PORT for clients; port 0: any")
    ->capture_default_str();
  app.add_option("--redis", redis, "HOST:PORT of Redis")->capture_default_str();
  app
    .add_option("--redis-password", password,
                "password of Redis; better in the environment")
    ->envname("CAUCUS_REDIS_PASSWORD");
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& done) {
    return app.exit(done);
  } catch (const CLI::ParseError& why) {
    end(cannot_start, why.what() + std::string{" (see --help)"});
  }
  const auto own = split_address(listen);
  const auto store = split_address(redis);
  if (!own || !store)
    end(cannot_start, "--listen and --redis take HOST:PORT (see --help)");
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr); // before the first thread
  std::signal(SIGPIPE, SIG_IGN);
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max; // each client needs one
  ::setrlimit(RLIMIT_NOFILE, &files);
  spdlog::set_default_logger(spdlog::stderr_logger_mt("caucus-redis"));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v",
                      spdlog::pattern_time_type::utc);
  if (!auth::initialise())
    end(cannot_start, "the system has no source of random numbers");
  caf::core::init_global_meta_objects();
  caf::init_global_meta_objects<caf::id_block::caucus_redis>();
  run(*own, {store->host, store->port, password}, signals);
}
