/** Turns a retiming into a before-and-after study for a report. */

import { basename } from 'node:path';
import { toImportWarning } from '../../formats/import/import-result.ts';
import type { SumoScenario } from '../../formats/sumo/scenario.ts';
import { checkDistrict } from '../../protocol/district/check-district.ts';
import { describeUnservedCounts, findUnservedCounts } from '../comparison/unserved-counts.ts';
import { selectReportView } from '../diagrams/report-view.ts';
import { groupByMessage, listCycles } from '../retime-sumo/list-text.ts';
import type { Retiming } from '../retime-sumo/retime.ts';
import { listSheetWarnings } from '../retime-sumo/timing-sheet.ts';
import { sortAlongStreet } from './intersection-section.ts';
import type { Study } from './study.ts';
import { describeScenario, describeSimulator, recordTimeSpace } from './study-inputs.ts';
import { renderTiming } from './timing-section.ts';

export interface StudyOptions {
  readonly seeds: readonly number[];
  readonly teleportS: number;
  /** Ends the runs that record the time-space diagrams. The study then has none. */
  readonly signal: AbortSignal;
}

/** The number of SUMO runs that the diagrams need. */
export const DIAGRAM_RUNS = 2;

/** The retiming must have runs of the existing programs. */
export const buildRetimingStudy = async (
  scenario: SumoScenario,
  retiming: Retiming,
  { seeds, teleportS, signal }: StudyOptions,
): Promise<Study> => {
  const { outcome, reason, lights, existingRuns, candidateRuns, searchRuns, searchSeeds } =
    retiming;
  const checked = checkDistrict(retiming.existingDistrict);
  const view = 'district' in checked ? selectReportView(checked.district, scenario) : undefined;
  const record = (programs?: string) =>
    recordTimeSpace(scenario, view, { seed: seeds[0] ?? 1, teleportS, programs, signal }).catch(
      (error) => {
        if (!signal.aborted) throw error;
        return undefined;
      },
    );
  const isNew = outcome === 'improved' || outcome === 'limits-met';
  const before = { name: 'Existing programs', runs: existingRuns, timeSpace: await record() };
  const after = isNew
    ? { name: 'Retimed', runs: candidateRuns, timeSpace: await record(retiming.programs) }
    : candidateRuns.length > 0
      ? { name: 'Best candidate (rejected)', runs: candidateRuns }
      : { ...before, name: 'Existing programs (kept)' };
  const kept = lights.flatMap(({ light: { id, keptBecause } }) =>
    keptBecause ? [{ location: id, message: `the program is kept, because ${keptBecause}` }] : [],
  );
  const existingCycles = listCycles(lights.map(({ light }) => light.existing));
  const cycles = listCycles(lights.map(({ timing }) => timing));
  const shortfalls = describeUnservedCounts(findUnservedCounts(existingRuns));
  return {
    name: scenario.street?.name ?? basename(scenario.file, '.sumocfg'),
    lengthUnit: scenario.street?.lengthUnit,
    seeds,
    conditions: [
      ...describeScenario(scenario, { teleportS, sumo: await describeSimulator() }),
      [
        'Safety times',
        'Those that the scenario states are kept; the remarks above name those that it does not state',
      ],
      ['Cycles', `${existingCycles} s before; ${cycles} s after`],
      ['Search', `${searchRuns} runs on the seeds ${searchSeeds.join(', ')}`],
    ],
    notes: [
      ...(isNew ? [] : [`The existing programs are kept: ${reason}.`]),
      ...(outcome === 'limits-met' ? [`The limits force this timing, although ${reason}.`] : []),
      // The finding already names the unserved counts.
      ...retiming.warnings.filter((one) => !shortfalls.includes(one)),
      ...groupByMessage([...kept, ...lights.flatMap(listSheetWarnings).map(toImportWarning)]),
      ...(signal.aborted ? ['The time budget ended before all diagrams were recorded.'] : []),
    ],
    sections: renderTiming(sortAlongStreet(lights, (one) => one.after.id, before)),
    before,
    after: [after],
  };
};
