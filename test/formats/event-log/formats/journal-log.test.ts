/** A district's journal can be read as the event logs of its intersections. */
import { expect, test } from 'vitest';
import { FORCE_OFF, GREEN, WALK } from '../../../../formats/event-log/event-codes.ts';
import { isGreen, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../../../protocol/district/journal/journal.ts';
import { createSimulation } from '../../../../simulation/district/simulation.ts';
import { writeAndReadLogs } from '../written-log.ts';

const journal = async () => {
  const lines: JournalLine[] = [];
  const city = createSimulation({ seed: 5, district: 2, journal: (line) => lines.push(line) });
  city.start();
  await city.run(150_000);
  return lines;
};

test('the green events match the lamp states in the journal, and include termination reasons', async () => {
  const lines = await journal();
  const shown = new Map<string, Lamps>();
  let greens = 0;
  for (const line of lines) {
    if (line.kind !== 'lamps') continue;
    const before = shown.get(line.intersection) ?? {};
    shown.set(line.intersection, line.lamps);
    greens += Object.keys(before).filter(
      (group) => isGreen(line.lamps[group]) && !isGreen(before[group]),
    ).length;
  }
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const truncated = `${text}${JSON.stringify(lines.at(-1)).slice(0, 20)}`;
  const { events, notes } = await writeAndReadLogs({ 'town.jsonl': truncated });
  expect(greens).toBeGreaterThan(10);
  expect(events.filter(({ code }) => code === GREEN || code === WALK)).toHaveLength(greens);
  expect(events.some(({ code }) => code === FORCE_OFF)).toBe(true);
  expect([...new Set(events.map(({ device }) => device))].sort()).toEqual([...shown.keys()].sort());
  expect(notes).toEqual([
    'town.jsonl is truncated in the middle of a line; using the readable part',
  ]);
});

test('an invalid line after a valid journal header is rejected with its line number', async () => {
  const opening = { opening: { streets: { intersections: [{ id: 'x', groups: [] }] } } };
  const text = `${JSON.stringify(opening)}\n{"t":5,"kind":"fact"}\n`;
  await expect(writeAndReadLogs({ 'odd.jsonl': text })).rejects.toThrow(
    'odd.jsonl:2 is not a valid journal line',
  );
});

test('a journal without a header is rejected with a remedy', async () => {
  const line = { t: 5, node: 'n1', kind: 'lamps', intersection: 'x', lamps: { a: 'red' } };
  await expect(writeAndReadLogs({ 'late.jsonl': `${JSON.stringify(line)}\n` })).rejects.toThrow(
    'late.jsonl describes no intersections; use a journal recorded from the start of the district',
  );
});
