/** Connects the steering statechart to the polls of a controller and to the write gate. */
import { createActor } from 'xstate';
import type { Clock } from '../../../actors/bus/clock.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { DEFAULT_MAX_WAIT_S } from '../../../protocol/district/signal-rules.ts';
import { messageOf } from '../../../protocol/error-message.ts';
import type { Configuration } from '../controller/configuration.ts';
import type { PhaseMap } from '../controller/phase-map.ts';
import type { Session } from '../controller/session.ts';
import type { Status } from '../controller/status.ts';
import { createDetectorFilter } from './detector-filter.ts';
import { listOverriddenSettings } from './overridden-settings.ts';
import {
  type DetectorLengths,
  listLoops,
  listUnusedLengths,
  SensorFrames,
} from './sensor-frames.ts';
import { type DistrictInputs, findMode, type SteeringMode, steeringMachine } from './steering.ts';
import { type LinkState, STATUS_AGE_MS_MAX, type Suspension } from './suspension.ts';
import { WriteGate } from './write-gate.ts';

/** The number of times that a release is sent when Greenwave stops. */
const RELEASE_ATTEMPTS = 4;

export type ControlMode = SteeringMode | 'monitoring' | 'suspended';

export interface SteeringOptions {
  readonly holdMaxS: number;
  readonly advanceDistanceM: number;
  readonly detectorLengths?: DetectorLengths | undefined;
  /** Receives the detector readings of each second, for the traffic estimate. */
  readonly onFrame: (frame: SensorFrame) => void;
  readonly onMode: (mode: ControlMode, suspension: Suspension | null) => void;
  /** Called for each setting that steering overrides or cannot use, whenever the configuration is new. */
  readonly onWarning: (message: string) => void;
  /** Replaces the statechart, for example with one that has another planner. */
  readonly machine?: typeof steeringMachine;
}

export interface SteeringLoop {
  readonly onStatus: (status: Status) => void;
  readonly onTick: () => void;
  readonly update: (inputs: Partial<DistrictInputs>) => void;
  /** Releases everything. Resolves with false if the controller did not confirm the release. */
  readonly stop: () => Promise<boolean>;
}

interface Controller {
  readonly session: Pick<Session, 'set'>;
  readonly configuration: Configuration;
  readonly intersection: NumberedIntersection;
  readonly map: PhaseMap;
  readonly clock: Clock;
  readonly readLink: () => LinkState;
}

export const startSteering = (controller: Controller, options: SteeringOptions): SteeringLoop => {
  const { intersection, map, clock } = controller;
  const limits = {
    holdMsMax: options.holdMaxS * 1000,
    waitMsMax: (intersection.maxWaitS ?? DEFAULT_MAX_WAIT_S) * 1000,
  };
  const gate = new WriteGate({ ...controller, limits });
  const loops = listLoops(intersection, map, options.advanceDistanceM);
  const advanceGroups = loops.flatMap(({ place, groups }) => (place === 'advance' ? groups : []));
  const frames = new SensorFrames(loops, options.detectorLengths);
  const listActing = createDetectorFilter(map.detectors);
  // The estimate needs every count of an advance detector, and an unassigned one has no settings.
  const isUnfiltered = (number: number) =>
    loops.some(({ detector, place }) => detector === number && place === 'advance') ||
    !map.detectors.some((one) => one.number === number);
  for (const warning of listOverriddenSettings(map, loops)) options.onWarning(warning);
  for (const warning of listUnusedLengths(loops, options.detectorLengths))
    options.onWarning(warning);
  const actor = createActor(options.machine ?? steeringMachine, {
    input: { intersection, map, advanceGroups, limits },
  });
  const startedMs = clock.now();
  let reported = '';
  actor.on('steering.request', ({ command }) => gate.request(command));
  actor.on('steering.release', () => void gate.release());
  actor.subscribe({
    next: ({ value, context }) => {
      const mode = value === 'steering' ? (findMode(context) ?? 'monitoring') : value;
      const text = `${mode} ${context.suspension?.cause}`;
      if (text !== reported) options.onMode(mode, context.suspension);
      reported = text;
    },
    error: (error) => {
      void gate.release();
      const reason = `the planner failed: ${messageOf(error)}`;
      options.onMode('suspended', { cause: 'guard', reason });
    },
  });
  actor.start();
  const send: typeof actor.send = (event) => {
    if (actor.getSnapshot().status === 'active') actor.send(event);
  };
  const supervise = (): boolean => {
    const suspension = gate.supervise();
    if (suspension) send({ type: 'controller.unavailable', suspension, at: clock.now() });
    return suspension === undefined;
  };
  return {
    onStatus: (polled) => {
      gate.observe(polled);
      const status = { ...polled, detectors: listActing(polled) };
      const detectors = [
        ...status.detectors.filter((number) => !isUnfiltered(number)),
        ...polled.detectors.filter(isUnfiltered),
      ];
      const frame = frames.update({ ...polled, detectors });
      if (frame) options.onFrame(frame);
      send({ type: 'controller.reported', status });
      if (supervise()) send({ type: 'controller.available', status });
    },
    onTick: () => {
      // Until the first status is due, there is nothing to release and nothing to report.
      if (!gate.isReleased || clock.now() - startedMs > STATUS_AGE_MS_MAX) supervise();
    },
    update: (inputs) => send({ type: 'district.changed', inputs }),
    stop: async () => {
      actor.stop();
      for (let k = 0; k < RELEASE_ATTEMPTS && !gate.isReleased; k += 1) await gate.release();
      return gate.isReleased;
    },
  };
};
