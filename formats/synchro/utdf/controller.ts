/** A controller of a UTDF file with its timing. `controller-reader.ts` reads it. */
import type { Movement } from './movements.ts';
import type { Phase } from './phases.ts';

/** The control mode for each value of `Control Type`. The value 1 means semi-actuated. */
export const CONTROL_TYPES = ['fixed', 'actuated', 'actuated', 'coordinated'] as const;

export interface Controller {
  readonly id: string;
  readonly nodes: readonly string[];
  /** Undefined if the file has no `Control Type`. */
  readonly control: (typeof CONTROL_TYPES)[number] | undefined;
  readonly cycleS: number;
  readonly offsetS: number;
  /** The phases to which the offset is referenced, which are the coordinated phases. */
  readonly referencePhases: readonly number[];
  readonly phases: readonly Phase[];
  readonly movements: readonly Movement[];
}

export type Timing = Pick<Controller, 'cycleS' | 'offsetS' | 'phases'>;

/** True if detectors time a controller's greens, whether it runs free or is coordinated. */
export const isActuated = ({ control }: Pick<Controller, 'control'>): boolean =>
  control === 'actuated' || control === 'coordinated';
