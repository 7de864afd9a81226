/**
 * `greenwave drive --seeds`: repeats a run with several seeds, and compares it with the existing
 * program and, where that has fixed times, with SUMO's actuated control.
 */

import { createPrinter } from '../../runtime/io/process-io.ts';
import { compareWithBaseline, computeMeans } from '../comparison/means.ts';
import { roundNumbers } from '../comparison/rounded-figures.ts';
import type { StudyOptions } from '../comparison/study-run.ts';
import { describePlans } from '../drive/plan-history.ts';
import { describeVerdict } from '../report/verdict.ts';
import { type ReportedStudy, runReportedStudy } from './reported-study.ts';
import { formatRiskTable } from './risk-table.ts';
import { formatSecondChange, formatStudyTables } from './study-table.ts';

export interface DriveStudy extends Omit<ReportedStudy, 'files' | 'configurationsOf'> {
  readonly file: string;
  readonly options: StudyOptions;
  readonly settings: { readonly control: string; readonly sense: string };
}

/** Returns true if no run had a safety violation. */
export const runDriveStudy = async ({
  file,
  options,
  settings,
  ...study
}: DriveStudy): Promise<boolean> => {
  const control = options.controller === undefined ? settings.control : 'controller';
  const { rows, actuated } = await runReportedStudy({
    ...study,
    files: [file],
    addsActuatedBaseline: true,
    configurationsOf: () => [
      { control: 'filed', options: { ...options, control: 'filed' } },
      { control, sense: settings.sense, options, settings },
    ],
  });
  const means = computeMeans(rows);
  const [existing, own] = [rows.slice(0, study.seeds.length), rows.slice(-study.seeds.length)];
  const sumoActuated = compareWithBaseline(actuated, own);
  const { plan } = own[0] ?? {};
  const verdict = means.at(-1)?.notCompared
    ? undefined
    : describeVerdict({ before: { runs: existing }, after: { runs: own } });
  const summary = {
    settings: { ...settings, seed: undefined, seeds: study.seeds },
    verdict,
    means: means.map(roundNumbers),
    sumoActuated,
    plan,
  };
  const text = [
    ...(verdict ? [...verdict, ''] : []),
    ...(plan ? [`plan: ${describePlans(plan)}`] : []),
    formatStudyTables(computeMeans([...rows, ...actuated]), rows),
    ...(sumoActuated ? formatSecondChange(control, sumoActuated) : []),
    ...formatRiskTable(means.at(-1) ?? {}),
  ];
  createPrinter()(study.json ? JSON.stringify(summary) : text.join('\n'));
  return rows.every(({ unsafe = 0 }) => unsafe === 0);
};
