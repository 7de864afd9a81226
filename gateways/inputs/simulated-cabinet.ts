/**
 * The inputs of one cabinet in a study. It passes the on and off times of its loops through the
 * channels and the frame builder of `greenwave inputs`, so that a node gets the frames that it would
 * get on the street. For example, a platoon that keeps a zone occupied counts as one vehicle.
 */

import { assert } from '../../protocol/assert.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import type { ChannelEntry } from '../../protocol/cabinet/wiring-table.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { type ContactState, FrameBuilder } from './frame-builder.ts';
import { Channel } from './sources/channel.ts';
import { withDefaults } from './wiring/read-wiring.ts';
import { resolveSensor } from './wiring/resolve-sensor.ts';

/** The time for which one vehicle is on a loop. `toMs` is infinite while it is still there. */
export interface Presence {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface CabinetSetup {
  readonly intersection: Intersection;
  /** The loops, as a wiring table would state them. */
  readonly loops: readonly ChannelEntry[];
  readonly undetected: readonly string[];
  readonly startMs: number;
}

/** Returns the frame of a step. `presences` has the vehicles of that step for each loop. */
export type SimulatedCabinet = (
  presences: readonly (readonly Presence[])[],
  nowMs: number,
) => SensorFrame;

const NO_CONTACTS: ContactState = { isWaiting: () => false, failure: () => undefined };
const ADDRESS = { kind: 'file', path: 'SUMO', maxAgeMs: undefined } as const;

/** Samples just before and at each change, which equals sampling all the time. */
const sampleStep = (channel: Channel, presences: readonly Presence[], step: Presence): void => {
  const valueAt = (atMs: number) =>
    Number(presences.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs));
  const changesMs = presences
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((atMs) => atMs > step.fromMs && atMs < step.toMs)
    .sort((a, b) => a - b);
  let fromMs = step.fromMs;
  for (const toMs of [...changesMs, step.toMs]) {
    channel.sample(valueAt(fromMs), fromMs);
    channel.sample(valueAt(fromMs), toMs);
    fromMs = toMs;
  }
};

export const createSimulatedCabinet = (setup: CabinetSetup): SimulatedCabinet => {
  const { intersection, loops, undetected, startMs } = setup;
  const channels = loops.map((entry) => {
    const sensor = resolveSensor(entry, intersection, (_, mistake) => assert(false, mistake));
    assert(sensor !== undefined, 'every loop has a lane');
    const wiring = withDefaults(entry, sensor, ADDRESS);
    const channel: Channel = new Channel(wiring, startMs, (edge) => frames.addEdge(channel, edge));
    return channel;
  });
  const frames = new FrameBuilder(channels, undetected, startMs);
  let fromMs = startMs;
  return (presences, nowMs) => {
    for (const [k, channel] of channels.entries())
      sampleStep(channel, presences[k] ?? [], { fromMs, toMs: nowMs });
    fromMs = nowMs;
    return frames.build(NO_CONTACTS, nowMs);
  };
};
