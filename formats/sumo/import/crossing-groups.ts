/**
 * Imports each stated crossing that no vehicle green covers (see `crossing-minimums.ts`) as a
 * pedestrian signal group without movements. Its position is unknown, so it conflicts with all
 * traffic that is red throughout its phases. The timing of that traffic does not change.
 *
 * If the phases are too short, the pedestrian clearance may run on until the buffer before
 * conflicting traffic begins. If that is not enough, the crossing keeps its stated times, so the light
 * runs its stages in a longer cycle.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { computeGreenRuns, RED_S_MIN } from '../../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Group, Intersection } from '../../../protocol/district/district.ts';
import { listRuns, measureRunS } from '../programs/phase-runs.ts';
import type { StatedCrossing } from '../programs/stated-times.ts';
import { toUniqueIds } from './ids.ts';
import type { CheckedPhase } from './phases.ts';
import { modToMs } from './program-greens.ts';
import type { GroupedLight, Pair, SignalGroup } from './signal-groups.ts';
import { BUFFER_S, RED_CLEARANCE_S_MAX } from './signal-times.ts';

/** A longer gap between a crossing and conflicting traffic is not just a clearance. */
export const CHANGE_S_MAX = 10;
export const INTERVAL_S_MIN = 1;

/** One run of consecutive phases in which a stated crossing is served. */
interface CrossingWindow {
  readonly id: string;
  readonly stated: StatedCrossing;
  readonly run: readonly number[];
  readonly fromS: number;
  readonly lengthS: number;
  readonly foes: readonly string[];
  /** The foes that have a permissive green in these phases. */
  readonly yielding: readonly string[];
}

export const findCrossingWindows = (
  groups: readonly SignalGroup[],
  checked: readonly CheckedPhase[],
): CrossingWindow[] => {
  const phases = checked.map(({ phase }) => phase);
  const runs = [...new Set(phases.flatMap(({ crossings = [] }) => crossings))].flatMap((stated) =>
    listRuns(phases, ({ crossings = [] }) => crossings.includes(stated)).map((run) => ({
      stated,
      run,
    })),
  );
  const ids = toUniqueIds([...groups, ...runs.map(({ stated }) => stated)].map(({ id }) => id));
  const traffic = groups
    .filter(({ kind }) => kind !== 'pedestrian')
    .map(({ id, signals: [first] }) => ({
      id,
      permissive: checked.map(({ lit }) => lit.get(first?.link ?? 0)),
    }));
  return runs.map(({ stated, run }, k) => {
    const red = traffic.filter(({ permissive }) => run.every((n) => permissive[n] === undefined));
    // A protected green conflicts only if red separates it from the permissive green that follows.
    const yielding = traffic.filter(
      ({ permissive }) =>
        run.some((n) => permissive[n]) &&
        run.every((n) => permissive[n] !== false) &&
        permissive.includes(false) &&
        !permissive.some((is, n) => is && permissive.at(n - 1) === false),
    );
    return {
      id: ids[groups.length + k] ?? stated.id,
      stated,
      run,
      fromS: measureRunS(phases, [...phases.keys()].slice(0, run[0])),
      lengthS: measureRunS(phases, run),
      foes: [...red, ...yielding].map(({ id }) => id),
      yielding: yielding.map(({ id }) => id),
    };
  });
};

/** Gives each crossing a negative link index, so that stages include it like any other group. */
export const withCrossingLinks = (
  { light, groups, pairs }: GroupedLight,
  phases: readonly CheckedPhase[],
  windows: readonly CrossingWindow[],
): GroupedLight & { readonly phases: CheckedPhase[] } => {
  const kind = 'pedestrian';
  const crossings = windows.map(
    ({ id }, k): SignalGroup => ({
      id,
      kind,
      signals: [{ link: -1 - k, kind, movements: [], junctions: [] }],
    }),
  );
  const listPairs = (key: 'foes' | 'yielding') =>
    windows.flatMap((window) => window[key].map((foe): Pair => [foe, window.id]));
  return {
    light,
    groups: [...groups, ...crossings],
    pairs: {
      ...pairs,
      conflicts: [...pairs.conflicts, ...listPairs('foes')],
      yields: [...pairs.yields, ...listPairs('yielding')],
    },
    phases: phases.map((phase, n) => {
      const lit = new Map(phase.lit);
      for (const [k, { run }] of windows.entries()) if (run.includes(n)) lit.set(-1 - k, false);
      return { ...phase, lit };
    }),
  };
};

interface Timing extends Pick<Intersection, 'groups' | 'intergreensS'> {
  readonly timetable: CycleGreens;
}

/**
 * Adds the crossings, and describes those whose phases are too short. The green intervals
 * start `leadS` after the SUMO program.
 */
export const withCrossingTimes = (
  timing: Timing,
  windows: readonly CrossingWindow[],
  leadS: number,
): Required<Timing> & { readonly shortfalls: readonly string[] } => {
  const groups = [...timing.groups];
  const greens = { ...timing.timetable.greens };
  const intergreensS = { ...timing.intergreensS };
  const shortfalls: string[] = [];
  for (const window of windows) {
    const { group, walk, entries, shortfallS } = timeCrossing(
      { ...window, fromS: window.fromS - leadS },
      timing,
    );
    if (shortfallS > 0) shortfalls.push(describeShortfall(window, shortfallS));
    groups.push(group);
    greens[group.id] = [walk];
    for (const { foe, seconds } of entries) {
      const row = intergreensS[foe];
      intergreensS[foe] = { ...row, [group.id]: Math.min(seconds, row?.[group.id] ?? seconds) };
    }
  }
  return { groups, intergreensS, timetable: { ...timing.timetable, greens }, shortfalls };
};

const describeShortfall = ({ stated }: CrossingWindow, shortfallS: number): string =>
  `has too little time for the ${stated.walkS} s of walk and ${stated.clearanceS} s of clearance at crossing ${stated.id}; ` +
  `lengthen its phases by ${shortfallS} s`;

const timeCrossing = (window: CrossingWindow, timing: Timing) => {
  const { id, stated, fromS, lengthS } = window;
  const gaps = listFoeGaps(window, timing);
  // An amber that the import has inserted may reach into the phases of the crossing.
  const delayS = Math.max(stated.delayS ?? 0, ...gaps.map((gap) => gap.amberS - gap.beforeS));
  const afterS = Math.min(CHANGE_S_MAX, ...gaps.map((gap) => gap.afterS));
  // The clearance may run into the amber of parallel traffic, as far as the buffer allows.
  const missingS = delayS + stated.walkS + stated.clearanceS - lengthS;
  const overrunS = Math.min(afterS, Math.max(0, Math.min(missingS, afterS - BUFFER_S)));
  const roomS = lengthS - delayS + overrunS;
  const amberS = Math.max(stated.clearanceS, INTERVAL_S_MIN);
  const minGreenS = Math.max(stated.walkS, INTERVAL_S_MIN);
  const bufferS = Math.max(0, Math.min(stated.neededS - delayS, roomS) - minGreenS - amberS);
  const walkS = roundToMs(Math.max(minGreenS, roomS - amberS - bufferS));
  const startS = modToMs(fromS + delayS, timing.timetable.cycleS);
  const group: Group = {
    id,
    kind: 'pedestrian',
    minGreenS,
    maxGreenS: walkS,
    amberS,
    redClearanceS: roundToMs(Math.min(bufferS + afterS - overrunS, RED_CLEARANCE_S_MAX)),
    minRedS: RED_S_MIN,
  };
  const entries = gaps.map(({ foe, beforeS }) => ({
    foe: foe.id,
    seconds: roundToMs(
      Math.min(beforeS + delayS, Math.max(CHANGE_S_MAX, foe.amberS + foe.redClearanceS)),
    ),
  }));
  const walk = { fromS: startS, untilS: roundToMs(startS + walkS) };
  return { group, walk, entries, shortfallS: roundToMs(minGreenS + amberS - roomS) };
};

/** Measures the time from each conflicting green to the window, and from the window to that green. */
const listFoeGaps = (
  { fromS, lengthS, foes, yielding }: CrossingWindow,
  { groups, timetable }: Timing,
) =>
  groups
    .filter(({ id }) => foes.includes(id))
    .flatMap((foe) =>
      computeGreenRuns(timetable, foe).flatMap(({ parts, amberS }) =>
        parts
          .filter(({ permissive }) => !permissive || !yielding.includes(foe.id))
          .map((part) => ({
            foe,
            amberS,
            beforeS: modToMs(fromS - part.untilS, timetable.cycleS),
            afterS: modToMs(part.fromS - fromS - lengthS, timetable.cycleS) - (foe.redAmberS ?? 0),
          })),
      ),
    );

/** Says what has become of a stated crossing. */
export const describeCrossing = (
  stated: StatedCrossing,
  windows: readonly CrossingWindow[],
): string => {
  const { id, neededS } = stated;
  return windows.some((window) => window.stated === stated)
    ? `has no vehicle green that covers the ${neededS} s of crossing ${id}, so it gets a signal group`
    : `cannot guarantee the ${neededS} s of crossing ${id}; check the phases in its parameter`;
};
