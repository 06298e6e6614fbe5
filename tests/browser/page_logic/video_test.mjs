// Tests that videos lose their location data, and nothing of their picture and sound.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { isVideo } from "../../../web/files/kinds.js";
import { removeVideoMetadata } from "../../../web/files/video.js";

const read = name => readFileSync(new URL(`../files/videos/${name}`, import.meta.url));
const clean = async bytes => Buffer.from(await (await removeVideoMetadata(new Blob([bytes]))).arrayBuffer());
const hasLocation = bytes => /48\.858|loci/.test(bytes.toString("latin1"));

for (const [name, packets] of Object.entries(JSON.parse(read("packets.json")))) {
  const original = read(name);

  it(`${name} loses its location, and keeps every packet in place`, async () => {
    const cleaned = await clean(original);
    assert.deepEqual([hasLocation(original), hasLocation(cleaned)], [true, false]);
    for (const [at, size] of packets)
      assert.deepEqual(cleaned.subarray(at, at + size), original.subarray(at, at + size));
    assert.deepEqual(await clean(cleaned), cleaned);
  });

  it(`${name} keeps its size or is rejected if a byte is damaged`, async () => {
    for (let index = 0; index < original.length; index += 11) {
      const damaged = Buffer.from(original).fill([0, 1, 255][index % 3], index, index + 1);
      const outcome = await removeVideoMetadata(new Blob([damaged])).catch(error => error);
      assert.ok(outcome instanceof RangeError || outcome.size === original.length, `byte ${index}: ${outcome}`);
    }
  });
}

it("removes a dashcam's GPS records, which no track refers to", async () => {
  const video = read("legacy_sound.mov"); // ends with its media data
  const record = Buffer.from("freeGPS 48.8584");
  const sizeAt = video.indexOf("mdat") - 4;
  video.writeUInt32BE(video.readUInt32BE(sizeAt) + record.length, sizeAt);
  assert(!hasLocation(await clean(Buffer.concat([video, record, Buffer.from("\0\0\0\x0fgps 48.8584")]))));
});

it("rejects a video whose location it cannot remove", async () => {
  for (const bytes of [read("subtitles.mkv"), read("fragmented_subtitles.mp4"), Buffer.from("RIFF\0\x10\0\0AVI LIST")])
    await assert.rejects(clean(bytes), RangeError);
});

it("recognises a video without a MIME type, and leaves a TypeScript file alone", async () => {
  assert(isVideo({ type: "", name: "DJI_0001.MOV" }));
  const source = Buffer.from("export const answer = 42;\n");
  assert.deepEqual(await clean(source), source);
});
