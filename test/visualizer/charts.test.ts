/**
 * Tests that statecharts are extracted from the machine definitions and highlighted from the
 * journal.
 */
import { describe, expect, test } from 'vitest';
import { and, assign, emit, not, setup, stateIn } from 'xstate';
import { nodeMachines } from '../../machines/node.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { History } from '../../visualizer/model/history.ts';
import { inferTransitions, listActiveStates } from '../../visualizer/views/statecharts/activity.ts';
import { chartOf, charts } from '../../visualizer/views/statecharts/all-charts.ts';
import {
  type Chart,
  flattenStates,
  listHandledEvents,
} from '../../visualizer/views/statecharts/chart.ts';
import { formatStateValue } from '../../visualizer/views/statecharts/implementation-names.ts';
import { describeCause, findLastStep } from '../../visualizer/views/statecharts/last-step.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import { findTrails } from '../../visualizer/views/statecharts/trails.ts';

const chartNamed = (name: string): Chart => charts.find((one) => one.name === name) as Chart;

/** A machine that uses every feature that a statechart can show. */
const everything = setup({
  types: {} as { context: { count: number }; events: { type: 'go' | 'stay' | 'end' } },
  delays: { patience: 1000 },
  guards: { isReady: () => true, isOpen: () => true },
  actions: { greet: () => {} },
}).createMachine({
  id: 'everything',
  context: { count: 0 },
  initial: 'first',
  on: { end: '.last' },
  states: {
    first: {
      entry: 'greet',
      after: { patience: 'both', 20: { target: 'first', reenter: true } },
      on: {
        go: { guard: and(['isReady', not(and(['isOpen', stateIn('last')]))]), target: 'both' },
        stay: { actions: [assign({ count: 1 }), emit({ type: 'told' })] },
      },
    },
    both: {
      type: 'parallel',
      states: {
        left: {
          initial: 'idle',
          states: { idle: { always: { guard: 'isReady', target: 'done' } }, done: {} },
        },
        right: {},
      },
    },
    last: { type: 'final' },
  },
});

describe('a statechart', () => {
  const chart = readChart('everything', everything);

  test('uses the machine’s names for guards, actions, delays and eventless transitions', () => {
    const rows = chart.transitions.map(({ from, to, trigger, guard, actions }) =>
      [from, to ?? '–', trigger, guard ?? '', ...actions].join(' | '),
    );
    expect(rows).toContain('first | both | go | isReady and not (isOpen and in last)');
    expect(rows).toContain('first | – | stay |  | assign count | emit told');
    expect(rows).toContain('first | both | patience | ');
    expect(rows).toContain('first | first | 20 ms | ');
    expect(rows).toContain('both.left.idle | both.left.done | always | isReady');
    expect(rows).toContain(' | last | end | ');
    expect(rows).toHaveLength(6);
  });

  test('nests each state in its parent, and records the initial states', () => {
    const rows = flattenStates(chart.root).map(({ path, kind, initial = '' }) => [
      path,
      kind,
      initial,
    ]);
    expect(rows).toEqual([
      ['', 'compound', 'first'],
      ['first', 'atomic', ''],
      ['both', 'parallel', ''],
      ['both.left', 'compound', 'both.left.idle'],
      ['both.left.idle', 'atomic', ''],
      ['both.left.done', 'atomic', ''],
      ['both.right', 'atomic', ''],
      ['last', 'final', ''],
    ]);
    // The chart does not list the timer among the entry actions, because the delayed transition
    // already shows it.
    expect(chart.root.states[0]?.entry).toEqual(['greet']);
  });

  test('exists for every machine of a node and for the node itself, and is plain JSON', () => {
    expect(charts.map(({ name }) => name)).toEqual([...Object.keys(nodeMachines), 'node']);
    expect(JSON.parse(JSON.stringify(charts))).toEqual(charts);
  });

  test.each(Object.entries(nodeMachines))(
    'of %s lists the events that the machine handles',
    (name, machine) => {
      const received = machine.events.filter((type) => !type.startsWith('xstate.'));
      expect(listHandledEvents(chartNamed(name))).toEqual([...received].sort());
    },
  );
});

describe('a state value', () => {
  test.each([
    ['leader', ['', 'leader']],
    [{ follower: 'waiting' }, ['', 'follower', 'follower.waiting']],
    [
      { both: { left: 'idle', right: {} } },
      ['', 'both', 'both.left', 'both.left.idle', 'both.right'],
    ],
    [undefined, []],
  ])('%j is expanded to the paths of its active states', (value, paths) => {
    expect([...listActiveStates(value)]).toEqual(paths);
  });

  test.each([
    ['leader', 'leader'],
    [{ follower: 'waiting' }, 'follower.waiting'],
    [{ both: { left: 'idle', right: {} } }, 'both(left.idle right)'],
    [undefined, ''],
  ])('%j is formatted as %s', (value, text) => {
    expect(formatStateValue(value)).toBe(text);
  });
});

describe('the last transition', () => {
  const follower = (name: string) => ({ follower: name });
  const driver = (name: string) => ({
    shared: { knowledge: {}, driver: name, words: 'none', preempts: 'none' },
  });
  test.each([
    ['election', { candidate: 'asking' }, 'leader', undefined, ['candidate.asking always leader']],
    [
      'election',
      follower('following'),
      follower('leaderless'),
      'detector.suspected',
      ['follower.following detector.suspected follower.leaderless'],
    ],
    [
      'election',
      follower('following'),
      follower('leaderless'),
      undefined,
      ['follower.following leaderSilence follower.leaderless'],
    ],
    [
      'election',
      follower('leaderless'),
      'prospective',
      undefined,
      ['follower.leaderless place prospective'],
    ],
    [
      'demand',
      driver('absent'),
      driver('present'),
      'lamps.ready',
      ['shared.driver.absent lamps.ready shared.driver.present'],
    ],
    [
      'election',
      follower('voting'),
      follower('leaderless'),
      'election.vote',
      Array(2).fill('follower.voting storage.written follower.leaderless'),
    ],
    ['demand', undefined, 'alone', undefined, []],
    ['demand', 'alone', 'alone', undefined, []],
  ])(
    'of %s is inferred from state %j, next state %j and event %s',
    (name, before, after, received, expected) => {
      const taken = inferTransitions(chartNamed(name), before, after, received);
      expect(taken.map(({ from, trigger, to }) => `${from} ${trigger} ${to}`)).toEqual(expected);
    },
  );

  test('includes eventless transitions, whose intermediate states are not in the journal', () => {
    const chart: Chart = {
      name: 'chain',
      root: readChart('everything', everything).root,
      transitions: [
        { from: 'first', to: 'both', kind: 'event', trigger: 'go', actions: [], isReentry: false },
        { from: 'first', to: 'last', kind: 'event', trigger: 'end', actions: [], isReentry: false },
        {
          from: 'both.left.idle',
          to: 'both.left.done',
          kind: 'always',
          trigger: 'always',
          actions: [],
          isReentry: false,
        } as const,
        {
          from: 'both.left.done',
          to: 'last',
          kind: 'always',
          trigger: 'always',
          actions: [],
          isReentry: false,
        } as const,
      ],
    };
    const steps = (after: unknown, received: string) =>
      inferTransitions(chart, 'first', after, received).map(({ trigger }) => trigger);
    expect(steps({ both: { left: 'done', right: {} } }, 'go')).toEqual(['go', 'always']);
    expect(steps('last', 'end')).toEqual(['end']);
  });

  test('is attributed by the causes of the lines, however slow the host is', () => {
    const describeLast = (...rest: object[]) => {
      const state = { node: 'n1', kind: 'state', machine: 'election' };
      const lines = [{ ...state, t: 1, value: follower('following') }, ...rest].map(
        (line) => ({ ...state, ...line }) as JournalLine,
      );
      const { intersections, links } = createDistrict(2);
      const history = new History({ name: '', streets: { intersections, links }, lines });
      const district = history.at(history.lastMs);
      return describeCause(findLastStep(chartNamed('election'), 'n1', { district, history })!);
    };
    const heard = { t: 100, kind: 'heard', type: 'election.vote', peer: 'n2', id: '1.1', bytes: 1 };
    const leaderless = { t: 400, value: follower('leaderless') };
    expect(describeLast(heard, { ...leaderless, cause: 'n2 1.1' })).toMatch(
      /^RequestVote response/,
    );
    expect(describeLast(heard, leaderless)).toMatch(/^Heartbeat timeout/);
  });

  const monitored = (status: string, probe: string) => ({ monitored: { status, probe } });
  test.each([
    ['failed', 'connectionRefused', "The peer's process has exited."],
    ['failed', 'heartbeatTimeout', 'The heartbeat timeout has passed.'],
    ['failed', 'deadNotice', 'Dead notice, and this node has no recent message either.'],
    ['unmonitored', undefined, ''],
    [
      monitored('trusted', 'none'),
      undefined,
      'The peer is alive: clears the suspicion. The peer is alive.',
    ],
  ])('of a peer to %j has one cause, given the code %s', (value, code, cause) => {
    const state = { node: 'n1', kind: 'state', machine: 'peer:n2' };
    const failure = (peer: string, code: string) => ({
      t: 400,
      node: 'n1',
      kind: 'fact',
      event: { type: 'detector.failed', peer, reason: '', code },
    });
    const lines = [
      { ...state, t: 1, value: monitored('suspected', 'indirect') },
      { ...state, t: 400, value },
      ...(code ? [failure('n2', code)] : []),
      failure('n3', 'deadNotice'),
    ] as JournalLine[];
    const { intersections, links } = createDistrict(2);
    const history = new History({ name: '', streets: { intersections, links }, lines });
    const position = { district: history.at(400), history };
    expect(describeCause(findLastStep(chartOf('peer:n2'), 'n1', position)!)).toBe(cause);
  });

  test('is the one that a replay has reached, if the node enters its state again at the same time', () => {
    const state = { t: 400, node: 'n1', kind: 'state', machine: 'election' };
    const lines = [
      { ...state, t: 1, value: follower('following') },
      { ...state, value: follower('leaderless') },
      { ...state, value: follower('following'), cause: 'n2 1.1' },
      { t: 400, node: 'n1', kind: 'heard', type: 'detector.beat', peer: 'n2', id: '1.2', bytes: 1 },
      { ...state, value: follower('leaderless'), cause: 'n2 1.2' },
    ] as JournalLine[];
    const { intersections, links } = createDistrict(2);
    const opening = { name: '', streets: { intersections, links } };
    const history = new History({ ...opening, lines });
    const describeAfter = (count: number) => {
      const district = new History({ ...opening, lines: lines.slice(0, count) }).at(400);
      return [
        describeCause(findLastStep(chartNamed('election'), 'n1', { district, history })!),
        findTrails({ district, history }, 'election')[0]?.states.length,
      ];
    };
    expect(describeAfter(2)).toEqual([expect.stringMatching(/^Heartbeat timeout/), 2]);
    expect(describeAfter(5)).toEqual([expect.stringMatching(/it stepped down/), 4]);
  });
});
