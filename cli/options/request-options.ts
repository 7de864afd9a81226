/** The options of `greenwave drive` for external controllers, priority and weighing people. */
import { Option } from 'commander';
import { WEIGHINGS, type Weighing } from '../../protocol/district/district.ts';
import { CONTROLLER_TIMEOUT_S } from '../../studies/drive/request-options.ts';
import { mainStreetPriorityOption } from './district-options.ts';
import { durationInRange } from './durations.ts';

export interface RequestArguments {
  readonly controller?: string;
  readonly controllerTimeout?: number;
  readonly limitRequests?: true;
  readonly priority?: true;
  readonly preemption?: true;
  readonly weigh?: Weighing;
  readonly pedestrianPriority?: true;
  readonly mainStreetPriority?: true;
}

const parseTimeout = durationInRange(CONTROLLER_TIMEOUT_S.min, CONTROLLER_TIMEOUT_S.max, 's');

export const controllerOptions = (): Option[] => [
  new Option(
    '--controller <command>',
    'shell command of your own controller, which reads the traffic and names stages as JSON lines',
  ),
  new Option(
    '--controller-timeout <seconds>',
    `wall-clock time that the controller may take for one answer (default: ${CONTROLLER_TIMEOUT_S.default})`,
  ).argParser(parseTimeout),
  new Option(
    '--limit-requests',
    'give your own controller or max-pressure the limits of adaptive control: stage order, dilemma zones, and only those maximum greens that an import has not assumed',
  ),
];

export const priorityOptions = (): Option[] => [
  new Option('--priority', 'let buses and trams call transit priority'),
  new Option('--preemption', 'let emergency vehicles call preemption'),
  new Option(
    '--weigh <unit>',
    'whose delay adaptive control minimises; occupants are known only with --detection vehicles (default: vehicles)',
  ).choices(WEIGHINGS),
  new Option(
    '--pedestrian-priority',
    'serve pedestrians sooner and rest in walk, at a cost to vehicles',
  ),
  mainStreetPriorityOption(),
];

export const toRequestOptions = (options: RequestArguments) => ({
  controller: options.controller,
  controllerTimeoutS: options.controllerTimeout,
  limitRequests: options.limitRequests,
  usePriority: options.priority,
  usePreemption: options.preemption,
  weigh: options.weigh,
  usePedestrianPriority: options.pedestrianPriority,
  useMainStreetPriority: options.mainStreetPriority,
});

/** Returns the settings that were given, in the form that is printed with the results. */
export const summariseRequestSettings = ({
  controller,
  limitRequests,
  priority,
  preemption,
  weigh,
  pedestrianPriority,
  mainStreetPriority,
}: RequestArguments) => ({
  ...(controller !== undefined && { controllerCommand: controller }),
  ...(limitRequests && { limitRequests }),
  ...(priority && { priority }),
  ...(preemption && { preemption }),
  ...(weigh !== undefined && { weigh }),
  ...(pedestrianPriority && { pedestrianPriority }),
  ...(mainStreetPriority && { mainStreetPriority }),
});
