/**
 * Monitors one controller, and steers it on request. All I/O is passed in, so the same code runs in
 * virtual time. The configuration is read again every minute, because an engineer may change it at
 * any time. A lost controller may come back as another one, so it is not steered before that reading.
 */
import type { Clock } from '../../actors/bus/clock.ts';
import { createGapMarker, type GapMarker } from '../../formats/event-log/log-gaps.ts';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { AlarmKind } from '../../protocol/district/alarm-table.ts';
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { ControllerError } from './controller/configuration.ts';
import { type Connection, connect, isSameController } from './controller/connection.ts';
import {
  createPhaseMap,
  findGreenStage,
  findMismatches,
  formatDetectorName,
  toLamps,
} from './controller/phase-map.ts';
import { PollRate } from './controller/poll-rate.ts';
import { startPolling } from './controller/poller.ts';
import { RequestWindow } from './controller/request-window.ts';
import type { Failure, Session } from './controller/session.ts';
import type { Status } from './controller/status.ts';
import { type ControllerActivity, createActivityReporter } from './monitoring/status-activity.ts';
import { StatusEvents } from './monitoring/status-events.ts';
import type { DistrictInputs } from './steering/steering.ts';
import { type SteeringOptions, startSteering } from './steering/steering-loop.ts';

/** A controller is lost after this time without a status, and this number of failed polls. */
const LOST_MS = 3_000;
const LOST_POLLS = 3;
const CONFIGURATION_INTERVAL_MS = 60_000;
const RECONNECT_INTERVAL_MS = 2_000;
/** A routine reading pauses after each request for this multiple of its duration, for the polls. */
const READING_PAUSE_FACTOR = 2;

export interface Listener {
  /** Receives log events, which are timed on the supervisor's clock. */
  readonly onEvents: (events: readonly CabinetEvent[]) => void;
  /** Called when the lamps change. They are empty while the controller is lost. */
  readonly onLamps: (lamps: Lamps) => void;
  readonly onStage: (stage: string) => void;
  /** Raises an alarm, or clears it if there is no reason. May repeat itself. */
  readonly onAlarm: (alarm: AlarmKind, about: string, reason: string | undefined) => void;
  /** `rate` is the number of polls a second, once it has been measured. */
  readonly onStatus: (status: Status, rate: number | undefined) => void;
  /** Called when detectors or calls change, and at least once a second. */
  readonly onActivity?: (activity: ControllerActivity) => void;
  readonly onPoll: (durationMs: number, failure: Failure | undefined) => void;
}

export interface SupervisorOptions {
  readonly session: Pick<Session, 'get' | 'set'>;
  readonly intersection: NumberedIntersection;
  readonly clock: Clock;
  readonly listener: Listener;
  /** Without this, nothing is ever written. */
  readonly steering?: SteeringOptions;
  /** A connection that the caller has already made. */
  readonly connection?: Connection | undefined;
}

export interface Supervisor {
  readonly update: (inputs: Partial<DistrictInputs>) => void;
  /** Stops. Resolves with false if the controller did not confirm that it has control again. */
  readonly stop: () => Promise<boolean>;
}

/** What outlasts a change of the configuration. */
interface Continuity {
  readonly gaps: GapMarker;
  readonly isVerified: () => boolean;
  readonly onLost: () => void;
}

export const startSupervisor = (options: SupervisorOptions): Supervisor => {
  const { session, intersection, clock, listener, steering } = options;
  let inputs: Partial<DistrictInputs> = {};
  let running: (Supervisor & { readonly connection: Connection }) | undefined;
  let timer: unknown;
  let isStopped = false;
  let isReading = false;
  let isVerified = true;
  let losses = 0;

  const schedule = () => {
    clock.clearTimeout(timer);
    const delayMs = running && isVerified ? CONFIGURATION_INTERVAL_MS : RECONNECT_INTERVAL_MS;
    if (!isStopped && !isReading) timer = clock.setTimeout(() => void refresh(), delayMs);
  };
  const continuity: Continuity = {
    gaps: createGapMarker('signals'),
    isVerified: () => isVerified,
    onLost: () => {
      isVerified = false;
      losses += 1;
      schedule();
    },
  };
  const adopt = async (connection: Connection) => {
    if (running && isSameController(running.connection, connection)) return;
    if (running) await running.stop();
    if (isStopped) return;
    running = { ...supervise(options, connection, continuity), connection };
    running.update(inputs);
  };
  const reconnect = () => {
    const lossesBefore = losses;
    const get: Session['get'] = async (oids) => {
      // Half of a configuration may be that of a controller that has since been replaced.
      if (isStopped || losses > lossesBefore) return { error: 'refused', message: 'interrupted' };
      const sentMs = clock.now();
      const response = await session.get(oids);
      const pauseMs = running && isVerified ? READING_PAUSE_FACTOR * (clock.now() - sentMs) : 0;
      if (pauseMs > 0) await new Promise<void>((resolve) => clock.setTimeout(resolve, pauseMs));
      return response;
    };
    const window = new RequestWindow({ get }, clock, running && { sizeMax: 1 });
    return connect(window, { hasControls: steering !== undefined });
  };
  const refresh = async (known?: Connection) => {
    const lossesBefore = losses;
    isReading = true;
    try {
      await adopt(known ?? (await reconnect()));
      isVerified = losses === lossesBefore;
    } catch (error) {
      if (!(error instanceof ControllerError)) throw error;
      if (!running && !isStopped)
        listener.onAlarm('controllerLost', intersection.id, error.message);
    }
    isReading = false;
    schedule();
  };

  void refresh(options.connection);
  return {
    update: (changed) => {
      inputs = { ...inputs, ...changed };
      running?.update(changed);
    },
    stop: async () => {
      isStopped = true;
      clock.clearTimeout(timer);
      return (await running?.stop()) ?? true;
    },
  };
};

const listFailedSensors = (status: Status | undefined): string[] =>
  status
    ? [
        ...status.failedDetectors.map(formatDetectorName),
        ...status.failedButtons.map((number) => `button${number}`),
      ]
    : [];

/** Supervises a controller for as long as its configuration stays the same. */
const supervise = (
  options: SupervisorOptions,
  connection: Connection,
  { gaps, isVerified, onLost }: Continuity,
): Supervisor => {
  const { intersection, clock, listener, steering } = options;
  const { configuration } = connection;
  const map = createPhaseMap(intersection, configuration);
  const events = new StatusEvents(configuration, gaps);
  const rate = new PollRate();
  const readLink = () => ({ rate: rate.perSecond, isVerified: isVerified() });
  const reportActivity = listener.onActivity && createActivityReporter(map, listener.onActivity);
  const [mismatch] = findMismatches(map);
  if (mismatch !== undefined) {
    const reason = `the district file does not match the controller: ${mismatch}`;
    steering?.onMode('suspended', { cause: 'mismatch', reason });
  }
  const loop =
    steering && mismatch === undefined
      ? startSteering({ ...options, configuration, map, readLink }, steering)
      : undefined;
  let previous: Status | undefined;
  let shown = { lamps: '', stage: '' };
  let receivedMs = clock.now();
  let lastFailure = 'no response';
  let failedPolls = 0;
  let isLost: boolean | undefined;

  const setLost = (value: boolean) => {
    if (value === isLost) return;
    isLost = value;
    listener.onAlarm('controllerLost', intersection.id, value ? lastFailure : undefined);
    if (!value) return;
    shown = { lamps: '', stage: '' };
    listener.onLamps({});
    listener.onEvents(events.interrupt());
    onLost();
  };
  const reportDetectors = (status: Status | undefined) => {
    const [before, now] = [listFailedSensors(previous), listFailedSensors(status)];
    for (const sensor of [...now, ...before]) {
      if (now.includes(sensor) === before.includes(sensor)) continue;
      const reason = now.includes(sensor) ? 'the controller reports a detector alarm' : undefined;
      listener.onAlarm('sensorFailed', sensor, reason);
    }
  };
  const onStatus = (status: Status) => {
    receivedMs = clock.now();
    failedPolls = 0;
    rate.record(receivedMs);
    setLost(false);
    const lamps = toLamps(map, status);
    const now = {
      lamps: Object.values(lamps).join(),
      stage: findGreenStage(map, status.greens)?.id ?? '',
    };
    if (now.lamps !== shown.lamps) listener.onLamps(lamps);
    loop?.onStatus(status);
    if (now.stage !== shown.stage && now.stage !== '') listener.onStage(now.stage);
    const logged = events.update(status);
    listener.onEvents(logged);
    reportActivity?.(status, logged);
    listener.onStatus(status, rate.perSecond);
    reportDetectors(status);
    [shown, previous] = [now, status];
  };
  const stopPolling = startPolling({
    ...connection,
    session: options.session,
    clock,
    onStatus,
    onPoll: (durationMs, failure) => {
      const remedy = failure?.error === 'timeout' ? '; check the link, or raise --timeout' : '';
      failedPolls += Number(failure !== undefined);
      if (failure) lastFailure = failure.message + remedy;
      listener.onPoll(durationMs, failure);
    },
    onTick: () => {
      if (failedPolls >= LOST_POLLS && clock.now() - receivedMs > LOST_MS) setLost(true);
      loop?.onTick();
    },
  });
  return {
    update: (inputs) => loop?.update(inputs),
    stop: async () => {
      stopPolling();
      listener.onEvents(events.interrupt());
      reportDetectors(undefined);
      return (await loop?.stop()) ?? true;
    },
  };
};
