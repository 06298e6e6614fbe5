// A connection to Redis, with hiredis.
#include "apps/caucus/import/chat_export.hpp"
#include "net/http/http_message.hpp"
#include "support/encoding/url.hpp"
#include "support/parsed_url.hpp"

#include <hiredis/hiredis.h>

#include <memory>
#include <stdexcept>

namespace caucus::cli {

namespace {

constexpr timeval redis_timeout{30, 0};

/// Converts a hiredis reply. A WRONGTYPE error is treated like a missing key.
redis_response read_reply(const redisReply& reply) {
  const std::string text{reply.str == nullptr ? "" : reply.str, reply.len};
  if (reply.type == REDIS_REPLY_ERROR && !text.starts_with("WRONGTYPE"))
    throw std::runtime_error{"Redis error: " + text};
  redis_response response;
  if (reply.type == REDIS_REPLY_INTEGER)
    response.text = std::to_string(reply.integer);
  else if (reply.type == REDIS_REPLY_STRING)
    response.text = text;
  else if (reply.type == REDIS_REPLY_ARRAY)
    for (std::size_t i = 0; i < reply.elements; ++i)
      response.list.push_back(read_reply(*reply.element[i]));
  return response;
}

redis_response run_redis(redisContext& link,
                         const std::vector<std::string>& command) {
  std::vector<const char*> words;
  std::vector<std::size_t> sizes;
  for (const auto& word : command) {
    words.push_back(word.data());
    sizes.push_back(word.size());
  }
  const std::unique_ptr<void, void (*)(void*)> reply{
    redisCommandArgv(&link, static_cast<int>(words.size()), words.data(),
                     sizes.data()),
    freeReplyObject};
  if (!reply)
    throw std::runtime_error{std::string{"the connection to Redis was lost: "}
                             + link.errstr};
  return read_reply(*static_cast<const redisReply*>(reply.get()));
}

/// The password may contain an unescaped `?` or `#`, unlike in other URLs.
std::optional<parsed_url> parse_redis_url(std::string text) {
  for (auto at = text.find_first_of("?#"); at != text.npos;
       at = text.find_first_of("?#", at))
    text.replace(at, 1, url_encoded(text.substr(at, 1)));
  auto url = parse_url(text);
  if (!url || url->scheme != "redis"
      || url->path.find_first_not_of("0123456789", 1) != text.npos)
    return std::nullopt;
  // Reject `redis://NAME@HOST`, because NAME could be a user or a password.
  if (url->has_credentials && !text.starts_with("redis://" + url->user + ':'))
    return std::nullopt;
  return std::move(*url);
}

} // namespace

redis_runner connect_redis(const std::string& url) {
  const auto server = parse_redis_url(url);
  if (!server)
    throw std::runtime_error{
      "--from must be redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE]"};
  const auto host = server->host_with_zone();
  const auto port = server->port.empty() ? 6379 : std::stoi(server->port);
  const std::shared_ptr<redisContext> link{
    redisConnectWithTimeout(host.c_str(), port, redis_timeout), redisFree};
  if (!link || link->err != 0
      || redisSetTimeout(link.get(), redis_timeout) != REDIS_OK)
    throw std::runtime_error{"cannot connect to Redis on " + host + ':'
                             + std::to_string(port) + ": "
                             + (link ? link->errstr : "out of memory")};
  if (!server->password.empty()) {
    std::vector<std::string> login{"AUTH"};
    if (!server->user.empty())
      login.push_back(net::path_decoded(server->user).value_or(""));
    login.push_back(net::path_decoded(server->password).value_or(""));
    run_redis(*link, login);
  }
  if (server->path != "/")
    run_redis(*link, {"SELECT", server->path.substr(1)});
  return [link](const std::vector<std::string>& command) {
    return run_redis(*link, command);
  };
}

} // namespace caucus::cli
