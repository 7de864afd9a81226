/** Performs a run of a study in a worker process, and records its time-space diagram on request. */
import {
  formatBaselinePrograms,
  isBaselineControl,
} from '../../integrations/sumo/baseline-programs.ts';
import { asOperatorError } from '../../integrations/sumo/operator-errors.ts';
import { readScenario } from '../../integrations/sumo/scenario.ts';
import {
  performRun,
  type StudyResult,
  type StudyRun,
  toBaselineOptions,
} from '../comparison/study-run.ts';
import { buildTimeSpace, type TimeSpaceView } from '../diagrams/diagrams.ts';
import type { TimeSpaceDiagram } from '../diagrams/time-space-diagram.ts';
import { recordTimeSpace } from './study-inputs.ts';

export interface RecordedRun extends StudyRun {
  readonly view?: TimeSpaceView | undefined;
}

export interface RecordedResult extends StudyResult {
  readonly timeSpace?: TimeSpaceDiagram | undefined;
}

/** Throws `OperatorError`. */
export const performRecordedRun = async ({
  view,
  ...run
}: RecordedRun): Promise<RecordedResult> => {
  if (!view) return performRun(run);
  let timeSpace: TimeSpaceDiagram | undefined;
  const result = await performRun(run, {
    span: view.span,
    onRecording: (recording) => {
      timeSpace = buildTimeSpace(recording, view, view.span);
    },
  });
  return { ...result, timeSpace: timeSpace ?? (await recordBaseline(run, view)) };
};

/** A baseline runs without a TraCI connection, so its beginning is simulated again with one. */
const recordBaseline = ({ file, options }: StudyRun, view: TimeSpaceView) =>
  asOperatorError(async () => {
    const { control = '' } = options;
    if (!isBaselineControl(control)) return undefined;
    const scenario = await readScenario(file, { reach: options.rootDirectory });
    const baseline = toBaselineOptions(control, options);
    const programs = formatBaselinePrograms(scenario.roads, baseline);
    return recordTimeSpace(scenario, view, { ...baseline, programs });
  });
