// Runs REST API commands, uploads (tus protocol) and downloads, with retries.
// Files are transferred in chunks, so memory use does not depend on their size.
#include "apps/caucus/back_end/http_api.hpp"

#include "apps/caucus/http_client.hpp"
#include "support/command_line.hpp"
#include "support/encoding/base64.hpp"
#include "support/encoding/json_view.hpp"
#include "support/text.hpp"

#include <iostream>
#include <mutex>
#include <thread>
#include <utility>

namespace caucus::cli {

namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr seconds api_response_timeout{30};
/// This timeout is long, because the node responds to an upload's last chunk
/// only when the whole file is durable.
constexpr seconds api_chunk_timeout{600};
/// How long to retry while the cluster is unavailable.
constexpr seconds api_outage_timeout{120};
constexpr seconds pause_between_tries{1};
/// How long one chunk of a download may take.
constexpr seconds api_download_timeout{120};
/// How often to request a chunk while the node responds to commands. The
/// download then fails, because the file itself is probably at fault.
constexpr int download_tries_max = 5;
/// How often to send a command that fails with `internal`. Waiting helps only
/// until a node with a damaged database has given up its shards.
constexpr int internal_error_tries_max = 6;
/// The chunk size for file transfers. It fits nginx's default request body
/// limit.
constexpr std::size_t file_chunk_bytes = 1 << 20;

/// The API key is invalid. This must abort the run, so it does not derive from
/// `node_rejection`, which callers only log.
struct unknown_key : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The API key is over its rate limit, which is routine for a bulk transfer.
struct throttled_request : std::runtime_error {
  using std::runtime_error::runtime_error;
};

template <class Attempt>
auto retry_through_outage(Attempt attempt) {
  std::optional<steady_clock::time_point> until;
  for (;; std::this_thread::sleep_for(pause_between_tries)) {
    try {
      return attempt();
    } catch (const node_rejection&) {
      throw;
    } catch (const unknown_key&) {
      throw;
    } catch (const std::runtime_error& why) { // including connection errors
      if (until && steady_clock::now() > *until)
        throw std::runtime_error{std::string{why.what()}
                                 + "; run the command again later"};
      if (until)
        continue;
      until = steady_clock::now() + api_outage_timeout;
      if (dynamic_cast<const throttled_request*>(&why) == nullptr)
        std::cerr << "  " << why.what() << "; retrying for "
                  << api_outage_timeout.count() << " s\n";
    }
  }
}

http_reply require_success(http_reply reply) {
  if (reply.status / 100 == 2)
    return reply;
  if (reply.status == 401)
    throw unknown_key{
      "invalid API key. Create one with `caucus admin key add NAME "
      "--role service`"};
  if (reply.status == 429 || reply.status >= 500)
    throw std::runtime_error{reply.problem()};
  if (reply.status == 400 || reply.status == 413 || reply.status == 415)
    throw bad_record{reply.problem()};
  throw node_rejection{reply.problem()};
}

bool is_internal_error(json_view response) {
  return response["err"]["code"].text() == "internal";
}

/// Which commands of a request cause a retry of the whole request if they fail.
enum class retried_commands : std::uint8_t { all, first };

class http_api {
public:
  http_api(const target& where, const service_options& options,
           retried_commands retried)
    : http_(where, {}, options.key, options.ca_file), retried_(retried) {}

  /// A retry is safe: all our commands are idempotent.
  std::string run(const std::string& commands) {
    http_.set_deadline(steady_clock::now() + api_response_timeout);
    auto reply = require_success(http_.post("/api/v1/commands", commands));
    for (const auto response : list_retried(reply.body)) {
      const auto error = response["err"];
      if (!error["retry"].is_true() || is_internal_error(response))
        continue;
      if (error["code"].text() == "rate_limited")
        throw throttled_request{error["text"].text()};
      throw std::runtime_error{error["text"].text()};
    }
    return std::move(reply.body);
  }

  /// Waits through an outage. Returns an `internal` error after a few seconds,
  /// or at once if such a wait has been in vain before.
  std::string run_with_retries(const std::string& commands) {
    for (int tries = 1;; ++tries) {
      auto body = retry_through_outage([&] { return run(commands); });
      std::optional<std::string> cause;
      for (const auto response : list_retried(body))
        if (is_internal_error(response))
          cause = response["err"]["text"].text();
      if (!cause || has_lasting_error_)
        return body;
      if (tries == 1)
        std::cerr << "  " << *cause << "; retrying for a few seconds\n";
      has_lasting_error_ = tries + 1 == internal_error_tries_max;
      std::this_thread::sleep_for(pause_between_tries);
    }
  }

  /// A retry restarts the upload, because the node with the partial upload may
  /// be down.
  std::string upload(const upload_details& details, std::istream& content) {
    content.clear();
    const auto size
      = static_cast<std::size_t>(content.seekg(0, std::ios::end).tellg());
    content.seekg(0);
    auto metadata = "Upload-Metadata: filename " + to_base64(details.name)
                    + ",filetype " + to_base64(details.type);
    if (!details.conv.empty())
      metadata += ",conv " + to_base64(details.conv);
    require_success(
      send_tus("POST", "", details, {},
               {metadata, "Upload-Length: " + std::to_string(size)}));
    const auto location = http_.header("Location");
    auto id = location.substr(location.rfind('/') + 1);
    for (std::size_t offset = 0; offset < size; offset += file_chunk_bytes) {
      std::string chunk(std::min(file_chunk_bytes, size - offset), '\0');
      if (!content.read(chunk.data(), std::ssize(chunk)))
        throw bad_record{"the file cannot be read"};
      const auto reply
        = send_tus("PATCH", '/' + id, details, std::move(chunk),
                   {"Content-Type: application/offset+octet-stream",
                    "Upload-Offset: " + std::to_string(offset)});
      if (reply.status == 204)
        continue;
      send_tus("DELETE", '/' + id, details, {}, {}); // frees the node's disk
      if (reply.status == 404 || reply.status == 409 || reply.status == 423)
        throw std::runtime_error{reply.problem()};
      require_success(reply);
    }
    return id;
  }

  std::string download(const std::string& path, std::ostream& into) {
    std::string type;
    for (std::size_t offset = 0;; offset += file_chunk_bytes) {
      const auto chunk = read_chunk_or_reject(path, offset);
      if (offset == 0)
        type = http_.header("Content-Type");
      into << chunk.body;
      if (chunk.status != 206 || offset + chunk.body.size() == total_size())
        return type;
      if (chunk.body.size() != file_chunk_bytes)
        throw node_rejection{"the file is truncated"};
    }
  }

  bool is_open_to_all() {
    http_.set_deadline(steady_clock::now() + api_response_timeout);
    const auto reply
      = require_success(http_.send("GET", "/api/v1/register", {}));
    return json_view::parse(reply.body)["registration"].text() == "open";
  }

private:
  /// Returns the responses in `body` that decide whether to retry.
  [[nodiscard]] std::vector<json_view>
  list_retried(const std::string& body) const {
    std::vector<json_view> responses;
    for (const auto response : json_view::parse(body))
      if (responses.empty() || retried_ == retried_commands::all)
        responses.push_back(response);
    return responses;
  }

  http_reply send_tus(std::string_view method, const std::string& path,
                      const upload_details& details, std::string body,
                      std::vector<std::string> headers) {
    headers.emplace_back("Tus-Resumable: 1.0.0");
    if (!details.user.empty())
      headers.push_back("Caucus-User: " + details.user);
    http_.set_deadline(steady_clock::now() + api_chunk_timeout);
    return http_.send(method, "/api/v1/uploads" + path, std::move(body),
                      headers);
  }

  /// The size of the whole file, from the last response's `Content-Range`.
  [[nodiscard]] std::optional<std::size_t> total_size() const {
    const auto range = http_.header("Content-Range");
    return parse_number<std::size_t>(range.substr(range.rfind('/') + 1));
  }

  /// Waits through an outage of the node, but not for a single file: a node
  /// cannot always tell a damaged file from an unavailable file store.
  http_reply read_chunk_or_reject(const std::string& path, std::size_t offset) {
    // After one file has failed, the next may well fail too, so do not wait.
    const bool is_patient = !std::exchange(has_failed_download_, true);
    const auto until = steady_clock::now() + api_download_timeout;
    for (int tries = 1;; ++tries) {
      try {
        auto chunk = read_chunk(path, offset);
        has_failed_download_ = false;
        return chunk;
      } catch (const node_rejection&) {
        throw;
      } catch (const unknown_key&) {
        throw;
      } catch (const std::runtime_error& why) {
        if (tries == download_tries_max
            || (tries > 1 && (!is_patient || steady_clock::now() > until)))
          throw node_rejection{why.what()};
      }
      if (is_patient)
        std::this_thread::sleep_for(pause_between_tries);
      retry_through_outage(
        [this] { return run(R"([{"op":"user.list","limit":1}])"); });
    }
  }

  http_reply read_chunk(const std::string& path, std::size_t offset) {
    http_.set_deadline(steady_clock::now() + api_download_timeout);
    auto reply = http_.send("GET", path, {},
                            {"Range: bytes=" + std::to_string(offset) + '-'
                             + std::to_string(offset + file_chunk_bytes - 1)});
    // An empty file has no valid range. Fetch it whole to get its content type.
    if (reply.status == 416 && offset == 0)
      reply = http_.send("GET", path, {}, {});
    if (reply.status == 200 && offset > 0)
      throw node_rejection{"the response ignores the requested range"};
    return require_success(std::move(reply));
  }

  http_client http_;
  retried_commands retried_;
  bool has_failed_download_ = false; // the last one
  bool has_lasting_error_ = false;
};

/// Gives each background request a connection of its own, and reuses it later.
/// Thread safe.
class background_connections {
public:
  background_connections(target where, service_options options)
    : where_(std::move(where)), options_(std::move(options)) {}

  std::string run(const std::string& commands) {
    auto api = take_connection();
    auto reply = api->run_with_retries(commands);
    const std::scoped_lock lock{mutex_};
    idle_.push_back(std::move(api));
    return reply;
  }

private:
  std::unique_ptr<http_api> take_connection() {
    const std::scoped_lock lock{mutex_};
    if (idle_.empty())
      return std::make_unique<http_api>(where_, options_,
                                        retried_commands::first);
    auto api = std::move(idle_.back());
    idle_.pop_back();
    return api;
  }

  target where_;
  service_options options_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<http_api>> idle_;
};

} // namespace

void add_service_options(CLI::App& command, service_options& into) {
  command.add_option("--url", into.url, "http(s)://HOST:PORT of a node")
    ->capture_default_str();
  command
    .add_option("--key", into.key,
                "API key with the role service, from `caucus admin key add`")
    ->envname("CAUCUS_KEY")
    ->transform(command_line::clean_secret);
  command
    .add_option(
      "--ca", into.ca_file,
      "CA certificate file to trust instead of the system's CA certificates")
    ->type_name("FILE");
  command.add_flag(
    "--allow-remote", into.allow_remote,
    "Allow http:// to a remote host, which sends the API key unencrypted");
}

node_api open_http_api(const service_options& options) {
  const auto where = parse_target(options.url);
  if (!where)
    throw wrong_options{"--url must be http://HOST:PORT or https://HOST:PORT"};
  if (options.key.empty())
    throw wrong_options{"pass an API key with --key, or set CAUCUS_KEY; "
                        "`caucus admin key add` creates one"};
  if (!options.allow_remote && is_exposed(*where))
    throw wrong_options{"the key would be sent over the network unencrypted; "
                        "use https://, or allow it with --allow-remote"};
  const auto api
    = std::make_shared<http_api>(*where, options, retried_commands::all);
  const auto background
    = std::make_shared<background_connections>(*where, options);
  return {[api](const std::string& commands) {
            return api->run_with_retries(commands);
          },
          [api](const upload_details& details, std::istream& content) {
            return retry_through_outage(
              [&] { return api->upload(details, content); });
          },
          [api](const std::string& path, std::ostream& into) {
            return api->download(path, into);
          },
          [api] {
            return retry_through_outage([&] { return api->is_open_to_all(); });
          },
          [background](std::string commands) {
            return std::async(std::launch::async,
                              [background, request = std::move(commands)] {
                                return background->run(request);
                              });
          }};
}

} // namespace caucus::cli
