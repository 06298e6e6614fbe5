// AWS Signature Version 4, for the tests' own S3 requests and for the fake S3 server.
import { createHash, createHmac } from "node:crypto";

export const sha256 = bytes => createHash("sha256").update(bytes).digest("hex");
export const md5 = bytes => createHash("md5").update(bytes).digest("base64");

const encode = text =>
  encodeURIComponent(text).replace(/[!'()*]/g, c => `%${c.charCodeAt(0).toString(16).toUpperCase()}`);

/// Returns the Authorization header. `headers` are the signed ones, with lower-case names.
export function authorize(key, method, url, headers) {
  const names = Object.keys(headers).sort();
  const query = [...url.searchParams].sort(([a], [b]) => (a < b ? -1 : 1)).map(pair => pair.map(encode).join("="));
  const lines = names.map(name => `${name}:${headers[name]}\n`).join("");
  const request = [method, url.pathname, query.join("&"), lines, names.join(";"), headers["x-amz-content-sha256"]];
  const time = headers["x-amz-date"];
  const scope = [time.slice(0, 8), "us-east-1", "s3", "aws4_request"];
  const text = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(request.join("\n"))].join("\n");
  const signature = [...scope, text].reduce(
    (secret, part) => createHmac("sha256", secret).update(part).digest(),
    `AWS4${key.AWS_SECRET_ACCESS_KEY}`,
  );
  const credential = [key.AWS_ACCESS_KEY_ID, ...scope].join("/");
  return `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names.join(";")}, Signature=${signature.toString("hex")}`;
}
