/**
 * Lists the traffic lights of a scenario with their filed programs, the signal timing rules that
 * the import derives from them, and the limits within which each may be retimed.
 */

import { convertLight, indexLanes } from '../../integrations/sumo/import/convert-light.ts';
import { extractLights, type Light, turnOf } from '../../integrations/sumo/import/lights.ts';
import { type CheckedPhase, selectSafePhases } from '../../integrations/sumo/import/phases.ts';
import { flattenRings } from '../../integrations/sumo/nema.ts';
import { orderPhases, type SumoProgram } from '../../integrations/sumo/signal-programs.ts';
import type { SumoNetwork } from '../../integrations/sumo/sumo-network.ts';
import type { Intersection, Program } from '../../protocol/district/district.ts';
import { checkTimetable } from '../../protocol/district/timetable.ts';
import { findPhaseLimits, isGreen } from './phase-limits.ts';
import { applyTiming, type LightTiming, type PhaseLimits, timingOf } from './timing.ts';

export interface FiledLight extends PhaseLimits {
  readonly id: string;
  /** The program that SUMO runs, with its phases in execution order. */
  readonly program: SumoProgram;
  readonly filed: LightTiming;
  /** The signal groups and timing rules of the filed program. */
  readonly rules: Omit<Intersection, 'id' | 'node' | 'nodes'>;
  /** The import's warnings about the filed program, such as a yellow trap. */
  readonly faults: readonly string[];
  /** Why the program must stay as it is. Undefined if it may be retimed. */
  readonly keptBecause: string | undefined;
  /** Converts a timing to a program for a district, and checks it against the filed rules. */
  convert(timing: LightTiming): { readonly program: Program } | { readonly problem: string };
}

/** Returns the lights that Greenwave can import, in the order of the imported intersections. */
export const listFiledLights = (network: SumoNetwork, minGreenS?: number): FiledLight[] => {
  const roads = { edges: network.edges, lanes: indexLanes(network) };
  const describe = (light: Light) => convertLight(light, roads, { asFiled: true });
  return extractLights(network).lights.map((light) => {
    const source = network.programs.findLast((one) => one.light === light.id) as SumoProgram;
    const program = flattenRings(orderPhases(source));
    const { description: rules, warnings } = describe(light);
    const filed = timingOf(program);
    const convert: FiledLight['convert'] = (timing) => {
      const programs = [applyTiming(program, timing)];
      const [converted] = describe({ ...light, programs }).description.programs ?? [];
      if (!converted?.timetable)
        return { problem: 'its greens are too short for its safety times' };
      const [problem] = checkTimetable(rules, converted.timetable);
      return problem ? { problem: problem.message } : { program: converted };
    };
    const base = {
      id: light.id,
      program,
      filed,
      rules,
      convert,
      faults: warnings.map(({ message }) => message),
    };
    const keep = (keptBecause: string) => ({
      ...base,
      keptBecause,
      adjustable: [],
      minimumsS: filed.durationsS,
    });
    const reason = findReasonToKeep(light, source, rules);
    if (reason !== undefined) return keep(reason);
    const converted = convert(filed);
    if ('problem' in converted) return keep(`it breaks a timing rule: ${converted.problem}`);
    const limits = findPhaseLimits({
      phases: program.phases,
      groups: rules.groups,
      minGreenS,
      keepsRules: (durationsS) => 'program' in convert({ durationsS, offsetS: 0 }),
    });
    if (limits.adjustable.length === 0) return keep('it has no green whose length may change');
    return { ...base, ...limits, keptBecause: undefined };
  });
};

const findReasonToKeep = (
  light: Light,
  source: SumoProgram,
  rules: FiledLight['rules'],
): string | undefined => {
  if (rules.control === 'fixed')
    return 'it stops traffic for a reason that the network does not show, as a ramp meter does';
  if (source.type === 'NEMA') return 'it is a dual-ring (NEMA) controller';
  if (source.switched) return `WAUT ${source.switched.waut} switches it during the scenario`;
  const { phases } = orderPhases(source);
  const isServed = (link: number, by: SumoProgram['phases']) =>
    by.some(({ state }) => isGreen(state, link));
  if (light.signals.some(({ link }) => isServed(link, source.phases) && !isServed(link, phases)))
    return 'it serves some movements only on demand';
  if (phases.every(({ state }) => state === phases[0]?.state)) return 'its signals never change';
  const checked = selectSafePhases({ ...light, programs: light.programs.slice(-1) });
  if (checked.phases.length === 0 || checked.phases.some((phase) => hasConflict(light, phase)))
    return 'it is invalid or shows conflicting greens; greenwave import lists them';
  if (phases.some(({ state }) => hasMutualYield(light, state)))
    return (
      'two of its permissive movements yield to each other, so SUMO would refuse a new program; ' +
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
