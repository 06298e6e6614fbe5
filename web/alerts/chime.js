// The sound of a new message: two short notes.

const NOTES_HZ = [784, 1175];
const STEP_S = 0.09;
const FADE_S = 0.35;
const VOLUME = 0.15;
/** Minimum interval between sounds, so that a busy group does not chime constantly. */
const PAUSE_MS = 3000;

export class Chime {
  #context = null;
  #playedAt = -Infinity;

  /** Call this during a user gesture: browsers block audio until then. */
  unlock() {
    if (this.#context) return;
    try {
      this.#context = new AudioContext();
    } catch {
      return; // Web Audio is unavailable, as in Safari's Lockdown Mode
    }
    // Suspend the context while it is idle, because a running AudioContext keeps the audio device awake.
    this.#context.resume().then(
      () => this.#isResting || this.#context.suspend(),
      () => {},
    );
  }

  get isUnlocked() {
    return this.#context !== null;
  }

  get #isResting() {
    return performance.now() - this.#playedAt < PAUSE_MS;
  }

  play() {
    if (!this.#context || this.#isResting) return;
    this.#playedAt = performance.now();
    this.#context.resume().catch(() => {}); // the device has no speakers
    const notes = NOTES_HZ.map((frequency, i) => this.#playNote(frequency, this.#context.currentTime + i * STEP_S));
    notes.at(-1).onended = () => this.#context.suspend();
  }

  #playNote(frequency, start) {
    const note = new OscillatorNode(this.#context, { frequency });
    const volume = new GainNode(this.#context, { gain: 0 });
    volume.gain
      .setValueAtTime(0, start)
      .linearRampToValueAtTime(VOLUME, start + 0.01)
      .exponentialRampToValueAtTime(0.001, start + FADE_S);
    note.connect(volume).connect(this.#context.destination);
    note.start(start);
    note.stop(start + FADE_S);
    return note;
  }
}
