/**
 * Imports what a dual-ring (NEMA) program states beyond the signals of one cycle: its stages, the
 * actuation of each signal group, and its coordination. The signals alone hide a stage that begins
 * during the amber of the other ring, so the stages come from the splits.
 */
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { conflictsOf } from '../../../protocol/district/check-intersection.ts';
import type { Group } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { isEnabled } from '../io/config.ts';
import {
  changeOf,
  combineStates,
  type DualRing,
  findTimingPhases,
  listConcurrentPhases,
  readDualRing,
} from '../programs/dual-ring.ts';
import type { SumoPhase, SumoProgram } from '../programs/signal-programs.ts';
import type { CheckedPhase } from './phases.ts';
import type { GroupedLight } from './signal-groups.ts';

export type Coordination = Pick<IntersectionPlan, 'coordinated' | 'fixedForceOffs'>;

const PASSAGE_S_MAX = 30;

/** Returns the rings from which `unrollRings` has made a program. */
export const findRings = (program: SumoProgram | undefined): DualRing | undefined =>
  program?.type === 'NEMA' && program.ringPhases
    ? readDualRing({ ...program, phases: [...program.ringPhases] })
    : undefined;

export interface RingStep extends Pick<CheckedPhase, 'lit'> {
  readonly startS: number;
  readonly greenS: number;
}

/**
 * Returns a step for each combination of phases in the cycle. Returns undefined if the program has no
 * rings, or if a combination needed a repair or has a crossing that the network lacks.
 */
export const listRingSteps = (
  { groups, pairs }: GroupedLight,
  checked: readonly CheckedPhase[],
): RingStep[] | undefined => {
  const rings = findRings(checked[0]?.program);
  if (!rings || checked.some(({ phase }) => phase.crossings)) return undefined;
  const table = conflictsOf(pairs);
  const mustYield = (link: number) =>
    checked.some(({ phase, lit }) => phase.state[link] === 'G' && lit.get(link));
  const steps = listConcurrentPhases(rings).map(({ phases, startS, splitS }) => {
    const state = combineStates(phases.map((phase) => phase.state));
    const greens = groups.flatMap(({ id, signals: [{ link = 0 } = {}] }) =>
      /g/i.test(state[link] ?? '')
        ? [{ id, link, isPermissive: state[link] === 'g' || mustYield(link) }]
        : [],
    );
    return {
      lit: new Map(greens.map(({ link, isPermissive }) => [link, isPermissive])),
      startS,
      greenS: Math.max(1, roundToMs(splitS - Math.max(...phases.map(changeOf)))),
      isSafe: greens.every((a) =>
        greens.every((b) => a === b || table.allows(a.id, a.isPermissive, b.id, b.isPermissive)),
      ),
    };
  });
  return steps.every(({ isSafe }) => isSafe) ? steps.filter(({ lit }) => lit.size > 0) : undefined;
};

const linkOf = ({ movements }: Group): number => movements?.[0]?.link ?? -1;

/** Gives a protected-permissive turn the amber of its arrow, and that of its permissive green. */
export const withPhaseAmbers = (group: Group, { program: { phases } }: DualRing): Group => {
  const [amberS = 0, permissiveAmberS = 0] = ['G', 'g'].map((signal) =>
    Math.max(
      0,
      ...phases.map(({ state, nema }) => (state[linkOf(group)] === signal && nema?.yellowS) || 0),
    ),
  );
  return group.kind !== 'pedestrian' && amberS > 0 && permissiveAmberS > amberS
    ? { ...group, amberS, permissiveAmberS }
    : group;
};

/**
 * Adds the passage time and the recall of a group's phases, and a maximum that the phase never exceeds.
 * A group is skipped without a call unless one of its phases is on recall or coordinated.
 */
export const withActuation = (group: Group, rings: DualRing): Group => {
  const { program, isCoordinated } = rings;
  const link = linkOf(group);
  const own = findTimingPhases(program.phases, link);
  if (group.kind === 'pedestrian' || own.length === 0) return group;
  const isNamed = (key: string, phase: SumoPhase) =>
    (program.params?.get(key) ?? '').split(/[\s,]+/).includes(phase.nema?.name ?? '-');
  const isListed = (key: string) => (phase: SumoPhase) =>
    phase.state[link] === 'G' && isNamed(key, phase);
  const isRecalled = own.some(isListed('minRecall')) || own.some(isListed('maxRecall'));
  const awaitsCall = (phase: SumoPhase) =>
    !isNamed('minRecall', phase) &&
    !isNamed('maxRecall', phase) &&
    !listCoordinatedPhases(rings).includes(phase);
  // Without `minRecall`, SUMO recalls every phase.
  const isSkipped =
    group.kind === 'vehicle' && program.params?.has('minRecall') && own.every(awaitsCall);
  const passagesS = own.flatMap(({ nema }) => nema?.gapS ?? []);
  const [only, ...others] = program.phases.filter(({ state }) => /g/i.test(state[link] ?? ''));
  // A coordinated phase, and one with a fixed force-off, also get the time that others leave.
  const mayRunLonger =
    (isCoordinated && isEnabled(program.params?.get('fixForceOff'))) ||
    listCoordinatedPhases(rings).some((phase) => phase === only);
  const statedS = mayRunLonger || others.length > 0 ? undefined : only?.maxS;
  const { assumedMaxGreenS, movements, ...times } = group;
  return {
    ...times,
    ...(statedS === undefined
      ? assumedMaxGreenS && { assumedMaxGreenS }
      : { maxGreenS: Math.max(statedS, group.minGreenS) }),
    ...(passagesS.length > 0 && { passageS: Math.min(Math.max(...passagesS), PASSAGE_S_MAX) }),
    // An overlap on maximum recall would extend its actuated phases too.
    ...(isRecalled && { recall: own.every(isListed('maxRecall')) ? 'maximum' : 'minimum' }),
    ...(isSkipped && { skipWithoutCall: true }),
    ...(movements && { movements }),
  };
};

const listCoordinatedPhases = ({ program, barriers, isCoordinated }: DualRing): SumoPhase[] =>
  isCoordinated
    ? (barriers[0] ?? []).flatMap((ring) => program.phases[ring.at(-1) ?? -1] ?? [])
    : [];

/**
 * Returns the coordinated groups and the force-off mode. An overlap is coordinated only if its phase
 * has no other group, because it would also hold its other phases.
 */
export const findCoordination = (
  groups: readonly Group[],
  rings: DualRing,
): Coordination | undefined => {
  const { phases, params } = rings.program;
  const reference = listCoordinatedPhases(rings);
  const vehicles = groups.filter(({ kind }) => kind !== 'pedestrian');
  const protectedIn = (group: Group) => phases.filter(({ state }) => state[linkOf(group)] === 'G');
  const found = reference.flatMap((phase) => {
    const served = vehicles.filter((group) => protectedIn(group).includes(phase));
    const exact = served.filter((group) => protectedIn(group).every((p) => reference.includes(p)));
    return exact.length > 0 ? exact : served;
  });
  const others = vehicles.filter((one) => !found.includes(one) && protectedIn(one).length > 0);
  const hasFixed = isEnabled(params?.get('fixForceOff')) && others.length > 0;
  return found.length > 0
    ? {
        coordinated: [...new Set(found.map(({ id }) => id))],
        ...(hasFixed && { fixedForceOffs: others.map(({ id }) => id) }),
      }
    : undefined;
};
