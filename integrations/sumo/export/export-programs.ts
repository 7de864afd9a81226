/**
 * Converts the signal programs of a district to SUMO programs for a network of the same streets.
 * The timing is preserved exactly, and every green that must yield is exported as permissive (`g`).
 */
import type { Intersection, Timetable } from '../../../protocol/district/district.ts';
import type { Warning } from '../../../runtime/import/imported-district.ts';
import type { ActuatedController } from '../../synchro/actuation.ts';
import { stateOf } from '../signal-heads.ts';
import type { SumoPhase, SumoProgram } from '../signal-programs.ts';
import type { SumoNetwork } from '../sumo-network.ts';
import { type FittedLight, fitDistrict } from './fit-district.ts';
import { lampSpans } from './lamp-spans.ts';
import { nemaProgram } from './nema-program.ts';
import { withRightOfWay } from './right-of-way.ts';
import { timetableOfSteps } from './steps-timetable.ts';

export interface Exported {
  readonly programs: readonly SumoProgram[];
  readonly warnings: readonly Warning[];
}

/**
 * Id of the exported programs. SUMO rejects duplicate program ids, so it differs from the network's
 * ids and from the id in `baseline-programs.ts`.
 */
const PROGRAM = 'greenwave-export';

/**
 * Exports the first program of each intersection, which is the program that `fixed` control runs.
 * An intersection with an entry in `controllers` gets an actuated NEMA program instead, if SUMO
 * supports its controller.
 */
export const exportPrograms = (
  intersections: readonly Intersection[],
  network: SumoNetwork,
  controllers?: ReadonlyMap<string, ActuatedController>,
): Exported => {
  const { lights, warnings: misfits } = fitDistrict(intersections, network);
  const warnings = [...misfits];
  const programs = lights.flatMap((fitted): SumoProgram[] => {
    const { intersection, light } = fitted;
    if (controllers) {
      const controller = controllers.get(intersection.id);
      const made = controller
        ? nemaProgram(fitted, controller, network)
        : { reason: 'the UTDF file has no controller for this traffic light' };
      const isFitting = 'program' in made;
      const told = isFitting
        ? made.remarks
        : [`${made.reason}; a fixed-time program is exported instead`];
      warnings.push(...told.map((message) => ({ place: light.id, message })));
      if (isFitting) return [{ id: PROGRAM, ...made.program }];
    }
    const [program] = intersection.programs ?? [];
    if (!program) {
      warnings.push({
        place: intersection.id,
        message: 'has no signal program; SUMO keeps the program from the network',
      });
      return [];
    }
    const timetable = program.timetable ?? timetableOfSteps(intersection, program);
    const { phases, parted } = phasesOf(fitted, timetable);
    for (const link of parted) {
      const [{ from = '?', to = '?' } = {}] =
        light.signals.find((signal) => signal.link === link)?.movements ?? [];
      const message =
        `${from} → ${to} conflicts with another green and the network does not define which one yields; ` +
        'it is red during the conflict';
      warnings.push({ place: light.id, message });
    }
    const { offsetS } = program;
    return [{ light: light.id, id: PROGRAM, type: 'static', offsetS, phases }];
  });
  return { programs, warnings };
};

const phasesOf = ({ intersection, light, heads }: FittedLight, timetable: Timetable) => {
  const links = Math.max(...light.signals.map(({ link }) => link)) + 1;
  // A program's state string may contain unused link indices.
  const letters = Math.max(links, light.programs.at(-1)?.phases[0]?.state.length ?? 0);
  const row = Array.from({ length: letters }, (_, link) => heads.get(link));
  const phases: SumoPhase[] = [];
  const parted = new Set<number>();
  for (const { durationS, lamps } of lampSpans(intersection.groups, timetable)) {
    const shown = [...stateOf(row, lamps)].map((letter, link) =>
      heads.has(link) && !heads.get(link) ? 'g' : letter,
    );
    const judged = withRightOfWay(light, shown);
    for (const link of judged.parted) parted.add(link);
    const last = phases.at(-1);
    if (last?.state === judged.state) {
      const together = Math.round((last.durationS + durationS) * 1000) / 1000;
      phases[phases.length - 1] = { ...last, durationS: together };
    } else phases.push({ durationS, state: judged.state });
  }
  return { phases, parted };
};
