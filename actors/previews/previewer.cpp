// Fetches the web page and the image for a link preview.
#include "actors/previews/previewer.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/blocking.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/files.hpp"
#include "model/limits/link_previews.hpp"
#include "net/admission/quota_table.hpp"
#include "net/outbound/web_page.hpp"
#include "storage/files/digest.hpp"
#include "support/image_header.hpp"

#include <map>
#include <set>

namespace caucus {

namespace {

/// All fetch failures produce the same empty result, so that users cannot probe
/// which host names exist on the private network.
class previewer_state : public actor_scoped {
public:
  static inline const char* name = "previewer";

  previewer_state(previewer_actor::pointer self,
                  std::shared_ptr<outbound::sender> sender)
    : self_(self), sender_(std::move(sender)) {}

  previewer_actor::behavior_type make_behavior() {
    return {
      [this](const fetch_link& request) {
        return respond_with(self_, fetch_within_limits(request));
      },
      [this](const push_done& done) {
        requests_.extract(done.job).mapped().succeed(done.response);
      },
    };
  }

private:
  /// The final URL and response, after following redirects.
  struct download {
    outbound::web_address address{};
    outbound::response response{};
  };

  task<fetched_link> fetch_within_limits(fetch_link request) {
    if (!limits::link_fetches.allows(fetching_.count(request.user),
                                     fetching_.size())
        || rates_.use(request.user, self_->clock().now().time_since_epoch())
             != 0)
      co_return error_with(errc::rate_limited, "too many link previews");
    fetching_.insert(request.user);
    auto fetched = AWAIT_RESULT(fetch_link_preview(request.url));
    fetching_.erase(fetching_.find(request.user));
    co_return fetched ? std::move(*fetched) : fetched_link{};
  }

  task<fetched_link> fetch_link_preview(std::string url) {
    const auto deadline = mono_now(self_) + in_ms(limits::link_fetch_time);
    const auto page = AWAIT(follow(outbound::resolve_link(url), "text/html",
                                   limits::link_page_bytes_max, deadline));
    if (!outbound::is_html_type(page.response.content_type))
      co_return fetched_link{};
    const auto summary = outbound::summarize_page(page.response.text,
                                                  page.response.content_type);
    if (summary.title.empty())
      co_return fetched_link{};
    fetched_link result{link_preview_data{url, page.address.host, summary.title,
                                          summary.description}};
    if (summary.picture_url.empty())
      co_return result;
    auto picture = AWAIT_RESULT(
      follow(outbound::resolve_link(summary.picture_url, page.address.url),
             "image/webp,image/png,image/jpeg,image/gif",
             limits::link_picture_bytes_max, deadline));
    if (!picture || picture->response.is_cut)
      co_return result;
    const auto image = read_image_header(picture->response.text);
    if (image && is_avatar_type(image->type)
        && image->pixels <= limits::small_image_pixels_max) {
      result.picture_type = image->type;
      result.picture = std::move(picture->response.text);
      result.picture_sha256 = files::sha256_hex(result.picture);
    }
    co_return result;
  }

  /// Follows redirects, and fails unless the final status is 200. `sender_`
  /// validates the IP address of every connection.
  task<download> follow(std::optional<outbound::web_address> address,
                        std::string types, std::size_t bytes_max,
                        mono_ms deadline) {
    for (int redirects = 0; redirects <= limits::link_redirects_max;
         ++redirects) {
      const auto now = mono_now(self_);
      if (!address || now >= deadline)
        break;
      auto response
        = AWAIT(get(address->url, types, bytes_max, deadline - now));
      if (response.status == 200)
        co_return download{std::move(*address), std::move(response)};
      if (response.status / 100 != 3 || response.location.empty())
        break;
      address = outbound::resolve_link(response.location, address->url);
    }
    co_return error_with(errc::unavailable);
  }

  /// Requests an uncompressed body, so that `bytes_max` also bounds the work.
  task<outbound::response> get(const std::string& url, const std::string& types,
                               std::size_t bytes_max, mono_ms timeout_ms) {
    const auto number = ++last_request_;
    sender_->send(
      {.url = url,
       .headers = {"Accept: " + types, "Accept-Encoding: identity",
                   "User-Agent: Mozilla/5.0 (compatible; Caucus preview bot)"},
       .is_get = true,
       .timeout = std::chrono::milliseconds{timeout_ms},
       .response_bytes_max = bytes_max},
      [number, me = previewer_actor{self_}](outbound::response response) {
        caf::anon_send(me, push_done{number, std::move(response)});
      });
    return requests_[number].get_task();
  }

  previewer_actor::pointer self_;
  std::shared_ptr<outbound::sender> sender_;
  net::quota_table<user_id> rates_{
    net::quota{.uses = rate::per_minute(limits::link_fetches_per_minute)}};
  std::multiset<user_id> fetching_; // one entry per preview in flight
  std::map<std::uint64_t, task_source<outbound::response>> requests_;
  std::uint64_t last_request_ = 0;
};

} // namespace

previewer_actor spawn_previewer(caf::actor_system& system,
                                std::shared_ptr<outbound::sender> sender) {
  return spawn_blocking<previewer_actor::stateful_impl<previewer_state>>(
    system, std::move(sender));
}

} // namespace caucus
