/**
 * Times a stage change relative to the boundary between two splits of a plan, assuming that every
 * minimum green has elapsed. Code that plans ahead uses this summary of `transition.ts`.
 */
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { createGreenTimes } from './green-times.ts';
import { timingTableOf } from './timing-table.ts';
import { transition } from './transition.ts';

export interface PlannedChange {
  /** For each green that ends, the time from its end to the boundary. */
  readonly exitsMs: ReadonlyMap<string, number>;
  /** For each green that starts, the time from the boundary to its start. It can be negative. */
  readonly entriesMs: ReadonlyMap<string, number>;
  /** The shortest exit time. Crossings count only if no other green ends. */
  readonly shortestMs: number;
}

/** A time before the boundary that exceeds every minimum green and every intergreen. */
const LONG_AGO_MS = -1_000_000;

const cache = new WeakMap<Intersection, WeakMap<Stage, WeakMap<Stage, PlannedChange>>>();

export const timePlannedChange = (
  intersection: Intersection,
  from: Stage,
  to: Stage,
): PlannedChange => {
  const bySource = cache.get(intersection) ?? new WeakMap<Stage, WeakMap<Stage, PlannedChange>>();
  const byTarget = bySource.get(from) ?? new WeakMap<Stage, PlannedChange>();
  const change = byTarget.get(to) ?? computePlannedChange(intersection, from, to);
  cache.set(intersection, bySource.set(from, byTarget.set(to, change)));
  return change;
};

const computePlannedChange = (
  intersection: Intersection,
  from: Stage,
  to: Stage,
): PlannedChange => {
  const before = createGreenTimes(intersection, from, 2 * LONG_AGO_MS);
  const options = { atMs: LONG_AGO_MS, startMs: 0, keepsAcceptedTraps: true };
  const { times, ending } = transition(intersection, before, to, options);
  const exitsMs = new Map([...ending].map((id) => [id, 0 - (times[id]?.[0]?.untilMs ?? 0)]));
  const entriesMs = new Map(
    Object.entries(times).flatMap(([id, greens]): [string, number][] => {
      const last = greens.at(-1);
      const isStarting = last?.untilMs === null && (ending.has(id) || before[id]?.length === 0);
      return isStarting ? [[id, last.fromMs]] : [];
    }),
  );
  const { groups } = timingTableOf(intersection);
  const vehicles = [...exitsMs].filter(([id]) => !groups.get(id)?.isCrossing);
  const counted = (vehicles.length > 0 ? vehicles : [...exitsMs]).map(([, ms]) => ms);
  return { exitsMs, entriesMs, shortestMs: counted.length > 0 ? Math.min(...counted) : 0 };
};
