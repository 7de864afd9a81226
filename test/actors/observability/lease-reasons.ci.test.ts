/** The greens of a shared intersection carry their reasons, from its nodes to the Intersection view. */
import { beforeAll, expect, test } from 'vitest';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { createSharedDistrict } from '../../../simulation/district/shared-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { History } from '../../../visualizer/model/history.ts';
import {
  explainGreen,
  explainPresentGreen,
} from '../../../visualizer/views/intersection/explanations.ts';
import { createTimelineReader } from '../../../visualizer/views/intersection/timeline.ts';

const district = createSharedDistrict([3]);
const intersection = district.intersections[0] as Intersection;
const lines: JournalLine[] = [];
/** The time of each step of the scenario. */
const at = { preempt: 0, manual: 0, flash: 0, partition: 0, end: 0 };

const readTimeline = (toMs: number) => {
  const history = new History({ name: 'test', streets: district, lines });
  return createTimelineReader(history, intersection)({ fromMs: 0, toMs });
};

beforeAll(async () => {
  const journal = (line: JournalLine) => {
    if (line.kind === 'activity' || line.kind === 'lamps') lines.push(line);
  };
  const simulation = createSimulation({ seed: 1, district, journal, hasContents: true });
  const pass = (seconds: number) => simulation.run(simulation.now() + seconds * 1000);
  const propose = (command: Command) => simulation.node('n1ns').submit(command, () => {});
  const isGreen = (group: string) =>
    lines.findLast((line) => line.kind === 'lamps')?.lamps[group] === 'green';
  const awaitGreenStart = async (group: string) => {
    for (let k = 0; k < 200 && isGreen(group); k += 1) await pass(1);
    for (let k = 0; k < 200 && !isGreen(group); k += 1) await pass(1);
    return simulation.now();
  };
  simulation.start();
  at.preempt = await awaitGreenStart('E');
  propose({ kind: 'preempt.call', id: 'p', intersection: 'x1', group: 'N', forS: 25 });
  at.manual = await awaitGreenStart('E');
  propose({ kind: 'order.give', intersection: 'x1', order: 'stage', of: 'ns' });
  await pass(35);
  propose({ kind: 'order.end', intersection: 'x1' });
  at.flash = await awaitGreenStart('E');
  propose({ kind: 'order.give', intersection: 'x1', order: 'flash' });
  await pass(20);
  propose({ kind: 'order.end', intersection: 'x1' });
  at.partition = await awaitGreenStart('N');
  simulation.partition(simulation.ids.map((id) => [id]));
  await pass(25);
  at.end = simulation.now();
  expect(simulation.violations).toEqual([]);
});

const listRules = (fromMs: number, untilMs: number) =>
  readTimeline(at.end)
    .greens.filter(({ group, toMs }) => 'NE'.includes(group) && toMs > fromMs && toMs <= untilMs)
    .map(({ group, startRule, rule }) => `${group} ${startRule} ${rule}`);

test('each green names the rules that began and ended it', () => {
  expect(listRules(0, at.flash)).toEqual([
    'N schedule schedule',
    'E schedule preemption',
    'N preemption preemptionHold',
    // An operator's stage follows the greens that were already scheduled.
    'E schedule schedule',
    'N schedule schedule',
    'E schedule manualStage',
    'N manualStage manualHold',
  ]);
  expect(listRules(at.flash, at.partition)[0]).toBe('E schedule flash');
  expect(listRules(at.partition, at.end)).toEqual([
    'N schedule schedule',
    'E schedule leaseExpiry',
  ]);
  const sentences = readTimeline(at.end).greens.map(explainGreen);
  expect(sentences.filter((one) => /unreported|“/.test(one))).toEqual([]);
});

test('the view says why the present green goes on, across nodes', () => {
  const sayAt = (t: number) => explainPresentGreen(intersection, readTimeline(t).state);
  expect(sayAt(at.preempt - 10_000)).toMatch(/ green until the end that the leader schedules\.$/);
  expect(sayAt(at.preempt + 2_000)).toMatch(/^E and W stay green only until the change/);
  expect(sayAt(at.preempt + 18_000)).toMatch(/ green until the preemption ends\.$/);
});
