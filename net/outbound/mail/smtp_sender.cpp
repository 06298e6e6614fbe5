// Runs one SMTP transaction per thread, and finds the cause of its failure.
#include "net/outbound/mail/smtp_sender.hpp"

#include "model/limits/mail.hpp"
#include "model/time.hpp"
#include "net/outbound/mail/mail.hpp"
#include "support/parsed_url.hpp"
#include "support/thread_name.hpp"
#include "support/trusted_cas.hpp"

#include <curl/curl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <future>
#include <mutex>
#include <stdexcept>

namespace caucus::outbound {

namespace {

/// How far a transaction has got.
enum class smtp_stage : std::uint8_t {
  greeting,
  login,
  sender,
  recipient,
  data
};

/// A libcurl handle with the options that every SMTP connection needs.
class smtp_handle {
public:
  explicit smtp_handle(const std::string& url) {
    if (!handle_)
      throw std::bad_alloc{};
    set(CURLOPT_URL, url.c_str());
    set(CURLOPT_PROTOCOLS_STR, "smtp,smtps");
    set(CURLOPT_PROXY, "");
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L); // do not wait for DNS when the node stops
    // Closing an idle connection later would block without a timeout.
    set(CURLOPT_FORBID_REUSE, 1L);
    set(CURLOPT_OPENSOCKETFUNCTION, open_private_socket);
    use_trusted_cas(handle_.get());
  }

  template <class T>
  void set(CURLoption option, T value) {
    if (const auto code = curl_easy_setopt(handle_.get(), option, value))
      throw std::runtime_error{curl_easy_strerror(code)};
  }

  [[nodiscard]] CURLcode perform() { return curl_easy_perform(handle_.get()); }

  /// `step` is a time such as CURLINFO_CONNECT_TIME_T.
  [[nodiscard]] bool has_completed(CURLINFO step) const {
    curl_off_t time = 0;
    curl_easy_getinfo(handle_.get(), step, &time);
    return time > 0;
  }

private:
  /// Child processes must not inherit the socket.
  static curl_socket_t open_private_socket(void*, curlsocktype,
                                           curl_sockaddr* where) {
    return ::socket(where->family, where->socktype | SOCK_CLOEXEC,
                    where->protocol);
  }

  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle_{
    curl_easy_init(), curl_easy_cleanup};
};

/// Whether the port of an smtp:// URL answers a TLS handshake. Sends no login.
bool expects_implicit_tls(const std::string& url) {
  const auto parsed = parse_url(url);
  // Without a port, the two schemes would mean different ports.
  if (!parsed || parsed->scheme != "smtp" || parsed->port.empty())
    return false;
  smtp_handle probe{"smtps://" + parsed->authority + parsed->path};
  probe.set(CURLOPT_CONNECT_ONLY, 1L);
  probe.set(CURLOPT_TIMEOUT_MS,
            static_cast<long>(in_ms(limits::smtp_probe_timeout)));
  return probe.perform() == CURLE_PEER_FAILED_VERIFICATION
         || probe.has_completed(CURLINFO_APPCONNECT_TIME_T);
}

/// Whether a permanent reply rejects this node or its sender address, and not
/// one recipient or email.
bool blames_settings(std::string_view reply, smtp_stage stage) {
  if (stage < smtp_stage::recipient || reply.starts_with("530"))
    return true;
  if (reply.find(".Exception:InvalidRecipients") != std::string_view::npos)
    return false; // a STOREDRV.Submission error that concerns the recipient
  // Postfix delays these rejections until RCPT, and Microsoft 365 until the end
  // of the data. A recipient's address has no spaces, so it cannot fake them.
  constexpr std::array signs{"Sender address rejected",
                             "Helo command rejected",
                             "Client host rejected",
                             " SendAsDenied;",
                             " 5.7.60 ",
                             "Relay access denied",
                             " STOREDRV.Submission",
                             " 5.2.251 ",
                             " 5.2.252 ",
                             " 5.2.253 ",
                             " 5.2.254 ",
                             " 5.2.255 "};
  return std::ranges::any_of(signs, [reply](const char* sign) {
    return reply.find(sign) != std::string_view::npos;
  });
}

/// A 4xx reply is temporary, and a 5xx reply permanent (RFC 5321, section
/// 4.2.1).
int classify_smtp_reply(std::string_view reply, smtp_stage stage) {
  if (reply.starts_with('5'))
    return blames_settings(reply, stage) ? smtp_status::misconfigured
                                         : smtp_status::rejected;
  // X.2.X is about the recipient's mailbox (RFC 3463, section 3.3).
  const bool is_about_recipient
    = stage == smtp_stage::recipient
      || (stage == smtp_stage::data && reply.find("4.2.") == 4);
  return is_about_recipient && reply.starts_with("45") ? smtp_status::deferred
                                                       : smtp_status::throttled;
}

/// One connection, which sends one email.
class smtp_transaction {
public:
  /// `mechanisms` lists the SASL mechanisms that libcurl may choose from.
  smtp_transaction(const request& email, const smtp_envelope& envelope,
                   const char* mechanisms, const std::atomic<bool>& stopped)
    : email_(email), stopped_(stopped),
      recipients_(curl_slist_append(nullptr, envelope.to.c_str()),
                  curl_slist_free_all),
      handle_(email.url) {
    if (!recipients_)
      throw std::bad_alloc{};
    handle_.set(CURLOPT_USE_SSL, static_cast<long>(CURLUSESSL_ALL));
    if (!envelope.user.empty()) {
      handle_.set(CURLOPT_LOGIN_OPTIONS, mechanisms);
      handle_.set(CURLOPT_USERNAME, envelope.user.c_str());
      if (envelope.access_token.empty())
        handle_.set(CURLOPT_PASSWORD, envelope.password.c_str());
      else
        handle_.set(CURLOPT_XOAUTH2_BEARER, envelope.access_token.c_str());
    }
    handle_.set(CURLOPT_MAIL_FROM, envelope.from.c_str());
    handle_.set(CURLOPT_MAIL_RCPT, recipients_.get());
    handle_.set(CURLOPT_UPLOAD, 1L);
    handle_.set(CURLOPT_READFUNCTION, on_read);
    handle_.set(CURLOPT_READDATA, this);
    watch();
  }

  [[nodiscard]] response run() {
    code_ = handle_.perform();
    if (code_ == CURLE_OK || is_accepted_)
      return {.status = smtp_status::accepted, .text = {}};
    if (!refusal_.empty())
      return {.status = classify_smtp_reply(refusal_, refused_stage_),
              .text = refusal_};
    if (is_connected()
        && !stopped_) // the server may have closed the connection
      probe_once();
    if (auto mistake = find_mistake(); !mistake.empty())
      return {.status = smtp_status::misconfigured, .text = std::move(mistake)};
    return {.status = smtp_status::unreachable, .text = describe_outage()};
  }

  /// Whether the server offers none of the `mechanisms`.
  [[nodiscard]] bool lacks_mechanism() const {
    return code_ == CURLE_LOGIN_DENIED && refusal_.empty();
  }

private:
  using clock = std::chrono::steady_clock;

  void watch() {
    handle_.set(CURLOPT_CONNECTTIMEOUT_MS,
                static_cast<long>(in_ms(limits::smtp_login_timeout)));
    handle_.set(CURLOPT_SERVER_RESPONSE_TIMEOUT,
                static_cast<long>(in_ms(limits::smtp_reply_timeout) / 1000));
    handle_.set(CURLOPT_TIMEOUT_MS, static_cast<long>(email_.timeout.count()));
    handle_.set(CURLOPT_ERRORBUFFER, detail_.data());
    // libcurl reports only the code of a reply, but its text has the cause.
    handle_.set(CURLOPT_DEBUGFUNCTION, on_trace);
    handle_.set(CURLOPT_DEBUGDATA, this);
    handle_.set(CURLOPT_VERBOSE, 1L);
    handle_.set(CURLOPT_XFERINFOFUNCTION, on_progress);
    handle_.set(CURLOPT_XFERINFODATA, this);
    handle_.set(CURLOPT_NOPROGRESS, 0L);
  }

  static std::size_t on_read(char* bytes, std::size_t, std::size_t count,
                             void* data) {
    auto& self = *static_cast<smtp_transaction*>(data);
    const auto copied = self.email_.body.copy(bytes, count, self.sent_bytes_);
    self.sent_bytes_ += copied;
    return copied;
  }

  static int on_trace(CURL*, curl_infotype kind, char* bytes, std::size_t count,
                      void* data) {
    auto& self = *static_cast<smtp_transaction*>(data);
    if (kind == CURLINFO_HEADER_OUT)
      self.note_command({bytes, count});
    else if (kind == CURLINFO_HEADER_IN)
      self.note_reply({bytes, count});
    return 0;
  }

  /// libcurl calls this at least once a second, even while it blocks.
  static int on_progress(void* data, curl_off_t, curl_off_t, curl_off_t,
                         curl_off_t) {
    try {
      return static_cast<smtp_transaction*>(data)->must_abort() ? 1 : 0;
    } catch (const std::exception&) { // must not unwind through libcurl
      return 1;
    }
  }

  void note_command(std::string_view line) {
    if (line.starts_with("MAIL "))
      stage_ = smtp_stage::sender;
    else if (line.starts_with("RCPT "))
      stage_ = smtp_stage::recipient;
    else if (line == "DATA\r\n")
      stage_ = smtp_stage::data;
    else if (line == "QUIT\r\n")
      quit_at_ = clock::now();
  }

  void note_reply(std::string_view line) {
    reply_bytes_ += line.size();
    stage_ = std::max(stage_, smtp_stage::login);
    if (quit_at_ || !refusal_.empty())
      return;
    is_accepted_ |= stage_ == smtp_stage::data && line.starts_with("25")
                    && sent_bytes_ == email_.body.size();
    if (line.starts_with('4') || line.starts_with('5')) {
      refusal_ = line.substr(0, line.find_first_of("\r\n"));
      refused_stage_ = stage_;
    }
  }

  [[nodiscard]] bool is_connected() const {
    return stage_ != smtp_stage::greeting
           || handle_.has_completed(CURLINFO_CONNECT_TIME_T);
  }

  [[nodiscard]] bool must_abort() {
    const auto now = clock::now();
    if (stopped_ || reply_bytes_ > limits::smtp_reply_bytes_max
        || (quit_at_ && now - *quit_at_ > limits::smtp_probe_timeout))
      return true;
    if (!is_connected())
      return now - started_at_ > limits::smtp_connect_timeout;
    if (now - started_at_ > limits::smtp_probe_delay)
      probe_once();
    return expects_tls_.value_or(false);
  }

  /// At a port with implicit TLS, both sides wait for the other to begin.
  void probe_once() {
    if (stage_ == smtp_stage::greeting && !expects_tls_)
      expects_tls_ = expects_implicit_tls(email_.url);
  }

  /// Returns the mistake in the settings that has caused the failure, if any.
  [[nodiscard]] std::string find_mistake() const {
    const std::string detail = detail_.data();
    if (expects_tls_.value_or(false))
      return "this port expects TLS at once, so smtp-url must begin with "
             "smtps://";
    if (code_ == CURLE_SSL_CONNECT_ERROR && stage_ == smtp_stage::greeting
        && detail.find("wrong version number") != std::string::npos)
      return "this port does not begin with TLS, so smtp-url must begin with "
             "smtp://";
    if (code_ == CURLE_USE_SSL_FAILED)
      return "the SMTP server does not offer STARTTLS, and TLS is required";
    if (code_ == CURLE_PEER_FAILED_VERIFICATION
        && detail.contains("target host"))
      return "the SMTP server's certificate is for another host (" + detail
             + "); use that host's name in smtp-url";
    if (code_ == CURLE_PEER_FAILED_VERIFICATION)
      return "the SMTP server's certificate is not trusted (" + detail
             + "); for a private CA or a self-signed certificate, set "
               "SSL_CERT_FILE";
    if (lacks_mechanism())
      return "the SMTP server does not offer this kind of login; smtp-login "
             "is for passwords, and smtp-oauth for XOAUTH2";
    return {};
  }

  [[nodiscard]] std::string describe_outage() const {
    if (sent_bytes_ == email_.body.size())
      return "the SMTP server did not confirm the email, but may have stored "
             "it";
    if (code_ == CURLE_ABORTED_BY_CALLBACK)
      return is_connected()
               ? "the SMTP server's replies are too long"
               : "the SMTP server did not accept the connection in time";
    if (code_ == CURLE_OPERATION_TIMEDOUT)
      return "the SMTP server did not reply in time";
    return std::string{"the connection to the SMTP server failed: "}
           + curl_easy_strerror(code_);
  }

  const request& email_;
  const std::atomic<bool>& stopped_;
  clock::time_point started_at_ = clock::now();
  std::optional<clock::time_point> quit_at_;
  smtp_stage stage_ = smtp_stage::greeting;
  smtp_stage refused_stage_ = smtp_stage::greeting;
  std::string refusal_; // the first negative reply
  bool is_accepted_ = false;
  std::optional<bool> expects_tls_; // set by `probe_once`
  std::size_t sent_bytes_ = 0;
  std::size_t reply_bytes_ = 0;
  CURLcode code_ = CURLE_OK;
  std::array<char, CURL_ERROR_SIZE> detail_{};
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> recipients_;
  smtp_handle handle_; // destroyed first, because it points to the others
};

/// By default, libcurl prefers GSSAPI and challenge-response logins, which many
/// servers offer but cannot complete for a plain password.
response submit_email(const request& email, const smtp_envelope& envelope,
                      const std::atomic<bool>& stopped) {
  const bool has_token = !envelope.access_token.empty();
  try {
    smtp_transaction usual{email, envelope,
                           has_token ? "AUTH=XOAUTH2" : "AUTH=PLAIN;AUTH=LOGIN",
                           stopped};
    auto result = usual.run();
    if (has_token || !usual.lacks_mechanism())
      return result;
    return smtp_transaction{email, envelope,
                            "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM", stopped}
      .run();
  } catch (const std::exception& why) {
    return {.text = std::string{"libcurl rejected the request: "} + why.what()};
  }
}

class smtp_sender final : public sender {
public:
  explicit smtp_sender(std::unique_ptr<sender> below)
    : below_(std::move(below)) {}

  ~smtp_sender() override { stopped_ = true; }
  smtp_sender(const smtp_sender&) = delete;
  smtp_sender& operator=(const smtp_sender&) = delete;
  smtp_sender(smtp_sender&&) = delete;
  smtp_sender& operator=(smtp_sender&&) = delete;

  void send(request email, on_response done) override {
    if (!email.smtp) {
      below_->send(std::move(email), std::move(done));
      return;
    }
    auto work = [this, envelope = *email.smtp, email, done] {
      name_this_thread("smtp-sender");
      auto result = submit_email(email, envelope, stopped_);
      if (!stopped_)
        done(std::move(result));
    };
    try {
      const std::lock_guard lock{mutex_};
      std::erase_if(threads_, [](const auto& thread) {
        return thread.wait_for(std::chrono::seconds{0})
               == std::future_status::ready;
      });
      threads_.push_back(std::async(std::launch::async, std::move(work)));
    } catch (const std::system_error& why) {
      done({.text = std::string{"cannot start a thread: "} + why.what()});
    }
  }

private:
  std::unique_ptr<sender> below_;
  std::atomic<bool> stopped_{false};
  std::mutex mutex_;
  std::vector<std::future<void>> threads_; // destroying one joins it
};

} // namespace

std::unique_ptr<sender> with_smtp(std::unique_ptr<sender> below) {
  return std::make_unique<smtp_sender>(std::move(below));
}

} // namespace caucus::outbound
