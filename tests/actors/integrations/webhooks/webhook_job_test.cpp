// Tests the delivery steps and retries of one webhook.
#include "actors/integrations/webhooks/webhook_job.hpp"
#include "net/outbound/webhook_signature.hpp"

#include <doctest/doctest.h>

namespace webhook_job_test {

using namespace caucus;
using step = webhook_job::step;

namespace {

constexpr unix_ms wall = 1'800'000'000'000;

struct fixture {
  webhook definition{.name = "crm",
                     .url = "https://crm.example/hook",
                     .types = {"message"},
                     .secret = outbound::new_webhook_secret()};
  webhook_job job{definition, {"c0", 5}};
  std::minstd_rand rng{1};
  mono_ms now = 1'000;
  int reads = 0;

  static frame::event_page page(const std::vector<std::string>& events,
                                std::string next) {
    frame::event_page out{.events = {}, .next = std::move(next)};
    for (const auto& json : events)
      out.events.push_back({json, "e" + std::to_string(out.events.size() + 1)});
    return out;
  }

  void find(const std::vector<std::string>& events, std::string next) {
    REQUIRE(job.next(now) == step::read);
    CHECK(job.next(now) == step::wait); // only one step runs at a time
    job.found(page(events, std::move(next)), "msg_" + std::to_string(++reads),
              now, wall);
  }

  /// Advances to the job's due time and lets it read these events. Returns the
  /// HTTP request that delivers them.
  outbound::request attempt(const std::vector<std::string>& events) {
    now = std::max(now, job.due());
    find(events, "end");
    REQUIRE(job.next(now) == step::send);
    return job.request(wall);
  }

  static std::string message(int seq, const std::string& text) {
    return R"({"ev":"message","conv":"g:1","seq":)" + std::to_string(seq)
           + R"(,"body":{"text":")" + text + R"("}})";
  }

  webhook_job::outcome respond(int status, std::uint32_t retry_after_s = 0) {
    return job.handle_response(
      {.status = status, .retry_after_s = retry_after_s, .text = {}}, now, rng);
  }
};

} // namespace

TEST_CASE_FIXTURE(fixture, "the cursor moves when the receiver has accepted") {
  CHECK(job.question().after == "c0");
  CHECK(job.question().limit == 100);
  CHECK(job.question().types == std::vector<std::string>{"message"});
  find({R"({"ev":"message","n":1})", R"({"ev":"message","n":2})"}, "c2");
  CHECK(job.progress().cursor == "c0");
  REQUIRE(job.next(now) == step::send);
  const auto sent = job.request(wall);
  CHECK(sent.url == "https://crm.example/hook");
  CHECK(sent.body
        == R"({"events":[{"ev":"message","n":1},{"ev":"message","n":2}]})");
  CHECK(
    sent.headers
    == outbound::webhook_headers(definition.secret, "msg_1", wall, sent.body));
  respond(204);
  CHECK(job.progress().cursor == "c2");
  REQUIRE(job.next(now) == step::save);
  job.saved(true, now);
  CHECK(job.next(now) == step::read);
  CHECK(job.question().after == "c2");
}

TEST_CASE_FIXTURE(fixture, "a refused request is repeated after longer waits") {
  mono_ms last = 0;
  for (int i = 0; i < 20; ++i) {
    CHECK(attempt({message(7, "hi")}).headers[1] == "webhook-id: msg_1");
    respond(i % 2 == 0 ? 500 : 302);
    CHECK(job.next(now) == step::wait);
    last = job.due() - now;
    CHECK(last >= 500);
    CHECK(last <= 600'000);
    now = job.due();
  }
  CHECK(last >= 300'000);
  CHECK(job.progress().cursor == "c0");
  attempt({message(7, "hi")});
  CHECK(job.status().error == "HTTP 302 (first event: message g:1 7)");
  respond(200);
  CHECK(job.status().error.empty());
}

TEST_CASE_FIXTURE(fixture, "a retry has the current text and a new id") {
  attempt({message(1, "secret"), message(2, "b")});
  respond(500);
  CHECK(job.question().after == "c0");
  // The retry reads only the same two events, because adding newer ones would
  // change the `webhook-id` header.
  CHECK(job.question().limit == 2);
  const auto retry = attempt({message(1, "edited"), message(2, "b")});
  CHECK(retry.body.find("secret") == std::string::npos);
  CHECK(retry.headers[1] == "webhook-id: msg_2");
  respond(200);
  CHECK(job.question().limit == 100);
}

TEST_CASE_FIXTURE(fixture, "a retry ends if its conversation was deleted") {
  attempt({message(1, "secret")});
  respond(500);
  now = job.due();
  find({}, "c1");
  CHECK(job.next(now) == step::wait);
  CHECK(job.progress().cursor == "c1");
  CHECK(job.status().error.empty());
}

TEST_CASE_FIXTURE(fixture, "a request has a limited size, and 413 halves it") {
  const std::vector events(12, message(1, std::string(15'000, 'x')));
  CHECK(attempt(events).body.size() / 15'000 == 4);
  CHECK_FALSE(respond(413).error.has_value());
  CHECK(job.next(now) == step::read); // retried without a delay
  job.found(page(events, "end"), "msg_smaller", now, wall);
  REQUIRE(job.next(now) == step::send);
  CHECK(job.request(wall).headers[1] == "webhook-id: msg_smaller");
  const auto taken = respond(200).taken;
  CHECK(taken <= 2);
  CHECK(job.progress().cursor == "e" + std::to_string(taken));
  CHECK(job.status().caught_up_ms == 5);
  REQUIRE(job.next(now) == step::save);
  job.saved(true, now);
  now += in_ms(limits::webhook_shrink_time);
  CHECK(attempt(events).body.size() / 15'000 == 4);
}

TEST_CASE_FIXTURE(fixture, "an event that is too large alone is truncated") {
  const std::string truncated
    = R"({"events":[{"ev":"message","conv":"g:1","seq":1,"truncated":true}]})";
  SUBCASE("for the receiver") {
    const auto whole = attempt({message(1, "long")}).body;
    respond(413);
    CHECK(attempt({message(1, "long")}).body == truncated);
    // HTTP 413 for the truncated event counts as a failure, because the size
    // cannot have been the cause.
    CHECK(respond(413).error.has_value());
    CHECK(job.due() > now);
    CHECK(attempt({message(1, "long")}).body == whole);
    respond(413);
    CHECK(attempt({message(1, "long"), message(2, "b")}).body == truncated);
  }
  SUBCASE("for any request") {
    const std::string text(limits::webhook_bytes_max, 'x');
    CHECK(attempt({message(1, text), message(2, "b")}).body == truncated);
  }
  CHECK(respond(200).truncated == "message g:1 1");
  CHECK(job.progress().cursor == "e1");
}

TEST_CASE_FIXTURE(fixture, "the receiver can ask for a longer wait") {
  find({R"({"ev":"message"})"}, "c1");
  REQUIRE(job.next(now) == step::send);
  respond(429, 60);
  CHECK(job.due() == now + 60'000);
  attempt({R"({"ev":"message"})"});
  respond(503, 86'400);
  CHECK(job.due() == now + 600'000);
}

TEST_CASE_FIXTURE(fixture, "a webhook without events asks again soon") {
  find({}, "c1");
  CHECK(job.status().caught_up_ms == wall);
  CHECK(job.next(now) == step::wait);
  CHECK(job.due() == now + 1'000);
  now = job.due();
  CHECK(job.question().after == "c1");
  // An idle webhook stores its event feed cursor periodically, so that the
  // cursor does not expire.
  find({}, "c2");
  now += 3'600'000;
  find({}, "c3");
  REQUIRE(job.next(now + 1'000) == step::save);
  CHECK(job.progress().cursor == "c3");
}

TEST_CASE_FIXTURE(fixture, "only events of the named conversations are sent") {
  definition.conversations = {conv_id{"g:1"}, conv_id{"g:3"}};
  job = webhook_job{definition, {"c0", 5}};
  find({R"({"ev":"message","conv":"g:10","body":{"conv":"g:1"}})",
        R"({"ev":"user.changed","user":"ann"})"},
       "c1");
  REQUIRE(job.progress().cursor == "c1");
  find({R"({"ev":"message","conv":"g:2"})", R"({"ev":"message","conv":"g:3"})"},
       "c2");
  REQUIRE(job.next(now) == step::send);
  CHECK(job.request(wall).body
        == R"({"events":[{"ev":"message","conv":"g:3"}]})");
}

TEST_CASE_FIXTURE(fixture, "an expired cursor begins at the oldest event") {
  REQUIRE(job.next(now) == step::read);
  job.not_found(errc::unavailable, now);
  CHECK(job.status().error.empty());
  CHECK(job.question().after == "c0");
  now = job.due();
  REQUIRE(job.next(now) == step::read);
  job.not_found(errc::cursor_expired, now);
  CHECK(job.question().after == "@0");
  now = job.due();
  find({}, "c3");
  CHECK(job.status().error.find("lost") != std::string::npos);
  now = job.due();
  find({R"({"ev":"message"})"}, "c4");
  REQUIRE(job.next(now) == step::send);
  CHECK(respond(204).taken == 1);
  CHECK(job.status().error.empty());
}

TEST_CASE_FIXTURE(
  fixture, "a webhook counts as lagging while the feed has more events") {
  REQUIRE(job.next(now) == step::read);
  auto first = page({"{}"}, "c1");
  first.more = true;
  job.found(std::move(first), "msg_1", now, wall);
  REQUIRE(job.next(now) == step::send);
  respond(200);
  CHECK(job.status().caught_up_ms == 5);
  REQUIRE(job.next(now) == step::save);
  job.saved(true, now);
  find({"{}"}, "c2");
  // The webhook has not caught up until the receiver accepts the events.
  CHECK(job.status().caught_up_ms == 5);
  REQUIRE(job.next(now) == step::send);
  respond(200);
  CHECK(job.status().caught_up_ms == wall);
}

TEST_CASE_FIXTURE(fixture, "a feed error is cleared after recovery") {
  REQUIRE(job.next(now) == step::read);
  job.not_found(errc::forbidden, now);
  CHECK_FALSE(job.status().error.empty());
  now = job.due();
  find({}, "c1");
  CHECK(job.status().error.empty());
}

TEST_CASE_FIXTURE(fixture,
                  "a cursor that could not be stored is stored later") {
  find({R"({"ev":"message"})"}, "c1");
  REQUIRE(job.next(now) == step::send);
  respond(200);
  REQUIRE(job.next(now) == step::save);
  job.saved(false, now);
  CHECK(job.next(now) == step::wait);
  CHECK(job.next(job.due()) == step::save);
}

} // namespace webhook_job_test
