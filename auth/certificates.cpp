// Reads the expiry time of X.509 certificates.
#include "auth/certificates.hpp"

#include "support/freed_by.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <ctime>
#include <memory>

namespace caucus::auth {

std::optional<unix_ms> find_earliest_expiry(std::string_view pem) {
  const std::unique_ptr<BIO, freed_by<&BIO_free>> in{
    BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()))};
  std::optional<unix_ms> earliest;
  while (in) {
    const std::unique_ptr<X509, freed_by<&X509_free>> cert{
      PEM_read_bio_X509_AUX(in.get(), nullptr, nullptr, nullptr)};
    std::tm when{};
    if (!cert || ASN1_TIME_to_tm(X509_get0_notAfter(cert.get()), &when) != 1)
      break;
    const auto expiry = static_cast<unix_ms>(::timegm(&when)) * 1000;
    earliest = std::min(earliest.value_or(expiry), expiry);
  }
  ERR_clear_error(); // OpenSSL reports the end of the input as an error
  return earliest;
}

} // namespace caucus::auth
