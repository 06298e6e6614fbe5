// Reads the expiry time of X.509 certificates.
#include "auth/certificates.hpp"

#include "support/freed_by.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <ctime>
#include <memory>
#include <optional>

namespace caucus::auth {

namespace {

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
  while (in) {
    const std::unique_ptr<X509, freed_by<&X509_free>> cert{
      PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, nullptr)};
    if (!cert)
      break;
    const auto begin = unix_time_of(X509_get0_notBefore(cert.get()));
    const auto end = unix_time_of(X509_get0_notAfter(cert.get()));
    if (begin && end)
      found.push_back({*begin, *end});
  }
  ERR_clear_error(); // OpenSSL reports the end of the input as an error
  return found;
}

} // namespace caucus::auth
