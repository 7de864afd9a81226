/** What a person reviews before changing a plan, in the terminal and in the web UI. */
import type { PhaseSplit } from './phase-splits.ts';
import type { Plan } from './plan.ts';

/** A time in seconds, or a text. */
export type PlanValue = number | string;

/** One value that changes. It lacks `from` if it is added, and `to` if it is removed. */
export interface Difference {
  readonly plan?: string;
  readonly intersection?: string;
  /** Such as `cycle`, `offset`, `phase 4`, `stage ns`, `schedule mon 07:00` or `holidays`. */
  readonly field: string;
  readonly from?: PlanValue;
  readonly to?: PlanValue;
}

export const formatDifferenceValue = (value: PlanValue | undefined): string =>
  typeof value === 'number' ? `${value} s` : (value ?? '–');

export interface TimingEdit {
  readonly intersection: string;
  /** Absent for a running plan that is none of the named ones. A changed copy then runs by hand. */
  readonly plan?: string | undefined;
  /** That of the `EditableTiming` from which the edit began. */
  readonly basedOn: string;
  readonly offsetS?: number | undefined;
  readonly splits: readonly Pick<PhaseSplit, 'phase' | 'splitS'>[];
}

interface TimingValues {
  /** Both are null if the signal runs free. */
  readonly cycleS: number | null;
  readonly offsetS: number | null;
  readonly splits: readonly PhaseSplit[];
}

export interface EditableTiming extends TimingValues, Pick<TimingEdit, 'plan' | 'basedOn'> {
  readonly name: string;
  readonly isRunning: boolean;
}

export interface EditPreview {
  /** The whole plan before the edit, from which its green bands follow. */
  readonly agreed: Plan;
  /** That plan as it runs, if the leader has adjusted it. */
  readonly adjusted?: Plan;
  /** Absent if there is a `problem`. */
  readonly edited?: { readonly plan: Plan; readonly values: TimingValues | undefined };
  readonly differences: readonly Difference[];
  readonly problem?: string;
}
