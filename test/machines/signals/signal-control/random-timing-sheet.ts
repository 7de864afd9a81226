/**
 * Generates the timing sheet of a NEMA controller, both for the oracle and as a UTDF file. Sheets
 * have leading and lagging turns, protected-permitted and permitted turns, missing phases, split
 * phasing, recalls and crossings. The oracle's copy is never read back from the import, so it
 * judges the import too.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Random } from '../../../../simulation/district/random.ts';

export type Heading = 'NB' | 'SB' | 'EB' | 'WB';

/** The values of the UTDF record `Recall`, in order. */
export const RECALLS = ['none', 'minimum', 'pedestrian', 'maximum', 'restInWalk'] as const;

export interface DrawnPhase {
  readonly number: number;
  readonly heading: Heading;
  readonly isTurn: boolean;
  readonly ring: number;
  readonly side: number;
  /** The through phase in which a protected turn is also permitted. */
  readonly permittedBy: number | undefined;
  /** True for a through phase that permits a turn without a phase of its own. */
  readonly hasPermittedTurn: boolean;
  readonly minGreenS: number;
  readonly amberS: number;
  readonly redClearanceS: number;
  readonly passageS: number;
  readonly recall: (typeof RECALLS)[number];
  readonly crossing: { readonly walkS: number; readonly clearanceS: number } | undefined;
  /** The planned start in the cycle. The green is the maximum of a free signal. */
  readonly startS: number;
  readonly greenS: number;
}

export interface DrawnSheet {
  readonly isCoordinated: boolean;
  readonly hasFixedForceOffs: boolean;
  readonly cycleS: number;
  /** The phases of each ring are in their order of service. */
  readonly phases: readonly DrawnPhase[];
}

type UnplacedPhase = Omit<DrawnPhase, 'startS'>;

/** The standard numbers. A through phase shares its ring with the turn of the oncoming approach. */
const APPROACHES = {
  EB: { through: 2, turn: 5, oncoming: 'WB' },
  WB: { through: 6, turn: 1, oncoming: 'EB' },
  SB: { through: 4, turn: 7, oncoming: 'NB' },
  NB: { through: 8, turn: 3, oncoming: 'SB' },
} as const;

const COORDINATED_PHASES = [2, 6];

export const isCoordinatedPhase = (sheet: DrawnSheet, { number }: DrawnPhase): boolean =>
  sheet.isCoordinated && COORDINATED_PHASES.includes(number);

const hasApproach = (phases: readonly UnplacedPhase[], heading: Heading): boolean =>
  phases.some((phase) => phase.heading === heading);

const measureSplitS = ({ greenS, amberS, redClearanceS }: UnplacedPhase): number =>
  greenS + amberS + redClearanceS;

const drawPhase = (random: Random, number: number, heading: Heading, isTurn: boolean) => {
  const isMain = COORDINATED_PHASES.includes(number);
  const crossing =
    !isTurn && random.chance(0.25)
      ? { walkS: random.pick([4, 7]), clearanceS: random.pick([8, 11, 14]) }
      : undefined;
  const recalls: DrawnPhase['recall'][] = isMain
    ? ['minimum', 'minimum', 'minimum', 'minimum', 'none', 'maximum']
    : [...Array(12).fill('none'), 'minimum', 'maximum'];
  const minGreenS = random.pick(isTurn ? [4, 5, 6] : [5, 8, 10]);
  return {
    number,
    heading,
    isTurn,
    ring: number <= 4 ? 0 : 1,
    side: heading === 'EB' || heading === 'WB' ? 0 : 1,
    permittedBy: undefined,
    hasPermittedTurn: false,
    minGreenS,
    amberS: random.pick(isTurn ? [3, 3.5] : [3.5, 4, 4.5]),
    redClearanceS: random.pick([1, 1.5, 2]),
    passageS: random.pick([1.5, 2, 2.5, 3, 4, 5]),
    recall:
      crossing && random.chance(0.25)
        ? random.pick(['pedestrian', 'restInWalk'] as const)
        : random.pick(recalls),
    crossing,
    greenS: isTurn ? 8 + random.below(9) : (isMain ? 22 : 15) + random.below(14),
  } satisfies UnplacedPhase;
};

/** Draws the ring of a through phase on one side of the barrier, with or without a turn. */
const drawRing = (random: Random, heading: Heading, canTurn: boolean): UnplacedPhase[] => {
  const { through, oncoming } = APPROACHES[heading];
  const own = drawPhase(random, through, heading, false);
  if (!canTurn || random.chance(0.3)) return [own];
  const turn = {
    ...drawPhase(random, APPROACHES[oncoming].turn, oncoming, true),
    permittedBy: random.chance(0.35) ? APPROACHES[oncoming].through : undefined,
  };
  return random.chance(0.7) ? [turn, own] : [own, turn];
};

/** Draws the rings of both sides of the barrier. */
const drawSides = (random: Random): UnplacedPhase[][][] => {
  const layout = random.pick(['crossroads', 'crossroads', 'crossroads', 'split', 'tee']);
  const main = [drawRing(random, 'EB', true), drawRing(random, 'WB', layout !== 'tee')];
  if (layout === 'tee') return [main, [drawRing(random, 'NB', false)]];
  if (layout === 'split')
    return [main, [[drawPhase(random, 3, 'NB', false), drawPhase(random, 4, 'SB', false)]]];
  return [main, [drawRing(random, 'SB', true), drawRing(random, 'NB', true)]];
};

export const drawTimingSheet = (random: Random, isCoordinated: boolean): DrawnSheet => {
  const phases: DrawnPhase[] = [];
  let cycleS = 0;
  const sides = drawSides(random);
  const hasNorthLeg = hasApproach(sides.flat(2), 'SB');
  for (const rings of sides) {
    const lacksTurn = ({ heading }: UnplacedPhase) =>
      rings.length > 1 &&
      (heading !== 'EB' || hasNorthLeg) &&
      !rings.flat().some((other) => other.isTurn && other.heading === heading);
    const lengthsS = rings.map((ring) => sumOf(ring.map(measureSplitS)));
    for (const [k, ring] of rings.entries()) {
      // The rings meet at the barrier, as they do in Synchro.
      const spareS = Math.max(...lengthsS) - (lengthsS[k] ?? 0);
      let startS = cycleS;
      for (const phase of ring) {
        const greenS = phase.greenS + (phase.isTurn ? 0 : spareS);
        const hasPermittedTurn = lacksTurn(phase) && random.chance(0.6);
        const placed = { ...phase, startS, greenS, hasPermittedTurn };
        phases.push(placed);
        startS += measureSplitS(placed);
      }
    }
    cycleS += Math.max(...lengthsS);
  }
  return { isCoordinated, hasFixedForceOffs: random.chance(0.5), cycleS, phases };
};

const HEADINGS = ['NB', 'SB', 'EB', 'WB'] as const;

/** Returns the cells of the left, through and right column of an approach, by record. */
const describeApproach = ({ phases }: DrawnSheet, heading: Heading) => {
  const [turn, through] = [true, false].map((isTurn) =>
    phases.find((phase) => phase.heading === heading && phase.isTurn === isTurn),
  );
  if (!through) return { Lanes: ',,', Phase1: ',,', PermPhase1: ',,' };
  if (heading === 'NB' && !hasApproach(phases, 'SB'))
    return { Lanes: '1,,', Phase1: '8,,', PermPhase1: ',,' };
  return {
    Lanes: `${turn || through.hasPermittedTurn ? 1 : ''},1,`,
    Phase1: `${turn?.number ?? ''},${through.number},`,
    PermPhase1: `${through.hasPermittedTurn ? through.number : (turn?.permittedBy ?? '')},,`,
  };
};

/** The offset makes the sheet's cycle start at time 0. */
export const formatUtdf = (sheet: DrawnSheet, speedMph = 30): string => {
  const { isCoordinated, hasFixedForceOffs, cycleS, phases } = sheet;
  const hasNorthLeg = hasApproach(phases, 'SB');
  const approaches = HEADINGS.map((heading) => describeApproach(sheet, heading));
  const startsS = phases.filter((one) => isCoordinatedPhase(sheet, one)).map((one) => one.startS);
  const phaseRecords: Record<string, (phase: DrawnPhase, k: number) => number | undefined> = {
    BRP: ({ side, ring }, k) =>
      100 * (side + 1) +
      10 * (ring + 1) +
      phases.slice(0, k + 1).filter((one) => one.side === side && one.ring === ring).length,
    MinGreen: ({ minGreenS }) => minGreenS,
    MaxGreen: ({ greenS }) => greenS,
    Yellow: ({ amberS }) => amberS,
    AllRed: ({ redClearanceS }) => redClearanceS,
    VehExt: ({ passageS }) => passageS,
    Recall: ({ recall }) => RECALLS.indexOf(recall),
    Walk: ({ crossing }) => crossing?.walkS,
    DontWalk: ({ crossing }) => crossing?.clearanceS,
    PedCalls: ({ crossing }) => crossing && 10,
    DualEntry: ({ isTurn }) => Number(!isTurn),
    InhibitMax: () => Number(hasFixedForceOffs),
  };
  return [
    '[Network]\nRECORDNAME,DATA\nMetric,0',
    '[Nodes]\nINTID,X,Y\n1,0,0\n10,-900,0\n11,0,800\n12,0,-800\n20,900,0',
    `[Links]\nRECORDNAME,INTID,${HEADINGS}\nUp ID,1,12,${hasNorthLeg ? 11 : ''},10,20`,
    `Distance,1,800,800,900,900\nSpeed,1${`,${speedMph}`.repeat(4)}`,
    `[Lanes]\nRECORDNAME,INTID,${HEADINGS.map((one) => `${one}L,${one}T,${one}R`)}`,
    ...(['Lanes', 'Phase1', 'PermPhase1'] as const).map(
      (record) => `${record},1,${approaches.map((approach) => approach[record])}`,
    ),
    `[Timeplans]\nRECORDNAME,INTID,DATA\nControl Type,1,${isCoordinated ? 3 : 2}`,
    ...(isCoordinated
      ? [
          `Cycle Length,1,${cycleS}\nOffset,1,${Math.max(...startsS)}`,
          'Reference Phase,1,206\nReferenced To,1,0',
        ]
      : []),
    `[Phases]\nRECORDNAME,INTID,${phases.map(({ number }) => `D${number}`)}`,
    ...Object.entries(phaseRecords).map(([record, cellOf]) => `${record},1,${phases.map(cellOf)}`),
    '',
  ].join('\n');
};
