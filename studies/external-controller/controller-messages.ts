/** Builds the messages to an external controller from a district and its simulated nodes. */
import type { Context as PhasesContext } from '../../machines/signals/signal-control/phases.ts';
import type { TrafficEstimate } from '../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import {
  CROSSING_SENSOR_PREFIX,
  type SensorFrame,
} from '../../protocol/cabinet/sensor-readings.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { DEFAULT_MAX_WAIT_S } from '../../protocol/district/signal-rules.ts';
import type { SimulatedNode } from '../../simulation/district/simulated-node.ts';
import {
  CONTROLLER_PROTOCOL_VERSION,
  type ControllerLayout,
  type ControllerQueue,
  type IntersectionState,
} from './controller-protocol.ts';

/** Speed below which a vehicle counts as stopped. */
const STOPPED_MPS = 0.5;

/** Describes the intersections that accept stage requests: the adaptive ones with a single node. */
export const buildLayout = (district: District, seed: number): ControllerLayout => {
  const intersections = district.intersections
    .filter(({ node, control = 'adaptive' }) => node !== undefined && control === 'adaptive')
    .map(({ id, groups, lanes = [], stages, adaptiveStages = [], maxWaitS }) => ({
      id,
      groups,
      lanes,
      stages: [...stages, ...adaptiveStages].map((stage) => ({
        ...stage,
        permissive: stage.permissive ?? [],
      })),
      maxWaitS: maxWaitS ?? DEFAULT_MAX_WAIT_S,
    }));
  const ids = new Set(intersections.map(({ id }) => id));
  const links = district.links.filter(({ from, to }) => ids.has(from) && ids.has(to));
  return { type: 'layout', version: CONTROLLER_PROTOCOL_VERSION, seed, intersections, links };
};

/** Describes an intersection just before its node receives `frame`. */
export const buildIntersectionState = (
  { stages }: ControllerLayout['intersections'][number],
  node: SimulatedNode | undefined,
  frame: SensorFrame | undefined,
): IntersectionState => {
  const phases = node?.standing === 'running' ? node.getSnapshot('phases') : undefined;
  const { current, next, shown, expected } = (phases?.context ?? {}) as Partial<PhasesContext>;
  const latest = next ?? current;
  // A program or a preemption can run a stage that the controller does not know.
  const green = stages.some(({ id }) => id === latest?.stage.id) ? latest : undefined;
  const greenMs = node && green ? Math.max(0, node.clock.now() - green.fromMs) : 0;
  return {
    stage: green?.stage.id ?? null,
    greenS: Math.round(greenMs / 100) / 10,
    lamps: shown ?? {},
    queues: countQueues(frame?.sensing === 'vehicles' ? listRead(frame) : listEstimated(expected)),
    readings: frame?.readings ?? [],
    people: frame?.people ?? [],
  };
};

interface QueuedVehicle {
  readonly lane: string;
  readonly group: string;
  readonly isStopped: boolean;
}

const listRead = ({ readings }: SensorFrame): QueuedVehicle[] =>
  readings.flatMap((reading) =>
    reading.kind === 'vehicle' && reading.place === 'approach'
      ? { lane: reading.lane, group: reading.group, isStopped: reading.speedMps < STOPPED_MPS }
      : [],
  );

/** Loops and cameras do not report single vehicles, so the node's last estimate is used. */
const listEstimated = (expected: TrafficEstimate | null | undefined): QueuedVehicle[] =>
  (expected?.lanes ?? [])
    .filter(({ lane }) => !lane.startsWith(CROSSING_SENSOR_PREFIX))
    .flatMap(({ lane, vehicles }) =>
      vehicles.map(({ groups: [group = ''], waitedS }) => ({
        lane,
        group,
        isStopped: waitedS > 0,
      })),
    );

const countQueues = (vehicles: readonly QueuedVehicle[]): ControllerQueue[] => {
  const queues = new Map<string, ControllerQueue>();
  for (const { lane, group, isStopped } of vehicles) {
    const key = `${group} ${lane}`;
    const { vehicles: count = 0, stopped = 0 } = queues.get(key) ?? {};
    queues.set(key, { lane, group, vehicles: count + 1, stopped: stopped + Number(isStopped) });
  }
  return [...queues.values()];
};
