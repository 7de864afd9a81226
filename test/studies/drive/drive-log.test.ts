/** The event log of a study covers only the time that SUMO simulates. */
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { DriveLog } from '../../../studies/drive/drive-log.ts';
import { computeMeasures } from '../../../studies/measures/compute-measures.ts';
import { crossroads } from '../../e2e/crossroads.ts';
import { removeFolder } from '../../remove-folder.ts';

const district = withDefaults(crossroads(1, 1));
const group = district.intersections[0]?.groups[0]?.id ?? '';
const WARM_UP_S = 610;

/** Writes the log of a signal that is green for the first 20 s of every 40 s, from the warm-up on. */
const writeLog = (beginS: number, endS: number): string => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-log-'));
  onTestFinished(() => removeFolder(folder));
  const log = new DriveLog(folder, district);
  const event = { type: 'phases.changed', stage: 's', mode: 'actuated', greenS: 5 } as const;
  log.addJournalLine({ t: 0, node: 'n1', kind: 'fact', event });
  for (let s = 0; s <= WARM_UP_S + endS - beginS; s += 5) {
    const lamp = s % 40 < 20 ? 'green' : s % 40 < 25 ? 'amber' : 'red';
    const lamps = { [group]: lamp } as const;
    log.addJournalLine({ t: s * 1000, node: 'n1', kind: 'lamps', intersection: 'x1', lamps });
    if (s === WARM_UP_S) log.begin(s * 1000, beginS);
  }
  log.end(endS);
  return join(folder, 'events.csv');
};

test.each([
  [0, 900, [0, 5, 10], 0],
  [0, 780, [0, 5], 1],
  [60, 900, [5, 10], 1],
  [60, 780, [5], 1],
])('a run from %i s to %i s has the bins %j', async (beginS, endS, minutes, warningCount) => {
  const warnings: string[] = [];
  const { rows } = await computeMeasures([writeLog(beginS, endS)], {
    measures: ['has_data'],
    binMinutes: 5,
    onWarning: (text) => warnings.push(text),
  });
  const bins: number[] = [];
  for await (const { values } of rows) bins.push(Number(values['TimeStamp']));
  expect(bins).toEqual(minutes.map((minute) => Date.UTC(2001, 0, 1, 0, minute)));
  expect(warnings.filter((text) => text.includes('gaps'))).toHaveLength(warningCount);
});

test('the log begins with the pattern and the greens that the warm-up has left', () => {
  const [, ...lines] = readFileSync(writeLog(0, 300), 'utf8').split('\n');
  const opening = ['1,1', '131,254', '132,0'].map((event) => `2001-01-01 00:00:00.0,1,${event}`);
  expect(lines.slice(0, 3)).toEqual(opening);
});
