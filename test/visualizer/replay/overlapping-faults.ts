/** Simulates a district of 3 to 7 nodes in which seeded faults and commands overlap. */
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const BURSTS = 3;
const BURST_INTERVAL_MS = 7000;

export const simulateOverlappingFaults = async (seed: number) => {
  const lines: JournalLine[] = [];
  // Without an expected size, each side of a partition bootstraps a cluster of its own.
  const startsApart = seed % 3 === 0;
  const { expect, ...unsized } = createDistrict(3 + (seed % 5));
  const district = {
    ...unsized,
    ...(!startsApart && expect !== undefined && { expect }),
    fallbackCycle: seed % 2 === 0,
  };
  const city = createSimulation({ seed, district, journal: (line) => lines.push(line) });
  const random = city.random('replay');
  const below = (limit: number) => random.below(limit);
  const pick = <T>(items: readonly T[]) => random.pick(items);
  const findLeader = () =>
    city.running().find((id) => city.node(id).getSnapshot('election')?.value === 'leader');
  const pickVictim = () => (below(3) > 0 && findLeader()) || pick(city.ids);
  const later = (undo: () => void) => city.at(city.now() + 200 + below(9000), undo);
  const command = () => {
    const id = pickVictim();
    const call = { id: `c${city.now()}`, intersection: `x${1 + below(3)}`, group: 'NS', forS: 10 };
    if (city.running().includes(id)) void city.node(id).propose({ kind: 'preempt.call', ...call });
  };
  const faults = [
    () => {
      const id = pickVictim();
      city.kill(id, { silent: below(3) === 0 });
      later(() => city.restart(id));
    },
    () => city.stall(pickVictim(), 300 + below(8000)),
    () => {
      city.partition([[...new Set([pickVictim(), pick(city.ids)])]]);
      later(() => city.heal());
    },
    () => {
      city.cut(pickVictim(), pick(city.ids));
      later(() => city.heal());
    },
    () => city.suspend(pickVictim(), pick([10, 300, 4000]) + below(100)),
    () => {
      const [victim, isInbound] = [pickVictim(), below(2) === 0];
      for (const other of city.ids.filter((id) => id !== victim)) {
        const [from, to] = isInbound ? [other, victim] : [victim, other];
        city.cut(from, to);
        later(() => city.mend(from, to));
      }
    },
    () => city.weather({ lossRatio: pick([0, 0.1, 0.4]) }),
    () => city.weather({ latencyMsMax: pick([2, 50, 300]) }),
    command,
  ];
  if (startsApart) {
    city.partition([city.ids.slice(0, 1 + below(city.ids.length - 1))]);
    city.at(4000 + below(8000), () => city.heal());
  }
  city.start();
  for (let burst = 0; burst < BURSTS; burst += 1) {
    // The first burst may hit the first election.
    let atMs = 700 + burst * BURST_INTERVAL_MS + below(2000);
    for (const act of [command, pick(faults), pick(faults), pick(faults)]) {
      city.at(atMs, act);
      atMs += below(pick([4, 300, 1500]));
    }
  }
  await city.run((BURSTS + 1) * BURST_INTERVAL_MS);
  const { name, intersections, links } = city.district;
  return { lines, opening: { name, streets: { intersections, links } } };
};
