/** Tests the panel of `greenwave up` with the journal of a simulated district. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { DistrictPanel } from '../../../cli/up/district-panel.ts';
import { TerminalState } from '../../../cli/up/terminal-state.ts';
import { readDistrict, shippedDistrict } from '../../../runtime/district/files/district-file.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';

const ADDRESS = 'http://127.0.0.1:8642/#token=EMwCvmXfbQBvaAeJCB-PRIou';

const render = (state: TerminalState, columns: number, rows: number) => {
  const panel = new DistrictPanel(state);
  panel.pin(`Web UI: ${ADDRESS}`);
  return panel.render({ columns, rows }).map(stripVTControlCharacters);
};

const district = readDistrict(shippedDistrict);
const state = new TerminalState(district);
const waits = [state.describeWait()];
const simulation = createSimulation({
  seed: 7,
  district,
  journal: (line) => {
    state.applyLine(line);
    if (waits.at(-1) !== state.describeWait()) waits.push(state.describeWait());
  },
});
simulation.start();
await simulation.run(20_000);
simulation.partition([
  ['n1', 'n2'],
  ['n3', 'n4', 'n5', 'n6'],
]);
await simulation.run(32_000);

test('the panel says what the signals wait for, until all have shown a green', () => {
  const steps = [...new Set(waits.map((text) => text?.replace(/^.*? for | at a\d.*/g, '')))];
  expect(steps).toEqual([
    'the lamp driver to start',
    'the nodes to start',
    'the nodes to discover each other',
    'the start-up sequence (flash, then all-red) to end',
    'the first stage to begin',
    undefined,
  ]);
});

test('a partition is two alarms, which say that the other side is running', () => {
  expect(
    state
      .listAlarms()
      .map(({ text, reasons }) => [text, ...reasons])
      .sort(),
  ).toEqual([
    [
      'n1 and n2 cannot reach n3, n4, n5 and n6, and have no leader',
      'n3, n4, n5 and n6 are running, so check the network',
    ],
    ['n3, n4, n5 and n6 cannot reach n1 and n2', 'n1 and n2 are running, so check the network'],
  ]);
});

test('80 columns show every node with its process, role, stage and lamps', () => {
  const lines = render(state, 80, 19);
  expect(lines[1]).toMatch(/^node +process +intersection +role .*stage +lamps$/);
  expect(lines.filter((line) => /^n\d .*\) +[■●○▲ ]+$/.test(line))).toHaveLength(6);
});

test.each([
  [140, 40],
  [80, 19],
  [60, 10],
  [56, 4],
])('the panel fits %i columns and %i rows, and keeps the address', (columns, rows) => {
  for (const one of [state, new TerminalState(createDistrict(50, { name: 'w'.repeat(64) }))]) {
    const lines = render(one, columns, rows);
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(lines.filter(({ length }) => length > columns)).toEqual([]);
    expect(lines.at(-1)).toContain(ADDRESS);
  }
});

test('a table with too many nodes shows the leader and the nodes that are down', () => {
  const large = new TerminalState(createDistrict(50));
  const event = { type: 'election.elected', leader: 'n40', term: 1 } as const;
  large.applyLine({ t: 0, node: 'n40', kind: 'process', standing: 'started', pid: 7 });
  large.applyLine({ t: 0, node: 'n40', kind: 'fact', event });
  large.applyLine({ t: 0, node: 'n45', kind: 'process', standing: 'ended' });
  expect(render(large, 80, 19).join('\n')).toMatch(/n40 +7 .*leader.*\nn45 +down.*\nand \d+ more/);
});
