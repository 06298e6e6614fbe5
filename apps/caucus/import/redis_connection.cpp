// A connection to Redis, with hiredis.
#include "apps/caucus/import/chat_export.hpp"
#include "net/http/http_message.hpp"

#include <hiredis/hiredis.h>

#include <memory>
#include <regex>
#include <stdexcept>

namespace caucus::cli {

namespace {

constexpr timeval redis_patience{30, 0};

/// Treats a key of another type like a key that does not exist.
redis_answer read_reply(const redisReply& reply) {
  const std::string text{reply.str == nullptr ? "" : reply.str, reply.len};
  if (reply.type == REDIS_REPLY_ERROR && !text.starts_with("WRONGTYPE"))
    throw std::runtime_error{"Redis error: " + text};
  redis_answer answer;
  if (reply.type == REDIS_REPLY_INTEGER)
    answer.text = std::to_string(reply.integer);
  else if (reply.type == REDIS_REPLY_STRING)
    answer.text = text;
  else if (reply.type == REDIS_REPLY_ARRAY)
    for (std::size_t i = 0; i < reply.elements; ++i)
      answer.list.push_back(read_reply(*reply.element[i]));
  return answer;
}

redis_answer run_redis(redisContext& link,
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

} // namespace

redis_runner connect_redis(const std::string& url) {
  // Groups: user, password, IPv6 address, other host, port, database.
  static const std::regex form{R"(redis://(?:([^:@/]*):([^@/]*)@)?)"
                               R"((?:\[([^\]]+)\]|([^:/?#\[@]+)))"
                               R"((?::(\d{1,5}))?(?:/(\d*))?)"};
  constexpr std::size_t url_max = 2048; // std::regex needs stack for each byte
  std::smatch found;
  if (url.size() > url_max || !std::regex_match(url, found, form))
    throw std::runtime_error{
      "--from must be redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE]"};
  const auto host = found.str(3) + found.str(4);
  const auto port = found.length(5) > 0 ? std::stoi(found.str(5)) : 6379;
  const std::shared_ptr<redisContext> link{
    redisConnectWithTimeout(host.c_str(), port, redis_patience), redisFree};
  if (!link || link->err != 0
      || redisSetTimeout(link.get(), redis_patience) != REDIS_OK)
    throw std::runtime_error{"cannot connect to Redis on " + host + ':'
                             + std::to_string(port) + ": "
                             + (link ? link->errstr : "out of memory")};
  if (found.length(2) > 0) {
    std::vector<std::string> login{"AUTH"};
    if (found.length(1) > 0)
      login.push_back(net::path_decoded(found.str(1)).value_or(""));
    login.push_back(net::path_decoded(found.str(2)).value_or(""));
    run_redis(*link, login);
  }
  if (found.length(6) > 0)
    run_redis(*link, {"SELECT", found.str(6)});
  return [link](const std::vector<std::string>& command) {
    return run_redis(*link, command);
  };
}

} // namespace caucus::cli
