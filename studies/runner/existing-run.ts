/** Runs the existing program in a worker process, beside a single run under Greenwave's control. */
import { messageOf } from '../../protocol/error-message.ts';
import { compareRuns, type SingleComparison } from '../comparison/single-comparison.ts';
import {
  computeBaselineTimeoutS,
  type StudyFigures,
  type StudyRun,
} from '../comparison/study-run.ts';
import { WorkerPool } from './worker-pool.ts';

interface OwnRun<Outcome> {
  readonly outcome: Promise<Outcome>;
  readonly controlledLights: readonly string[];
  /** Without an end, the existing program may jam for ever, so the own run must first set a timeout. */
  readonly hasEnd: boolean;
}

type Comparison = SingleComparison & { readonly existing?: StudyFigures };

/** Rejects only if the own run does. A failure of the existing program is reported in the result. */
export const compareWithExisting = async <Outcome extends StudyFigures>(
  { file, options }: StudyRun,
  own: OwnRun<Outcome>,
): Promise<Comparison & { readonly outcome: Outcome }> => {
  const pool = new WorkerPool();
  const runExisting = async () => {
    const timeoutS = own.hasEnd ? undefined : computeBaselineTimeoutS(await own.outcome);
    const baseline = { control: 'filed', timedLights: own.controlledLights, timeoutS } as const;
    return (await pool.perform({ file, options: { ...options, ...baseline } })).figures;
  };
  const [outcome, existing] = await Promise.all([
    own.outcome,
    runExisting().catch(messageOf),
  ]).finally(() => pool.close());
  return typeof existing === 'string'
    ? { outcome, notCompared: `the existing program could not be run: ${existing}` }
    : { outcome, existing, ...compareRuns(existing, outcome) };
};
