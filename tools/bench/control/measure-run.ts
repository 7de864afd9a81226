/**
 * The process of one run of `tables.ts`. It reads the run as a JSON argument, and prints its figures.
 * A process of its own has its own processor time, and can load another build of Greenwave.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { prepareDrive } from '../../../integrations/sumo/drive/drive-setup.ts';
import { recordPrograms } from '../../../integrations/sumo/drive/program-recording.ts';
import type { Recording } from '../../../integrations/sumo/drive/recording.ts';
import { performRun, type StudyRun } from '../../../studies/comparison/study-run.ts';
import { countInDilemmaZone } from './dilemma-zone.ts';
import type { MeasuredRun } from './table-text.ts';

export interface RunRequest extends StudyRun {
  /** A built checkout to run instead of this one. */
  readonly checkout?: string | undefined;
  readonly countsDilemmas: boolean;
}

const { checkout, countsDilemmas, ...run }: RunRequest = JSON.parse(process.argv[2] ?? '');
const { file, options } = run;

const perform: typeof performRun = checkout
  ? (await import(pathToFileURL(join(checkout, 'dist/studies/comparison/study-run.js')).href))
      .performRun
  : performRun;

const setup = countsDilemmas
  ? await prepareDrive(file, { ...options, control: undefined }, () => {})
  : undefined;
const span = setup && { fromMs: 0, toMs: ((setup.endS ?? 0) - setup.scenario.beginS) * 1000 };
let recording: Recording | undefined;
const start = process.cpuUsage();
const { figures } = await perform(run, {
  span,
  onRecording: (recorded) => {
    recording = recorded;
  },
});
const { user, system } = process.cpuUsage(start);

const countDilemmas = async () => {
  if (!setup || !span) return undefined;
  const { intersections } = setup.district;
  // The existing program runs without a TraCI connection, so it is simulated again with one.
  recording ??= await recordPrograms(setup.scenario, { intersections, span }, setup);
  return countInDilemmaZone(recording, intersections);
};

const measured: MeasuredRun = {
  ...figures,
  intersections: [],
  dilemmas: await countDilemmas(),
  processorS: (user + system) / 1e6,
};
console.log(JSON.stringify(measured));
