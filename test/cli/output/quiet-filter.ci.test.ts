/** Tests which journal lines `--quiet` prints. */
import { expect, test } from 'vitest';
import { createQuietFilter } from '../../../cli/output/quiet-filter.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

test('a district at rest prints nothing, but the loss of its leader is printed', async () => {
  const isPrinted = createQuietFilter();
  const printed: JournalLine[] = [];
  const simulation = createSimulation({
    seed: 1,
    district: 3,
    journal: (line) => void (isPrinted(line) && printed.push(line)),
  });
  simulation.start();
  await simulation.run(60_000);
  printed.length = 0;
  await simulation.run(180_000);
  expect(printed).toEqual([]);
  simulation.kill(leaderOf(simulation) as string);
  await simulation.run(185_000);
  const names = printed.map((line) => (line.kind === 'fact' ? line.event.type : line.kind));
  expect(names).toEqual(expect.arrayContaining(['membership.left', 'election.elected', 'alarm']));
});

test('lamp changes are printed from flashing or dark up to the next green', () => {
  const isPrinted = createQuietFilter();
  const changes: [Lamp, Lamp, boolean][] = [
    ['red', 'red', true],
    ['green', 'red', true],
    ['amber', 'red', false],
    ['red', 'green', false],
    ['red', 'red', false],
    ['flashingAmber', 'dark', true],
    ['red', 'red', true],
    ['red', 'green', true],
    ['red', 'amber', false],
  ];
  const common = { t: 0, nowMs: 0, node: 'n1', kind: 'lamps', intersection: 'x1' } as const;
  const results = changes.map(([a, b]) => [a, b, isPrinted({ ...common, lamps: { a, b } })]);
  expect(results).toEqual(changes);
});

test('a refusal is printed again only with another reason, or after a green', () => {
  const isPrinted = createQuietFilter();
  const refusal = (reason: string) => ({ type: 'lamps.refused', reason }) as const;
  const shown = (a: Lamp) => ({ type: 'lamps.shown', lamps: { a } }) as const;
  const events = [
    refusal('one'),
    shown('red'),
    refusal('one'),
    refusal('two'),
    shown('green'),
    refusal('two'),
  ];
  const printed = events.filter((event) =>
    isPrinted({ t: 0, node: 'n1', kind: 'fact', event } as JournalLine),
  );
  expect(printed).toEqual([refusal('one'), refusal('two'), refusal('two')]);
});
