/**
 * Models a node's lamps, which are external to the node and survive its crashes. The state holds
 * the future intervals in which each signal group is green or amber according to the last lamp
 * sequence sent. The modelled lamp driver accepts every sequence immediately, including sequences
 * that a real driver would reject, so the model over-approximates the real behaviour.
 */
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { Environment } from '../node-model.ts';

/**
 * The intervals, relative to the current time, in which a signal group shows a protected green or
 * the amber after it.
 */
export type LitIntervals = readonly (readonly [fromMs: number, untilMs: number])[];
export type Lamps = Readonly<Record<string, LitIntervals>>;
/**
 * The key under which the model stores the intervals of an operator override to flashing amber or
 * dark lamps. All other keys are signal group ids.
 */
const OVERRIDE_KEY = ' by order';
/** The key for the rest of an intergreen after the amber has ended. It counts as lit. */
const INTERGREEN_KEY = ' intergreen';

/**
 * Creates the model of a node's lamps. Each lamp driver's clock has a constant offset from its
 * node's clock. `gapMsByGroup` is the time by which a group's intergreen outlasts its amber.
 */
export const createLampEnvironment = (
  skewMsByNode: Readonly<Record<string, number>>,
  gapMsByGroup: Readonly<Record<string, number>> = {},
): Environment => ({
  receives: ['lamps.show'],
  initial: {},
  handle: (environment, event, node) => {
    if (event.type !== 'lamps.show') return { environment, emits: [] };
    const { ticket } = event;
    const emits = ticket === undefined ? [] : [{ type: 'lamps.accepted' as const, ticket }];
    const skewMs = skewMsByNode[node] ?? 0;
    const clearing = (environment as Lamps)[INTERGREEN_KEY];
    if (!event.flash) {
      const kept = clearing && { [INTERGREEN_KEY]: clearing };
      return { environment: { ...computeLitIntervals(event, skewMs), ...kept }, emits };
    }
    const { lamps, untilMs } = event.flash;
    const flashing: LitIntervals = lamps === 'red' ? [] : [[Number.NEGATIVE_INFINITY, untilMs]];
    const flash = shiftIntervals({ [OVERRIDE_KEY]: flashing }, skewMs - event.at);
    // Keep the scheduled green and amber intervals when flashing starts. A real lamp driver
    // completes the minimum green time before it starts to flash, but it never extends a green.
    const { [OVERRIDE_KEY]: _, ...lit } = environment as Lamps;
    return { environment: { ...lit, ...flash }, emits };
  },
  advance: (environment, by) =>
    shiftIntervals(withIntergreens(environment as Lamps, gapMsByGroup, by), -by),
});

/** Adds the intergreen of each amber that ends within the next `ms` milliseconds. */
export const withIntergreens = (
  lamps: Lamps,
  gapMsByGroup: Readonly<Record<string, number>>,
  ms: number,
): Lamps => {
  const added = Object.entries(gapMsByGroup).flatMap(([group, gapMs]) =>
    (lamps[group] ?? []).flatMap(([, untilMs]) =>
      untilMs <= ms ? [[untilMs, untilMs + gapMs] as const] : [],
    ),
  );
  if (added.length === 0) return lamps;
  return { ...lamps, [INTERGREEN_KEY]: [...(lamps[INTERGREEN_KEY] ?? []), ...added] };
};

const computeLitIntervals = (
  { timelines, at }: BusEvent & ShowLampsRequest,
  skewMs: number,
): Lamps =>
  shiftIntervals(
    Object.fromEntries(
      Object.entries(timelines).map(([group, steps]) => {
        let fromMs = Number.NEGATIVE_INFINITY;
        const lit: [number, number][] = [];
        let isPermissive = false;
        for (const { lamp, untilMs } of steps) {
          // Treat the amber that follows a permissive green as permissive too, because the movement
          // still yields.
          if (lamp !== 'amber') isPermissive = lamp === 'greenPermissive';
          if (lamp !== 'red' && !isPermissive) lit.push([fromMs, untilMs]);
          fromMs = untilMs;
        }
        return [group, lit];
      }),
    ),
    skewMs - at,
  );

/**
 * Shifts all intervals by `byMs`. Past intervals are removed, and current intervals are clipped to
 * start at zero.
 */
const shiftIntervals = (lamps: Lamps, byMs: number): Lamps =>
  Object.fromEntries(
    Object.entries(lamps).flatMap(([group, lit]) => {
      const rest = mergeIntervals(lit.map(([fromMs, untilMs]) => [fromMs + byMs, untilMs + byMs]));
      return rest.length === 0 ? [] : [[group, rest]];
    }),
  );

/** Merges adjacent intervals, such as a green and the amber that follows it. */
const mergeIntervals = (lit: readonly (readonly [number, number])[]): LitIntervals => {
  const result: [number, number][] = [];
  for (const [fromMs, untilMs] of lit) {
    const last = result.at(-1);
    if (last && last[1] === fromMs) last[1] = untilMs;
    else if (untilMs > 0) result.push([Math.max(0, fromMs), untilMs]);
  }
  return result;
};

const clipIntervals = (lit: LitIntervals, ms: number): LitIntervals =>
  lit
    .filter(([fromMs]) => fromMs < ms)
    .map(([fromMs, untilMs]) => [fromMs, Math.min(ms, untilMs)] as const);

/**
 * Returns the intervals within the next `ms` milliseconds in which any signal group is green or
 * amber.
 */
export const litWithin = ({ [OVERRIDE_KEY]: _, ...groups }: Lamps, ms: number): LitIntervals =>
  Object.values(groups).flatMap((lit) => clipIntervals(lit, ms));

/**
 * Returns the intervals within the next `ms` milliseconds in which an operator override makes the
 * lamps flash amber or go dark.
 */
export const overrideWithin = (lamps: Lamps, ms: number): LitIntervals =>
  clipIntervals(lamps[OVERRIDE_KEY] ?? [], ms);

/**
 * Returns true if two lists of intervals overlap, given that the second list's clock runs `rate`
 * times as fast as the first's.
 */
export const intervalsOverlap = (some: LitIntervals, others: LitIntervals, rate: number): boolean =>
  some.some(([fromMs, untilMs]) =>
    others.some(([from, until]) => Math.max(fromMs, from / rate) < Math.min(untilMs, until / rate)),
  );
