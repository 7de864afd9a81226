/**
 * Generates the Synchro file of a street with three signals, from a family and a seed.
 *
 * Its timing is what an engineer would choose by hand: splits of equal saturation that hold the
 * crossings, and the offsets with the least wait for both directions of the main street. Greenwave's
 * search has no part in it, so a change to that search cannot move the baseline.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import { createRandom, type Random } from '../../../simulation/district/random.ts';

type Range = readonly [min: number, max: number];

interface Family {
  /** The volume of the critical movements at the busiest signal, as a share of their capacity. */
  readonly load: Range;
  readonly cycleS: Range;
  readonly speedMph: Range;
  readonly spacingFt: Range;
  /** `sparse` has no detectors on right-turn bays, nor on the through lanes of the main street. */
  readonly detection: 'zones' | 'sparse' | 'advance';
  /** The probability that a signal runs free. With any, the middle one does. */
  readonly freeChance: number;
}

const ARTERIAL: Family = {
  load: [0.55, 0.85],
  cycleS: [90, 130],
  speedMph: [35, 50],
  spacingFt: [900, 2600],
  detection: 'zones',
  freeChance: 0,
};

export const FAMILIES = {
  undetected: { ...ARTERIAL, detection: 'sparse' },
  advance: { ...ARTERIAL, detection: 'advance', speedMph: [40, 55] },
  slow: { ...ARTERIAL, speedMph: [25, 35], cycleS: [60, 90], spacingFt: [500, 1200] },
  free: { ...ARTERIAL, freeChance: 0.5, cycleS: [70, 100] },
  light: { ...ARTERIAL, load: [0.3, 0.5], cycleS: [60, 90] },
  heavy: { ...ARTERIAL, load: [0.9, 1.1], cycleS: [120, 150] },
} satisfies Record<string, Family>;

export type FamilyName = keyof typeof FAMILIES;

const SIGNAL_IDS = [1, 2, 3];
const FT_PER_S_PER_MPH = 1.467;
const LANE_FT = 12;
/** The saturation flow of a lane, with some trucks and turns. */
const LANE_VPH = 1800;
const WALK = { greenS: 7, ftPerS: 3.5 };
const ARROW = { minGreenS: 5, amberS: 3, redS: 1 };
const THROUGH = { minGreenS: 10, redS: 2 };
/** A shorter cycle has no room for the crossings of wide streets. */
const WIDE_CYCLE_S_MIN = 80;
/** A shorter cycle has no room for arrows. */
const ARROW_CYCLE_S_MIN = { main: 80, cross: 110 };
/** Without an arrow, this many left turns clear in each cycle whatever the oncoming traffic. */
const UNPROTECTED_TURNS_PER_CYCLE = 1.2;
/** The start of a green serves the queue that has turned in from the side streets. */
const QUEUE_CLEARANCE_S = 4;
const BOUNDARY_FT = 1000;

/** The volumes of an approach, before they are scaled to the corridor's load. */
interface Approach {
  readonly left: number;
  readonly through: number;
  readonly right: number;
}

/** One of the two streets at a signal. Both of its directions have the same lanes and times. */
interface Street {
  readonly speedMph: number;
  readonly throughLanes: number;
  readonly hasRightBay: boolean;
  readonly leftTurns: 'permitted' | 'protected' | 'both';
  readonly approaches: readonly [Approach, Approach];
}

interface Layout {
  readonly id: number;
  readonly isFree: boolean;
  readonly pedestrianCalls: number;
  readonly main: Street;
  readonly cross: Street;
}

/** The splits of a street. `arrowS` is 0 if it has no arrows. */
interface Splits {
  readonly arrowS: number;
  readonly throughS: number;
}

interface Signal extends Layout {
  readonly splits: Readonly<Record<'main' | 'cross', Splits>>;
  /** The degree of saturation of the critical movements, with the unscaled volumes. */
  readonly saturation: number;
}

interface Corridor {
  readonly detection: Family['detection'];
  readonly cycleS: number;
  /** The length of each link of the main street from west to east, including both ends. */
  readonly linksFt: readonly number[];
  readonly volumeScale: number;
}

export const generateCorridor = (name: FamilyName, seed: number): string => {
  const family: Family = FAMILIES[name];
  const random = createRandom(seed, `corridor ${name}`);
  const draw = ([min, max]: Range, step: number) =>
    min + step * random.below((max - min) / step + 1);
  const cycleS = draw(family.cycleS, 10);
  const speedMph = draw(family.speedMph, 5);
  const spacingsFt = SIGNAL_IDS.slice(1).map(() => draw(family.spacingFt, 50));
  const directionsVph = random.shuffle([1000, 1000 * random.between(0.55, 1)]);
  const signals = SIGNAL_IDS.map((id) =>
    timeSignal(drawLayout(random, { id, family, cycleS, speedMph, directionsVph }), cycleS),
  );
  const corridor: Corridor = {
    detection: family.detection,
    cycleS,
    linksFt: [BOUNDARY_FT, ...spacingsFt, BOUNDARY_FT],
    volumeScale: random.between(...family.load) / Math.max(...signals.map((one) => one.saturation)),
  };
  return formatFile(signals, corridor);
};

const drawLayout = (
  random: Random,
  site: { id: number; family: Family; cycleS: number; speedMph: number; directionsVph: number[] },
): Layout => {
  const { id, family, cycleS, speedMph, directionsVph } = site;
  const isFree = family.freeChance > 0 && (id === 2 || random.chance(family.freeChance));
  // SUMO 1.15 holds the leading arrow of a free controller far beyond its maximum.
  const drawLeftTurns = (cycleSMin: number): Street['leftTurns'] =>
    isFree || cycleS < cycleSMin ? 'permitted' : random.pick(['both', 'both', 'protected']);
  const drawApproach = (through: number, turnShare: number): Approach => ({
    left: through * turnShare * random.between(0.5, 1.5),
    through,
    right: through * turnShare * random.between(0.5, 1.5),
  });
  const [eastbound = 0, westbound = 0] = directionsVph;
  const mayBeWide = cycleS >= WIDE_CYCLE_S_MIN;
  const crossLanes = mayBeWide ? random.pick([1, 1, 2]) : 1;
  const drawCross = () => drawApproach(crossLanes * random.between(100, 280), 0.3);
  return {
    id,
    isFree,
    pedestrianCalls: random.pick([0, 5, 10]),
    main: {
      speedMph,
      throughLanes: 2,
      hasRightBay: mayBeWide && random.chance(0.5),
      leftTurns: drawLeftTurns(ARROW_CYCLE_S_MIN.main),
      approaches: [drawApproach(eastbound, 0.1), drawApproach(westbound, 0.1)],
    },
    cross: {
      speedMph: Math.min(speedMph, crossLanes === 1 ? 30 : 40),
      throughLanes: crossLanes,
      hasRightBay: mayBeWide && random.chance(0.5),
      leftTurns: drawLeftTurns(crossLanes === 1 ? Infinity : ARROW_CYCLE_S_MIN.cross),
      approaches: [drawCross(), drawCross()],
    },
  };
};

/** The ITE formula, with a reaction time of 1 s and a deceleration of 10 ft/s². */
const computeAmberS = ({ speedMph }: Street): number =>
  Math.max(3, Math.ceil(2 + (speedMph * FT_PER_S_PER_MPH) / 10) / 2);

const computeCrossingS = ({ throughLanes, hasRightBay }: Street): number =>
  Math.ceil(((2 * throughLanes + 1 + Number(hasRightBay)) * LANE_FT) / WALK.ftPerS);

/** Returns the splits that a street needs for this degree of saturation. */
const computeNeeds = (own: Street, other: Street, cycleS: number, saturation: number): Splits => {
  const greenFor = (laneVph: (approach: Approach) => number) =>
    (cycleS * Math.max(...own.approaches.map(laneVph))) / LANE_VPH / saturation;
  const arrowS = greenFor(({ left }) => left);
  const throughS = greenFor(
    ({ through, right }) => (through + (own.hasRightBay ? 0 : right)) / own.throughLanes,
  );
  const minGreenS = Math.max(THROUGH.minGreenS, WALK.greenS + computeCrossingS(other));
  return {
    arrowS:
      own.leftTurns === 'permitted'
        ? 0
        : Math.ceil(Math.max(ARROW.minGreenS, arrowS) + ARROW.amberS + ARROW.redS),
    throughS: Math.ceil(Math.max(minGreenS, throughS) + computeAmberS(own) + THROUGH.redS),
  };
};

const SATURATIONS = Array.from({ length: 1000 }, (_, k) => (k + 1) / 100);

/** Finds the lowest degree of saturation that fits the cycle. The main street gets the spare time. */
const timeSignal = (layout: Layout, cycleS: number): Signal => {
  for (const saturation of SATURATIONS) {
    const main = computeNeeds(layout.main, layout.cross, cycleS, saturation);
    const cross = computeNeeds(layout.cross, layout.main, cycleS, saturation);
    const throughS = cycleS - main.arrowS - cross.arrowS - cross.throughS;
    if (throughS >= main.throughS)
      return { ...layout, saturation, splits: { main: { ...main, throughS }, cross } };
  }
  throw new Error(`The crossings do not fit a cycle of ${cycleS} s`);
};

const wrap = (timeS: number, cycleS: number): number => ((timeS % cycleS) + cycleS) % cycleS;

/** Returns the start of each main green. Each link gets the least wait of its two platoons. */
const chooseOffsets = (signals: readonly Signal[], { cycleS, linksFt }: Corridor): number[] => {
  const seconds = Array.from({ length: cycleS }, (_, k) => k);
  const greenOf = ({ main, splits }: Signal) =>
    splits.main.throughS - computeAmberS(main) - THROUGH.redS;
  const offsetsS = [0];
  for (const [k, west] of signals.entries()) {
    const east = signals[k + 1];
    if (!east) break;
    const travelS = (linksFt[k + 1] ?? 0) / (west.main.speedMph * FT_PER_S_PER_MPH);
    const computeMeanWaitS = (from: Signal, to: Signal, lagS: number) =>
      sumOf(
        seconds.slice(0, greenOf(from)).map((leavesS) => {
          const atS = wrap(leavesS + travelS - lagS - QUEUE_CLEARANCE_S, cycleS);
          return atS < greenOf(to) - QUEUE_CLEARANCE_S ? 0 : cycleS - atS;
        }),
      ) / greenOf(from);
    const [eastbound, westbound] = west.main.approaches;
    const waits = seconds.map(
      (lagS) =>
        eastbound.through * computeMeanWaitS(west, east, lagS) +
        westbound.through * computeMeanWaitS(east, west, -lagS),
    );
    offsetsS.push(wrap((offsetsS[k] ?? 0) + waits.indexOf(Math.min(...waits)), cycleS));
  }
  return offsetsS;
};

type Records = Readonly<Record<string, unknown>>;

const formatFile = (signals: readonly Signal[], corridor: Corridor): string => {
  const offsetsS = chooseOffsets(signals, corridor);
  const table = (title: string, columns: string, recordsOf: (signal: Signal) => Records) => [
    `[${title}]\nRECORDNAME,INTID,${columns}`,
    ...signals.flatMap((signal) =>
      Object.entries(recordsOf(signal)).map(([name, cells]) => `${name},${signal.id},${cells}`),
    ),
  ];
  return [
    '[Network]\nRECORDNAME,DATA\nUTDFVERSION,8\nMetric,0\n[Nodes]\nINTID,X,Y',
    ...listNodes(corridor),
    ...table('Links', 'NB,SB,EB,WB', (signal) => describeLinks(signal, corridor)),
    ...table('Lanes', 'NBL,NBT,NBR,SBL,SBT,SBR,EBL,EBT,EBR,WBL,WBT,WBR', (signal) =>
      describeLanes(signal, corridor),
    ),
    ...table('Timeplans', 'DATA', ({ id, isFree }) => ({
      'Control Type': isFree ? 2 : 3,
      'Cycle Length': corridor.cycleS,
      Offset: offsetsS[id - 1],
      'Reference Phase': 206,
      'Referenced To': 0,
    })),
    ...table('Phases', 'D1,D2,D3,D4,D5,D6,D7,D8', describePhases),
    '',
  ].join('\n');
};

const WEST_END = 100;

/** Signal k is node k. The ends of its cross street are nodes 10 + k and 20 + k. */
const listNodes = ({ linksFt }: Corridor): string[] => [
  `${WEST_END},0,0`,
  `${SIGNAL_IDS.length + 1},${sumOf(linksFt)},0`,
  ...SIGNAL_IDS.flatMap((id) => {
    const x = sumOf(linksFt.slice(0, id));
    return [`${id},${x},0`, `${10 + id},${x},${-BOUNDARY_FT}`, `${20 + id},${x},${BOUNDARY_FT}`];
  }),
];

const describeLinks = ({ id, main, cross }: Signal, { linksFt }: Corridor): Records => ({
  Name: `Avenue ${id},Avenue ${id},Main Street,Main Street`,
  'Up ID': [10 + id, 20 + id, id - 1 || WEST_END, id + 1],
  Distance: [BOUNDARY_FT, BOUNDARY_FT, linksFt[id - 1], linksFt[id]],
  Speed: [cross, cross, main, main].map(({ speedMph }) => speedMph),
});

/** Turns columns of a table into its records. A record that a column lacks gets an empty cell. */
const transpose = (columns: readonly Records[]): Records =>
  Object.fromEntries(
    columns.flatMap(Object.keys).map((name) => [name, columns.map((column) => column[name])]),
  );

const ZONE = { numDetects: 1, DetectPos1: 0, DetectSize1: 40 };
const NO_DETECTOR = { numDetects: 0 };
const ADVANCE_LOOP_S = 5;

const describeLanes = ({ main, cross }: Signal, corridor: Corridor): Records => {
  const { detection, cycleS, volumeScale } = corridor;
  const advanceFt = Math.round(ADVANCE_LOOP_S * main.speedMph * FT_PER_S_PER_MPH);
  const mainDetectors = {
    zones: ZONE,
    sparse: NO_DETECTOR,
    advance: { ...ZONE, numDetects: 2, DetectPos2: advanceFt, DetectSize2: 6 },
  }[detection];
  const describeTraffic = (volume: number, vphMax = Infinity) => ({
    Volume: Math.round(Math.min(vphMax, volumeScale * volume)),
    PHF: 1,
    HeavyVehicles: 2,
  });
  const describe = (street: Street, direction: 0 | 1, arrow: number, phase: number): Records[] => {
    const { leftTurns, hasRightBay, throughLanes } = street;
    const { left, through, right } = street.approaches[direction];
    const unprotectedVph = (UNPROTECTED_TURNS_PER_CYCLE * 3600) / cycleS;
    const bay = { Lanes: 1, Storage: 200 };
    return [
      {
        ...bay,
        Storage: 300,
        ...(leftTurns !== 'permitted' && { Phase1: arrow }),
        ...(leftTurns !== 'protected' && { PermPhase1: phase }),
        ...describeTraffic(left, leftTurns === 'permitted' ? unprotectedVph : Infinity),
        ...ZONE,
      },
      {
        Lanes: throughLanes,
        Shared: hasRightBay ? 0 : 2,
        Phase1: phase,
        ...describeTraffic(through),
        ...(street === main ? mainDetectors : ZONE),
      },
      {
        Lanes: 0,
        ...describeTraffic(right),
        ...(hasRightBay && {
          ...bay,
          PermPhase1: phase,
          ...(detection === 'sparse' ? NO_DETECTOR : ZONE),
        }),
      },
    ];
  };
  return transpose([
    ...describe(cross, 0, 3, 8),
    ...describe(cross, 1, 7, 4),
    ...describe(main, 0, 5, 2),
    ...describe(main, 1, 1, 6),
  ]);
};

const RECALL = { none: 0, minimum: 1, maximum: 3 };

const describePhases = ({ main, cross, splits, isFree, pedestrianCalls }: Signal): Records => {
  const describe = (street: Street, ring: number): Records[] => {
    const isMain = street === main;
    const { arrowS, throughS } = isMain ? splits.main : splits.cross;
    const position = (isMain ? 100 : 200) + 10 * ring;
    const amberS = computeAmberS(street);
    const arrow = {
      MinGreen: ARROW.minGreenS,
      MaxGreen: arrowS - ARROW.amberS - ARROW.redS,
      Yellow: ARROW.amberS,
      AllRed: ARROW.redS,
      VehExt: 2,
      Recall: RECALL.none,
      DualEntry: 0,
    };
    const mainRecall = isFree ? RECALL.minimum : RECALL.maximum;
    return [
      { BRP: position + 1, ...(arrowS > 0 && arrow) },
      {
        BRP: position + 2,
        MinGreen: THROUGH.minGreenS,
        MaxGreen: throughS - amberS - THROUGH.redS,
        Yellow: amberS,
        AllRed: THROUGH.redS,
        VehExt: isMain ? 3 : 2,
        Recall: isMain ? mainRecall : RECALL.none,
        DualEntry: 1,
        Walk: WALK.greenS,
        DontWalk: computeCrossingS(isMain ? cross : main),
        PedCalls: pedestrianCalls,
      },
    ];
  };
  return transpose([1, 2].flatMap((ring) => [...describe(main, ring), ...describe(cross, ring)]));
};
