/** The part of `greenwave retime` that starts from a Synchro file. */

import { basename, join } from 'node:path';
import {
  defaultDistrictName,
  isCity,
  withImportErrors,
} from '../../formats/import/import-result.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { formatMinute } from '../../formats/synchro/counts/peak-hour.ts';
import {
  readSynchroInput,
  type SynchroInputOptions,
  withStudyErrors,
} from '../../formats/synchro/synchro-input.ts';
import { SynchroError } from '../../formats/synchro/utdf/tables.ts';
import { encodeLike } from '../../formats/synchro/utdf/utdf-encoding.ts';
import { writeVolumes } from '../../formats/synchro/volume-writer.ts';
import type { DistrictFile } from '../../protocol/district/district.ts';
import {
  relativeSchemaPath,
  toDistrictOutput,
} from '../../runtime/district/files/district-writer.ts';
import { identifyFile } from '../../runtime/files/file-identity.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  assertNotMisdirected,
  assertReplaceable,
  type ForceOption,
  isReplaceable,
  type OutputFile,
  writeOutputFiles,
} from '../../runtime/files/output-file.ts';
import {
  assertWritableFile,
  makeWritableFolder,
  withWriteErrors,
} from '../../runtime/files/system-errors.ts';
import { planPage } from '../../studies/report/page.ts';
import type { CycleRange } from '../../studies/retime-sumo/timing.ts';
import { buildAnalysisSheet } from '../../studies/retime-synchro/output/analysis-sheet.ts';
import { renderUtdfReport } from '../../studies/retime-synchro/output/report.ts';
import { buildControllerSheet } from '../../studies/retime-synchro/output/sheets.ts';
import { summariseUtdfRetiming } from '../../studies/retime-synchro/output/summary.ts';
import { type RetimingOptions, retimeUtdf } from '../../studies/retime-synchro/retime-utdf.ts';
import {
  type Timings,
  type VerificationOptions,
  verifyInSumo,
} from '../../studies/scenario/verification.ts';
import {
  describeVerification,
  findsClearLoss,
  findsLoss,
} from '../../studies/scenario/verification-text.ts';
import { withProgress } from '../output/progress.ts';
import { startProgressBar } from '../output/progress-bar.ts';
import { printOutput } from '../output/result.ts';
import { formatUtdfRetiming } from '../output/retime-utdf-text.ts';
import { formatSheet } from '../output/row-text.ts';

export interface UtdfRetimeOptions extends ForceOption, SynchroInputOptions {
  readonly output?: string;
  readonly analyseOnly?: true;
  readonly writeCounts?: true;
  readonly cycle?: CycleRange;
  readonly minGreen?: number;
  readonly fitCrossings?: true;
  readonly breakCoordination?: true;
  readonly leadLag?: true;
  readonly progression?: string;
  readonly direction?: string;
  readonly leastDelay?: true;
  readonly report?: string;
  readonly title?: string;
  readonly author?: string;
  readonly verify?: true;
  readonly nema?: true;
  readonly fixedTime?: true;
  readonly seeds: readonly number[];
  readonly jobs: number;
  readonly json?: true;
}

export const runUtdfRetiming = async (
  file: string,
  options: UtdfRetimeOptions,
  signal?: AbortSignal,
): Promise<void> => {
  const progression = readProgression(options);
  if (options.writeCounts && !options.counts)
    throw new OperatorError('--write-counts needs a volume file; add --counts FILE');
  if (options.verify) findSumo('sumo', process.env);
  const name = defaultDistrictName(file);
  const input = await withProgress(`reading ${file}`, (onProgress) =>
    readSynchroInput(file, options, onProgress),
  );
  const files = prepareFiles(file, options);
  const { cycle: cycles, minGreen: minGreenS, fitCrossings, breakCoordination, leadLag } = options;
  const limits = { cycles, minGreenS, fitCrossings, breakCoordination, leadLag };
  const { analyseOnly, writeCounts } = options;
  const prepareResult = async ({ isRejected }: { isRejected: boolean }) => {
    const retiming = await withStudyErrors(file, input, () =>
      withProgress('analysing', async (onProgress) =>
        retimeUtdf(input, { ...limits, name, progression, analyseOnly, isRejected, onProgress }),
      ),
    );
    const utdf = writeCounts ? writeVolumes(retiming.text, input.tables) : retiming.text;
    const summary = summariseUtdfRetiming(retiming);
    const outputs: OutputFile[] = [
      { path: files.utdf, contents: await encodeLike(file, utdf) },
      toRetimedDistrict(files.district, retiming.district),
      { path: files.analysis, contents: formatSheet(buildAnalysisSheet(summary)) },
    ];
    const buildSheet = (objection?: string): OutputFile => ({
      path: files.sheet,
      contents: formatSheet(buildControllerSheet(summary, objection)),
    });
    return { retiming, summary, outputs, buildSheet };
  };
  const proposed = await prepareResult({ isRejected: false });
  const isForced = proposed.summary.signals.some(({ forcedBy }) => forcedBy.length > 0);
  // A timing that a requirement forces is written even if it adds delay.
  const fallback =
    options.verify && !isForced ? await prepareResult({ isRejected: true }) : proposed;
  // The verification takes minutes, so it starts only if one of its two results can be written. The
  // sheet of the fallback is not known yet, because it may quote the verification.
  if (options.verify && !isReplaceable(fallback.outputs, options))
    assertReplaceable([...proposed.outputs, proposed.buildSheet()], options);
  const timings = { before: input.tables, after: proposed.retiming.tables, ids: input.ids };
  const verification = options.verify && (await verify(file, timings, { ...options, signal }));
  const { retiming, summary, outputs, buildSheet } =
    verification && findsLoss(verification) ? fallback : proposed;
  const findings = verification ? describeVerification(verification, { isForced }) : [];
  const objection = verification && findsClearLoss(verification) ? findings[0] : undefined;
  const fileVolumes = options.writeCounts ? 'counts' : 'input';
  const title =
    options.title ??
    `${options.analyseOnly ? 'Analysis' : 'Retiming'} of ${options.street?.join(', ') ?? basename(file)}`;
  const report = renderUtdfReport(retiming, {
    title,
    author: options.author,
    findings,
    verification,
    fileVolumes,
    command: listArguments(file, options),
  });
  writeOutputFiles(
    [...outputs, buildSheet(objection), { ...planPage(files.report), contents: report }],
    options,
  );
  const text = options.json
    ? JSON.stringify({ ...summary, verification, files, fileVolumes }, roundNumber)
    : [
        formatUtdfRetiming(summary, Object.values(files), verification, fileVolumes),
        ...findings,
      ].join('\n');
  printOutput(text);
  if (objection) process.exitCode = 1;
};

/** A city is too large for the schema of a district. */
export const toRetimedDistrict = (path: string, district: DistrictFile): OutputFile =>
  toDistrictOutput(
    path,
    isCity(district) ? district : { $schema: relativeSchemaPath(path), ...district },
  );

const readProgression = (options: UtdfRetimeOptions): RetimingOptions['progression'] => {
  const { progression: street, direction, leastDelay } = options;
  if (street !== undefined) return { street, direction };
  if (direction !== undefined)
    throw new OperatorError('--direction needs a street; name one with --progression');
  return leastDelay && 'least-delay';
};

const verify = (file: string, timings: Timings, options: VerificationOptions) => {
  let runs = 0;
  const stopProgress = startProgressBar(() => ({
    fraction: runs / (2 * options.seeds.length),
    text: 'verifying in SUMO',
  }));
  return withImportErrors(file, [SynchroError], () =>
    verifyInSumo(timings, { ...options, onRunEnd: () => runs++ }),
  ).finally(stopProgress);
};

export const roundNumber = (_key: string, value: unknown): unknown =>
  typeof value === 'number' ? Math.round(value * 1000) / 1000 : value;

/** Checks the output files before the search. None may replace an input or another output. */
const prepareFiles = (file: string, { output, report, counts = [] }: UtdfRetimeOptions) => {
  const folder = output ?? `${defaultDistrictName(file)}-retimed`;
  const files = {
    sheet: join(folder, 'controller-sheet.csv'),
    analysis: join(folder, 'analysis.csv'),
    utdf: join(folder, 'UTDF.csv'),
    district: join(folder, 'district.json'),
    report: report ?? join(folder, 'report.html'),
  };
  makeWritableFolder(folder);
  const taken = new Set([file, ...counts].map(identifyFile));
  for (const path of Object.values(files)) {
    withWriteErrors(path, () => assertWritableFile(path));
    if (taken.has(identifyFile(path))) {
      throw new OperatorError(
        `${path} would replace a file of this study; choose another path with ${path === report ? '--report' : '-o'}`,
      );
    }
    taken.add(identifyFile(path));
  }
  assertNotMisdirected(planPage(files.report));
  return files;
};

const listArguments = (file: string, options: UtdfRetimeOptions): string[] => {
  const { street = [], signals, counts = [], period, plan, cycle, minGreen } = options;
  const values = {
    signals: signals?.join(','),
    days: options.days?.join(','),
    period: period && [period.fromMinute, period.untilMinute].map(formatMinute).join('..'),
    plan,
    cycle: cycle && `${cycle.minS}..${cycle.maxS}`,
    'min-green': minGreen,
    progression: options.progression,
    direction: options.direction,
    title: options.title,
    author: options.author,
    seeds: options.verify && `${options.seeds[0]}..${options.seeds.at(-1)}`,
  };
  const switches = {
    'analyse-only': options.analyseOnly,
    'write-counts': options.writeCounts,
    'fit-crossings': options.fitCrossings,
    'break-coordination': options.breakCoordination,
    'lead-lag': options.leadLag,
    'least-delay': options.leastDelay,
    verify: options.verify,
    'fixed-time': options.fixedTime,
  };
  const flags = [
    ...street.map((name) => ['street', name]),
    ...counts.map((path) => ['counts', path]),
    ...Object.entries(values),
  ];
  return [
    'retime',
    file,
    ...flags.flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}`, `${value}`])),
    ...Object.entries(switches).flatMap(([flag, isSet]) => (isSet ? `--${flag}` : [])),
  ];
};
