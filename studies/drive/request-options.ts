/** The options of a SUMO run for external controllers, priority, preemption and weighing people. */
import {
  CONTROLS,
  type Control,
  WEIGHINGS,
  type Weighing,
} from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { assertInRange, assertOneOf } from '../../runtime/option-checks.ts';
import type { CreateController } from '../external-controller/controller-protocol.ts';
import { createMaxPressure } from '../external-controller/max-pressure.ts';
import type { RequestSetup } from './request-types.ts';

/** The control modes of a district file, and the baseline that only simulations have. */
export const DRIVE_CONTROLS = [...CONTROLS, 'max-pressure'] as const;
export type DriveControl = (typeof DRIVE_CONTROLS)[number];

export const CONTROLLER_TIMEOUT_S = { default: 2, min: 0.01, max: 86_400 };

export interface RequestOptions {
  /**
   * Your own controller, which takes the place of the adaptive planner: a shell command that
   * exchanges JSON lines, or a function. See `docs/study/own-controller.md`.
   */
  readonly controller?: string | CreateController | undefined;
  /** The wall-clock time that a controller command may take for one answer. Default: 2. */
  readonly controllerTimeoutS?: number | undefined;
  /**
   * Whether an external controller or max-pressure gets the limits of adaptive control. Default: as
   * `limitsRequests` in the district, normally false.
   */
  readonly limitRequests?: boolean | undefined;
  /** Called with a message when the controller fails or is in control again. */
  readonly onControllerNotice?: ((message: string) => void) | undefined;
  /** Whether buses and trams call transit priority. Default: false. */
  readonly usePriority?: boolean | undefined;
  /** Whether emergency vehicles call preemption. Default: false. */
  readonly usePreemption?: boolean | undefined;
  /** Whose delay adaptive control minimises. Default: as in the district, normally `'vehicles'`. */
  readonly weigh?: Weighing | undefined;
  /** Whether all intersections give pedestrians priority. Default: as in the district. */
  readonly usePedestrianPriority?: boolean | undefined;
  /**
   * Whether adaptive control favours the plan's `coordinated` groups. The run is refused if there
   * are none. Default: as in the district.
   */
  readonly useMainStreetPriority?: boolean | undefined;
}

type Options = RequestOptions & { readonly control?: DriveControl | undefined };

/** Throws `OperatorError` for the first invalid option. */
export const validateRequestOptions = ({
  control = 'adaptive',
  controller,
  controllerTimeoutS,
  weigh,
}: Options): void => {
  assertInRange('controllerTimeoutS', controllerTimeoutS, CONTROLLER_TIMEOUT_S);
  if (weigh !== undefined) assertOneOf('weigh', weigh, WEIGHINGS);
  if (controller === undefined) return;
  if (typeof controller !== 'function' && (typeof controller !== 'string' || !controller.trim())) {
    throw new OperatorError('--controller needs a command, such as "python3 controller.py"');
  }
  if (control !== 'adaptive') {
    throw new OperatorError(
      `--controller takes the place of adaptive control; omit --control ${control}`,
    );
  }
};

/** Sets the control mode that the nodes run. They follow stage requests only if it is adaptive. */
export const withNodeControl = <O extends Options>({
  control,
  ...rest
}: O): Omit<O, 'control'> & { readonly control: Control | undefined } => ({
  ...rest,
  control: control === 'max-pressure' || rest.controller !== undefined ? 'adaptive' : control,
});

/** Applies `weigh`, pedestrian priority and `limitRequests` to every intersection. */
export const withRequestFields = (
  district: District,
  { weigh, usePedestrianPriority, limitRequests }: RequestOptions,
): District => {
  if (weigh === undefined && !usePedestrianPriority && limitRequests === undefined) return district;
  const fields = {
    ...(weigh && { weigh }),
    ...(usePedestrianPriority && { pedestrianPriority: true }),
    ...(limitRequests !== undefined && { limitsRequests: limitRequests }),
  };
  return {
    ...district,
    intersections: district.intersections.map((one) => ({ ...one, ...fields })),
  };
};

export const toRequestSetup = (options: Options): RequestSetup => {
  const { usePriority: priority = false, usePreemption: preemption = false } = options;
  const source = options.control === 'max-pressure' ? createMaxPressure : options.controller;
  const timeoutS = options.controllerTimeoutS ?? CONTROLLER_TIMEOUT_S.default;
  return {
    ...(source && { controller: { source, timeoutS, onNotice: options.onControllerNotice } }),
    ...((priority || preemption) && { calls: { priority, preemption } }),
  };
};
