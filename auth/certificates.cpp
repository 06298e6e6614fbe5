// Reads the expiry time of X.509 certificates.
#include "auth/certificates.hpp"

#include "support/freed_by.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <ctime>
#include <memory>
#include <optional>

namespace caucus::auth {

namespace {

using certificate_ptr = std::unique_ptr<X509, freed_by<&X509_free>>;

std::optional<unix_ms> unix_time_of(const ASN1_TIME* time) {
  std::tm when{};
  if (ASN1_TIME_to_tm(time, &when) != 1)
    return std::nullopt;
  return static_cast<unix_ms>(::timegm(&when)) * 1000;
}

} // namespace

std::vector<certificate_validity> read_validities(std::string_view pem) {
  const std::unique_ptr<BIO, freed_by<&BIO_free>> in{
    BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  std::vector<certificate_validity> found;
  certificate_ptr end_of_chain;
  while (in) {
    certificate_ptr cert{
      PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, nullptr)};
    if (!cert)
      break;
    const auto begin = unix_time_of(X509_get0_notBefore(cert.get()));
    const auto end = unix_time_of(X509_get0_notAfter(cert.get()));
    const auto has_issued = [&cert](const certificate_ptr& subject) {
      return X509_check_issued(cert.get(), subject.get()) == X509_V_OK;
    };
    const bool is_intermediate
      = end_of_chain && has_issued(end_of_chain) && !has_issued(cert);
    if (begin && end)
      found.push_back({*begin, *end, is_intermediate});
    if (is_intermediate || !end_of_chain)
      end_of_chain = std::move(cert);
  }
  ERR_clear_error(); // OpenSSL reports the end of the input as an error
  return found;
}

} // namespace caucus::auth
