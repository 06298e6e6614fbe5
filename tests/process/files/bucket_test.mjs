// Tests retries, versioning and Object Lock against a fake S3 server.
import { testBuckets } from "./bucket_cases.mjs";
import { FakeS3 } from "./fake_s3.mjs";

testBuckets(FakeS3, { restores: 1 });
