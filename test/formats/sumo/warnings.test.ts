/** Each kind of SUMO warning is reported only once. */
import { expect, test } from 'vitest';
import { formatSumoWarning, WarningCollector } from '../../../formats/sumo/warnings.ts';

test('warnings that differ only in ids and numbers are grouped and counted', () => {
  const collector = new WarningCollector();
  const jam = (car: string, time: number) =>
    `Warning: Teleporting vehicle '${car}', time=${time}.\n`;
  collector.write(jam('a', 300));
  collector.write(`${jam('b', 310.5)}Error: none\nWarning: Route file sho`);
  collector.write(`uld be sorted!\n${jam('c', 320)}`);
  expect(collector.list().map(formatSumoWarning)).toEqual([
    "SUMO warning: Teleporting vehicle 'a', time=300. (and 2 more of this kind)",
    'SUMO warning: Route file should be sorted!',
  ]);
});
