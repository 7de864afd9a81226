/** A yellow before green is read as red-amber. */
import { expect, test } from 'vitest';
import { readSumoNetwork } from '../../../../formats/sumo/network/sumo-network.ts';
import { formatBaselinePrograms } from '../../../../studies/drive/simulator/baseline-programs.ts';
import { importText } from '../read-fixture.ts';
import { buildNetwork } from './network-sketch.ts';

const build = (program: string) =>
  buildNetwork({ links: ['N>S s', 'S>W l', 'W>E s'], foes: ['1>0', '2>0', '2>1'], program });

test.each([
  ['in a phase of its own', '30 Ggr, 3 yyr, 2 rru, 30 rrG, 3 rry, 2 uur'],
  ['that is longer than the amber', '30 Ggr, 3 yyr, 5 rru, 30 rrG, 3 rry, 5 uur'],
  ['across the end of the cycle', '1 uur, 30 Ggr, 3 yyr, 2 rrr, 30 rrG, 3 rry, 1 uur'],
  ['during the amber of the other street', '30 Ggr, 3 yyu, 30 rrG, 3 uuy'],
  ['after a turn on red', '30 Ggs, 3 yys, 2 rru, 30 rrG, 3 rry, 2 uus'],
])('a yellow before green %s is imported like red-amber', async (_, program) => {
  const expected = await importText(build(program));
  expect(expected.district.intersections[0]?.stages).toHaveLength(2);
  expect(JSON.stringify(expected.warnings)).not.toContain('conflicting links');
  for (const yellow of 'yY')
    expect(await importText(build(program.replaceAll('u', yellow)))).toEqual(expected);
});

test('a yellow between two greens stays an amber', async () => {
  const { district } = await importText(build('9 rGr, 5 ryr, 30 Ggr, 3 yyr, 30 rrG, 3 rry'));
  const groups = district.intersections[0]?.groups ?? [];
  expect(groups.map(({ amberS }) => amberS)).toContain(5);
  expect(groups.filter(({ redAmberS }) => redAmberS)).toEqual([]);
});

test('a yellow between two reds is no conflicting green', async () => {
  const { warnings } = await importText(build('30 Ggr, 3 yyy, 2 rrr, 30 rrG, 3 yyy, 2 rrr'));
  expect(warnings).toEqual([]);
});

test('the amber time of a baseline does not apply to a yellow before green', async () => {
  const roads = await readSumoNetwork([build('30 Ggr, 3 yyr, 2 rry, 30 rrG, 3 rry, 2 yyr')]);
  const text = formatBaselinePrograms(roads, { control: 'filed', amberS: 4 });
  expect(text.match(/(?<=duration=")\d+/g)?.join(' ')).toBe('30 4 2 30 4 2');
});
