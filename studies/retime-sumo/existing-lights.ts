/**
 * Lists the traffic lights of a scenario with their existing programs, the signal timing rules that
 * the import derives from them, and the limits within which each may be retimed.
 */

import {
  type ConvertedLight,
  convertLight,
  indexLanes,
} from '../../formats/sumo/import/convert-light.ts';
import { findExceededLimit } from '../../formats/sumo/import/import-network.ts';
import { relaxIntergreens } from '../../formats/sumo/import/inferred-intergreens.ts';
import { indexPredecessors } from '../../formats/sumo/import/internal-links.ts';
import { extractLights, type Light, turnOf } from '../../formats/sumo/import/lights.ts';
import { isGreen } from '../../formats/sumo/import/phase-classes.ts';
import { type CheckedPhase, selectSafePhases } from '../../formats/sumo/import/phases.ts';
import { createRoadSearch } from '../../formats/sumo/import/road-search.ts';
import { type ApproachZone, findApproachZones } from '../../formats/sumo/network/approach-zones.ts';
import type { SumoNetwork } from '../../formats/sumo/network/sumo-network.ts';
import { withCrossingMinimums } from '../../formats/sumo/programs/crossing-minimums.ts';
import { readDualRing } from '../../formats/sumo/programs/dual-ring.ts';
import { flattenRings } from '../../formats/sumo/programs/nema.ts';
import { orderPhases, type SumoProgram } from '../../formats/sumo/programs/signal-programs.ts';
import { withCyclicCrossings } from '../../formats/sumo/programs/uncalled-crossings.ts';
import type { Program } from '../../protocol/district/district.ts';
import { findPhaseLimits } from './phase-limits.ts';
import { describeBrokenRule, namePhase } from './refusal-text.ts';
import { createRingTiming, type RingTiming, withPhaseTimes } from './ring-timing.ts';
import { applyTiming, type LightTiming, type PhaseLimits, timingOf } from './timing.ts';
import { findBrokenRule, type TimingRules } from './timing-check.ts';
import { createCrossingEstimator, type UnstatedCrossings } from './unstated-crossings.ts';

export interface ExistingLight extends PhaseLimits {
  readonly id: string;
  readonly approaches: readonly ApproachZone[];
  /** The phases whose durations a timing lists. They are in execution order, unless it has `rings`. */
  readonly program: SumoProgram;
  readonly existing: LightTiming;
  /** The program as the scenario states it. */
  readonly source: SumoProgram;
  /** The signal groups and timing rules of the existing program. */
  readonly rules: TimingRules;
  /** The import of the existing program, with its intergreens as inferred. */
  readonly imported: ConvertedLight;
  readonly rings?: RingTiming['rings'];
  readonly unstatedCrossings: UnstatedCrossings;
  /** The import's warnings about the existing program, such as a yellow trap. */
  readonly faults: readonly string[];
  /** Why the program must stay as it is. Undefined if it may be retimed. */
  readonly keptBecause: string | undefined;
  /** Returns the signals of one cycle under a timing. */
  toFixedTime(timing: LightTiming): SumoProgram;
  /** Returns the program that SUMO runs for a timing. */
  toSumo(timing: LightTiming): SumoProgram;
  /** Converts a timing to a program for a district, and checks it against the existing rules. */
  convert(timing: LightTiming): { readonly program: Program } | { readonly problem: string };
}

/** Returns the lights that Greenwave can import, in the order of the imported intersections. */
export const listExistingLights = (network: SumoNetwork, minGreenS?: number): ExistingLight[] => {
  const roads = {
    edges: network.edges,
    lanes: indexLanes(network),
    predecessors: indexPredecessors(network),
  };
  const search = createRoadSearch(network);
  const zones = findApproachZones(network);
  const estimateCrossings = createCrossingEstimator(network);
  const describe = (light: Light) => convertLight(light, roads, { keepsExistingTimes: true });
  const programs = network.programs.map(withCyclicCrossings);
  return extractLights({ ...network, programs }).lights.flatMap((extracted): ExistingLight | [] => {
    const source = network.programs.findLast((one) => one.light === extracted.id) as SumoProgram;
    const rings = source.type === 'NEMA' ? readDualRing(source) : undefined;
    const unstatedCrossings = estimateCrossings(source);
    const ringTiming =
      rings &&
      createRingTiming(
        rings,
        { groups: describe(extracted).description.groups, unstatedCrossings },
        minGreenS,
      );
    const variables = ringTiming ?? createIntervalTiming(source);
    const { program, existing, toFixedTime } = variables;
    const light = rings ? { ...extracted, programs: [toFixedTime(existing)] } : extracted;
    const imported = describe(light);
    if (findExceededLimit(imported.description) !== undefined) return [];
    const reason = findReasonToKeep(light, source, imported);
    const rules = rings || reason ? imported.description : relaxIntergreens(imported, search);
    const convert: ExistingLight['convert'] = (timing) => {
      const { description, cycleGreensProblem } = describe({
        ...light,
        programs: [toFixedTime(timing)],
      });
      const [converted] = description.programs ?? [];
      if (!converted?.timetable)
        return { problem: cycleGreensProblem ?? 'its greens are too short for its safety times' };
      // The splits of a dual-ring controller decide which phases overlap, so its rules are by phase.
      const groups = rings && description.groups.map((group) => withPhaseTimes(group, rings));
      const original = groups
        ? { ...description, groups, intergreensS: selectCrossingIntergreens(description) }
        : rules;
      const problem = findBrokenRule(original, converted.timetable);
      return problem ? { problem } : { program: converted };
    };
    const base = {
      ...variables,
      id: light.id,
      source,
      approaches: zones.filter((zone) => zone.light === light.id),
      rules,
      imported,
      convert,
      unstatedCrossings,
      faults: imported.warnings.map(({ message }) => message),
    };
    const keep = (keptBecause: string) => ({
      ...base,
      keptBecause,
      adjustable: [],
      minimumsS: existing.durationsS,
    });
    if (reason !== undefined) return keep(reason);
    const converted = convert(existing);
    if ('problem' in converted)
      return keep(describeBrokenRule(converted.problem, imported, toFixedTime(existing)));
    const limits =
      ringTiming ??
      findPhaseLimits({
        program,
        groups: rules.groups,
        unstatedCrossings,
        minGreenS,
        keepsRules: (durationsS) => 'program' in convert({ durationsS, offsetS: 0 }),
      });
    if (limits.adjustable.length === 0) return keep('it has no green whose length may change');
    return { ...base, ...limits, keptBecause: undefined };
  });
};

/** A stated crossing may start during a red clearance of the other ring. */
const selectCrossingIntergreens = ({ groups, intergreensS = {} }: TimingRules) => {
  const crossings = groups.filter(({ movements }) => !movements).map(({ id }) => id);
  return Object.fromEntries(
    Object.entries(intergreensS).map(([from, row]) => [
      from,
      Object.fromEntries(Object.entries(row).filter(([to]) => crossings.includes(to))),
    ]),
  );
};

const createIntervalTiming = (source: SumoProgram) => {
  const { phases } = withCrossingMinimums(withCyclicCrossings(source));
  const program = flattenRings(orderPhases({ ...source, phases }));
  const toSumo = (timing: LightTiming) => applyTiming(program, timing);
  return { program, existing: timingOf(program), toSumo, toFixedTime: toSumo };
};

const findReasonToKeep = (
  light: Light,
  source: SumoProgram,
  { isMeter, crossingShortfall }: ConvertedLight,
): string | undefined => {
  if (crossingShortfall) return `it ${crossingShortfall}`;
  if (isMeter)
    return 'it stops traffic for a reason that the network does not show, as a ramp meter does';
  if (source.type === 'NEMA' && !readDualRing(source))
    return 'its parameters do not give each phase one place in the rings and barriers';
  if (source.switched) return `WAUT ${source.switched.waut} switches it during the scenario`;
  const { phases } = orderPhases(source);
  const stray = source.stated?.crossings?.find((one) =>
    one.phases.some((k) => !phases[k] || phases[k] !== source.phases[k]),
  );
  if (stray)
    return `the parameter of crossing ${stray.id} lists a phase that is missing or out of order`;
  const isServed = (link: number, by: SumoProgram['phases']) =>
    by.some(({ state }) => isGreen(state, link));
  const onDemand = source.phases.findIndex((phase) =>
    light.signals.some(({ link }) => isServed(link, [phase]) && !isServed(link, phases)),
  );
  if (onDemand >= 0)
    return `it serves some movements only on demand, in ${namePhase(onDemand, source.phases[onDemand]?.state)}; add that phase to the regular sequence`;
  if (phases.every(({ state }) => state === phases[0]?.state)) return 'its signals never change';
  const checked = selectSafePhases({ ...light, programs: light.programs.slice(-1) });
  if (checked.phases.length === 0) return 'it is invalid; greenwave import lists its faults';
  const conflict = checked.phases.find((phase) => hasConflict(light, phase));
  if (conflict)
    return `it shows conflicting greens in ${namePhase(conflict.number, conflict.phase.state)}; greenwave import lists them, and one of each pair needs g or r`;
  const mutual = source.phases.findIndex(({ state }) => hasMutualYield(light, state));
  if (mutual >= 0)
    return (
      `two of its permissive movements yield to each other in ${namePhase(mutual, source.phases[mutual]?.state)}, so SUMO would refuse a new program; ` +
      'rebuild the network with netconvert --tls.ignore-internal-junction-jam'
    );
  return undefined;
};

/** SUMO accepts such a phase in a network, but not in an additional file. */
const hasMutualYield = ({ signals, relation }: Light, state: string): boolean => {
  const minor = signals.map(({ link }) => link).filter((link) => /[gos]/.test(state[link] ?? ''));
  return minor.some((a) =>
    minor.some((b) => a < b && relation(a, b).mustYield && relation(b, a).mustYield),
  );
};

/** True if the import had to remove a green, or the protection of a turn across through traffic. */
const hasConflict = (light: Light, { phase: { state }, lit }: CheckedPhase): boolean => {
  const listLinks = (turn: string) =>
    light.signals
      .filter(
        ({ link, movements }) =>
          state[link] === 'G' && movements.every((one) => turnOf(light, one) === turn),
      )
      .map(({ link }) => link);
  return (
    light.signals.some(({ link }) => isGreen(state, link) && !lit.has(link)) ||
    listLinks('farSide').some((a) => listLinks('straight').some((b) => light.relation(a, b).isFoe))
  );
};
