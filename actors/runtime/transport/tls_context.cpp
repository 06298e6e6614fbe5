// Loads the secrets and certificates for TLS between nodes.
#include "actors/runtime/transport/tls_context.hpp"

#include "net/socket/tls_keys.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

namespace caucus {

namespace {

expected<tls_context> failed(const std::string& problem) {
  return unexpected{net::openssl_failure(problem)};
}

/// Fails if peers would reject this node's certificate.
expected<void> verify_own_certificate(SSL_CTX* context) {
  STACK_OF(X509)* intermediates = nullptr;
  SSL_CTX_get0_chain_certs(context, &intermediates);
  for (const auto end : {X509_PURPOSE_SSL_SERVER, X509_PURPOSE_SSL_CLIENT}) {
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)>
      verifier{X509_STORE_CTX_new(), &X509_STORE_CTX_free};
    if (!verifier
        || !X509_STORE_CTX_init(verifier.get(), SSL_CTX_get_cert_store(context),
                                SSL_CTX_get0_certificate(context),
                                intermediates)
        || !X509_STORE_CTX_set_purpose(verifier.get(), end))
      return unexpected{"cannot set up certificate verification"};
    if (X509_verify_cert(verifier.get()) != 1)
      return unexpected{X509_verify_cert_error_string(
        X509_STORE_CTX_get_error(verifier.get()))};
  }
  return {};
}

void set_options(SSL_CTX* context) {
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     nullptr);
  // Connections live for days, so we keep no state to resume sessions.
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE
                              | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER
                              | SSL_MODE_RELEASE_BUFFERS);
}

/// Makes OpenSSL fail instead of asking for a passphrase at the terminal.
int no_passphrase(char*, int, int, void*) {
  return -1;
}

} // namespace

expected<tls_context> load_tls(const tls_files& files) {
  ERR_clear_error();
  // The deleter keeps the secrets alive for OpenSSL's callbacks.
  tls_context context{
    SSL_CTX_new(TLS_method()),
    [secrets = files.secrets](SSL_CTX* ended) { SSL_CTX_free(ended); }};
  if (!context)
    return failed("cannot set up TLS");
  auto* raw = context.get();
  set_options(raw);
  if (files.secrets) {
    if (const auto loaded = files.secrets->load(); !loaded)
      return unexpected{loaded.error()};
    if (!files.secrets->attach(raw))
      return failed("cannot set up TLS");
    // Without a CA, the context rejects all certificates.
    if (!files.has_certificates())
      return context;
  }
  SSL_CTX_set_default_passwd_cb(raw, &no_passphrase);
  if (SSL_CTX_load_verify_file(raw, files.ca.c_str()) != 1)
    return failed("cannot use the CA in " + files.ca);
  if (SSL_CTX_use_certificate_chain_file(raw, files.certificate.c_str()) != 1)
    return failed("cannot use the certificate in " + files.certificate);
  if (SSL_CTX_use_PrivateKey_file(raw, files.key.c_str(), SSL_FILETYPE_PEM)
      != 1)
    return failed("cannot use the key in " + files.key + " with "
                  + files.certificate);
  if (const auto verified = verify_own_certificate(raw); !verified) {
    ERR_clear_error();
    return unexpected{"other nodes would reject " + files.certificate
                      + " when verifying it against the CA in " + files.ca
                      + ": " + verified.error()};
  }
  return context;
}

} // namespace caucus
