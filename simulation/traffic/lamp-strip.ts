/**
 * Computes signal timing strips: the lamp states that a set of signal groups showed over a period,
 * or the states that the plan prescribes. Planned strips use the same arithmetic as the nodes. All
 * times are journal times.
 */
import { changeMs, keptBy } from '../../machines/intersection-model/stage-sequence.ts';
import { splitsOf } from '../../machines/signal-control/splits.ts';
import type { Lamp, Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Group, Intersection, Stage } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { litBy } from '../../protocol/district/queries.ts';

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Interval extends Span {
  readonly lamp: Lamp;
}

/**
 * The lamp states of an intersection from `atMs` onwards. `lamps` is undefined if no state was
 * reported.
 */
export interface Change {
  readonly atMs: number;
  readonly lamps: Lamps | undefined;
}

/**
 * Lamp states from most to least permissive. A strip for several signal groups shows the most
 * permissive state among them.
 */
const BY_RIGHT: readonly Lamp[] = [
  ...(['green', 'greenPermissive', 'amber', 'redAmber', 'flashingAmber'] as const),
  ...(['flashingRed', 'red', 'dark'] as const),
];

const bestOf = (lamps: readonly (Lamp | undefined)[]): Lamp | undefined =>
  BY_RIGHT.find((lamp) => lamps.includes(lamp));

/**
 * Builds the strip of lamp states that were actually shown, from changes in chronological order.
 */
export const shownStrip = (
  changes: readonly Change[],
  groups: readonly string[],
  { fromMs, toMs }: Span,
): Interval[] =>
  joined(
    changes.flatMap(({ atMs, lamps }, k): Interval[] => {
      const lamp = bestOf(groups.map((id) => lamps?.[id]));
      const untilMs = Math.min(changes[k + 1]?.atMs ?? toMs, toMs);
      return lamp ? [{ fromMs: Math.max(atMs, fromMs), toMs: untilMs, lamp }] : [];
    }),
  );

export interface Timetable {
  readonly plan: Plan;
  /** Cluster time minus journal time. */
  readonly aheadMs: number;
}

/**
 * Builds the strip of lamp states that the plan prescribes. Returns an empty strip if the plan does
 * not include the intersection.
 */
export const plannedStrip = (
  intersection: Intersection,
  groups: readonly string[],
  { plan, aheadMs }: Timetable,
  { fromMs, toMs }: Span,
): Interval[] => {
  const own = plan.intersections.find(({ id }) => id === intersection.id);
  if (!own || !(toMs > fromMs)) return [];
  const cycleMs = plan.cycleS * 1000;
  const each = groups.flatMap((id) => intersection.groups.find((group) => group.id === id) ?? []);
  const cycles = each.map((group) => cycleOf(intersection, group, plan));
  const cuts = [...new Set(cycles.flat().flatMap((one) => [one.fromMs, one.toMs]))];
  const edges = [...cuts, 0, cycleMs].filter((ms) => ms >= 0 && ms <= cycleMs);
  const sorted = [...new Set(edges)].sort((a, b) => a - b);
  const cycle = sorted.slice(1).flatMap((untilMs, k): Interval[] => {
    const beginMs = sorted[k] as number;
    const lamp = bestOf(cycles.map((some) => lampAt(some, beginMs)));
    return lamp ? [{ fromMs: beginMs, toMs: untilMs, lamp }] : [];
  });
  const zeroMs = own.offsetS * 1000 - aheadMs;
  const first = Math.floor((fromMs - zeroMs) / cycleMs);
  const last = Math.floor((toMs - zeroMs) / cycleMs);
  const unrolled = Array.from(
    { length: last - first + 1 },
    (_, k) => zeroMs + (first + k) * cycleMs,
  )
    .flatMap((startMs) =>
      cycle.map((one) => ({ ...one, fromMs: startMs + one.fromMs, toMs: startMs + one.toMs })),
    )
    .map((one) => ({
      ...one,
      fromMs: Math.max(one.fromMs, fromMs),
      toMs: Math.min(one.toMs, toMs),
    }));
  return joined(unrolled);
};

/**
 * Returns the green and amber intervals of a signal group in one cycle, measured from the start of
 * the first stage. The group is red at all other times.
 */
const cycleOf = (intersection: Intersection, group: Group, plan: Plan): Interval[] => {
  const splits = splitsOf({ intersection, plan, offsetMs: 0, now: null, calls: [], walks: [] });
  const found: Interval[] = [];
  let startMs = 0;
  for (const [place, { stage, splitMs }] of splits.entries()) {
    const endMs = startMs + (splitMs ?? 0);
    const next = (splits[(place + 1) % splits.length] as (typeof splits)[number]).stage;
    if (litBy(stage).includes(group.id)) {
      const lamp = greenOf(stage, group.id);
      const offMs = endMs - changeMs(intersection, stage, next);
      found.push({ fromMs: startMs, toMs: offMs, lamp });
      if (keptBy(intersection, { from: stage, to: next }).has(group.id)) {
        // The signal group stays green through the stage change, and is permissive if it is
        // permissive in either stage.
        const kept = greenOf(next, group.id) === lamp ? lamp : 'greenPermissive';
        found.push({ fromMs: offMs, toMs: endMs, lamp: kept });
      } else {
        const redMs = Math.min(endMs, offMs + group.amberS * 1000);
        found.push({ fromMs: offMs, toMs: redMs, lamp: 'amber' });
      }
    }
    startMs = endMs;
  }
  return found;
};

const greenOf = (stage: Stage, group: string): Lamp =>
  stage.green.includes(group) ? 'green' : 'greenPermissive';

const lampAt = (intervals: readonly Interval[], atMs: number): Lamp =>
  intervals.find(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs)?.lamp ?? 'red';

/** Removes empty intervals and merges adjacent intervals that have the same lamp state. */
const joined = (intervals: readonly Interval[]): Interval[] => {
  const found: Interval[] = [];
  for (const one of intervals) {
    if (!(one.toMs > one.fromMs)) continue;
    const last = found.at(-1);
    if (last && last.lamp === one.lamp && one.fromMs - last.toMs < 1e-6) {
      found[found.length - 1] = { ...last, toMs: one.toMs };
    } else found.push(one);
  }
  return found;
};

/** Returns the periods of protected or permissive green in a strip. */
export const greensOf = (strip: readonly Interval[]): Span[] => {
  const greens = strip.filter(({ lamp }) => lamp === 'green' || lamp === 'greenPermissive');
  return joined(greens.map((one) => ({ ...one, lamp: 'green' as const }))).map(
    ({ fromMs, toMs }) => ({ fromMs, toMs }),
  );
};
