/**
 * Runs `greenwave inputs` for one intersection: samples the channels, sends a sensor frame to the
 * nodes every second, and sends buttons and preemption contacts to the lamp driver.
 */
import { cabinetSocket, isListening, sensorSocket } from '../../cabinet/host/address.ts';
import { hostClock } from '../../platform/host-clock.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { SensorSockets } from '../../runtime/district/sockets/sensor-socket.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { Contacts } from './contacts.ts';
import { FrameBuilder, findFailure } from './frame-builder.ts';
import { Channel, type Edge, type Failure } from './sources/channel.ts';
import { openSources } from './sources/open-sources.ts';
import { SAMPLE_INTERVAL_MS } from './sources/source.ts';
import type { ChannelWiring, Wiring } from './wiring/wiring.ts';

const FRAME_INTERVAL_MS = 1000;
/** Time that the sources and the lamp driver get to respond, before their silence is a failure. */
const START_UP_MS_MAX = 3000;

/**
 * A change of a channel. `t` is in milliseconds since the Unix epoch. A `value` of null is unknown.
 * `ready` is reported once, for a channel that works from the start.
 */
export type InputEvent = { readonly t: number; readonly wiring: ChannelWiring } & (
  | { readonly kind: 'changed'; readonly value: number | null }
  | ({ readonly kind: 'failed' } & Failure)
  | { readonly kind: 'restored' | 'ready' }
);

export interface InputsOptions {
  readonly district: District;
  readonly wiring: Wiring;
  /** The socket of the lamp driver, if it is not the default one. */
  readonly lampsSocket?: string | undefined;
  /** If true, the channels are read, but nothing is sent to a node or a lamp driver. */
  readonly isDryRun: boolean;
  readonly onEvent: (event: InputEvent) => void;
  readonly onWarning: (message: string) => void;
}

export interface RunningInputs {
  close(): void;
}

const openSensorSocket = async ({ district, wiring, onWarning }: InputsOptions) => {
  const { intersection } = wiring;
  if (await isListening(sensorSocket(district, intersection.id))) {
    throw new OperatorError(
      `another process already sends the sensor readings of ${intersection.id}; ` +
        'stop it, or add --dry-run to view the channels beside it',
    );
  }
  const sockets = new SensorSockets({ ...district, intersections: [intersection] }, onWarning);
  await sockets.open();
  return sockets;
};

/** Throws an `OperatorError` if the sensor socket is in use. Sources may be offline. */
export const runInputs = async (options: InputsOptions): Promise<RunningInputs> => {
  const { district, wiring, isDryRun, onEvent } = options;
  const intersection = wiring.intersection.id;
  const sockets = isDryRun ? undefined : await openSensorSocket(options);
  const toTimestamp = (atMs: number) => Math.round(Date.now() - (hostClock.now() - atMs));

  const handleEdge = (channel: Channel, edge: Edge) => {
    frames.addEdge(channel, edge);
    if (!isDryRun) contacts.handleEdge(channel, hostClock.now());
    const value = edge.isForced ? null : edge.value;
    onEvent({ t: toTimestamp(edge.atMs), wiring: channel.wiring, kind: 'changed', value });
  };
  const channels = wiring.channels.map((one) => {
    const channel: Channel = new Channel(one, hostClock.now(), (edge) => handleEdge(channel, edge));
    return channel;
  });
  const sources = await openSources(channels, hostClock.now());
  const startMs = hostClock.now();
  const frames = new FrameBuilder(channels, wiring.undetected, startMs);
  const path = options.lampsSocket ?? cabinetSocket(district, intersection);
  const contacts = new Contacts({ path, intersection, channels });

  /** The last reported failure of each channel, or null if it was reported to work. */
  const reported = new Map<Channel, string | null>();
  const reportFailures = (nowMs: number) => {
    for (const channel of channels) {
      const failure = findFailure(channel, isDryRun ? undefined : contacts, nowMs);
      const previous = reported.get(channel);
      if (previous === (failure?.reason ?? null)) continue;
      reported.set(channel, failure?.reason ?? null);
      const common = { t: Date.now(), wiring: channel.wiring };
      if (failure)
        onEvent({ ...common, kind: 'failed', fault: failure.fault, reason: failure.reason });
      else onEvent({ ...common, kind: previous === undefined ? 'ready' : 'restored' });
    }
  };

  const sample = () => {
    const nowMs = hostClock.now();
    for (const source of sources) source.poll(nowMs);
    if (!isDryRun) contacts.poll(nowMs);
  };
  const publish = () => {
    const nowMs = hostClock.now();
    const isReady = (one: Channel) =>
      one.hasReported && (isDryRun || !('group' in one.wiring.sensor) || !contacts.failure());
    if (nowMs - startMs < START_UP_MS_MAX && !channels.every(isReady)) return;
    reportFailures(nowMs);
    const frame = frames.build(contacts, nowMs);
    sockets?.publish(intersection, { ...frame, endMs: toTimestamp(nowMs) });
  };
  const timers = [setInterval(sample, SAMPLE_INTERVAL_MS), setInterval(publish, FRAME_INTERVAL_MS)];
  return {
    close: () => {
      for (const timer of timers) clearInterval(timer);
      for (const source of sources) source.close();
      contacts.close();
      sockets?.close();
    },
  };
};
