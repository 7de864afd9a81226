/** Plays the steps of a replay at reading speed. It moves the displayed time, never the nodes'. */
import { type Signal, signal } from '@preact/signals';
import type { Episode } from '../model/episode-view.ts';
import type { History } from '../model/history.ts';
import { type Replay, readReplay } from '../model/replay/replay.ts';
import type { Step } from '../model/replay/step.ts';

/** A step stays for the time to look at the drawing, and to read its sentence. */
const LOOKING_MS = 2000;
const READING_MS_PER_CHARACTER = 35;

export interface ReplayPosition {
  readonly replay: Replay;
  readonly index: number;
  readonly isPlaying: boolean;
}

export class ReplayPlayer {
  /** Undefined while no replay is open. */
  readonly position: Signal<ReplayPosition | undefined> = signal(undefined);
  readonly #onStep: (atMs: number) => void;
  #history: History | undefined;
  /** The end of the journal when the replay was last read from it. */
  #readAtMs = 0;
  #shownForMs = 0;

  constructor(onStep: (atMs: number) => void) {
    this.#onStep = onStep;
  }

  get step(): Step | undefined {
    const position = this.position.value;
    return position?.replay.steps[position.index];
  }

  open(history: History, episode: Episode): void {
    this.#history = history;
    this.#readAtMs = history.lastMs;
    this.#show({ replay: readReplay(history, episode), index: 0, isPlaying: true });
  }

  close(): void {
    this.#history = undefined;
    this.position.value = undefined;
  }

  /** Shows a step, and stays there. */
  seek(index: number): void {
    this.#moveTo(index, { isPlaying: false });
  }

  /** Shows the first step of the next chapter, or the nearest such step before the current one. */
  skipChapter(isBackward: boolean): void {
    const { replay, index = 0 } = this.position.value ?? {};
    const chapter = isBackward
      ? replay?.chapters.findLast(({ start }) => start < index)
      : replay?.chapters.find(({ start }) => start > index);
    if (chapter) this.seek(chapter.start);
  }

  /** Pauses or resumes. After the last step, begins again. */
  toggle(): void {
    const position = this.position.value;
    if (!position) return;
    const isAtEnd = position.index === position.replay.steps.length - 1;
    if (isAtEnd) this.#moveTo(0, { isPlaying: true });
    else this.position.value = { ...position, isPlaying: !position.isPlaying };
  }

  /** Call this with the real time that has passed. */
  advance(elapsedMs: number): void {
    const { step } = this;
    const position = this.position.value;
    if (!step || !position?.isPlaying) return;
    this.#shownForMs += elapsedMs;
    if (
      this.#shownForMs >=
      LOOKING_MS + READING_MS_PER_CHARACTER * (step.text + (step.rule ?? '')).length
    )
      this.#moveTo(position.index + 1, { isPlaying: true });
  }

  #moveTo(requested: number, { isPlaying }: { isPlaying: boolean }): void {
    const [shown, history] = [this.position.value?.replay, this.#history];
    if (!shown || !history) return;
    // An episode may still be going on. Its lines are read again unless they have been dropped.
    const hasGrown = !shown.isComplete && history.lastMs > this.#readAtMs;
    const isOutdated = hasGrown && history.firstMs <= shown.episode.fromMs;
    this.#readAtMs = history.lastMs;
    const replay = isOutdated ? readReplay(history, shown.episode) : shown;
    const last = replay.steps.length - 1;
    const index = Math.min(Math.max(requested, 0), last);
    this.#show({ replay, index, isPlaying: isPlaying && index < last });
  }

  #show(position: ReplayPosition): void {
    this.#shownForMs = 0;
    this.position.value = position;
    const { step } = this;
    if (step) this.#onStep(step.atMs);
  }
}
