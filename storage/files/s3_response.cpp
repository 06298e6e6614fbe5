// Parses S3 responses with libxml2.
#include "storage/files/s3_response.hpp"

#include "support/encoding/url.hpp"
#include "support/freed_by.hpp"
#include "support/text.hpp"

#include <libxml/parser.h>

#include <algorithm>
#include <array>
#include <memory>

namespace caucus::files {

namespace {

constexpr const char* malformed_listing
  = "the server's object listing is malformed";

using xml_document = std::unique_ptr<xmlDoc, freed_by<&xmlFreeDoc>>;

std::string_view view_xml(const xmlChar* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

/// Returns null unless `body` is well-formed XML. S3 sends no DTD, and only a
/// DTD can define entities.
xml_document parse_xml(std::string_view body) {
  [[maybe_unused]] static const bool is_ready = (xmlInitParser(), true);
  xml_document document{
    xmlReadMemory(body.data(), static_cast<int>(body.size()), nullptr, "UTF-8",
                  XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING
                    | XML_PARSE_NOCDATA | XML_PARSE_IGNORE_ENC)};
  if (document && document->intSubset != nullptr)
    document.reset();
  return document;
}

const xmlNode* find_root(const xml_document& document) {
  return document ? xmlDocGetRootElement(document.get()) : nullptr;
}

/// `parent` may be null.
std::vector<const xmlNode*> find_children(const xmlNode* parent,
                                          std::string_view name) {
  std::vector<const xmlNode*> found;
  for (const xmlNode* child = parent == nullptr ? nullptr : parent->children;
       child != nullptr; child = child->next)
    if (child->type == XML_ELEMENT_NODE && view_xml(child->name) == name)
      found.push_back(child);
  return found;
}

/// The text of the first child element `name`, or an empty string.
std::string read_child(const xmlNode* parent, std::string_view name) {
  const auto elements = find_children(parent, name);
  std::string text;
  for (const xmlNode* part = elements.empty() ? nullptr : elements[0]->children;
       part != nullptr; part = part->next)
    if (part->type == XML_TEXT_NODE)
      text += view_xml(part->content);
  return text;
}

std::string read_error_code(const xmlNode* error) {
  constexpr std::size_t code_bytes_max = 64;
  auto code = read_child(error, "Code").substr(0, code_bytes_max);
  code.erase(std::ranges::find_if_not(code, is_letter_or_digit), code.end());
  return code;
}

bool is_transient_error(long status, std::string_view code) {
  // Amazon S3 sends the first two with status 400, and the third with 409.
  constexpr std::array<std::string_view, 4> codes{
    "RequestTimeout", "IncompleteBody", "OperationAborted", "SlowDown"};
  const bool is_permanent = status == 501 || status == 505 || status == 507;
  return (status >= 500 && !is_permanent) || status == 408 || status == 429
         || std::ranges::count(codes, code) > 0;
}

/// No error code identifies Object Lock: Amazon S3 sends AccessDenied, and
/// MinIO InvalidRequest.
bool mentions_lock(std::string_view message) {
  return std::ranges::any_of(
    std::array{"object lock", "Object Lock", "WORM"},
    [message](const char* word) { return message.find(word) != message.npos; });
}

/// Returns an empty string for a path outside `directory`.
std::string strip_directory(std::string_view path, std::string_view directory) {
  return std::string{path.starts_with(directory) ? path.substr(directory.size())
                                                 : ""};
}

} // namespace

s3_response read_s3_response(long status, std::string body) {
  if (status == 200 || status == 204 || status == 206)
    return {{.bytes = std::move(body)}, status};
  const auto document = parse_xml(body);
  const auto code = read_error_code(find_root(document));
  auto problem = "HTTP " + std::to_string(status);
  if (!code.empty())
    problem.append(" ").append(code);
  const bool names_lock
    = mentions_lock(read_child(find_root(document), "Message"));
  if (status == 403 && !names_lock)
    problem += " (check the access key, its permissions and the system clock)";
  if (status == 301 || code == "AuthorizationHeaderMalformed")
    problem += " (check the region)";
  const bool is_missing = status == 404 && code == "NoSuchKey";
  return {{is_missing ? outcome::missing : outcome::failed, std::move(problem)},
          status,
          is_transient_error(status, code),
          names_lock};
}

std::string make_list_query(std::string_view prefix, std::string_view next) {
  return (next.empty() ? "?" : "?continuation-token=" + url_encoded(next) + '&')
         + "delimiter=%2F&list-type=2&prefix=" + url_encoded(prefix);
}

expected<s3_listing> read_s3_listing(std::string_view body,
                                     std::string_view directory) {
  const auto document = parse_xml(body);
  const auto* root = find_root(document);
  s3_listing listing;
  for (const auto* object : find_children(root, "Contents"))
    listing.names.push_back(
      strip_directory(read_child(object, "Key"), directory));
  for (const auto* subdirectory : find_children(root, "CommonPrefixes")) {
    auto name = strip_directory(read_child(subdirectory, "Prefix"), directory);
    listing.names.push_back(name.substr(0, name.rfind('/')));
  }
  std::erase(listing.names, "");
  if (read_child(root, "IsTruncated") == "false")
    return listing;
  listing.next = read_child(root, "NextContinuationToken");
  if (listing.next.empty())
    return unexpected{malformed_listing};
  return listing;
}

std::string make_versions_query(std::string_view prefix,
                                const version_cursor& after) {
  std::string query = "?delimiter=%2F";
  if (!after.key.empty())
    query += "&key-marker=" + url_encoded(after.key);
  query += "&prefix=" + url_encoded(prefix);
  if (!after.version.empty())
    query += "&version-id-marker=" + url_encoded(after.version);
  return query + "&versions=";
}

expected<s3_versions> read_s3_versions(std::string_view body,
                                       std::string_view directory) {
  const auto document = parse_xml(body);
  const auto* root = find_root(document);
  s3_versions page;
  // A server without versioning may ignore `versions`, and list the objects.
  if (root != nullptr && view_xml(root->name) == "ListBucketResult")
    return page;
  for (const bool is_marker : {false, true})
    for (const auto* entry :
         find_children(root, is_marker ? "DeleteMarker" : "Version"))
      page.versions.push_back(
        {strip_directory(read_child(entry, "Key"), directory),
         read_child(entry, "VersionId"), read_child(entry, "LastModified"),
         is_marker, read_child(entry, "IsLatest") != "false"});
  // Without an id, a DELETE request would apply to the current version.
  std::erase_if(page.versions, [](const s3_version& version) {
    return version.name.empty() || version.id.empty();
  });
  std::ranges::stable_sort(page.versions, {}, &s3_version::modified);
  if (read_child(root, "IsTruncated") == "false")
    return page;
  page.next = {read_child(root, "NextKeyMarker"),
               read_child(root, "NextVersionIdMarker")};
  if (page.next.key.empty())
    return unexpected{malformed_listing};
  return page;
}

} // namespace caucus::files
