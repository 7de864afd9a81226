/** The `--timing-warnings` option of the commands that run or write a district file. */
import { Option } from 'commander';

const WARNING_DETAILS = ['summary', 'all', 'none'] as const;
export type WarningDetail = (typeof WARNING_DETAILS)[number];

export interface TimingWarningOptions {
  readonly timingWarnings?: WarningDetail;
}

export const timingWarningsOption = (): Option =>
  new Option('--timing-warnings <detail>', 'warnings about doubtful signal timing to print')
    .choices(WARNING_DETAILS)
    .default('summary');

/** Arguments for a child process whose parent has already printed the warnings. */
export const NO_TIMING_WARNINGS = ['--timing-warnings', 'none'] as const;
