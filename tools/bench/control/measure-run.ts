/**
 * The process of one run of `tables.ts`. It reads the run as a JSON argument, and prints its figures.
 * A process of its own can load another build of Greenwave.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DRIVE_DEFAULTS } from '../../../integrations/sumo/drive/drive-options.ts';
import { prepareDrive } from '../../../integrations/sumo/drive/drive-setup.ts';
import { recordPrograms } from '../../../integrations/sumo/drive/program-recording.ts';
import type { Recording } from '../../../integrations/sumo/drive/recording.ts';
import { readScenario } from '../../../integrations/sumo/scenario.ts';
import { performRun, type StudyRun } from '../../../studies/comparison/study-run.ts';
import { runPlain } from '../../../studies/retime/plain-run.ts';
import { countInDilemmaZone } from './dilemma-zone.ts';
import { measureRelaxedCollisions } from './relaxed-collisions.ts';
import type { Variant } from './table-list.ts';
import type { MeasuredRun } from './table-text.ts';

export interface RunRequest extends StudyRun, Pick<Variant, 'counts'> {
  /** A built checkout to run instead of this one. */
  readonly checkout?: string;
  /** A JSON file with the `programs` that SUMO is to run alone. */
  readonly retiming?: string;
}

const { checkout, retiming, counts, ...run }: RunRequest = JSON.parse(process.argv[2] ?? '');
const { file, options } = run;
const driveOptions = { ...options, control: undefined };

const measureWithDilemmas = async (): Promise<MeasuredRun> => {
  const setup = await prepareDrive(file, driveOptions, () => {});
  const span = { fromMs: 0, toMs: ((setup.endS ?? 0) - setup.scenario.beginS) * 1000 };
  let recording: Recording | undefined;
  const { figures } = await performRun(run, {
    span,
    onRecording: (recorded) => {
      recording = recorded;
    },
  });
  const { intersections } = setup.district;
  // The existing program runs without a TraCI connection, so it is simulated again with one.
  recording ??= await recordPrograms(setup.scenario, { intersections, span }, setup);
  return { ...figures, dilemmas: countInDilemmaZone(recording, intersections) };
};

const measureRetimed = async (stored: string): Promise<MeasuredRun> => {
  const { programs } = JSON.parse(await readFile(stored, 'utf8'));
  const { seed = DRIVE_DEFAULTS.seed, endS, warmUpS } = options;
  const scenario = { ...(await readScenario(file)), ...(endS !== undefined && { endS }) };
  return runPlain(scenario, {
    seed,
    programs,
    teleportS: DRIVE_DEFAULTS.teleportAfterS,
    byIntersection: true,
    measuredFromS: warmUpS && scenario.beginS + warmUpS,
  });
};

const measure = async (): Promise<MeasuredRun> => {
  if (counts === 'dilemmas') return measureWithDilemmas();
  if (counts === 'relaxed collisions') return measureRelaxedCollisions(file, driveOptions);
  if (retiming) return measureRetimed(retiming);
  const perform: typeof performRun = checkout
    ? (await import(pathToFileURL(join(checkout, 'dist/studies/comparison/study-run.js')).href))
        .performRun
    : performRun;
  return (await perform(run)).figures;
};

console.log(JSON.stringify(await measure()));
