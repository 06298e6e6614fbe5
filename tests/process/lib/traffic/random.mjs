// Random numbers that a test can repeat: it prints its seed, and
// CAUCUS_TEST_SEED sets the seed of the next run.

export class Random {
  #state;

  /// Without `seed`, uses the one in the environment or a new one.
  constructor(seed = Number(process.env.CAUCUS_TEST_SEED ?? Math.floor(Math.random() * 2 ** 32))) {
    this.seed = seed;
    this.#state = seed >>> 0;
  }

  /// A number from 0 up to, but not including, 1 (algorithm: Mulberry32).
  next() {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let x = this.#state;
    x = Math.imul(x ^ (x >>> 15), x | 1);
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61);
    return ((x ^ (x >>> 14)) >>> 0) / 2 ** 32;
  }

  /// A whole number from 0 to `count` - 1.
  below(count) {
    return Math.floor(this.next() * count);
  }
  pick(list) {
    return list[this.below(list.length)];
  }
  chance(share) {
    return this.next() < share;
  }

  /// Returns a separate generator for a part of the test that runs in parallel.
  /// So the numbers of each part do not depend on which part is faster.
  fork() {
    return new Random(this.below(2 ** 32));
  }
}
