/**
 * A small intersection for lamp driver tests: north and south are green together, a left turn
 * yields to south, and east conflicts with all three. Also provides a fixture that runs a driver on
 * a virtual clock and passes its lamp states to a safety checker.
 */

import { createDriver } from '../../cabinet/driver.ts';
import { readClock } from '../../cabinet/host/driver-timer.ts';
import { type Latch, memoryLatch } from '../../cabinet/latch.ts';
import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Timeline, Timelines } from '../../protocol/cabinet/lamp-driver-lines.ts';
import {
  createSafetyChecker,
  type LampObservation,
} from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';

const group = (id: string, flash: 'red' | 'amber'): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 60,
  amberS: 3,
  redClearanceS: 2,
  flash,
});

/**
 * The test intersection. Its start-up all-red lasts 5 s, which is the sum of its amber and red
 * clearance times.
 */
export const crossing = (): Intersection => ({
  id: 'crossing',
  node: 'n1',
  position: [0, 0],
  groups: [
    group('north', 'amber'),
    group('south', 'amber'),
    group('left', 'red'),
    group('east', 'red'),
  ],
  conflicts: [
    ['north', 'east'],
    ['south', 'east'],
    ['left', 'east'],
    ['left', 'south'],
  ],
  yields: [['left', 'south']],
  stages: [
    { id: 'main', green: ['north', 'south'], permissive: ['left'] },
    { id: 'side', green: ['east'] },
  ],
});

/**
 * A variant of the test intersection that two nodes share. The second node controls the east
 * approach.
 */
export const sharedCrossing = (): Intersection => {
  const { node: _, ...rest } = crossing();
  return { ...rest, nodes: { north: 'n1', south: 'n1', left: 'n1', east: 'n2' } };
};

/**
 * Compact timeline of lamp states and end times in seconds, such as `['green', 10, 'amber', 13]`.
 */
export type CompactTimeline = readonly (Lamp | number)[];

export const timeline = (short: CompactTimeline): Timeline =>
  short.flatMap((lamp, k) =>
    typeof lamp === 'string' ? [{ lamp, untilMs: Number(short[k + 1]) * 1000 }] : [],
  );

/**
 * Builds a timed list of lamp states for each signal group in `groups`. A signal group without an
 * entry in `shorts` stays red until the longest list ends.
 */
export const timelines = (
  shorts: Record<string, CompactTimeline>,
  groups?: readonly string[],
): Timelines => {
  const endS = Math.max(...Object.values(shorts).map((short) => Number(short.at(-1))));
  return Object.fromEntries(
    (groups ?? ['north', 'south', 'left', 'east']).map((id) => [
      id,
      timeline(shorts[id] ?? ['red', endS]),
    ]),
  );
};

export interface DriverFixtureOptions {
  readonly intersection?: Intersection;
  readonly latch?: Latch;
  readonly clock?: VirtualClock;
  /** Returns how long the hardware takes to switch the lamps, in milliseconds. Default: 0. */
  readonly switchMs?: () => number;
  /** Factory for the driver under test. Default: the real `createDriver`. */
  readonly create?: typeof createDriver;
}

/**
 * An interval during which `lamps` were certainly shown. It runs from the end of one switching
 * operation to the start of the next.
 */
export interface LitInterval {
  readonly lamps: Lamps;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Creates a driver under test and records its lamp states and reports. */
export const setUpDriver = ({
  intersection = crossing(),
  latch = memoryLatch(),
  clock = new VirtualClock(),
  switchMs = () => 0,
  create = createDriver,
}: DriverFixtureOptions = {}) => {
  // These tests send arbitrary sequences, and a driver accepts those that break only default rules.
  const checker = createSafetyChecker([intersection], { statedRulesOnly: true });
  const seen: LampObservation[] = [];
  const reports: string[] = [];
  const lit: LitInterval[] = [];
  const driver = create({
    intersection,
    clock,
    latch,
    show(lamps, nowMs, byOrder) {
      const line = { t: nowMs, intersection: intersection.id, lamps, byOrder };
      seen.push(line);
      checker.see(line);
      const last = lit.at(-1);
      if (last) lit[lit.length - 1] = { ...last, untilMs: readClock(clock) };
      clock.stall(switchMs());
      lit.push({ lamps, fromMs: readClock(clock), untilMs: Number.POSITIVE_INFINITY });
    },
    report: (message) => reports.push(message),
  });
  let counter = 0;
  return {
    clock,
    driver,
    checker,
    latch,
    reports,
    lit,
    /**
     * Sends a lamp sequence with the next sequence number. Signal groups that are not listed stay
     * red.
     */
    send: (shorts: Record<string, CompactTimeline>, groups?: readonly string[]) =>
      driver.accept({
        incarnation: 1,
        counter: ++counter,
        notAfterMs: Number.MAX_VALUE,
        timelines: timelines(shorts, groups ?? intersection.groups.map(({ id }) => id)),
      }).refused,
    /** Sends an operator override that makes the lamps flash or go dark until `untilS`. */
    order: (lamps: 'amber' | 'dark', untilS: number, node = 'n1') =>
      driver.flash(node, {
        incarnation: 1,
        counter: ++counter,
        lamps,
        untilMs: untilS * 1000,
      }).refused,
    /** Returns a group's lamp states with their start times in seconds: `red 0, green 5, …`. */
    history: (id: string): string =>
      seen
        .filter(({ lamps }, k) => lamps[id] !== seen[k - 1]?.lamps[id])
        .map(({ t, lamps }) => `${lamps[id]} ${t / 1000}`)
        .join(', '),
  };
};
