/** The event log and the journal of a study give measures only for the time that SUMO simulates. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { mod } from '../../../protocol/arithmetic.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { DriveLog } from '../../../studies/drive/drive-log.ts';
import { computeMeasures } from '../../../studies/measures/compute-measures.ts';
import { crossroads } from '../../e2e/crossroads.ts';
import { removeFolder } from '../../remove-folder.ts';

const district = withDefaults(crossroads(1, 1));
const group = district.intersections[0]?.groups[0]?.id ?? '';
const WARM_UP_S = 610;

const intersection = district.intersections[0]!;

/** The journal of a signal that is green for the first 20 s of every 40 s, from the warm-up on. */
const buildJournal = (beginS: number, endS: number, plan?: Plan): JournalLine[] => {
  const state = { voters: [], members: [{ node: 'n1', store: 's', intersection, links: [] }] };
  const changed = { type: 'phases.changed', stage: 's', mode: 'actuated', greenS: 5 } as const;
  const events = [
    { type: 'replica.restored', index: 1, state: { ...state, ...(plan && { plan }) } },
    { ...changed, ...(plan && { plan: plan.id }) },
  ] as Fact[];
  const lines = events.map((event): JournalLine => ({ t: 0, node: 'n1', kind: 'fact', event }));
  const scenario = { node: 'traffic', kind: 'scenario' } as const;
  const lastS = WARM_UP_S + endS - beginS;
  for (let s = 0; s < lastS; s += 5) {
    const lamp = s % 40 < 20 ? 'green' : s % 40 < 25 ? 'amber' : 'red';
    const lamps = { [group]: lamp } as const;
    lines.push({ t: s * 1000, node: 'n1', kind: 'lamps', intersection: 'x1', lamps });
    if (s === WARM_UP_S) lines.push({ t: s * 1000, ...scenario, status: 'started', timeS: beginS });
  }
  return [...lines, { t: lastS * 1000, ...scenario, status: 'ended', timeS: endS }];
};

const createFolder = (): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  onTestFinished(() => removeFolder(folder));
  return folder;
};

const writeLog = (...run: Parameters<typeof buildJournal>): string => {
  const folder = createFolder();
  const log = new DriveLog(folder, district);
  for (const line of buildJournal(...run)) log.addJournalLine(line);
  log.write();
  log.close();
  return join(folder, 'events.csv');
};

const writeJournal = (beginS: number, endS: number): string => {
  const file = join(createFolder(), 'journal.jsonl');
  const lines = buildJournal(beginS, endS).map((line) => JSON.stringify(line));
  writeFileSync(file, [...lines, 'The summary of the run', ''].join('\n'));
  return file;
};

describe.each([
  ['event log', writeLog],
  ['journal', writeJournal],
])('in its %s', (_, write) => {
  test.each([
    [0, 900, [0, 5, 10], 0],
    [0, 780, [0, 5], 1],
    [60, 900, [5, 10], 1],
    [60, 780, [5], 1],
  ])('a run from %i s to %i s has the bins %j', async (beginS, endS, minutes, warningCount) => {
    const warnings: string[] = [];
    const { rows } = await computeMeasures([write(beginS, endS)], {
      measures: ['has_data'],
      binMinutes: 5,
      onWarning: (text) => warnings.push(text),
    });
    const bins: number[] = [];
    for await (const { values } of rows) bins.push(Number(values['TimeStamp']));
    expect(bins).toEqual(minutes.map((minute) => Date.UTC(2001, 0, 1, 0, minute)));
    expect(warnings.filter((text) => text.includes('gaps'))).toHaveLength(warningCount);
  });
});

test('a refusal names both files of an edited log', () => {
  const folder = createFolder();
  const files = ['detectors.csv', 'events.csv'].map((name) => join(folder, name));
  for (const file of files) writeFileSync(file, 'edited');
  expect(() => new DriveLog(folder, district)).toThrow(`${files.join(', ')} exist`);
});

test('the log begins with the pattern and the greens that the warm-up has left', () => {
  const [, ...lines] = readFileSync(writeLog(0, 300), 'utf8').split('\n');
  const opening = ['1,1', '131,254', '132,0'].map((event) => `2001-01-01 00:00:00.0,1,${event}`);
  expect(lines.slice(0, 3)).toEqual(opening);
});

test.each([0, 27_000])('a run from %i s logs the offset of the plan in SUMO time', (beginS) => {
  const offsetS = mod(12 + WARM_UP_S - beginS, 110);
  const plan = { id: 'p', cycleS: 110, intersections: [{ id: 'x1', offsetS, splits: [] }] };
  expect(readFileSync(writeLog(beginS, beginS + 60, plan), 'utf8')).toContain(',1,133,12\n');
});
