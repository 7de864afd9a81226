/** Accumulates the edges of loops and zones, and builds the sensor frame of each second from them. */
import {
  type DetectorEdge,
  FAILURE_REASON_CHARS_MAX,
  type FailedSensor,
  type LoopLength,
  type PedestrianReading,
  READINGS_MAX,
  type Reading,
  type SensorFrame,
} from '../../protocol/cabinet/sensor-readings.ts';
import type { Channel, Edge, Failure } from './sources/channel.ts';
import { presenceLanesOf } from './wiring/resolve-sensor.ts';
import { describeAddress, listLoopLengths } from './wiring/wiring.ts';

/** Without a count of moving vehicles, those that stay in a zone for this many frames are queued. */
const QUEUE_FRAMES = 3;

interface Totals {
  passed: number;
  occupiedMs: number;
  /** The time of the last edge. */
  changedAtMs: number;
  recentCounts: number[];
}

/** What the frame needs to know of buttons and preemption contacts. */
export interface ContactState {
  isWaiting(group: string): boolean;
  /** Returns the failure that keeps all contacts from reaching the node, if any. */
  failure(): Failure | undefined;
}

const roundToMs = (ms: number): number => Math.max(0, Math.round(ms)) / 1000;

/** Returns the failure of a channel, including that of its path to the node. */
export const findFailure = (
  channel: Channel,
  contacts: ContactState | undefined,
  nowMs: number,
): Failure | undefined =>
  channel.failureAt(nowMs) ?? ('group' in channel.wiring.sensor ? contacts?.failure() : undefined);

export class FrameBuilder {
  readonly #totals = new Map<Channel, Totals>();
  readonly #undetected: string[];
  readonly #lengths: LoopLength[];
  #edges: { loop: string; isOn: boolean; atMs: number }[] = [];
  #startMs: number;

  constructor(channels: readonly Channel[], undetected: readonly string[], nowMs: number) {
    for (const channel of channels)
      this.#totals.set(channel, { passed: 0, occupiedMs: 0, changedAtMs: nowMs, recentCounts: [] });
    this.#undetected = [...undetected];
    this.#lengths = listLoopLengths(channels.map(({ wiring }) => wiring));
    this.#startMs = nowMs;
  }

  addEdge(channel: Channel, { value, atMs, isForced }: Edge): void {
    const { sensor } = channel.wiring;
    const totals = this.#totals.get(channel);
    if (!totals || sensor.kind !== 'loop') return;
    if (value === 0) {
      totals.occupiedMs += Math.max(0, atMs - Math.max(totals.changedAtMs, this.#startMs));
      if (!isForced) totals.passed += 1;
    }
    totals.changedAtMs = atMs;
    if (this.#edges.length < READINGS_MAX)
      this.#edges.push({ loop: sensor.name, isOn: value > 0, atMs });
  }

  /** Returns the frame for the time since the previous one. */
  build(contacts: ContactState, nowMs: number): SensorFrame {
    const failed = new Map<string, FailedSensor>();
    const readings: Reading[] = [];
    const people = new Map<string, PedestrianReading>();
    for (const [channel, totals] of this.#totals) {
      const { sensor } = channel.wiring;
      const failure = findFailure(channel, contacts, nowMs);
      if (failure)
        failed.set(sensor.name, failed.get(sensor.name) ?? toFailedSensor(channel, failure));
      else if (sensor.kind === 'button') {
        const { group } = sensor;
        people.set(sensor.name, { group, waiting: Number(contacts.isWaiting(group)) });
      } else readings.push(...this.#read(channel, totals, nowMs));
      totals.passed = 0;
      totals.occupiedMs = 0;
    }
    const edges: DetectorEdge[] = this.#edges
      .sort((a, b) => a.atMs - b.atMs)
      .map(({ loop, isOn, atMs }) => ({ loop, isOn, agoS: roundToMs(nowMs - atMs) }));
    const stepS = roundToMs(Math.max(1, nowMs - this.#startMs));
    this.#edges = [];
    this.#startMs = nowMs;
    return {
      sensing: readings.some(({ kind }) => kind === 'lane') ? 'lanes' : 'loops',
      stepS,
      readings,
      people: [...people].flatMap(([name, reading]) => (failed.has(name) ? [] : [reading])),
      ...(this.#lengths.length > 0 && { lengths: this.#lengths }),
      edges,
      failed: [...failed.values()],
      undetected: this.#undetected,
      placesCalls: true,
    };
  }

  #read({ wiring: { sensor }, value, moving }: Channel, totals: Totals, nowMs: number): Reading[] {
    if (sensor.kind === 'zone') {
      const { nearM, farM, lanes, groups } = sensor;
      totals.recentCounts = [...totals.recentCounts.slice(1 - QUEUE_FRAMES), value];
      const queue = moving === undefined ? Math.min(...totals.recentCounts) : value - moving;
      return [
        { kind: 'lane', nearM, farM, lanes, groups, vehicles: value, queue: Math.max(0, queue) },
      ];
    }
    if (sensor.kind !== 'loop') return [];
    const { name, distanceM, lanes, groups } = sensor;
    const { passed, changedAtMs } = totals;
    const openMs = value > 0 ? nowMs - Math.max(changedAtMs, this.#startMs) : 0;
    const occupancy = (totals.occupiedMs + openMs) / Math.max(1, nowMs - this.#startMs);
    return [
      {
        kind: 'loop',
        loop: name,
        place: distanceM === 0 ? 'stopLine' : 'advance',
        distanceM,
        lanes,
        groups,
        passed,
        occupancy: Math.min(1, Math.round(occupancy * 1000) / 1000),
        gapS: value > 0 ? 0 : roundToMs(nowMs - changedAtMs),
      },
    ];
  }
}

const toFailedSensor = ({ wiring }: Channel, { fault, reason }: Failure): FailedSensor => {
  const { name, sensor, address } = wiring;
  // The cause comes first, because a long address may be cut off.
  const text = `${reason} (${name === sensor.name ? '' : `${name}, `}${describeAddress(address)})`;
  return {
    sensor: sensor.name,
    fault,
    reason: text.slice(0, FAILURE_REASON_CHARS_MAX),
    lanes: sensor.kind === 'button' ? [sensor.name] : presenceLanesOf(sensor),
    groups: sensor.groups,
  };
};
