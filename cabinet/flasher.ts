/**
 * Switches the signal heads into and out of flash and dark, as `flashSequence` states. The driver
 * times these sequences itself, because they must also run without a node. A node's commands are
 * therefore the same with and without them, except that its first green is later.
 *
 * Traffic that need not stop during flash or dark gets a steady amber before red. All such ambers
 * start and end together, so that no turn is trapped. Priority does not change during this amber,
 * which may therefore face conflicting groups.
 */

import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type { Group, Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import { buildFlashPatterns, type FlashPattern } from './rules/flash-patterns.ts';
import { createRedState, type HeadState } from './rules/head-state.ts';

interface Head {
  readonly group: Group;
  shown: HeadState;
}

export class Flasher {
  readonly #intersection: Intersection;
  readonly #heads: readonly Head[];
  readonly #vehicleHeads: readonly Head[];
  readonly #patterns: Record<FlashPattern, Lamps>;
  /** The current step of the exit sequence, if it is running. */
  #exitStep: 'flash' | 'amber' | undefined;
  /** The exit sequence waits for this time. */
  #startUpFlashEndMs = Number.NEGATIVE_INFINITY;

  constructor(intersection: Intersection, heads: readonly Head[]) {
    this.#intersection = intersection;
    this.#heads = heads;
    this.#vehicleHeads = heads.filter(({ group }) => group.kind !== 'pedestrian');
    this.#patterns = buildFlashPatterns(intersection);
  }

  get isExiting(): boolean {
    return this.#exitStep !== undefined;
  }

  /** Returns the earliest time at which heads that are all red may flash or go dark. */
  earliestEntryMs(): number {
    const { flashSequence } = this.#intersection;
    if (!flashSequence) return Number.NEGATIVE_INFINITY;
    const allRedMs = Math.max(...this.#heads.map(({ shown }) => shown.sinceMs));
    return allRedMs + flashSequence.entryRedS * 1000;
  }

  /** Shows a pattern at once. */
  show(pattern: FlashPattern, nowMs: number): void {
    this.adopt(this.#patterns[pattern], nowMs);
  }

  /** Continues the flashing or dark lamps of another description. */
  adopt(lamps: Lamps, nowMs: number): void {
    this.#exitStep = undefined;
    this.cancelStartUpFlash();
    for (const head of this.#heads) {
      const lamp = lamps[head.group.id] ?? 'flashingRed';
      const priority = lamp === 'flashingRed' ? 'none' : 'cautious';
      head.shown = { ...createRedState(nowMs), lamp, priority };
    }
  }

  /** Shows the start-up flash. Returns false if the intersection starts with all-red instead. */
  beginStartUpFlash(nowMs: number): boolean {
    const flashS = this.#intersection.flashSequence?.startUpFlashS;
    if (flashS === undefined || isShared(this.#intersection)) return false;
    this.show('fault', nowMs);
    this.#startUpFlashEndMs = nowMs + flashS * 1000;
    return true;
  }

  cancelStartUpFlash(): void {
    this.#startUpFlashEndMs = Number.NEGATIVE_INFINITY;
  }

  /** True if the current display must end with a steady amber. */
  needsExitAmber(): boolean {
    return this.#vehicleHeads.some((head) => this.#needsAmber(head));
  }

  /** True if `pattern` changes who has to stop, so that the exit sequence must run first. */
  needsExitBefore(pattern: FlashPattern): boolean {
    const next = this.#patterns[pattern];
    const isStopChanged = ({ group, shown }: Head) =>
      (shown.lamp === 'flashingRed') !== (next[group.id] === 'flashingRed');
    return this.needsExitAmber() && this.#vehicleHeads.some(isStopChanged);
  }

  /** True if `pattern` flashes amber at a head that does not do so now. */
  addsAmber(pattern: FlashPattern): boolean {
    const next = this.#patterns[pattern];
    return this.#heads.some(
      ({ group, shown }) => next[group.id] === 'flashingAmber' && shown.lamp !== 'flashingAmber',
    );
  }

  /** Starts the exit sequence, which ends with all heads red. */
  beginExit(nowMs: number): void {
    this.#exitStep = 'flash';
    this.advanceExit(nowMs);
  }

  /** Takes the next step of the exit sequence if it is due. Returns true if the lamps changed. */
  advanceExit(nowMs: number): boolean {
    if (nowMs < this.exitStepEndMs()) return false;
    const ambers = this.#vehicleHeads.filter((head) => this.#needsAmber(head));
    for (const head of this.#heads) {
      const red = createRedState(nowMs);
      head.shown = ambers.includes(head) ? { ...red, lamp: 'amber', priority: 'cautious' } : red;
    }
    this.#exitStep = ambers.length > 0 ? 'amber' : undefined;
    return true;
  }

  /** Returns the end of the current step. The amber counts from when it was actually lit. */
  exitStepEndMs(): number {
    if (this.#exitStep !== 'amber') return this.#startUpFlashEndMs;
    const statedS = this.#intersection.flashSequence?.exitAmberS ?? 0;
    const endMs = ({ group, shown }: Head) =>
      shown.sinceMs + Math.max(statedS, group.amberS) * 1000;
    return Math.max(...this.#vehicleHeads.map(endMs));
  }

  /** A road that must stop during flash must also stop at a dark signal, and needs no amber. */
  #needsAmber({ group, shown: { lamp } }: Head): boolean {
    if (!this.#intersection.flashSequence) return false;
    return lamp === 'dark'
      ? this.#patterns.amber[group.id] !== 'flashingRed'
      : lamp === 'flashingAmber';
  }
}
