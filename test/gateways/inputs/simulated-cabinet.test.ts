/** A study gives its nodes the frames that `greenwave inputs` builds from the same detector edges. */
import { expect, test } from 'vitest';
import { FrameBuilder } from '../../../gateways/inputs/frame-builder.ts';
import {
  createSimulatedCabinet,
  type Presence,
} from '../../../gateways/inputs/simulated-cabinet.ts';
import { Channel } from '../../../gateways/inputs/sources/channel.ts';
import { SAMPLE_INTERVAL_MS } from '../../../gateways/inputs/sources/source.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { intersection, readTable } from './fixtures.ts';

const LOOPS = [
  { kind: 'loop', lane: 'S_0', lengthM: 15.24 },
  { kind: 'loop', lane: 'S_0', distanceM: 28.65 },
  { kind: 'loop', lane: 'N_0' },
] as const;
const SECONDS = 120;

const readWiringTable = () => readTable(LOOPS.map((loop, k) => ({ ...loop, file: `pin${k}` })));

/** Polls the pins of a wiring table as `greenwave inputs` does. */
const runInputs = (vehicles: readonly (readonly Presence[])[]) => {
  const wiring = readWiringTable();
  const channels = wiring.channels.map((one) => {
    const channel: Channel = new Channel(one, 0, (edge) => builder.addEdge(channel, edge));
    return channel;
  });
  const builder = new FrameBuilder(channels, wiring.undetected, 0);
  const frames = [];
  for (let nowMs = 0; nowMs <= SECONDS * 1000; nowMs += SAMPLE_INTERVAL_MS) {
    for (const [k, channel] of channels.entries()) {
      const isOn = vehicles[k]?.some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs < toMs);
      channel.sample(Number(isOn === true), nowMs);
    }
    if (nowMs > 0 && nowMs % 1000 === 0)
      frames.push(builder.build({ isWaiting: () => false, failure: () => undefined }, nowMs));
  }
  return frames;
};

/** Reports the vehicles of each second as SUMO does. */
const runStudy = (vehicles: readonly (readonly Presence[])[]) => {
  const { undetected } = readWiringTable();
  const buildFrame = createSimulatedCabinet({ intersection, loops: LOOPS, undetected, startMs: 0 });
  return Array.from({ length: SECONDS }, (_, second) => {
    const nowMs = (second + 1) * 1000;
    const presences = vehicles.map((own) =>
      own
        .filter(({ fromMs, toMs }) => fromMs <= nowMs && toMs >= nowMs - 1000)
        .map((one) => (one.toMs > nowMs ? { ...one, toMs: Number.POSITIVE_INFINITY } : one)),
    );
    return buildFrame(presences, nowMs);
  });
};

test.each([1, 2, 3])('random vehicles of seed %d give the same frames', (seed) => {
  const random = createRandom(seed, 'vehicles');
  // Polling cannot resolve pulses that are as short as its interval.
  const drawMs = (maxMs: number) => 100 * Math.ceil(random.between(0, maxMs) / 100);
  const vehicles = LOOPS.map(() =>
    Array.from({ length: 50 }, () => {
      const fromMs = drawMs(SECONDS * 1000);
      return { fromMs, toMs: fromMs + drawMs(3000) };
    }),
  );
  const frames = runStudy(vehicles);
  expect(frames.flatMap(({ edges = [] }) => edges).length).toBeGreaterThan(100);
  expect(frames).toEqual(runInputs(vehicles));
});

test('a platoon that keeps a zone occupied counts as one vehicle', () => {
  const platoon = [1000, 3000, 5000].map((fromMs) => ({ fromMs, toMs: fromMs + 2500 }));
  const counts = runStudy([platoon]).map(({ readings: [zone] }) =>
    zone?.kind === 'loop' ? zone.passed : Number.NaN,
  );
  expect(counts.slice(0, 9)).toEqual([0, 0, 0, 0, 0, 0, 0, 1, 0]);
});

test('a frame lists only the loops that state their length', () => {
  expect(runStudy([])[0]?.lengths).toEqual([{ loop: 'stopLine S_0', lengthM: 15.24 }]);
  const setup = { intersection, loops: LOOPS.slice(2), undetected: [], startMs: 0 };
  expect(createSimulatedCabinet(setup)([], 1000)).not.toHaveProperty('lengths');
});
