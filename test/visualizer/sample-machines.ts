/** Machines for the tests of statecharts. Together they use every feature that a chart shows. */
import {
  type AnyStateMachine,
  and,
  assign,
  createMachine,
  fromCallback,
  fromPromise,
  setup,
} from 'xstate';
import { type Chart, flattenStates, splitPath } from '../../visualizer/views/statecharts/chart.ts';
import { listStateNodes } from '../../xstate-tools/test-generator/chart-elements.ts';

const pump = createMachine({
  id: 'pump',
  initial: 'pumping',
  states: { pumping: { on: { jam: { actions: assign(() => JSON.parse('jammed')) } } } },
});

export const washer = setup({
  types: {} as { context: { loads: number; note: string } },
  guards: { isClosed: () => true, isWorn: ({ context }) => context.loads > 9 },
  delays: { soakTime: 3_600_000 },
  actors: { pump, weigh: fromPromise(async () => 4), display: fromCallback(() => {}) },
}).createMachine({
  id: 'washer',
  context: { loads: 0, note: '<img src=x onerror=alert(1)>' },
  invoke: { src: 'display' },
  initial: 'idle',
  states: {
    idle: {
      always: { guard: 'isWorn', target: 'scrapped' },
      on: {
        start: [
          { guard: 'isClosed', target: 'weighing' },
          { guard: and(['isClosed', 'isWorn']), target: '#end' },
        ],
        rinse: { target: ['running.drum.rinsing', 'running.heater.off'] },
      },
    },
    weighing: { invoke: { src: 'weigh', onDone: 'running', onError: 'idle' } },
    running: {
      type: 'parallel',
      entry: assign({ loads: ({ context }) => context.loads + 1 }),
      invoke: { id: 'pump', src: 'pump', onError: 'paused' },
      on: { pause: 'paused' },
      onDone: 'idle',
      states: {
        drum: {
          initial: 'soaking',
          states: {
            soaking: { after: { soakTime: 'rinsing' }, on: { skip: 'rinsing' } },
            rinsing: { after: { 600000: 'spun' } },
            spun: { type: 'final' },
            last: { type: 'history', target: 'rinsing' },
          },
        },
        heater: { initial: 'on', states: { on: { on: { warm: 'off' } }, off: { type: 'final' } } },
        memory: { type: 'history', history: 'deep' },
      },
    },
    paused: { on: { resume: 'running.memory', 'knob.*': {} } },
    scrapped: { id: 'end', type: 'final' },
  },
});

/** Its keys contain the separators of paths and of the layout graph, and markup. */
export const oddNames = createMachine({
  id: 'election',
  initial: 'v1.2',
  on: { reset: '.v1\\.2' },
  states: {
    'v1.2': { on: { next: '<b>50% > #1</b>' } },
    v1: { initial: '2', states: { 2: { on: { 'election.poll': '#election.invisible' } } } },
    '<b>50% > #1</b>': { on: { next: '/' } },
    '/': { on: { next: { target: '#election', reenter: true } } },
    invisible: { on: { next: 'prospective' } },
    prospective: { id: 'last', route: {}, on: { next: undefined } },
  },
});

export const TANGLE_EVENTS = ['count', 'submit', 'both', 'leave', 'back', 'key.up', 'unknown'];

/** It has eventless transitions, raised events, and regions whose transitions conflict. */
export const createTangle = (xstate: typeof import('xstate')) =>
  xstate
    .setup({
      types: {} as { context: { count: number } },
      guards: {
        isEven: ({ context }) => context.count % 2 === 0,
        isThird: ({ context }) => context.count % 3 === 0,
      },
    })
    .createMachine({
      id: 'tangle',
      context: { count: 0 },
      on: { count: { actions: xstate.assign({ count: ({ context }) => context.count + 1 }) } },
      initial: 'away',
      states: {
        away: {
          always: { guard: 'isThird', target: 'work' },
          on: { back: 'work.memory', both: { target: ['work.form.sent', 'work.lamp.on'] } },
        },
        work: {
          type: 'parallel',
          states: {
            form: {
              initial: 'editing',
              states: {
                editing: {
                  on: {
                    submit: [{ guard: 'isEven', target: 'sent' }, { target: 'checking' }],
                    both: 'sent',
                    leave: '#tangle.away',
                  },
                },
                checking: { always: [{ guard: 'isThird', target: 'sent' }, { target: 'asking' }] },
                asking: { entry: xstate.raise({ type: 'reply' }), on: { reply: 'sent' } },
                sent: { on: { 'key.*': 'editing', back: {} } },
              },
            },
            lamp: {
              initial: 'off',
              states: {
                off: { on: { reply: 'on', leave: 'on', 'key.up': 'on' } },
                on: { on: { both: '#tangle.away', back: 'off' } },
              },
            },
            memory: { type: 'history', history: 'deep' },
          },
        },
      },
    });

/** A machine with `depth` states, each inside the one before. */
export const createNestedMachine = (depth: number) => {
  const nest = (level: number): object =>
    level > depth
      ? {}
      : { initial: `level${level}`, states: { [`level${level}`]: nest(level + 1) } };
  return createMachine({ id: 'nested', ...nest(1) });
};

/** Lists the states and transitions that XState itself has resolved. */
export const listResolvedParts = ({ root }: AnyStateMachine): string[] =>
  listStateNodes(root)
    .flatMap((node) => {
      const [initial] = node.type === 'compound' ? node.initial.target : [];
      const transitions = [...[...node.transitions.values()].flat(), ...(node.always ?? [])];
      return [
        JSON.stringify([node.path, node.type, initial?.path]),
        ...transitions.flatMap(({ eventType, target = [undefined], guard, actions }) =>
          target.map((to) =>
            JSON.stringify([node.path, eventType, to?.path, guard !== undefined, actions.length]),
          ),
        ),
      ];
    })
    .sort();

/** Lists the states and transitions of a chart in the form of `listResolvedParts`. */
export const listChartParts = ({ root, transitions }: Chart): string[] => {
  const split = (path: string | undefined) => (path === undefined ? path : splitPath(path));
  return [
    ...flattenStates(root).map(({ path, kind, initial }) => [split(path), kind, split(initial)]),
    ...transitions
      .filter(({ kind }) => kind !== 'default')
      .map(({ from, kind, trigger, eventType = trigger, to, guard, actions }) => [
        split(from),
        kind === 'always' ? '' : eventType,
        split(to),
        guard !== undefined,
        actions.length,
      ]),
  ]
    .map((part) => JSON.stringify(part))
    .sort();
};
