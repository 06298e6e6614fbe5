// Locates the data of an MP4 or QuickTime track. A chunk is a run of the track's samples.

const CHUNKS_MAX = 1_000_000;

/**
 * Older QuickTime audio gives each sample the size 1, and has the real size in its sound description.
 * @param {DataView} stsd
 * @returns {(samples: number) => number}
 */
function measureLegacySound(stsd) {
  const version = stsd.getUint16(24);
  if (version === 0) return samples => samples * stsd.getUint16(32) * Math.ceil(stsd.getUint16(34) / 8);
  const [samplesPerFrame, frameBytes] = (version === 1 ? [44, 52] : [76, 72]).map(at => stsd.getUint32(at));
  return samples => Math.ceil(samples / samplesPerFrame) * frameBytes;
}

/**
 * Returns a function that adds up the sizes of the next samples.
 * @param {DataView} stsz
 * @param {DataView | undefined} soundDescription
 * @returns {(samples: number) => number}
 */
function measureSamples(stsz, soundDescription) {
  const fixedSize = stsz.getUint32(4);
  if (fixedSize === 1 && soundDescription) return measureLegacySound(soundDescription);
  if (fixedSize > 0) return samples => samples * fixedSize;
  let next = 0;
  return samples => {
    let bytes = 0;
    for (const end = next + samples; next < end; ++next) bytes += stsz.getUint32(12 + 4 * next);
    return bytes;
  };
}

/**
 * Throws a RangeError if the tables are incomplete.
 * @param {Record<string, DataView | undefined>} tables the contents of the track's sample tables
 * @param {boolean} isSound
 * @returns {{start: number, end: number}[]}
 */
export function findChunks({ stsd, stsc, stsz, stco, co64 }, isSound) {
  const offsets = stco ?? co64;
  if (!stsc || !stsz || !offsets) throw new RangeError("a sample table is missing");
  const count = offsets.getUint32(4);
  if (count > CHUNKS_MAX) throw new RangeError("too many chunks");
  const measure = measureSamples(stsz, isSound ? stsd : undefined);
  const chunks = [];
  // A row of `stsc` gives the samples per chunk from one chunk on. Chunks are numbered from 1.
  for (let i = 0, row = 0; i < count; ++i) {
    while (row + 1 < stsc.getUint32(4) && stsc.getUint32(20 + 12 * row) <= i + 1) ++row;
    const start = stco ? stco.getUint32(8 + 4 * i) : Number(offsets.getBigUint64(8 + 8 * i));
    const size = measure(stsc.getUint32(12 + 12 * row));
    if (!Number.isFinite(size)) throw new RangeError("a sound description is invalid");
    if (size > 0) chunks.push({ start, end: start + size });
  }
  return chunks;
}
