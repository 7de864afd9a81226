/** Replays a district that bootstraps as two clusters on a cut network, and then merges. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { judgeReplays, listReplays } from './shown-replays.ts';

const lines: JournalLine[] = [];
const district = { ...createDistrict(5), expect: 1 };
const city = createSimulation({ seed: 3, district, journal: (line) => lines.push(line) });
city.partition([['n4', 'n5']]);
city.start();
city.at(5000, () => city.heal());
await city.run(16_000);
const { name, intersections, links } = city.district;
const replays = listReplays({ name, streets: { intersections, links } }, lines);
const tell = (title: string) =>
  replays
    .find(({ episode }) => episode.title === title)
    ?.steps.map(({ text }) => text)
    .join(' ');

test('the oracle finds nothing untrue', () => {
  expect(judgeReplays(replays, lines)).toEqual([]);
});

test('each cluster commits its own first entry, and nobody counts voters before there are any', () => {
  const openings = tell('network cut')?.matchAll(/(n\d) commits [^(]*\(“(n\d) starts its term/g);
  expect([...(openings ?? [])].map(([, leader, named]) => leader === named)).toEqual([true, true]);
  expect(tell('network cut')).toContain('each other: n1, n2 and n3; n4 and n5.');
});

test('the leaders of both clusters are current, and the nodes of the smaller cluster yield', () => {
  expect(tell('reconnection')).toMatch(/^There are 2 clusters.*: n1, n2 and n3; n4 and n5\./);
  expect(tell('reconnection')).not.toContain('still leads');
  for (const node of ['n4', 'n5'])
    expect(tell('reconnection')).toContain(`${node} yields to the cluster of n1, n2`);
});

test('a merge is no command', () => {
  expect(replays.map(({ episode }) => episode.title)).toEqual([
    'network cut',
    'reconnection',
    'merge of two clusters',
  ]);
});
