// A fake S3 server that is as strict as Amazon's documentation: it checks signatures and checksums, and has
// versioning, Object Lock and paged listings. bucket_cases.mjs describes its interface.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { authorize, md5, sha256 } from "./s3_signature.mjs";

const pageSize = 40; // a server may return fewer keys than the client asks for

const element = (name, fields) =>
  `<${name}>${Object.entries(fields)
    .map(([field, value]) => `<${field}>${String(value).replaceAll("&", "&amp;")}</${field}>`)
    .join("")}</${name}>`;

export const errorXml = (Code, Message = Code) => `<?xml version="1.0"?>\n${element("Error", { Code, Message })}`;
const failure = (status, ...error) => ({ status, body: errorXml(...error) });

function listing(root, fields, entries) {
  const start = `<${root} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">`;
  const rest = element(root, fields).slice(root.length + 2);
  return { body: `<?xml version="1.0" encoding="UTF-8"?>\n${start}${entries.join("\n")}${rest}` };
}

class FakeBucket {
  objects = new Map(); // by key: the versions, the newest first
  #count = 0;

  constructor({ isVersioned, isLocked }) {
    Object.assign(this, { isVersioned, isLocked });
  }

  #add(key, bytes) {
    // The ids sort like a listing, and need escaping.
    const id = this.isVersioned ? `${1e9 - ++this.#count}+/=` : "null";
    const version = { key, id, bytes, isMarker: !bytes, isLocked: this.isLocked && !!bytes, time: new Date() };
    this.objects.set(key, [version, ...(this.isVersioned ? (this.objects.get(key) ?? []) : [])]);
    return this.isVersioned ? { "x-amz-version-id": id, ...(!bytes && { "x-amz-delete-marker": "true" }) } : {};
  }

  put(key, bytes, headers) {
    if (this.isLocked && !headers["content-md5"]) return failure(400, "InvalidRequest", "Content-MD5 is required");
    if (headers["content-md5"] && headers["content-md5"] !== md5(bytes)) return failure(400, "BadDigest");
    return { headers: this.#add(key, bytes) };
  }

  get(key, range) {
    const { bytes, id } = this.objects.get(key)?.[0] ?? {};
    if (!bytes) return failure(404, "NoSuchKey");
    const [first, last] = range.match(/\d+/g).map(Number);
    if (first >= bytes.length) return failure(416, "InvalidRange");
    return {
      status: 206,
      body: bytes.subarray(first, last + 1),
      headers: this.isVersioned && { "x-amz-version-id": id },
    };
  }

  delete(key, id) {
    if (!id && this.isVersioned) return { status: 204, headers: this.#add(key, null) };
    const versions = this.objects.get(key) ?? [];
    if (versions.find(version => version.id === id)?.isLocked) return failure(403, "AccessDenied", "object lock");
    this.objects.set(
      key,
      versions.filter(version => version.id !== (id ?? "null")),
    );
    return { status: 204 };
  }

  #find(prefix) {
    return [...this.objects.keys()].filter(key => key.startsWith(prefix)).sort();
  }

  list({ prefix, "continuation-token": token = "" }) {
    const keys = this.#find(prefix).filter(key => this.objects.get(key)[0]?.bytes);
    const names = new Set(keys.map(key => key.slice(0, key.indexOf("/", prefix.length) + 1 || undefined)));
    const rest = [...names].filter(name => name > token.slice(1));
    const page = rest.slice(0, pageSize);
    const next = rest.length > pageSize && { NextContinuationToken: `&${page.at(-1)}` };
    const entries = page.map(Key =>
      Key.endsWith("/") ? element("CommonPrefixes", { Prefix: Key }) : element("Contents", { Key }),
    );
    return listing("ListBucketResult", { IsTruncated: !!next, ...next }, entries);
  }

  listVersions({ prefix, "key-marker": afterKey = "", "version-id-marker": afterId = "~" }) {
    const rest = this.#find(prefix)
      .filter(key => !key.includes("/", prefix.length))
      .flatMap(key => this.objects.get(key))
      .filter(({ key, id }) => key > afterKey || (key === afterKey && id > afterId));
    const page = rest.slice(0, pageSize);
    const next = rest.length > pageSize && { NextKeyMarker: page.at(-1).key, NextVersionIdMarker: page.at(-1).id };
    const entries = page.map(version =>
      element(version.isMarker ? "DeleteMarker" : "Version", {
        Key: version.key,
        VersionId: version.id,
        IsLatest: version === this.objects.get(version.key)[0],
        LastModified: version.time.toISOString(),
      }),
    );
    return listing("ListVersionsResult", { IsTruncated: !!next, ...next }, entries);
  }
}

export class FakeS3 {
  key = { AWS_ACCESS_KEY_ID: "fake", AWS_SECRET_ACCESS_KEY: randomBytes(20).toString("hex") };
  #buckets = new Map();
  #server = createServer(async (request, response) => {
    const bytes = await buffer(request).catch(() => null);
    if (!bytes) return;
    const { status = 200, headers, body } = this.#serve(request, bytes);
    response.writeHead(status, headers || {}).end(body);
  });

  async start() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.port = this.#server.address().port;
  }

  #serve({ method, headers, url: target }, bytes) {
    const url = new URL(target, "http://s3");
    const names = /SignedHeaders=([^,]*)/.exec(headers.authorization)[1].split(";");
    const signed = Object.fromEntries(names.map(name => [name, headers[name]]));
    if (headers.authorization !== authorize(this.key, method, url, signed))
      return failure(403, "SignatureDoesNotMatch");
    if (headers["x-amz-content-sha256"] !== sha256(bytes)) return failure(400, "XAmzContentSHA256Mismatch");
    const [, name, key] = /^\/([^/]*)\/(.*)/.exec(url.pathname);
    const bucket = this.#buckets.get(name);
    const query = Object.fromEntries(url.searchParams);
    if (!bucket) return failure(404, "NoSuchBucket");
    if (method === "PUT") return bucket.put(key, bytes, headers);
    if (method === "DELETE") return bucket.delete(key, query.versionId);
    if (key) return bucket.get(key, headers.range);
    return "versions" in query ? bucket.listVersions(query) : bucket.list(query);
  }

  createBucket(name, options) {
    this.#buckets.set(name, new FakeBucket(options));
  }

  listVersions(name) {
    return [...this.#buckets.get(name).objects.values()].flat();
  }

  putObject(name, key, bytes) {
    this.#buckets.get(name).put(key, bytes, { "content-md5": md5(bytes) });
  }

  deleteObject(name, key) {
    this.#buckets.get(name).delete(key);
  }

  endLocks(name) {
    this.#buckets.get(name).isLocked = false;
    for (const version of this.listVersions(name)) version.isLocked = false;
  }

  remove() {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}
