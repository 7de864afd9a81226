/** Reads the through traffic of a retiming. */
import type { retime } from './street-fixture.ts';

type Result = ReturnType<typeof retime>;
type Side = 'before' | 'after';
type Timing = readonly [Result, Side];

export const directionsOf = ({ streets }: Result) =>
  streets.flatMap(({ directions }) => directions);

/** States the rule again, independently of the search. */
const compare = ([first, from]: Timing, [second, to]: Timing) => {
  const measureCycleS = ({ signals }: Result, side: Side) =>
    Math.max(...signals.map(({ cycleS }) => cycleS[side]));
  return directionsOf(first).flatMap(({ name, [from]: before }, k) => {
    const after = directionsOf(second)[k]?.[to] ?? before;
    const [oldS, newS] = [before.bandwidthS ?? 0, after.bandwidthS ?? 0];
    const losesShare = newS / measureCycleS(second, to) < oldS / measureCycleS(first, from) / 2;
    const losesBand = oldS >= 10 && (newS < 5 || (losesShare && after.stops > before.stops));
    return [
      ...(after.stops > 1.03 * before.stops ? [`${name} stops`] : []),
      ...(after.travelTimeS > 1.1 * before.travelTimeS ? [`${name} travelTimeS`] : []),
      ...(losesBand ? [`${name} bandwidthS`] : []),
    ];
  });
};

export const listLosses = (result: Result) => compare([result, 'before'], [result, 'after']);

/** Lists the losses between the existing timings of two analyses. */
export const compareTimings = (first: Result, second: Result) =>
  compare([first, 'before'], [second, 'before']);
