/**
 * Builds a district file from a controller's database. Phases become signal groups, phases that are
 * not concurrent conflict, and the ring sequences become stages. The controller knows no geometry,
 * so the file has no permissive turns, and one lane for each detector. It is marked as unreviewed,
 * so that it cannot switch lamps as it is.
 */
import {
  type DistrictFile,
  type NumberedIntersection,
  STAGES_MAX,
  type Stage,
} from '../../../protocol/district/district.ts';
import type { Configuration, Overlap, Phase } from '../controller/configuration.ts';
import { areConflicting, formatDetectorName, formatOverlapId } from '../controller/phase-map.ts';
import type { Numbers } from '../controller/status.ts';

type Group = NumberedIntersection['groups'][number];

/** The controller does not know lane speeds. They matter only for advance detectors. */
const LANE_SPEED_MPS = 13.9;
/** Stands for a time of 0 s or an unknown time, neither of which a district file allows. */
const SHORTEST_S = 0.1;
/** Values of `overlapType`. */
const [NORMAL, MINUS_GREEN_YELLOW, PEDESTRIAN_NORMAL] = [2, 3, 4];

export interface TimingDistrict {
  readonly file: DistrictFile;
  /** The times that the file could not take from the controller. */
  readonly problems: readonly string[];
}

export const buildTimingDistrict = (configuration: Configuration, id: string): TimingDistrict => {
  const { phases, overlaps, detectors } = configuration;
  const crossings = phases.filter(({ walkS }) => walkS > 0);
  const owners = [
    ...phases.map((phase) => ({ phase, group: buildVehicleGroup(phase, configuration) })),
    ...crossings.map((phase) => ({ phase, group: buildPedestrianGroup(phase) })),
  ];
  const shown = overlaps.flatMap((overlap) => {
    const parents = phases.filter(({ number }) => overlap.included.includes(number));
    return parents.length > 0 ? [{ overlap, group: buildOverlapGroup(overlap, parents) }] : [];
  });
  const toStage = (numbers: Numbers): Stage => ({
    id: numbers.toSorted((a, b) => a - b).join('+'),
    green: [
      ...owners.filter(({ phase }) => numbers.includes(phase.number)),
      ...shown.filter(({ overlap }) => isOverlapGreen(overlap, numbers)),
    ].map(({ group }) => group.id),
  });
  const combinations = combinePhases(configuration);
  const sequence = orderStages(configuration, combinations);
  const others = combinations.filter((one) => !sequence.includes(one)).slice(0, STAGES_MAX);
  const allStages = combinations.map(toStage);
  const groups = [...owners, ...shown].map(({ group }) => group);
  const intersection: NumberedIntersection = {
    id,
    unreviewed: true,
    node: 'n1',
    position: [0, 0],
    groups,
    conflicts: groups.flatMap(({ id: a }, k) =>
      groups
        .slice(k + 1)
        .filter(
          ({ id: b }) => !allStages.some(({ green }) => green.includes(a) && green.includes(b)),
        )
        .map(({ id: b }): [string, string] => [a, b]),
    ),
    yields: [],
    lanes: detectors.map(({ number }) => ({
      id: formatDetectorName(number),
      speedMps: LANE_SPEED_MPS,
      number,
    })),
    hasRings: true,
    stages: sequence.map(toStage),
    ...(others.length > 0 && { adaptiveStages: others.map(toStage) }),
  };
  return {
    file: { name: 'ntcip', expect: 1, intersections: [intersection] },
    problems: phases.flatMap(findUnknownTimes),
  };
};

const findUnknownTimes = (phase: Phase): string[] =>
  Object.entries({
    'minimum green': phase.minGreenS || undefined,
    'yellow change': phase.yellowS || undefined,
    'red clearance': phase.redClearS,
    ...(phase.walkS > 0 && { 'pedestrian clearance': phase.pedClearS || undefined }),
  })
    .filter(([, seconds]) => seconds === undefined)
    .map(([name]) => `phase ${phase.number} has no ${name}; the file has ${SHORTEST_S} s instead`);

const timesOf = ({ minGreenS, maxGreenS = 0, yellowS, redClearS }: Phase) => ({
  minGreenS: minGreenS || SHORTEST_S,
  maxGreenS: Math.max(minGreenS || SHORTEST_S, maxGreenS),
  amberS: yellowS || SHORTEST_S,
  redClearanceS: redClearS ?? SHORTEST_S,
});

const buildVehicleGroup = (phase: Phase, { detectors }: Configuration): Group => {
  const { number, passageS, recall } = phase;
  const movements = detectors.flatMap((detector, link) =>
    detector.phase === number
      ? [{ link, from: formatDetectorName(detector.number), to: `exit${number}` }]
      : [],
  );
  return {
    id: `phase${number}`,
    kind: 'vehicle',
    number,
    ...timesOf(phase),
    ...(passageS !== undefined && { passageS }),
    ...(recall ? { recall } : { skipWhenEmpty: true }),
    ...(movements.length > 0 && { movements }),
  };
};

const buildPedestrianGroup = (phase: Phase): Group => {
  const { amberS, redClearanceS } = timesOf(phase);
  return {
    id: `ped${phase.number}`,
    kind: 'pedestrian',
    number: phase.number,
    head: 'flashingDontWalk',
    minGreenS: phase.walkS,
    maxGreenS: phase.walkS,
    amberS: phase.pedClearS || SHORTEST_S,
    redClearanceS: Math.round(10 * (amberS + redClearanceS)) / 10,
    ...(phase.hasPedestrianRecall ? { recall: 'minimum' } : { onCall: true }),
  };
};

/** An overlap is timed by its included phases, so it must not lengthen any of them. */
const buildOverlapGroup = ({ number, type }: Overlap, parents: readonly Phase[]): Group => {
  const times = parents.map(timesOf);
  return {
    id: formatOverlapId(number),
    ...(type === PEDESTRIAN_NORMAL
      ? { kind: 'pedestrian' }
      : { kind: 'vehicle', skipWhenEmpty: true }),
    minGreenS: Math.min(...times.map(({ minGreenS }) => minGreenS)),
    maxGreenS: Math.max(...times.map(({ maxGreenS }) => maxGreenS)),
    amberS: Math.max(...times.map(({ amberS }) => amberS)),
    redClearanceS: Math.max(...times.map(({ redClearanceS }) => redClearanceS)),
  };
};

/** Other types, such as flashing arrows, are in no stage and conflict with every signal group. */
const isOverlapGreen = ({ type = NORMAL, included, modifiers }: Overlap, phases: Numbers) => {
  const has = (numbers: Numbers) => numbers.some((number) => phases.includes(number));
  if (type === MINUS_GREEN_YELLOW) return has(included) && !has(modifiers);
  return (type === NORMAL || type === PEDESTRIAN_NORMAL) && has(included);
};

/** Limits the search for a controller whose many rings are all concurrent. */
const COMBINATIONS_MAX = 4_096;

/** Returns the sets of concurrent phases to which no further phase can be added. */
const combinePhases = (configuration: Configuration): Numbers[] => {
  const fits = (set: Numbers, phase: number) =>
    set.every((other) => other !== phase && !areConflicting(configuration, other, phase));
  const sets = configuration.rings.reduce<Numbers[]>(
    (all, ring) =>
      all
        .flatMap((set) => [...ring.filter((n) => fits(set, n)).map((n) => [...set, n]), set])
        .slice(0, COMBINATIONS_MAX),
    [[]],
  );
  return sets.filter((set) => !configuration.phases.some(({ number }) => fits(set, number)));
};

/** Chooses stages in ring order, each with as many unserved phases as possible. */
const orderStages = ({ rings }: Configuration, combinations: readonly Numbers[]): Numbers[] => {
  const sequence: Numbers[] = [];
  const isServed = (phase: number) => sequence.some((stage) => stage.includes(phase));
  while (sequence.length < STAGES_MAX) {
    const heads = rings.flatMap((ring) => ring.find((phase) => !isServed(phase)) ?? []);
    const last = sequence.at(-1) ?? [];
    const count = (set: Numbers, of: Numbers) => set.filter((phase) => of.includes(phase)).length;
    // Of equal stages, one that continues a phase wins, so that every ring reaches the barrier.
    const score = (set: Numbers) =>
      count(set, heads) +
      (count(set, last) > 0 ? 0.5 : 0) -
      (set.some((n) => !isServed(n) && !heads.includes(n)) ? 2 : 0);
    const [best] = combinations
      .filter((set) => count(set, heads) > 0)
      .toSorted((a, b) => score(b) - score(a));
    if (!best) break;
    sequence.push(best);
  }
  return sequence;
};
