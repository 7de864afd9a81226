/**
 * Converts the signal programs of a district to SUMO programs for a network of the same streets.
 * The timing is preserved exactly, and every green that must yield is exported as permissive (`g`).
 */
import type { CycleGreens, Intersection } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Warning } from '../../import/imported-district.ts';
import type { ActuatedController } from '../../synchro/utdf/actuation.ts';
import { type FittedLight, fitDistrict } from '../match/fit-district.ts';
import { resolveFittedState } from '../match/right-of-way.ts';
import type { SumoNetwork } from '../network/sumo-network.ts';
import type { SumoPhase, SumoProgram } from '../programs/signal-programs.ts';
import { toStateString } from '../signal-heads.ts';
import { computeLampSpans } from './lamp-spans.ts';
import { withMinimumSplits } from './minimum-splits.ts';
import { buildNemaProgram } from './nema-program.ts';
import { recordCycleGreens } from './recorded-greens.ts';
import { listSafetyTimes, type PhaseSpan } from './safety-times.ts';

export interface ExportedPrograms {
  readonly programs: readonly SumoProgram[];
  readonly warnings: readonly Warning[];
}

/**
 * Id of the exported programs. SUMO rejects duplicate program ids, so it differs from the network's
 * ids and from the id in `baseline-programs.ts`.
 */
const PROGRAM_ID = 'greenwave-export';

/** The code of the warning that a pretimed controller gets no NEMA program. */
export const PRETIMED_CODE = 'pretimed';

/**
 * Exports the first signal program of each intersection, which is the one used under fixed-time
 * control. If `controllers` has an entry for the intersection and SUMO supports that controller, an
 * actuated NEMA program is exported instead. `minimums` supplies the minimum splits of either kind.
 */
export const exportPrograms = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
  controllers?: ReadonlyMap<string, ActuatedController>,
  minimums = controllers,
): ExportedPrograms => {
  const { lights, warnings: mismatches } = fitDistrict(intersections, network);
  const warnings = [...mismatches];
  const programs = lights.flatMap((fitted): SumoProgram[] => {
    const { intersection, light } = fitted;
    const complete = (program: Omit<SumoProgram, 'id'>) =>
      withMinimumSplits({ id: PROGRAM_ID, ...program }, fitted, minimums?.get(intersection.id));
    if (controllers) {
      const controller = controllers.get(intersection.id);
      const result = controller
        ? buildNemaProgram(fitted, controller, network)
        : { reason: 'the UTDF file has no controller for this traffic light' };
      const isSupported = 'program' in result;
      const messages = isSupported
        ? result.remarks
        : [`${result.reason}; a fixed-time program is exported instead`];
      const code = controller?.control === 'fixed' && { code: PRETIMED_CODE };
      warnings.push(...messages.map((message) => ({ place: light.id, message, ...code })));
      if (isSupported) return [complete(result.program)];
    }
    const [program] = intersection.programs ?? [];
    if (!program) {
      warnings.push({
        place: intersection.id,
        message: 'has no signal program; SUMO keeps the program from the network',
      });
      return [];
    }
    const recorded = program.timetable ? undefined : recordCycleGreens(intersection, program);
    const timetable = program.timetable ?? recorded?.timetable;
    if (!timetable || recorded?.isLengthened) {
      const remedy = timetable
        ? `its cycle is lengthened to ${timetable.cycleS} s`
        : 'SUMO keeps the program from the network';
      const message = `program ${program.id} has splits that are too short for the minimum greens and intergreens; ${remedy}`;
      warnings.push({ place: intersection.id, message });
    }
    if (!timetable) return [];
    const { phases, spans, parted } = buildPhases(fitted, timetable);
    for (const link of parted) {
      const [{ from = '?', to = '?' } = {}] =
        light.signals.find((signal) => signal.link === link)?.movements ?? [];
      const message =
        `${from} → ${to} conflicts with another green and the network does not define which one yields; ` +
        'it is red during the conflict';
      warnings.push({ place: light.id, message });
    }
    const { offsetS } = program;
    const stated = listSafetyTimes(fitted, phases, spans);
    return [complete({ light: light.id, type: 'static', offsetS, phases, stated })];
  });
  return { programs, warnings };
};

/** Gives each intersection without a program the splits of the first plan that covers it. */
export const withPlanPrograms = ({
  intersections,
  plans,
  numbered,
}: Pick<District, 'intersections' | 'plans' | 'numbered'>): Intersection[] =>
  // The numbers say with which vehicle phase a crossing runs.
  (numbered?.intersections ?? intersections).map((intersection) => {
    if (intersection.programs?.length) return intersection;
    const programs = plans.flatMap(({ id, intersections: parts }) =>
      parts
        .filter((part) => part.id === intersection.id)
        .map(({ offsetS, splits }) => {
          const steps = splits.map((split) => ({ ...split, greenS: split.splitS }));
          return { id, offsetS, steps };
        }),
    );
    return { ...intersection, programs };
  });

const buildPhases = (fitted: FittedLight, timetable: CycleGreens) => {
  const { intersection, light, heads } = fitted;
  const links = Math.max(...light.signals.map(({ link }) => link)) + 1;
  // A program's state string may contain unused link indices.
  const stateLength = Math.max(links, light.programs.at(-1)?.phases[0]?.state.length ?? 0);
  const headsByLink = Array.from({ length: stateLength }, (_, link) => heads.get(link));
  const phases: SumoPhase[] = [];
  const spans: PhaseSpan[] = [];
  const parted = new Set<number>();
  for (const { durationS, lamps } of computeLampSpans(intersection.groups, timetable)) {
    const resolved = resolveFittedState(fitted, toStateString(headsByLink, lamps));
    for (const link of resolved.parted) parted.add(link);
    const last = phases.at(-1);
    if (last?.state === resolved.state) {
      const totalS = Math.round((last.durationS + durationS) * 1000) / 1000;
      phases[phases.length - 1] = { ...last, durationS: totalS };
    } else phases.push({ durationS, state: resolved.state });
    spans.push({ durationS, lamps, phase: phases.length - 1 });
  }
  return { phases, spans, parted };
};
