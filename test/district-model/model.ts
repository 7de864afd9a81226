/**
 * A model of a district of three nodes, as an operator sees it, with the executors and assertions
 * that connect it to a system. It shares no code with the nodes. The signals are those of one
 * intersection, whose node keeps running.
 */
import { assign, not, setup } from 'xstate';
import { createTestModel } from '../../library/generate.ts';
import type { DistrictDriver } from './driver.ts';

const PREEMPTION_MS = 16_000;

const districtMachine = setup({
  types: {} as {
    context: { lastExit: string | null };
    events:
      | { type: 'start' | 'stop' | 'kill' | 'preempt' }
      | { type: 'order'; mode: 'flash' | 'normal' };
  },
  guards: {
    isFlash: ({ event }) => event.type === 'order' && event.mode === 'flash',
  },
  // This makes paths continue after both kinds of exit.
  actions: { recordExit: assign({ lastExit: ({ event }) => event.type }) },
}).createMachine({
  type: 'parallel',
  context: { lastExit: null },
  states: {
    nodes: {
      initial: 'all',
      states: {
        all: {
          entry: assign({ lastExit: null }),
          exit: 'recordExit',
          on: { stop: 'majority', kill: 'majority' },
        },
        majority: { on: { start: 'all', kill: 'minority' } },
        minority: { on: { start: 'majority' } },
      },
    },
    signals: {
      initial: 'cycling',
      states: {
        cycling: { on: { order: { guard: 'isFlash', target: 'flashing' }, preempt: 'preempted' } },
        flashing: { on: { order: { guard: not('isFlash'), target: 'cycling' } } },
        preempted: { after: { [PREEMPTION_MS]: 'cycling' } },
      },
    },
  },
});

export const model = createTestModel(districtMachine, {
  events: [
    { type: 'order', mode: 'flash' },
    { type: 'order', mode: 'normal' },
  ],
  // Commands need a majority, and a preemption would expire during another step.
  filterEvents: (state, event) =>
    state.can(event) &&
    !state.matches({ signals: 'preempted' }) &&
    (event.type === 'start' || !state.matches({ nodes: 'minority' })),
});

type Path = ReturnType<typeof model.getShortestPaths>[number];

export const testPath = (path: Path, district: DistrictDriver) =>
  path.test({
    events: {
      'xstate.init': () => district.startAll(),
      start: () => district.restartNode(),
      stop: () => district.endNode('stop'),
      kill: () => district.endNode('kill'),
      order: ({ event }) => district.order(event.mode),
      preempt: () => district.preempt('EW', PREEMPTION_MS),
    },
    states: {
      'nodes.all': () => district.expectLeader(),
      'nodes.majority': () => district.expectLeader(),
      'nodes.minority': () => district.expectNoLeader(),
      'signals.cycling': () => district.expectCycling(),
      'signals.flashing': () => district.expectFlashing(),
      'signals.preempted': () => district.expectPreempted('EW'),
    },
    advanceTime: (ms) => district.advancePreemption(ms),
    timerMarginMs: 1_000,
  });
