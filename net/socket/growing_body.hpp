// The body of a request, for Beast's parser.
#pragma once

#include <boost/asio/buffer.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/optional.hpp>

#include <cstdint>
#include <string>

namespace caucus::net {

/// Like Beast's `string_body`, but does not preallocate `Content-Length` bytes.
/// Uploads drain the string chunk by chunk.
struct growing_body {
  using value_type = std::string;

  class reader {
  public:
    using error_code = boost::beast::error_code;

    template <bool IsRequest, class Fields>
    reader(boost::beast::http::header<IsRequest, Fields>&, value_type& body)
      : body_(body) {}

    void init(const boost::optional<std::uint64_t>&, error_code& error) {
      error = {};
    }

    std::size_t put(boost::asio::const_buffer bytes, error_code& error) {
      error = {};
      body_.append(static_cast<const char*>(bytes.data()), bytes.size());
      return bytes.size();
    }

    void finish(error_code& error) { error = {}; }

  private:
    value_type& body_;
  };
};

} // namespace caucus::net
