/** Sends the SPaT of this host's intersections ten times a second, and their MAPs once a second. */
import { createSocket, type Socket } from 'node:dgram';
import { existsSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { setTimeout as wait } from 'node:timers/promises';
import { cabinetSocket } from '../../cabinet/host/address.ts';
import { hostClock } from '../../platform/host-clock.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { CabinetReader } from './cabinet-reader.ts';
import { ClockMonitor } from './clock-monitor.ts';
import { addHeader, type Format } from './formats.ts';
import {
  formatImmediateForward,
  type MessageType,
  type RadioSettings,
} from './immediate-forward.ts';
import type { MapMessage } from './map-file.ts';
import { type Condition, type Identity, SpatBuilder } from './spat-builder.ts';
import { encodeSpat, type Spat } from './spat-encoding.ts';

const INTERVAL_MS = 100;
/** Time for the lamp drivers and nodes to answer before a message is built. */
const ANSWER_MS = 20;
const TICKS_PER_SECOND = 10;
/** A condition is reported once it has lasted this long. The messages change at once. */
const REPORT_TICKS = 10;
const SEND_ERROR_INTERVAL_MS = 60_000;
/** Messages are dropped instead of queued behind this many, because a late SPaT is a stale one. */
const QUEUED_MESSAGES_MAX = 64;

export interface Destination {
  readonly address: string;
  readonly port: number;
}

/** An intersection and its roadside units. */
export interface Site {
  readonly identity: Identity;
  readonly map: MapMessage | undefined;
  readonly destinations: readonly Destination[];
  /** If false, nothing is sent until the intersection's lamp driver has been seen on this host. */
  readonly isExpected: boolean;
}

export type SenderEvent =
  | { readonly kind: 'started'; readonly site: Site }
  | { readonly kind: 'condition'; readonly intersection: string; readonly condition: Condition }
  | { readonly kind: 'spat'; readonly intersection: string; readonly spat: Spat }
  | { readonly kind: 'error'; readonly message: string };

export interface SenderOptions {
  readonly district: District;
  readonly sites: readonly Site[];
  readonly format: Format;
  /** ETSI's station id. Default: the region in the upper 16 bits and the intersection id below. */
  readonly stationId: number | undefined;
  /** Undefined sends bare UPER, without the immediate-forward text. */
  readonly radio: RadioSettings | undefined;
  /** Undefined trusts the clock. */
  readonly clockCheck: string | undefined;
  readonly onEvent: (event: SenderEvent) => void;
  readonly signal: AbortSignal;
}

/** Runs until the signal aborts, and then announces that the states are unavailable. */
export const sendSpat = async (options: SenderOptions): Promise<void> => {
  const { district, sites, signal, onEvent } = options;
  const clock = new ClockMonitor(options.clockCheck);
  const output = new Output(options);
  const senders = new Map<Site, SiteSender>();
  const discover = () => {
    for (const site of sites.filter((one) => !senders.has(one))) {
      const { id } = site.identity.intersection;
      if (!site.isExpected && !existsSync(cabinetSocket(district, id))) continue;
      senders.set(site, new SiteSender(site, options, output));
      onEvent({ kind: 'started', site });
    }
  };
  try {
    let dueMs = hostClock.now();
    for (let tick = 0; !signal.aborted; tick += 1) {
      if (tick % TICKS_PER_SECOND === 0) discover();
      if (tick === 0 && senders.size === 0) onEvent({ kind: 'error', message: NO_DRIVER });
      for (const sender of senders.values()) sender.reader.poll();
      await wait(ANSWER_MS);
      // After a stall, timers run before pending input is read.
      await new Promise(setImmediate);
      for (const sender of senders.values()) sender.send(clock, tick);
      // Missed messages are not made up for.
      dueMs = Math.max(dueMs + INTERVAL_MS, hostClock.now());
      await wait(Math.max(0, dueMs - hostClock.now()));
    }
  } finally {
    for (const sender of senders.values()) sender.close(clock);
    clock.close();
    await output.close();
  }
};

const NO_DRIVER =
  'no lamp driver of this district runs on this host yet; run this command under the same user account and with the same TMPDIR as the lamp driver';

class SiteSender {
  readonly reader: CabinetReader;
  readonly #site: Site;
  readonly #options: SenderOptions;
  readonly #output: Output;
  readonly #builder: SpatBuilder;
  #condition: { value: Condition; ticks: number } = { value: 'noLamps', ticks: 0 };
  #reported: Condition | undefined;

  constructor(site: Site, options: SenderOptions, output: Output) {
    this.#site = site;
    this.#options = options;
    this.#output = output;
    this.reader = new CabinetReader(options.district, site.identity.intersection);
    this.#builder = new SpatBuilder(site.identity, options.format);
  }

  send(clock: ClockMonitor, tick: number): void {
    const { map, destinations, identity } = this.#site;
    const { spat, condition } = this.#builder.build({ ...clock.read(), ...this.reader.read() });
    this.#sendSpat(spat);
    if (map && tick % TICKS_PER_SECOND === 0) this.#output.send('MAP', map.bytes, destinations);
    const { value, ticks } = this.#condition;
    this.#condition = { value: condition, ticks: condition === value ? ticks + 1 : 1 };
    if (this.#condition.ticks < REPORT_TICKS || condition === this.#reported) return;
    this.#reported = condition;
    this.#options.onEvent({ kind: 'condition', intersection: identity.intersection.id, condition });
  }

  close(clock: ClockMonitor): void {
    this.reader.close();
    const observation = { ...clock.read(), ...this.reader.read(), driver: undefined };
    this.#sendSpat(this.#builder.build(observation).spat);
  }

  #sendSpat(spat: Spat): void {
    const { identity, destinations } = this.#site;
    const { format, stationId = (identity.region ?? 0) * 0x1_0000 + identity.id } = this.#options;
    this.#output.send('SPAT', addHeader(encodeSpat(spat), format, stationId), destinations);
    this.#options.onEvent({ kind: 'spat', intersection: identity.intersection.id, spat });
  }
}

/** The UDP sockets. A failed send is reported, and the next message is tried as usual. */
class Output {
  readonly #options: SenderOptions;
  readonly #sockets = new Map<'udp4' | 'udp6', Socket>();
  #errorMs = -Infinity;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  send(type: MessageType, payload: Buffer, destinations: readonly Destination[]): void {
    const { radio } = this.#options;
    const datagram = radio ? formatImmediateForward(type, payload, radio) : payload;
    for (const { address, port } of destinations) {
      const socket = this.#open(isIPv6(address) ? 'udp6' : 'udp4');
      if (socket.getSendQueueCount() >= QUEUED_MESSAGES_MAX) continue;
      socket.send(datagram, port, address, (error) => error && this.#report(error));
    }
  }

  async close(): Promise<void> {
    await wait(ANSWER_MS);
    for (const socket of this.#sockets.values()) socket.close();
  }

  #open(type: 'udp4' | 'udp6'): Socket {
    return this.#sockets.getOrInsertComputed(type, () =>
      createSocket(type).on('error', (error) => this.#report(error)),
    );
  }

  #report({ message }: Error): void {
    if (hostClock.now() - this.#errorMs < SEND_ERROR_INTERVAL_MS) return;
    this.#errorMs = hostClock.now();
    this.#options.onEvent({ kind: 'error', message: `cannot reach the roadside unit: ${message}` });
  }
}
