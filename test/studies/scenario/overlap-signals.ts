/**
 * Invented coordinated signals whose right turns overlap a left arrow, as Synchro files and as
 * timing sheets. All through phases are on maximum recall.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import type { TimingSheet } from '../../../simulation/timing-check/plan-oracle.ts';

export interface OverlapSignal {
  /** The phases of each ring in their order, with their splits. The barrier follows the second. */
  readonly rings: readonly (readonly (readonly [phase: number, splitS: number])[])[];
  /** The approaches whose right turn has an arrow. */
  readonly overlaps: readonly Approach[];
  readonly permitsMainLefts: boolean;
}

/** In the order of the file's columns, named after the direction from which traffic comes. */
const APPROACHES = {
  S: { left: 3, through: 8, overlapped: 1 },
  N: { left: 7, through: 4, overlapped: 5 },
  W: { left: 5, through: 2, overlapped: 3 },
  E: { left: 1, through: 6, overlapped: 7 },
} as const;
type Approach = keyof typeof APPROACHES;

const NAMES = Object.keys(APPROACHES) as Approach[];
const PHASES = [1, 2, 3, 4, 5, 6, 7, 8];
const CYCLE_S = 100;
const MIN_GREEN_S = 5;
const [AMBER_S, RED_CLEARANCE_S] = [4, 1];

export const OVERLAP_SIGNALS: Readonly<Record<string, OverlapSignal>> = {
  'two overlaps beside lagging lefts': {
    rings: [
      [
        [1, 13],
        [2, 32],
        [4, 31],
        [3, 24],
      ],
      [
        [5, 13],
        [6, 32],
        [8, 43],
        [7, 12],
      ],
    ],
    overlaps: ['W', 'E'],
    permitsMainLefts: true,
  },
  'one overlap beside a lagging left': {
    rings: [
      [
        [1, 13],
        [2, 36],
        [4, 33],
        [3, 18],
      ],
      [
        [5, 13],
        [6, 36],
        [8, 39],
        [7, 12],
      ],
    ],
    overlaps: ['E'],
    permitsMainLefts: true,
  },
  'three overlaps beside lead-lag': {
    rings: [
      [
        [1, 12],
        [2, 35],
        [3, 24],
        [4, 29],
      ],
      [
        [5, 15],
        [6, 32],
        [8, 41],
        [7, 12],
      ],
    ],
    overlaps: ['W', 'E', 'N'],
    permitsMainLefts: false,
  },
};

const listTimes = ({ rings }: OverlapSignal) =>
  rings
    .flatMap((phases, ring) =>
      phases.map(([phase, splitS], k) => {
        const startS = phases.slice(0, k).reduce((sum, [, seconds]) => sum + seconds, 0);
        const greenS = splitS - AMBER_S - RED_CLEARANCE_S;
        return { phase, ring, side: Math.floor(k / 2), position: k % 2, startS, splitS, greenS };
      }),
    )
    .sort((a, b) => a.phase - b.phase);

export const formatUtdf = (signal: OverlapSignal): string => {
  const times = listTimes(signal);
  const offsetS = Math.min(...times.flatMap((one) => (one.phase % 4 === 2 ? one.startS : [])));
  const lanes = (record: string, cells: (name: Approach) => readonly (number | '')[]) =>
    `${record},1,${NAMES.flatMap(cells)}`;
  const phases = (record: string, cell: (one: (typeof times)[number]) => number | string) =>
    `${record},1,${times.map(cell)}`;
  const hasArrow = (name: Approach) => signal.overlaps.includes(name);
  return `[Network]
RECORDNAME,DATA
Metric,0
[Nodes]
INTID,X,Y
1,0,0
10,-900,0
11,0,900
12,0,-900
13,900,0
[Links]
RECORDNAME,INTID,NB,SB,EB,WB
Up ID,1,12,11,10,13
Distance,1,900,900,900,900
Speed,1,35,35,35,35
[Lanes]
RECORDNAME,INTID,NBL,NBT,NBR,SBL,SBT,SBR,EBL,EBT,EBR,WBL,WBT,WBR
${lanes('Lanes', (name) => [1, 3, hasArrow(name) ? 1 : 0])}
${lanes('Shared', (name) => ['', hasArrow(name) ? 0 : 2, ''])}
${lanes('Phase1', (name) => {
  const { left, through, overlapped } = APPROACHES[name];
  return [left, through, hasArrow(name) ? overlapped : ''];
})}
${lanes('PermPhase1', (name) => {
  const { through } = APPROACHES[name];
  const isPermitted = signal.permitsMainLefts && through % 4 === 2;
  return [isPermitted ? through : '', '', hasArrow(name) ? through : ''];
})}
${lanes('Volume', () => [100, 700, 100])}
[Timeplans]
RECORDNAME,INTID,DATA
Control Type,1,3
Cycle Length,1,${CYCLE_S}
Offset,1,${offsetS}
Reference Phase,1,206
Referenced To,1,3
[Phases]
RECORDNAME,INTID,${PHASES.map((phase) => `D${phase}`)}
${phases('BRP', ({ side, ring, position }) => `${side + 1}${ring + 1}${position + 1}`)}
${phases('MinGreen', () => MIN_GREEN_S)}
${phases('MaxGreen', ({ greenS }) => greenS)}
${phases('Yellow', () => AMBER_S)}
${phases('AllRed', () => RED_CLEARANCE_S)}
${phases('VehExt', () => 2)}
${phases('Recall', ({ phase }) => (phase % 2 === 0 ? 3 : 0))}
${phases('Start', ({ startS }) => startS)}
${phases('End', ({ startS, splitS }) => (startS + splitS) % CYCLE_S)}
${phases('LocalStart', ({ startS }) => (startS - offsetS + CYCLE_S) % CYCLE_S)}
`;
};

/** Returns the signal's timing sheet, with the names that an import has given to its groups. */
export const buildSheet = (signal: OverlapSignal, { groups }: Intersection): TimingSheet => {
  const findGroup = (name: Approach, turn: string) =>
    groups.find(({ id }) => id.startsWith(`${name}-${turn}`))?.id ?? `${name}-${turn}`;
  const ids = new Map<number, string>(
    NAMES.flatMap((name) => [
      [APPROACHES[name].left, findGroup(name, 'l')],
      [APPROACHES[name].through, findGroup(name, 's')],
    ]),
  );
  return {
    cycleMs: 1000 * CYCLE_S,
    clearanceMs: 1000 * (AMBER_S + RED_CLEARANCE_S),
    phases: listTimes(signal).map(({ phase, ring, side, startS, greenS }) => ({
      id: ids.get(phase) ?? '',
      ring,
      side,
      green: { fromMs: 1000 * startS, untilMs: 1000 * (startS + greenS) },
      minGreenMs: 1000 * MIN_GREEN_S,
      recall: phase % 2 === 1 ? 'none' : side === 0 ? 'coordinated' : 'maximum',
    })),
    overlaps: signal.overlaps.map((name) => ({
      id: findGroup(name, 'r'),
      parents: [ids.get(APPROACHES[name].overlapped) ?? ''],
    })),
  };
};
