/** Tests what the inspector records from the messages of the real `@statelyai/inspect`. */
import { createInspector } from '@statelyai/inspect';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  type AnyActorLogic,
  assign,
  createActor,
  createMachine,
  fromCallback,
  fromPromise,
  fromTransition,
  sendParent,
  spawnChild,
  stopChild,
} from 'xstate';
import { prefixActorIds } from '../../visualizer/inspector/application-messages.ts';
import {
  ActorLog,
  BASELINE_CHARS_MAX,
  computeActors,
  STEPS_MAX,
} from '../../visualizer/model/actor-log.ts';
import { OLDER_CHARS_MAX, OLDER_STEPS_MAX } from '../../visualizer/model/older-steps.ts';
import {
  ACTORS_MAX,
  ActorRecorder,
  DATA_CHARS_MAX,
} from '../../visualizer/server/actor-recorder.ts';
import { findChart, nameActor } from '../../visualizer/views/actors/actor-chart.ts';
import { labelStatus } from '../../visualizer/views/actors/actor-text.ts';
import {
  createSelection,
  findSelected,
  followSelection,
} from '../../visualizer/views/actors/selection.ts';
import { findFittingTransitions } from '../../visualizer/views/actors/taken-transitions.ts';
import { readChart } from '../../visualizer/views/statecharts/read-chart.ts';
import { washer } from './sample-machines.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Starts an actor. `page` is the log of a page that was open from the start. */
const record = (logic: AnyActorLogic) => {
  const page = new ActorLog();
  const recorder = new ActorRecorder((change) => page.apply(change));
  const send = (message: object) => {
    recorder.record('app', prefixActorIds(JSON.parse(JSON.stringify(message)), 'app'), 0);
  };
  const actor = createActor(logic, { id: 'root', inspect: createInspector({ send }).inspect });
  actor.subscribe({ error: () => {} });
  actor.start();
  const listStatuses = async () => {
    await vi.advanceTimersByTimeAsync(5);
    const actors = computeActors(page.toHistory());
    return [...actors.values()].map((one) => `${nameActor(one.id, actors)} ${labelStatus(one)}`);
  };
  return { actor, recorder, page, listStatuses };
};

const fail = () => {
  throw new Error('broken');
};

test.each<[string, AnyActorLogic]>([
  ['a promise that rejects', fromPromise(async () => fail())],
  ['a callback that throws', fromCallback(fail)],
  ['a machine whose entry action throws', createMachine({ entry: fail })],
  ['a machine whose context throws', createMachine({ context: fail })],
  ['a machine whose later action throws', createMachine({ after: { 2: { actions: fail } } })],
  ['a machine whose later guard throws', createMachine({ after: { 2: { guard: fail } } })],
])('%s has failed, also after its program has ended', async (_, src) => {
  const { recorder, listStatuses } = record(
    createMachine({ invoke: { id: 'child', src, onError: {} } }),
  );
  expect(await listStatuses()).toEqual(['root running', 'child failed']);
  recorder.recordDisconnection('app', 0);
  expect(await listStatuses()).toEqual(['root disconnected', 'child failed']);
});

test('an actor that forwards the error of its child has not failed', async () => {
  const onError = { actions: sendParent(({ event }) => event) };
  const src = createMachine({ invoke: { id: 'leaf', src: fromCallback(fail), onError } });
  const { listStatuses } = record(
    createMachine({ invoke: { id: 'middle', src }, on: { 'xstate.error.actor.leaf': {} } }),
  );
  expect(await listStatuses()).toEqual(['root running', 'middle running', 'leaf failed']);
});

test('a root actor has failed if it throws at once, and otherwise its last event has no snapshot', async () => {
  expect(await record(createMachine({ entry: fail })).listStatuses()).toEqual(['root failed']);
  const { actor, page, listStatuses } = record(createMachine({ on: { go: { guard: fail } } }));
  await listStatuses();
  actor.send({ type: 'go' });
  await listStatuses();
  const [root] = computeActors(page.toHistory()).values();
  expect(root?.state.lastEvent).toMatchObject({ type: 'go', hasSnapshot: false });
});

test.each<[string, AnyActorLogic, boolean]>([
  ['a machine', createMachine({}), true],
  ['a callback', fromCallback(() => {}), false],
  ['a reducer', fromTransition((count) => count, 0), false],
])('%s that was spawned and stopped stays visible', async (_, logic, hasChart) => {
  const { actor, page, listStatuses } = record(
    createMachine({
      entry: spawnChild(logic, { id: 'child' }),
      on: { stop: { actions: stopChild('child') } },
    }),
  );
  actor.send({ type: 'stop' });
  expect(await listStatuses()).toEqual(['root running', 'child stopped']);
  const [, child] = computeActors(page.toHistory()).values();
  expect(child && findChart(child) !== undefined).toBe(hasChart);
});

const counter = createMachine({
  context: { count: 0, text: '' },
  on: {
    add: { actions: assign({ count: ({ context }) => context['count'] + 1 }) },
    write: { actions: assign({ text: 'x'.repeat(2 * DATA_CHARS_MAX) }) },
    fill: { actions: assign({ text: 'x'.repeat(DATA_CHARS_MAX - 50) }) },
  },
});

test('the history is bounded, and a page that opens late has the same one', () => {
  const { actor, recorder, page } = record(counter);
  for (let k = 0; k < STEPS_MAX + OLDER_STEPS_MAX + 50; k += 1) {
    actor.send({ type: 'add' });
    vi.runAllTimers();
  }
  const late = new ActorLog();
  for (const change of recorder.log.listChanges()) late.apply(change);
  const history = late.toHistory();
  expect(history).toEqual(page.toHistory());
  expect(history.steps).toHaveLength(STEPS_MAX + OLDER_STEPS_MAX);
  const [oldest] = computeActors(history, history.steps[0]?.sequence).values();
  expect(oldest?.state.data['context']).toBe('{"count":51,"text":""}');
});

/** Records an event and its snapshot, whose state value is the event's type. */
const deliver = (recorder: ActorRecorder, sessionId: string, type: string, status = 'active') => {
  const message = { sessionId, event: { type }, snapshot: { status, value: type } };
  for (const kind of ['@xstate.event', '@xstate.snapshot'])
    recorder.record(sessionId.split('/')[0] ?? '', { ...message, type: kind }, 0);
};

test.each<[string, (recorder: ActorRecorder, k: number) => void]>([
  ['a ticking actor', (recorder) => deliver(recorder, 'app/busy', 'tick')],
  ['thirty ticking actors', (recorder, k) => deliver(recorder, `app/busy${k % 30}`, 'tick')],
  [
    'a new child for each poll',
    (recorder, k) =>
      deliver(recorder, `app/poll${Math.floor(k / 6)}`, 'tick', k % 6 === 5 ? 'done' : 'active'),
  ],
  [
    'a program that restarts again and again',
    (recorder, k) => {
      const program = `run${Math.floor(k / 100)}`;
      deliver(recorder, `${program}/${k % 15}`, 'tick');
      if (k % 100 === 99) recorder.recordDisconnection(program, 0);
    },
  ],
])('a quiet actor keeps its history beside %s, also after a reload', (_, act) => {
  const page = new ActorLog();
  const recorder = new ActorRecorder((change) => page.apply(change));
  const types = Array.from({ length: 25 }, (_, k) => `rare${k}`);
  for (const type of types) deliver(recorder, 'app/quiet', type);
  const reloaded = new ActorLog();
  for (let k = 0; k < 5_000; k += 1) act(recorder, k);
  for (const change of recorder.log.listChanges()) reloaded.apply(change);
  const history = page.toHistory();
  expect(reloaded.toHistory()).toEqual(history);
  const own = history.steps.filter(({ delivery }) => delivery?.actorId === 'app/quiet');
  expect(own.map(({ snapshot }) => snapshot?.value)).toEqual(types);
  const kept = history.steps.filter(({ delivery }) => delivery);
  expect(kept.length).toBeLessThanOrEqual(STEPS_MAX + OLDER_STEPS_MAX);
});

test('at an old event, an actor whose steps were dropped shows no later state', () => {
  const recorder = new ActorRecorder(() => {});
  deliver(recorder, 'app/busy', 'early');
  deliver(recorder, 'app/quiet', 'elected');
  for (let k = 0; k < STEPS_MAX + OLDER_STEPS_MAX + 5; k += 1)
    deliver(recorder, 'app/busy', 'late');
  const actors = [...computeActors(recorder.log.toHistory(), 1).values()];
  expect(actors.map((one) => [labelStatus(one), one.state.value])).toEqual([
    ['state not kept', undefined],
    ['running', 'elected'],
  ]);
});

test('a long context is truncated, and fewer such events are kept', async () => {
  const { actor, page, listStatuses } = record(counter);
  for (let k = 0; k < 150; k += 1) actor.send({ type: 'fill' });
  actor.send({ type: 'write' });
  await listStatuses();
  const { steps } = page.toHistory();
  expect(steps.length).toBeLessThan(82 + OLDER_CHARS_MAX / DATA_CHARS_MAX);
  expect(steps.at(-1)?.snapshot?.data['context']).toMatch(/x… \(200000 characters\)"}$/);
});

test('ended actors make room for new ones, failed ones last, and running ones never', () => {
  const recorder = new ActorRecorder(() => {});
  const announce = (sessionId: string, status: string) =>
    recorder.record('app', { type: '@xstate.actor', sessionId, snapshot: { status } }, 0);
  announce('failed', 'error');
  announce('done', 'done');
  const listEnded = () => ['failed', 'done'].filter((id) => recorder.log.actors.has(id));
  for (let k = 1; k < ACTORS_MAX; k += 1) announce(`${k}`, 'active');
  expect(listEnded()).toEqual(['failed']);
  announce('last', 'active');
  announce('refused', 'active');
  expect([listEnded(), recorder.log.actors.size, recorder.refusedCount]).toEqual([
    [],
    ACTORS_MAX,
    1,
  ]);
});

test('an actor whose announcement was dropped gets a chart for its reported states', () => {
  const recorder = new ActorRecorder(() => {});
  recorder.record(
    'app',
    { type: '@xstate.snapshot', sessionId: 'a', snapshot: { value: 'on' } },
    0,
  );
  const [actor] = computeActors(recorder.log.toHistory()).values();
  expect(actor && findChart(actor)).toMatchObject({ root: { isUnknown: true } });
});

const running = (drum: string) => ({ running: { drum, heater: 'on' } });

test.each([
  ['idle', 'start', 'weighing', ['start']],
  ['weighing', 'xstate.error.actor.0.washer.weighing', 'idle', ['error: weigh']],
  ['weighing', 'xstate.error.actor.0.washer.weighing', 'scrapped', ['error: weigh', 'always']],
  [running('soaking'), 'skip', running('rinsing'), ['skip']],
  [
    running('soaking'),
    'xstate.after.soakTime.washer.running.drum.soaking',
    running('rinsing'),
    ['soakTime'],
  ],
  ['paused', 'resume', running('rinsing'), ['resume']],
  ['paused', 'knob.turn', 'idle', []],
])('from %j, the event %s leads to %j by %j', (from, eventType, to, triggers) => {
  const taken = findFittingTransitions(readChart('', washer), { from, to, eventType });
  expect(taken.map(({ trigger }) => trigger)).toEqual(triggers);
});

test('inline actors without ids are told apart by their states and positions', async () => {
  const invoke = { src: fromCallback(() => {}) };
  const { listStatuses } = record(
    createMachine({
      type: 'parallel',
      states: { load: { invoke }, poll: { invoke: [invoke, invoke] } },
    }),
  );
  expect(await listStatuses()).toEqual([
    'root running',
    'an actor in load running',
    'actor 1 in poll running',
    'actor 2 in poll running',
  ]);
});

test.each([
  ['follows a restart', ['a', '-a', 'b'], ['a'], 'b/job'],
  ['stays in a program that still runs', ['a', 'b'], ['a'], 'a/job'],
  ['does not move to a program that ran at the same time', ['a', 'b', '-a'], ['a'], 'a/job'],
  ['stays in an earlier run that the user has chosen', ['a', '-a', 'b'], ['a', 'b'], 'a/job'],
])('the selection %s', (_, changes, programs, expected) => {
  const recorder = new ActorRecorder(() => {});
  const start = (program: string, name: string, parent?: string) => {
    const sessionId = `${program}/${name}`;
    const parentId = parent && `${program}/${parent}`;
    recorder.record(program, { type: '@xstate.actor', sessionId, name, parentId }, 0);
    recorder.record(
      program,
      { type: '@xstate.event', sessionId, event: { type: 'xstate.init' } },
      0,
    );
  };
  for (const change of changes) {
    if (change.startsWith('-')) recorder.recordDisconnection(change.slice(1), 0);
    else {
      start(change, 'root');
      start(change, 'other', 'root');
      start(change, 'job', 'root');
    }
  }
  const actors = computeActors(recorder.log.toHistory());
  const known = new Map([...actors].filter(([, { program }]) => programs.includes(program)));
  const selection = createSelection(known, 'a/job');
  expect(selection && findSelected(actors, followSelection(actors, selection))?.id).toBe(expected);
});

test.each([
  ['an eventless transition', { always: { guard: 'isValid', target: 'accepted' } }, 'always'],
  ['a raised event', { entry: 'check', on: { valid: 'accepted' } }, 'valid'],
])('a route through %s fits beside the direct one', (_, checking, trigger) => {
  const submit = [{ guard: 'isTrusted', target: 'accepted' }, 'checking', 'accepted'];
  const states = { editing: { on: { submit } }, checking, accepted: {} };
  const chart = readChart('', { config: { initial: 'editing', states } });
  const change = { from: 'editing', to: 'accepted', eventType: 'submit' };
  expect(findFittingTransitions(chart, change).map((one) => `${one.trigger} ${one.to}`)).toEqual([
    'submit accepted',
    'submit checking',
    `${trigger} accepted`,
  ]);
});

test('an actor that was never started is not running, and one of XState 6 has no state', async () => {
  const { recorder, listStatuses } = record(createMachine({}));
  await listStatuses();
  const announce = (name: string, snapshot: object) =>
    recorder.record('app', { type: '@xstate.actor', sessionId: name, name, snapshot }, 0);
  announce('idle', { status: 'active', value: 'a' });
  announce('six', { status: 'active', value: 'a', timers: {} });
  expect(await listStatuses()).toEqual(['root running', 'idle not started', 'six unreadable']);
});

test('the data of all actors is bounded, and keeps its short fields', () => {
  const recorder = new ActorRecorder(() => {});
  const context = { rows: Array.from({ length: 900 }, () => 'x'.repeat(100)), outcome: 'won' };
  for (let k = 0; k < 300; k += 1)
    recorder.record('app', { type: '@xstate.actor', sessionId: `${k}`, snapshot: { context } }, 0);
  const texts = [...recorder.log.actors.values()].map(({ state }) => state.data['context'] ?? '');
  expect(texts.join('').length).toBeLessThan(1.1 * BASELINE_CHARS_MAX);
  expect(texts.filter((text) => text.includes('"outcome":"won"'))).toHaveLength(300);
});
