/**
 * One run of a traffic study: a scenario with one configuration and one seed. Runs and their results
 * are plain data, so that they can be sent to and from a worker process.
 */

import type { ImportWarning } from '../../formats/import/import-result.ts';
import { asOperatorError } from '../../formats/sumo/operator-errors.ts';
import { readScenario } from '../../formats/sumo/scenario.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { DRIVE_DEFAULTS, type DriveOptions, toSumoTeleportS } from '../drive/drive-options.ts';
import { type DriveOutcome, type DriveSetup, drive } from '../drive/drive-run.ts';
import { prepareDrive, resolvePeriod } from '../drive/drive-setup.ts';
import { recordPrograms } from '../drive/program-recording.ts';
import type { DriveControl } from '../drive/request-options.ts';
import {
  type BaselineControl,
  type BaselineTiming,
  formatBaselinePrograms,
  isBaselineControl,
} from '../drive/simulator/baseline-programs.ts';
import type { RunFigures } from '../drive/summary/run-figures.ts';
import { createTimeoutError } from '../random-towns/baseline-run.ts';

export type AnyControl = DriveControl | BaselineControl;

/** The options of `driveScenario` without callbacks. A baseline ignores those that concern nodes. */
export interface StudyOptions
  extends Omit<
      DriveOptions,
      'control' | 'controller' | 'onControllerNotice' | 'onJournalLine' | 'onProgress'
    >,
    Pick<BaselineTiming, 'timedLights' | 'replacedLights'> {
  readonly control?: AnyControl | undefined;
  readonly controller?: string | undefined;
  /** The wall-clock time that a baseline without an end may take. Default: no limit. */
  readonly timeoutS?: number | undefined;
}

export interface StudyRun {
  readonly file: string;
  readonly options: StudyOptions;
}

/** A baseline has SUMO's figures, its risks and at most its longest red. It is not checked for safety. */
export type StudyFigures = RunFigures & Partial<Omit<DriveOutcome, 'recording'>>;

export interface StudyResult {
  readonly figures: StudyFigures;
  readonly importWarnings: readonly ImportWarning[];
}

/** Receives the recording of a run, with vehicle positions for `span`. */
interface Recorder {
  readonly span: DriveSetup['trajectorySpan'];
  readonly onRecording: (recording: DriveOutcome['recording']) => void;
}

/**
 * Discards the scenario's own output files, because runs may be concurrent. `stop` ends a baseline
 * early. Throws `OperatorError`.
 */
export const performRun = (
  { file, options }: StudyRun,
  recorder?: Recorder,
  stop?: AbortSignal,
): Promise<StudyResult> =>
  asOperatorError(async () => {
    const { control } = options;
    if (control !== undefined && isBaselineControl(control)) {
      const figures = await runBaseline({ file, options }, control, { recorder, stop });
      return { figures, importWarnings: [] };
    }
    const importWarnings: ImportWarning[] = [];
    const setup = await prepareDrive(file, { ...options, control }, (warnings) =>
      importWarnings.push(...warnings),
    );
    const { recording, ...figures } = await drive({
      ...setup,
      discardsOutputs: true,
      trajectorySpan: recorder?.span,
    });
    recorder?.onRecording(recording);
    // For an external controller, adaptive control is a fallback too.
    const fallbackPercent = Math.max(
      figures.fallbackPercent,
      figures.controller?.fallbackPercent ?? 0,
    );
    return { figures: { ...figures, fallbackPercent }, importWarnings };
  });

const runBaseline = async (
  run: StudyRun,
  control: BaselineControl,
  { recorder, stop }: { recorder: Recorder | undefined; stop: AbortSignal | undefined },
) => {
  const { file, options } = run;
  const { timeoutS } = options;
  const setup = await importIfPossible(run);
  const whole = setup?.scenario ?? (await readScenario(file, { reach: options.rootDirectory }));
  const { endS, measuredFromS } = resolvePeriod(whole, options);
  const scenario = { ...whole, ...(endS !== undefined && { endS }) };
  const baseline = { ...toBaselineOptions(control, options), measuredFromS, timeoutS };
  const timeout = endS === undefined && timeoutS ? AbortSignal.timeout(1000 * timeoutS) : undefined;
  const signal = AbortSignal.any([timeout, stop].filter((one) => one !== undefined));
  const { recording, figures } = await recordPrograms(
    scenario,
    { intersections: setup?.district.intersections ?? [], span: recorder?.span },
    { ...baseline, signal, programs: formatBaselinePrograms(scenario.roads, baseline) },
  ).catch((error) => {
    throw timeout?.aborted ? createTimeoutError(baseline) : error;
  });
  if (setup) recorder?.onRecording(recording);
  return figures;
};

/** A baseline must also run on a network that Greenwave cannot control. */
const importIfPossible = ({ file, options }: StudyRun): Promise<DriveSetup | undefined> =>
  prepareDrive(file, { ...options, control: undefined }, () => {}).catch((error) => {
    if (error instanceof OperatorError) return undefined;
    throw error;
  });

export const toBaselineOptions = (
  control: BaselineControl,
  { amberS, redClearanceS, ...options }: StudyOptions,
) => ({
  control,
  amberS,
  minGreenS: options.minGreenS,
  timedLights: options.timedLights,
  replacedLights: options.replacedLights,
  redClearanceS: typeof redClearanceS === 'number' ? redClearanceS : 0,
  seed: options.seed ?? DRIVE_DEFAULTS.seed,
  teleportS: toSumoTeleportS(options.teleportAfterS ?? DRIVE_DEFAULTS.teleportAfterS),
});

const TIMEOUT_S_MIN = 30;

/** A baseline is faster than Greenwave's run, unless a scenario without an end jams for ever. */
export const computeBaselineTimeoutS = ({ wallS = 0 }: StudyFigures): number =>
  Math.ceil(TIMEOUT_S_MIN + 3 * wallS);
