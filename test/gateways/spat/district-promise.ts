/** Judges the SPaT of a whole simulated district, with its cluster, drifting clocks and traffic. */
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { DistrictTraffic } from '../../../simulation/traffic/district-traffic.ts';
import { createSimulatedSender } from './simulated-sender.ts';

/** The cluster forms, and a shared intersection waits for old leases, before this time. */
const START_UP_MS = 60_000;
const PRESSES_PER_S = 0.03;

export const judgeDistrict = async (
  district: District,
  { seed, lengthS }: { seed: number; lengthS: number },
) => {
  const random = createRandom(seed, 'buttons');
  const traffic = new DistrictTraffic({
    district,
    random: (name) => createRandom(seed, `traffic ${name}`).next,
    startMs: 0,
    warmUpS: 40,
    sensing: 'vehicles',
    onJournalLine: () => {},
    onSensorFrame: (intersection, frame) => simulation.sense(intersection, frame),
  });
  const senders = new Map<string, ReturnType<typeof createSimulatedSender>>();
  const simulation: Simulation = createSimulation({
    seed,
    district,
    clocks: { offsetMsMax: 200, driftPpmMax: 30 },
    shown: ({ t, intersection, lamps: shown }) => {
      senders.get(intersection)?.show(t, shown);
      traffic.setLamps(intersection, shown, t);
    },
  });

  for (const intersection of district.intersections) {
    const nodes = nodesOf(intersection).map((id) => {
      const { getSnapshot, clock } = simulation.node(id);
      return { stateOf: getSnapshot, now: clock.now };
    });
    senders.set(intersection.id, createSimulatedSender(intersection, nodes, simulation.now));
  }

  simulation.start();
  for (let atMs = 37; atMs < lengthS * 1000; atMs += 100) {
    await simulation.run(atMs);
    const isSecond = atMs % 1000 < 100;
    if (isSecond) traffic.advanceTo(atMs - 37);
    for (const { id, groups, control, node, nodes } of district.intersections) {
      for (const { id: group, onCall } of isSecond ? groups : []) {
        if (!onCall || !random.chance(PRESSES_PER_S)) continue;
        simulation
          .node(node ?? nodes?.[group] ?? '')
          .cabinet?.input({ input: 'call', group, active: true });
      }
      // The first message has no forecast yet.
      const isFixed = control === 'fixed' && node !== undefined && atMs > START_UP_MS + 100;
      if (atMs >= START_UP_MS) senders.get(id)?.send(({ onCall }) => isFixed && !onCall);
    }
  }
  return [...senders.values()].map(({ judge }) => judge);
};
