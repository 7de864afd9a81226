/**
 * Builds the district file of a retiming. Its signal groups and timing rules are those of the
 * existing programs, and only its programs are new, so validating it checks the new timing against
 * the old rules. It also has a plan with the same cycles, splits and offsets, for `coordinated`
 * control.
 */

import { defaultDistrictName, validateImport } from '../../formats/import/import-result.ts';
import { importNetwork } from '../../formats/sumo/import/import-network.ts';
import { addOnCallCrossings } from '../../formats/sumo/import/on-call-crossings.ts';
import { modToMs } from '../../formats/sumo/import/program-greens.ts';
import {
  withCyclicCrossings,
  withRecalledCrossings,
} from '../../formats/sumo/programs/uncalled-crossings.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { roundToMs, sumOf } from '../../protocol/arithmetic.ts';
import { assert } from '../../protocol/assert.ts';
import { checkPlan } from '../../protocol/district/check-intersection.ts';
import {
  CITY_INTERSECTIONS_MAX,
  type DistrictFile,
  type Intersection,
} from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { listFixedTimeLights } from '../drive/simulator/baseline-programs.ts';
import type { ExistingLight } from './existing-lights.ts';
import { isRetimed, RETIMED_ID } from './retimed-programs.ts';
import type { LightTiming, Timing } from './timing.ts';

/**
 * True if detectors time the greens of the resulting program, without a fixed cycle: an actuated
 * program that is kept, or a free-running dual-ring controller.
 */
const staysActuated = (light: ExistingLight, timing: LightTiming | undefined): boolean =>
  light.rules.control !== 'fixed' &&
  (light.rings !== undefined || !isRetimed(light, timing)) &&
  listFixedTimeLights({ programs: [light.program] }).length === 0;

/**
 * Imports the district of the existing programs, whose intersections are in the order of the
 * lights. The stages of a dual-ring controller depend on its splits, which `timing` may replace.
 * The result may run on fixed times, so its greens cover the crossings on call that they can.
 */
export const importExistingDistrict = (
  { file, roads }: Pick<SumoScenario, 'file' | 'roads'>,
  lights: readonly ExistingLight[] = [],
  timing: Timing = [],
): DistrictFile => {
  const replacements = new Map(
    lights.map((light, k) => {
      const one = timing[k] ?? light.existing;
      const program = staysActuated(light, one) ? light.toSumo(one) : light.toFixedTime(one);
      return [light.rings?.program, program];
    }),
  );
  const programs = roads.programs.map((program) =>
    withCyclicCrossings(replacements.get(program) ?? program),
  );
  const imported = importNetwork(
    { ...roads, programs },
    {
      name: defaultDistrictName(file),
      isNumbered: true,
      keepsExistingTimes: true,
      lightsMax: CITY_INTERSECTIONS_MAX,
    },
  );
  return validateImport(file, imported).district;
};

/** Throws an `OperatorError` if the timing breaks a rule, so that it is never written. */
export const buildRetimedDistrict = (
  existing: DistrictFile,
  lights: readonly ExistingLight[],
  timing: Timing,
): DistrictFile => {
  const timed = existing.intersections.map((intersection, k): Intersection => {
    const [light, one] = [lights[k], timing[k]];
    assert(light !== undefined, 'every imported intersection has a traffic light');
    const control = staysActuated(light, one) ? 'actuated' : 'fixed';
    if (!isRetimed(light, one)) return { ...intersection, control };
    const isWithinLimits = one.durationsS.every((durationS, phase) =>
      light.adjustable.includes(phase)
        ? durationS >= (light.minimumsS[phase] ?? 0)
        : durationS === light.existing.durationsS[phase],
    );
    const converted = isWithinLimits
      ? light.convert(one)
      : { problem: 'it changes a fixed phase or goes below a minimum' };
    if ('problem' in converted) {
      throw new OperatorError(
        `the timing for ${light.id} breaks a signal timing rule, so nothing was written: ${converted.problem}`,
      );
    }
    // The import of a free-running controller already has its new maximum greens.
    if (control === 'actuated') return { ...intersection, control };
    return {
      ...intersection,
      ...(!light.rings && { intergreensS: light.rules.intergreensS ?? {} }),
      control,
      programs: [{ ...converted.program, id: RETIMED_ID }],
    };
  });
  // A call holds the green for a crossing that is longer than it.
  const intersections = timed.map((intersection, k): Intersection => {
    const source = lights[k]?.source;
    const { description } = addOnCallCrossings(
      intersection,
      source && withRecalledCrossings(source),
    );
    return { ...intersection, ...description };
  });
  const plan = buildPlan(intersections.filter((_, k) => lights[k]?.rules.control !== 'fixed'));
  const district = { ...existing, intersections, ...(plan && { plans: [plan] }) };
  return validateImport('the retimed programs', { district, warnings: [] }).district;
};

/** The cycle lengths that the schema of a plan allows. */
const PLAN_CYCLE_S = { min: 5, max: 600 };

/**
 * A plan has stages instead of green intervals, and serves each stage once. An intersection whose
 * program it cannot express is omitted.
 */
const buildPlan = (intersections: readonly Intersection[]): Plan | undefined => {
  const entries = intersections.flatMap(
    (intersection): (IntersectionPlan & { cycleS: number })[] => {
      const { id, programs: [program] = [] } = intersection;
      const splits = (program?.steps ?? []).map(({ stage, splitS = 0 }) => ({ stage, splitS }));
      const cycleS = roundToMs(sumOf(splits.map(({ splitS }) => splitS)));
      if (!program || cycleS < PLAN_CYCLE_S.min || cycleS > PLAN_CYCLE_S.max) return [];
      const entry = { id, cycleS, offsetS: modToMs(program.offsetS, cycleS), splits };
      const problems = checkPlan({ id: RETIMED_ID, cycleS, intersections: [entry] }, [
        intersection,
      ]);
      return problems.length === 0 ? [entry] : [];
    },
  );
  const countUsers = ({ cycleS }: { cycleS: number }) =>
    entries.filter((entry) => entry.cycleS === cycleS).length;
  const [common] = entries.toSorted((a, b) => countUsers(b) - countUsers(a) || b.cycleS - a.cycleS);
  if (!common) return undefined;
  return {
    id: RETIMED_ID,
    cycleS: common.cycleS,
    intersections: entries.map(({ cycleS, ...entry }) =>
      cycleS === common.cycleS ? entry : { ...entry, cycleS },
    ),
  };
};
