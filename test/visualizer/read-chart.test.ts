/** Tests the reader of definitions against XState, and with what `@statelyai/inspect` sends. */
import { createInspector } from '@statelyai/inspect';
import { describe, expect, test } from 'vitest';
import { type AnyStateMachine, createActor } from 'xstate';
import { serialiseDefinition } from '../../actors/district/observability/inspector-format.ts';
import { electionMachine } from '../../machines/cluster/consensus/election.ts';
import { nodeMachine, nodeMachines } from '../../machines/node.ts';
import { machinesByName } from '../../visualizer/inspector/machines.ts';
import { listActiveStates } from '../../visualizer/views/statecharts/activity.ts';
import { charts, readNodeCharts } from '../../visualizer/views/statecharts/all-charts.ts';
import { type Chart, flattenStates } from '../../visualizer/views/statecharts/chart.ts';
import { buildChartGraph } from '../../visualizer/views/statecharts/graph.ts';
import { listOccupants } from '../../visualizer/views/statecharts/node-tokens.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import { joinSpans } from '../../visualizer/views/statecharts/transition-label.ts';
import {
  addUnknownStates,
  findUnknownPaths,
} from '../../visualizer/views/statecharts/unknown-states.ts';
import {
  createNestedMachine,
  listChartParts,
  listResolvedParts,
  oddNames,
  washer,
} from './sample-machines.ts';

/** Reads the definition that `@statelyai/inspect` sends for a machine. */
const readSentChart = (machine: AnyStateMachine, serializationDepthLimit: number): Chart => {
  let config: unknown;
  const send = (message: object) => {
    if ('definition' in message) config = JSON.parse(String(message.definition));
  };
  const actor = { sessionId: 'x:0', logic: machine } as never;
  createInspector({ send }, { serializationDepthLimit }).actor(actor);
  return readChart('', { config });
};

const isCut = ({ root, transitions }: Chart) =>
  [...flattenStates(root), ...transitions].some((part) => part.isCut);

test.each([...machinesByName, ['washer', washer], ['odd names', oddNames]] as const)(
  'the chart of %s has the states and transitions that XState resolves, also as JSON',
  (_, machine) => {
    // XState guards a route by its target, which the chart shows as the arrow.
    const resolved = listResolvedParts(machine).map((part) =>
      part.includes('xstate.route') ? part.replace('true', 'false') : part,
    );
    expect(listChartParts(readChart('', machine))).toEqual(resolved);
    const sent = readSentChart(machine, 100);
    // JSON drops `next: undefined`.
    const dropped = '[["prospective"],"next",null,false,0]';
    expect(listChartParts(sent)).toEqual(resolved.filter((part) => part !== dropped));
    expect(isCut(sent)).toBe(false);
  },
);

test('a chart from JSON names guards, delays, invoked actors and the default of a history state', () => {
  const { root, transitions } = readSentChart(washer, 100);
  expect(
    transitions.map(({ from, trigger, guard, to }) => `${from} ${trigger} ${guard ?? '-'} ${to}`),
  ).toEqual(
    expect.arrayContaining([
      'idle always isWorn scrapped',
      'idle start and(…) scrapped',
      'weighing error: weigh - idle',
      'running.drum.soaking soakTime - running.drum.rinsing',
      'running.drum.rinsing 600000 ms - running.drum.spun',
      'running.drum.last default - running.drum.rinsing',
    ]),
  );
  expect(flattenStates(root).flatMap(({ path, isDeep }) => (isDeep ? path : []))).toEqual([
    'running.memory',
  ]);
});

test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
  'a definition that is cut at depth %i is marked if its chart has lost anything',
  (depth) => {
    for (const machine of [washer, createNestedMachine(6), electionMachine]) {
      const chart = readSentChart(machine, depth);
      const whole = listChartParts(readSentChart(machine, 100));
      if (listChartParts(chart).join() !== whole.join()) expect(isCut(chart)).toBe(true);
      expect(() => buildChartGraph(chart, { showsDetails: true })).not.toThrow();
    }
  },
);

test.each([
  null,
  7,
  [],
  { states: [1], on: 'x', invoke: 3, after: { 1: [null] } },
  {
    initial: 'gone',
    states: { a: null, b: { on: { go: { target: 5, guard: [] } }, always: 'c' } },
  },
])('the malformed definition %j has a chart', (config) => {
  expect(() => buildChartGraph(readChart('', { config }), { showsDetails: true })).not.toThrow();
});

test('any text can be the key of a state, and only Greenwave’s machines get Raft’s terms', () => {
  const { nodes, edges } = buildChartGraph(readSentChart(oddNames, 10), { showsDetails: true });
  const names = [...nodes.values()].flatMap((one) => (one.kind === 'state' ? one.state.name : []));
  expect(names.sort()).toEqual(['', '2', ...Object.keys(oddNames.states)].sort());
  expect(edges.get('v1.2 > invisible')?.lines.map(joinSpans)).toEqual(['election.poll']);
  const [, active = ''] = listActiveStates(createActor(oddNames).getSnapshot().value);
  expect(nodes.get(active)).toMatchObject({ state: { name: 'v1.2' } });
});

describe('a running node', () => {
  const serialise = (logic: object) => serialiseDefinition({ logic } as never, '');

  test('of this release gets the page’s own charts', () => {
    const machines = Object.entries({ ...nodeMachines, node: nodeMachine });
    const sent = machines.map(([name, machine]) => [name, serialise(machine)]);
    const received = readNodeCharts(Object.fromEntries(sent));
    expect(received.map((chart) => charts.indexOf(chart))).toEqual([...charts.keys()]);
  });

  test('with an edited machine gets the chart of that machine', () => {
    const { config } = electionMachine;
    const states = { ...config.states, cooling: { on: { warm: 'follower' } } };
    const [chart] = readNodeCharts({ election: serialise({ config: { ...config, states } }) });
    expect(chart?.transitions.at(-1)).toMatchObject({ from: 'cooling', to: 'follower' });
  });
});

test.each([
  [{ follower: 'cooling' }, 'follower.cooling', true],
  [{ leader: { resigning: 'slowly' } }, 'leader.resigning.slowly', true],
  ['observer', 'observer', true],
  ['follower', 'follower', false],
])('a node of another release in %j is shown in %s', (value, path, isUnknown) => {
  const known = readChart('election', electionMachine);
  const active = listActiveStates(value);
  const { root } = addUnknownStates(known, findUnknownPaths(known, active));
  const occupancy = new Map([...active].map((one) => [one, ['n1']]));
  const places = flattenStates(root).filter((state) => listOccupants(occupancy, state).length > 0);
  expect(places.map((state) => [state.path, state.isUnknown === true])).toEqual([
    [path, isUnknown],
  ]);
});
