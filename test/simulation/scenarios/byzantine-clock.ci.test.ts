/**
 * Tests that unsolicited time responses sent in the leader's name are ignored, because only the
 * requesting node knows the timestamp of its request. The cluster time therefore stays correct, and
 * shared intersections, which depend on it, keep showing greens.
 */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';
import { Impersonator } from './impersonator.ts';
import { LIT_MS } from './shared-scenarios.ts';

/** Offset by which the forged timestamps are ahead of or behind cluster time. */
const OFF_MS = 3_600_000;

test('unsolicited time responses are ignored, and shared intersections keep operating', async () => {
  const lines: JournalLine[] = [];
  const city = createSimulation({
    seed: 31,
    district: createSharedDistrict([4]),
    clocks: { offsetMsMax: 100_000_000, driftPpmMax: 100 },
    journal: (line) => lines.push(line),
  });
  city.start();
  const impersonator = await Impersonator.in(city);
  await city.run(LIT_MS);
  lines.length = 0;
  const leader = leaderOf(city) ?? '';
  const followers = city.ids.filter((id) => id !== leader);
  const sendForgedTime = (to: string) => {
    // This assumes that the attacker knows the receiver's clock to within 0.1 ms, which is more
    // than a real attacker can achieve.
    const nowMs = city.node(to).clock.now();
    const { term } = impersonator.lastFrom(leader).beat;
    const { incarnation } = impersonator.lastFrom(to);
    for (const groupMs of [nowMs + OFF_MS, nowMs - OFF_MS]) {
      const sentMs = Math.round(nowMs * 10) / 10 - 0.1;
      impersonator.send(
        leader,
        { type: 'timekeeper.tell', term, sentMs, groupMs, life: incarnation },
        { to },
      );
    }
  };
  for (let atMs = city.now(); atMs < LIT_MS + 40_000; atMs += 500) {
    city.at(atMs, () => followers.forEach(sendForgedTime));
  }
  await city.run(LIT_MS + 40_000);
  const facts = lines.flatMap((line) => (line.kind === 'fact' ? [line.event] : []));
  expect(facts.filter(({ type }) => type === 'timekeeper.voided')).toEqual([]);
  const greens = lines.flatMap((line) =>
    line.kind === 'lamps'
      ? Object.entries(line.lamps).flatMap(([group, lamp]) => (lamp === 'green' ? [group] : []))
      : [],
  );
  expect([...new Set(greens)].sort()).toEqual(expect.arrayContaining(['E', 'N', 'S', 'W']));
  expect(city.violations).toEqual([]);
});
