/** Waits for the district of `greenwave up` to run. */

import type { Process } from './processes.ts';

const haveAllJoined = (up: Process, count: number) => {
  const views = new Map<string, Set<string>>();
  for (const line of up.lines) {
    if (line.kind !== 'fact' || line.event.type !== 'membership.joined') continue;
    views.set(line.node, (views.get(line.node) ?? new Set()).add(line.event.peer));
  }
  return views.size === count && [...views.values()].every(({ size }) => size === count - 1);
};

/**
 * Waits until `count` nodes share one membership view and one leader, and every intersection has
 * shown a green.
 */
export const waitUntilRunning = async (up: Process, count: number) => {
  await up.until(`a common view of ${count} nodes`, () => haveAllJoined(up, count));
  await up.until('one leader', () => {
    const leaderOf = new Map<string, string>();
    for (const line of up.lines) {
      if (line.kind !== 'fact' || line.event.type !== 'election.elected') continue;
      leaderOf.set(line.node, line.event.leader);
    }
    return leaderOf.size === count && new Set(leaderOf.values()).size === 1;
  });
  await up.until('a green at every intersection', () => {
    const green = new Set<string>();
    for (const line of up.lines) {
      if (line.kind !== 'lamps') continue;
      if (Object.values(line.lamps).includes('green')) green.add(line.intersection);
    }
    return green.size === count;
  });
};
