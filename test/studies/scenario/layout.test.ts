/** The roads and routes of a SUMO scenario follow the lanes and volumes of its Synchro file. */
import { expect, test } from 'vitest';
import type { Warn } from '../../../formats/synchro/utdf/cells.ts';
import { readControllers } from '../../../formats/synchro/utdf/controller-reader.ts';
import { readTables } from '../../../formats/synchro/utdf/tables.ts';
import { buildRoutes } from '../../../studies/scenario/demand.ts';
import { buildLayout } from '../../../studies/scenario/layout.ts';
import { divideRoads } from '../../../studies/scenario/road-edges.ts';
import { compareTurningFlows } from '../../../studies/scenario/turning-flows.ts';
import { corridor, editCorridor } from './corridor-fixture.ts';

const build = (text: string, ids = ['1', '2', '3', '4']) => {
  const tables = readTables(text);
  const all = readControllers(tables);
  const warnings: string[] = [];
  const warn: Warn = ({ place, message }) => warnings.push(`${place}: ${message}`);
  const selected = all.filter(({ id }) => ids.includes(id));
  const layout = buildLayout(tables, { all, selected }, warn);
  const routes = buildRoutes(layout, warn);
  const edgesOf = divideRoads(layout);
  const turns = layout.turns.map((turn) => ({
    ...turn.column,
    lanes: turn.from.lanes.map(({ movements }) => movements.map((one) => one.turn).join('')),
    edges: edgesOf(turn.from).all.map((one) => `${one.id} ${one.lanes}×${one.lengthM.toFixed(0)}`),
    routedVph: routes.reduce((sum, one) => sum + (one.turns.includes(turn) ? one.volumeVph : 0), 0),
  }));
  const turnOf = (name: string) => turns.find(({ node, key }) => `${node} ${key}` === name);
  return { layout, edgesOf, turns, turnOf, warnings };
};

test.each([
  { lanes: '1,2,0', shared: '0,2,', fromRight: ['sr', 's', 'l'] },
  { lanes: '0,1,0', shared: '0,3,', fromRight: ['slr'] },
  { lanes: '1,1,1', shared: '0,1,', fromRight: ['r', 'sl', 'l'] },
  { lanes: '0,2,0', shared: '0,0,', fromRight: ['sr', 'sl'] },
])('Lanes $lanes with Shared $shared serve $fromRight', ({ lanes, shared, fromRight }) => {
  const text = editCorridor(`Lanes,1,${lanes},1,1,0,1,2,0,1,2,0`, `Shared,1,${shared}`);
  expect(build(text).turnOf('1 nbt')?.lanes).toEqual(fromRight);
});

test('a turn bay has its storage length after a taper, and a surplus through lane ends after the signal', () => {
  expect(build(corridor).turnOf('2 ebt')?.edges).toEqual(['1-2 2×265', '1-2.1 3×61']);
  const wide = build(editCorridor('Lanes,1,1,1,0,1,1,0,1,3,0,1,2,0'));
  expect(wide.turnOf('2 ebt')?.edges).toEqual(['1-2 3×92', '1-2.1 2×165', '1-2.2 3×61']);
});

test('a road crosses an unsignalised node, but ends at a signal that is not chosen', () => {
  const withoutSignal = corridor.replace(/\[Timeplans].*/s, (rest) =>
    rest.replaceAll(/^[\w ]+,2,.*\n/gm, ''),
  );
  expect(build(withoutSignal).turnOf('3 ebt')?.edges[0]).toBe('1-2 2×350');
  expect(build(corridor, ['1', '3']).turnOf('3 ebt')?.edges[0]).toBe('2-3 2×165');
});

test('routes add up to every count, even if neighbouring counts do not balance', () => {
  const { turns, warnings } = build(editCorridor('Volume,2,30,50,40,40,40,30,40,90,40,30,500,40'));
  expect(turns).toHaveLength(48);
  expect(turns.map(({ routedVph }) => routedVph)).toEqual(turns.map(({ volumeVph }) => volumeVph));
  expect(warnings).toEqual([
    '2: EB has 170 veh/h, but node 1 sends 840; the difference leaves between them',
    '3: EB has 840 veh/h, but node 2 sends 170; the difference enters between them',
  ]);
});

test('traffic passes through signals without counts', () => {
  const { turnOf, warnings } = build(editCorridor('Volume,2,', 'Volume,3,'));
  expect(['3 ebt', '2 wbt', '2 nbt'].map((name) => turnOf(name)?.routedVph)).toEqual([840, 570, 0]);
  expect(warnings.join()).toMatch(/^2: has no volumes.*3: has no volumes/);
});

test.each([
  ['Volume,1,', 'have no volumes; add counts'],
  ['Speed,1,25,25,,35', 'EB of node 1 needs Up ID, Distance and Speed'],
  ['11,1,900,0,0', 'nodes 11 and 1 have the same position'],
])('the row %s is rejected', (row, message) => {
  expect(() => build(editCorridor(row), ['1'])).toThrow(message);
});

test('GEH counts only the vehicles that have crossed the stop line', () => {
  const trips = Array.from({ length: 150 }, (_, k) => ({
    departS: 0,
    type: 'car',
    departLane: undefined,
    edges: ['12-1', '12-1.1', '1-11'],
    exitsS: k < 50 ? [10, 20] : [10],
  }));
  const flow = { node: '1', movement: 'NBT', countedVph: 150, simulatedVph: 50, geh: 10 };
  expect(compareTurningFlows(build(corridor), trips)).toContainEqual(flow);
});
