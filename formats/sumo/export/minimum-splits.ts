/**
 * States Synchro's `MinSplit` as a minimum green where it exceeds the other times of its phase,
 * because it may then protect something that the file does not describe.
 */

import { changeOf } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import { buildSignalGroups, type PhasedGroup } from '../../synchro/import/signal-groups.ts';
import type { ActuatedController } from '../../synchro/utdf/actuation.ts';
import type { FittedLight } from '../match/fit-district.ts';
import { measureGreenS } from '../programs/crossing-minimums.ts';
import type { SumoProgram } from '../programs/signal-programs.ts';

/** A minimum never exceeds the existing green, so that the program still runs. */
export const withMinimumSplits = (
  program: SumoProgram,
  { heads }: FittedLight,
  controller: ActuatedController | undefined,
): SumoProgram => {
  if (!controller) return program;
  const groups = buildSignalGroups(controller).filter(({ movements }) => movements.length > 0);
  const needs = controller.phases.flatMap((phase) => {
    const greenS = roundToMs(phase.minSplitS - changeOf(phase));
    if (greenS <= Math.max(phase.minGreenS, phase.walkS + phase.flashingDontWalkS)) return [];
    return findOwnGroups(groups, phase.number).map(({ group }) => ({ id: group.id, greenS }));
  });
  if (needs.length === 0) return program;
  const minGreensS = [...(program.phases[0]?.state ?? '')].map((_, link) =>
    Math.max(
      program.stated?.minGreensS?.[link] ?? 0,
      ...needs
        .filter(({ id }) => id === heads.get(link)?.group)
        .map(({ greenS }) => Math.min(greenS, measureGreenS(program, link))),
    ),
  );
  return { ...program, stated: { ...program.stated, minGreensS } };
};

/** Overlaps and permitted turns count only if the phase has no signal group of its own. */
const findOwnGroups = (groups: readonly PhasedGroup[], phase: number): PhasedGroup[] => {
  const timed = groups.filter(({ protectedBy }) => protectedBy.includes(phase));
  const own = timed.filter(({ protectedBy }) => protectedBy.length === 1);
  const permitted = groups.filter(({ permittedBy }) => permittedBy.includes(phase));
  return [own, timed].find(({ length }) => length > 0) ?? permitted;
};
