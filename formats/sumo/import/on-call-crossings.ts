/**
 * Imports each stated crossing that is on call as a pedestrian signal group with `onCall`. The light
 * is converted without these crossings, so they change no green until they are called. A called
 * crossing gets its full walk and clearance in the stages of the parallel traffic.
 *
 * The position of a crossing is unknown. It therefore conflicts with every signal group that has no
 * protected green during its phases, and the groups that are permissive then must yield to it.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { checkCycleGreens, RED_S_MIN } from '../../../protocol/district/cycle-greens.ts';
import type { Group, Program, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findParallelLinks } from '../programs/crossing-minimums.ts';
import { readDualRing } from '../programs/dual-ring.ts';
import { listRuns } from '../programs/phase-runs.ts';
import type { SumoProgram } from '../programs/signal-programs.ts';
import type { StatedCrossing } from '../programs/stated-times.ts';
import { listOnCallCrossings } from '../programs/uncalled-crossings.ts';
import type { ConvertedLight } from './convert-light.ts';
import { CHANGE_S_MAX, INTERVAL_S_MIN } from './crossing-groups.ts';
import { sanitiseId, toUniqueIds } from './ids.ts';
import { linksOf } from './phase-classes.ts';
import { modToMs } from './program-greens.ts';
import type { Pair } from './signal-groups.ts';
import { BUFFER_S, RED_CLEARANCE_S_MAX } from './signal-times.ts';

type Description = ConvertedLight['description'];

/** `original` is the imported program as the file states it. */
export const addOnCallCrossings = (
  converted: Description,
  original: SumoProgram | undefined,
): { description: Description; messages: string[] } => {
  if (!original) return { description: converted, messages: [] };
  const description = listOnCallCrossings(original).reduce(
    (before, crossing) => addCrossing(before, original, crossing),
    converted,
  );
  const { groups, stages, programs: [{ timetable } = {}] = [] } = description;
  const messages = groups.slice(converted.groups.length).flatMap(({ id }) => {
    if (!stages.some(({ green }) => green.includes(id)))
      return `has no stage for crossing ${id}; check the phases in its parameter`;
    return timetable && !timetable.greens[id]
      ? `has no room for crossing ${id} in its program, so fixed-time control leaves its cycle to serve a call`
      : [];
  });
  return { description, messages: [...warnAboutScatteredPhases(original), ...messages] };
};

/** Returns the signal group of a district that has the name of a stated crossing. */
export const findCrossingGroup = <G extends Group>(
  groups: readonly G[],
  { id }: StatedCrossing,
): G | undefined =>
  groups.find((group) => group.kind === 'pedestrian' && group.id === sanitiseId(id));

/** A mistyped index would remove the conflicts between the crossing and the greens of that phase. */
const warnAboutScatteredPhases = (original: SumoProgram): string[] => {
  // The phases of a NEMA program do not run in the order of their indices.
  if (original.type === 'NEMA') return [];
  return listOnCallCrossings(original)
    .filter(
      ({ phases }) => listRuns([...original.phases.keys()], (k) => phases.includes(k)).length > 1,
    )
    .map(
      ({ id, phases }) =>
        `lets crossing ${id} walk beside the traffic of phases ${phases.join(', ')}, which are not consecutive; check the phases in its parameter`,
    );
};

const addCrossing = (
  description: Description,
  original: SumoProgram,
  crossing: StatedCrossing,
): Description => {
  const { groups, conflicts, yields, intergreensS = {}, stages, adaptiveStages } = description;
  const traffic = groups.filter(({ kind }) => kind !== 'pedestrian');
  const states = listConcurrentStates(original, crossing);
  const shows = (group: Group, signal: string) =>
    states.some((state) => linksOf(group).every((link) => state[link] === signal));
  const foes = traffic.filter((group) => !shows(group, 'G'));
  const yielding = foes.filter((group) => shows(group, 'g'));
  const parallelLinks = findParallelLinks(original, crossing).map(({ link }) => link);
  const parallel = traffic.filter((group) =>
    linksOf(group).some((link) => parallelLinks.includes(link)),
  );
  const id = toUniqueIds([...groups, crossing].map((one) => one.id)).at(-1) ?? crossing.id;
  const group = createGroup(id, crossing, parallel);
  const addWalk = (stage: Stage): Stage => {
    const lit = greenGroupsOf(stage);
    const isAllowed = (foe: Group) =>
      !lit.includes(foe.id) || (yielding.includes(foe) && !stage.green.includes(foe.id));
    const hasWalk = parallel.some((one) => lit.includes(one.id)) && foes.every(isAllowed);
    return hasWalk ? { ...stage, green: [...stage.green, id] } : stage;
  };
  const { delayS = 0 } = crossing;
  const entries = foes
    .filter(({ redClearanceS }) => delayS > redClearanceS)
    .map((foe) => [foe.id, { ...intergreensS[foe.id], [id]: roundToMs(foe.amberS + delayS) }]);
  const toPairs = (some: readonly Group[]) => some.map((foe): Pair => [foe.id, id]);
  const added = {
    ...description,
    groups: [...groups, group],
    conflicts: [...conflicts, ...toPairs(foes)],
    yields: [...yields, ...toPairs(yielding)],
    intergreensS: { ...intergreensS, ...Object.fromEntries(entries) },
    stages: stages.map(addWalk),
    ...(adaptiveStages && { adaptiveStages: adaptiveStages.map(addWalk) }),
  };
  const programs = (description.programs ?? []).map((program) =>
    addToCycleGreens(program, added, { group, parallel }),
  );
  return { ...added, programs };
};

/** Returns the states of a crossing's phases, and of the phases that another ring runs beside them. */
const listConcurrentStates = (program: SumoProgram, { phases }: StatedCrossing): string[] => {
  const isOwn = (ring: readonly number[]) => ring.some((k) => phases.includes(k));
  const barriers = (program.type === 'NEMA' && readDualRing(program)?.barriers) || [];
  const beside = barriers
    .filter((rings) => rings.some(isOwn))
    .flatMap((rings) => rings.filter((ring) => !isOwn(ring)).flat());
  return [...phases, ...beside].flatMap((k) => program.phases[k]?.state ?? []);
};

/** The buffer lasts as long as the change interval of the parallel traffic. */
const createGroup = (id: string, crossing: StatedCrossing, parallel: readonly Group[]): Group => {
  const { walkS, clearanceS, neededS, delayS = 0 } = crossing;
  const minGreenS = Math.max(walkS, INTERVAL_S_MIN);
  const bufferS = Math.max(
    BUFFER_S,
    neededS - delayS - walkS - clearanceS,
    ...parallel.map(({ amberS, redClearanceS }) => Math.min(amberS + redClearanceS, CHANGE_S_MAX)),
  );
  return {
    id,
    kind: 'pedestrian',
    minGreenS,
    maxGreenS: minGreenS,
    amberS: Math.max(clearanceS, INTERVAL_S_MIN),
    redClearanceS: roundToMs(Math.min(bufferS, RED_CLEARANCE_S_MAX)),
    minRedS: RED_S_MIN,
    onCall: true,
  };
};

/**
 * Green intervals ignore calls, so they show the walk in every cycle if a parallel green has room.
 */
const addToCycleGreens = (
  program: Program,
  rules: Description,
  { group, parallel }: { readonly group: Group; readonly parallel: readonly Group[] },
): Program => {
  if (!program.timetable) return program;
  const { cycleS, greens } = program.timetable;
  const runs = parallel.flatMap(({ id }) => greens[id] ?? []);
  const timetable = Object.values(greens)
    .flat()
    .filter(({ fromS }) =>
      runs.some((run) => modToMs(fromS - run.fromS, cycleS) < run.untilS - run.fromS),
    )
    .sort((a, b) => a.fromS - b.fromS)
    .map(({ fromS }) => ({
      cycleS,
      greens: { ...greens, [group.id]: [{ fromS, untilS: roundToMs(fromS + group.minGreenS) }] },
    }))
    .find((candidate) => checkCycleGreens(rules, candidate).length === 0);
  return timetable ? { ...program, timetable } : program;
};
