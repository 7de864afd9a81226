/**
 * Runs a district's NATS gateway. The gateway observes the district, publishes its status and logs,
 * relays operator commands, and exchanges arrival forecasts and corridor plans with neighbouring
 * districts.
 */

import { randomUUID } from 'node:crypto';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { type JoinOptions, withObserver } from '../../../runtime/district/operator/observer.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { persistGatewayKeys } from '../../../runtime/keys/gateway-key.ts';
import { connectPersistently, type NatsOptions } from '../client/connection.ts';
import { Gateway } from '../gateway.ts';
import { CorridorMember } from './corridor-member.ts';
import { forwardLogs, type LogSource } from './log-forwarder.ts';
import { OperatorService } from './operator-service.ts';
import { exchangePlatoons } from './platoon-exchange.ts';
import { StreamEngine } from './stream-engine.ts';

/**
 * The gateway subscribes to the nodes' alarms for a limited time. These values set the renewal
 * interval and the duration of the subscription.
 */
const SURVEY_INTERVAL_MS = 10_000;
const SURVEY_DURATION_MS = 30_000;
/** Delay between attempts to discover the district. */
const DISCOVERY_RETRY_DELAY_MS = 2_000;

export interface GatewayRunOptions
  extends NatsOptions,
    Omit<JoinOptions, 'onEvent' | 'onlyWatches'> {
  /** Size limit of the stream in which the local server buffers messages for the control centre. */
  readonly retainedBytesMax: number;
  readonly acceptsUnsignedOrders: boolean;
  /** The event logs to forward, if any. */
  readonly logs: LogSource | undefined;
  /**
   * The name of the corridor in which the district coordinates its signals with other districts.
   */
  readonly corridor?: string;
  /** The error bound of this host's wall clock, in milliseconds. */
  readonly clockBound?: number;
  /** Receives log messages for operators. */
  readonly report: (text: string) => void;
  /** When this promise resolves, the gateway disconnects from the district. */
  readonly stopped: Promise<void>;
}

/**
 * Waits indefinitely for the NATS server and the district to become available, then runs the
 * gateway until `stopped` resolves.
 */
export const runGateway = async (
  district: District,
  { retainedBytesMax, acceptsUnsignedOrders, logs, report, stopped, ...options }: GatewayRunOptions,
): Promise<void> => {
  persistGatewayKeys(options.keyring, { kind: 'city', address: options.interface, report });
  report(`connecting to ${options.nats}`);
  const connection = await connectPersistently(options, {
    name: `greenwave city ${district.name}`,
    onStatus: (problem) => report(problem ?? `connected to ${options.nats}`),
  });
  const engine = new StreamEngine({
    connection,
    district: district.name,
    retainedBytesMax,
    onError: (error) =>
      report(
        error === undefined
          ? 'the NATS server is storing events'
          : `the NATS server is not storing events: ${error}`,
      ),
    onWarning: report,
    onStoreLost: () => gateway.reportStoreLoss(),
  });
  const name = randomUUID();
  const gateway: Gateway = new Gateway({
    district,
    engine,
    gateway: name,
    clock: { setTimeout, clearTimeout, wall: Date.now },
    onEvent: ({ kind, text }) => report(kind === 'ended' ? `alarm ended: ${text}` : text),
  });
  const operatorService = new OperatorService({
    connection,
    log: report,
    gateway: name,
    district: district.name,
    keys: options.keyring,
    acceptsUnsignedOrders,
  });
  const onEvent: typeof gateway.record = (event) => {
    gateway.record(event);
    operatorService.record(event);
  };
  const { corridor, clockBound } = options;
  const onlyWatches = corridor === undefined;
  // The gateway supplies its state to `history --nats`.
  const joining = { ...options, onlyWatches, onEvent, needsHistory: true };
  await retryUntilJoined(report, () =>
    withObserver(district, joining, async (observer) => {
      const { node } = observer;
      report(`discovered district ${district.name}`);
      gateway.open(() => node.getSnapshot('replica')?.context);
      operatorService.open(observer);
      const surveyAlarms = () => node.survey(SURVEY_DURATION_MS, { alarmChanges: true });
      surveyAlarms();
      setInterval(surveyAlarms, SURVEY_INTERVAL_MS);
      if (logs) {
        const ids = district.intersections.map(({ id }) => id);
        const createHeader = () => ({ district: district.name, gateway: name, atMs: Date.now() });
        forwardLogs(ids, { engine, logs, createHeader });
      }
      const stopExchange = exchangePlatoons({ district, node, connection });
      const member =
        corridor !== undefined &&
        new CorridorMember({
          corridor,
          district,
          observer,
          connection,
          log: report,
          ...(clockBound !== undefined && { clockBound }),
        });
      await stopped;
      if (member) member.close();
      stopExchange();
      operatorService.close();
      gateway.close();
    }),
  );
};

/**
 * Retries joining the district, which may start after its gateway or temporarily have no leader.
 */
const retryUntilJoined = async (
  report: (text: string) => void,
  join: () => Promise<void>,
): Promise<void> => {
  for (;;) {
    try {
      return await join();
    } catch (error) {
      if (!(error instanceof OperatorError)) throw error;
      report(error.message);
      await new Promise((resolve) => setTimeout(resolve, DISCOVERY_RETRY_DELAY_MS));
    }
  }
};
