/**
 * Reads the times of a signal group from the programs of its light: the length of yellow, red-amber
 * and all-red, and the bounds of its greens. Values that the operator sets come first, because
 * those in a network file were often chosen by a program and not by an engineer.
 */
import type { Group } from '../../../protocol/district/district.ts';
import { isYellow, type SumoProgram } from '../signal-programs.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import type { SignalGroup } from './signal-groups.ts';

/** Times that the operator sets for all groups. */
export interface TimesWanted {
  /** For all but pedestrians, whose clearance is the time to walk across. */
  readonly amberS?: number;
  readonly redClearanceS?: number;
  readonly minGreenS?: number;
  /**
   * Changes as short as in the file, also for people, so that its program can be run as it stands.
   */
  readonly asFiled?: boolean;
}

type Times = Pick<Group, 'minGreenS' | 'maxGreenS' | 'amberS' | 'redClearanceS' | 'redAmberS'>;

const AMBER_S = 3;
const MIN_GREEN_S = 5;
const MAX_GREEN_S = 50;
const SECONDS_MAX = 600;
const RED_CLEARANCE_S_MAX = 60;
const RED_AMBER_S_MAX = 10;
const WALK_MPS = 1.2;

/** What the program that is run leaves a group for its changes, at least. In seconds. */
export interface FiledTimes {
  readonly yellowS: number;
  /** From the end of a green to the next of a foe. */
  readonly gapS: number;
}

interface Filed {
  readonly programs: readonly SumoProgram[];
  readonly edges: SumoNetwork['edges'];
  readonly filed: FiledTimes | undefined;
}

/** The times of one group. */
export const timesOf = (
  group: SignalGroup,
  { programs, edges, filed }: Filed,
  wanted: TimesWanted,
): Times => {
  const link = group.signals[0]?.link ?? 0;
  const run = (holds: (state: string) => boolean) =>
    longest(programs.flatMap((program) => runsOf(program, holds)));
  const least = wanted.asFiled ? filed : undefined;
  const yellowS = least?.yellowS || run((state) => isYellow(state[link])) || AMBER_S;
  const walkS = group.kind === 'pedestrian' ? walkSeconds(group, edges) : 0;
  const redAmberS = run((state) => state[link] === 'u');
  const changeS = (least?.gapS ?? Number.POSITIVE_INFINITY) - redAmberS;
  const fullS = walkS > 0 ? Math.max(walkS, yellowS) : (wanted.amberS ?? yellowS);
  const amberS = walkS > 0 ? Math.min(fullS, Math.max(changeS, AMBER_S)) : fullS;
  const redClearanceS =
    wanted.redClearanceS ?? Math.min(allRedSeconds(programs), Math.max(0, changeS - amberS));
  const lit = programs.flatMap(({ phases }) =>
    phases.filter(({ state }) => state[link]?.toLowerCase() === 'g'),
  );
  const leastS = Math.min(MIN_GREEN_S, ...lit.flatMap(({ minS = 0 }) => (minS > 0 ? minS : [])));
  const minGreenS = Math.max(wanted.minGreenS ?? leastS, statedMinGreenS(programs, link));
  const longestS = Math.max(0, ...lit.map(({ durationS, maxS = 0 }) => Math.max(durationS, maxS)));
  return {
    minGreenS,
    maxGreenS: Math.min(Math.max(MAX_GREEN_S, longestS, minGreenS), SECONDS_MAX),
    amberS: Math.min(amberS, SECONDS_MAX),
    redClearanceS: Math.min(redClearanceS, RED_CLEARANCE_S_MAX),
    ...(redAmberS > 0 && { redAmberS: Math.min(redAmberS, RED_AMBER_S_MAX) }),
  };
};

/**
 * A group whose program has a green shorter than its minimum, which is then as long as that green,
 * unless the file or the operator states one.
 */
export const withShortGreens = (
  group: Group,
  { programs, shortestS }: { programs: readonly SumoProgram[]; shortestS: number },
  wanted: TimesWanted,
): Group => {
  if (wanted.minGreenS !== undefined || shortestS >= group.minGreenS) return group;
  const statedS = statedMinGreenS(programs, group.movements?.[0]?.link ?? 0);
  return { ...group, minGreenS: Math.max(shortestS, statedS) };
};

/**
 * The minimum of a group's greens where a program is run by sensors: engineers chose it, and nobody
 * may go below. In a fixed program SUMO ignores it.
 */
const statedMinGreenS = (programs: readonly SumoProgram[], link: number): number => {
  const sensed = programs.filter(({ type }) => type !== 'static');
  const greens = sensed.flatMap(({ phases }) =>
    phases.filter(({ state }) => state[link]?.toLowerCase() === 'g'),
  );
  return greens.length === 0 ? 0 : Math.min(...greens.map(({ minS = 0 }) => minS));
};

interface Run {
  readonly seconds: number;
  /** What the program showed before. */
  readonly before: string;
}

/** The uninterrupted times for which a state holds; a program's end continues at its start. */
const runsOf = ({ phases }: SumoProgram, holds: (state: string) => boolean): Run[] =>
  phases.flatMap((phase, start) => {
    const at = (k: number) => phases[(k + phases.length) % phases.length] ?? phase;
    const { state: before } = at(start - 1);
    if (!holds(phase.state) || holds(before)) return [];
    let seconds = 0;
    for (let k = start; holds(at(k).state); k++) seconds += at(k).durationS;
    return [{ seconds, before }];
  });

const longest = (runs: readonly Run[]): number =>
  Math.max(0, ...runs.map(({ seconds }) => seconds));

/**
 * All-red after yellow. All-red after a pedestrian green is the time to finish crossing, and does
 * not count.
 */
const allRedSeconds = (programs: readonly SumoProgram[]): number =>
  longest(
    programs
      .flatMap((program) => runsOf(program, (state) => /^[rs]*$/.test(state)))
      .filter(({ before }) => [...before].some(isYellow)),
  );

const walkSeconds = ({ signals }: SignalGroup, edges: SumoNetwork['edges']): number => {
  const crossings = signals
    .flatMap(({ movements }) =>
      movements.flatMap(({ from, to }) => [edges.get(from), edges.get(to)]),
    )
    .filter((edge) => edge?.use === 'crossing');
  return Math.ceil(
    Math.max(0, ...crossings.map((edge) => edge?.lanes[0]?.lengthM ?? 0)) / WALK_MPS,
  );
};
