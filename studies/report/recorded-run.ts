/** Performs a run of a study in a worker process, and records its time-space diagram on request. */
import { performRun, type StudyResult, type StudyRun } from '../comparison/study-run.ts';
import { buildTimeSpace, type TimeSpaceView } from '../diagrams/diagrams.ts';
import type { TimeSpaceDiagram } from '../diagrams/time-space-diagram.ts';

export interface RecordedRun extends StudyRun {
  readonly view?: TimeSpaceView | undefined;
}

export interface RecordedResult extends StudyResult {
  readonly timeSpace?: TimeSpaceDiagram | undefined;
}

/** Throws `OperatorError`. */
export const performRecordedRun = async (
  { view, ...run }: RecordedRun,
  stop?: AbortSignal,
): Promise<RecordedResult> => {
  let timeSpace: TimeSpaceDiagram | undefined;
  const result = await performRun(
    run,
    {
      span: view?.span,
      onRecording: (recording) => {
        timeSpace = view && buildTimeSpace(recording, view, view.span);
      },
    },
    stop,
  );
  return { ...result, timeSpace };
};
