/** Compares a controller in one mode, and explains the kinds of deviation that are understood. */
import type { DistrictFile } from '../../protocol/district/district.ts';
import {
  compareTiming,
  type Deviation,
  listPedestrianPhases,
  type Mode,
  TOLERANCE_S,
} from './timing-comparison.ts';
import type { FiledController } from './utdf-reader.ts';

export interface Verdict {
  readonly id: string;
  readonly deviations: readonly Deviation[];
  /** The deviations beyond the tolerance. The controller is an exception if there are any. */
  readonly excessive: readonly Deviation[];
  /** The reason for an exception, if it is known. */
  readonly reason: string | undefined;
}

const isExcessive = ({ errorS }: Deviation): boolean => !(errorS <= TOLERANCE_S);

export const judgeController = (
  district: DistrictFile,
  filed: FiledController,
  mode: Mode,
): Verdict => {
  const deviations = compareTiming(district, filed, { mode });
  const excessive = deviations.filter(isExcessive);
  const reason = excessive.length > 0 && mode !== 'fixed' ? explain(district, filed) : undefined;
  return { id: filed.id, deviations, excessive, reason };
};

const explain = (district: DistrictFile, filed: FiledController): string | undefined => {
  if (filed.phases.every(({ slackS }) => slackS <= 0)) {
    return 'every split equals its minimum, which leaves no time for the timer margin';
  }
  if (listPedestrianPhases(filed).length === 0) return undefined;
  const options = { mode: 'coordinated, constant queues', callsPedestrianPhases: true } as const;
  const matches = !compareTiming(district, filed, options).some(isExcessive);
  const outcome = matches ? 'matches with a call' : 'differs with a call too';
  return `a pedestrian-only phase is skipped without a call (${outcome})`;
};
