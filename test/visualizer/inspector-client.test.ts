/** Tests what the Actors view reads from `greenwave/inspect`, with the oldest and the newest XState. */
import { describe, expect, test, vi } from 'vitest';
import * as newest from 'xstate';
import * as oldest from 'xstate-oldest';
import { commit } from '../../library/cluster.ts';
import { createInspector } from '../../library/inspect.ts';
import { inspectInternal } from '../../runtime/cluster-member/internal-inspection.ts';
import { createRandom } from '../../tools/fuzz/byte-mutator.ts';
import { prefixActorIds } from '../../visualizer/inspector/application-messages.ts';
import { computeActors } from '../../visualizer/model/actor-log.ts';
import { ActorRecorder } from '../../visualizer/server/actor-recorder.ts';
import { findChart, nameActor } from '../../visualizer/views/actors/actor-chart.ts';
import { isIgnored, isUnprocessed, labelStatus } from '../../visualizer/views/actors/actor-text.ts';
import { readReplication } from '../../visualizer/views/actors/replication-details.ts';
import {
  createSelection,
  findSelected,
  followSelection,
} from '../../visualizer/views/actors/selection.ts';
import {
  findFittingTransitions,
  listTakenTransitions,
} from '../../visualizer/views/actors/taken-transitions.ts';
import { formatPath } from '../../visualizer/views/statecharts/chart.ts';
import { ActorReporter } from '../../xstate-tools/inspector-client/actor-reporter.ts';
import { SHOWN_CHILDREN_MAX } from '../../xstate-tools/inspector-client/child-window.ts';
import { createBusEvents } from '../../xstate-tools/test-generator/bus-events.ts';
import { listTransitions, pathOf } from '../../xstate-tools/test-generator/chart-elements.ts';
import { allMachines } from '../../xstate-tools/test-generator/event-domains/all-machines.ts';
import { MachineRun, nextTimer } from '../../xstate-tools/test-generator/machine-run.ts';
import { SimulatedReplicas } from '../runtime/replicated-actor/simulated-replicas.ts';
import { createTangle, TANGLE_EVENTS } from './sample-machines.ts';

const connect = () => {
  const link = { recorder: new ActorRecorder(() => {}), hasRoom: true };
  const reporter = new ActorReporter({
    hasRoom: () => link.hasRoom,
    send: (text) => link.recorder.record('app', prefixActorIds(JSON.parse(text), 'app'), 0),
  });
  const readActors = () => computeActors(link.recorder.log.toHistory());
  const listStatuses = async () => {
    await Promise.resolve();
    for (let k = 0; k < 100 && reporter.catchUp(); k += 1);
    const actors = readActors();
    return [...actors.values()].map((one) => `${nameActor(one.id, actors)} ${labelStatus(one)}`);
  };
  const inspect = (event: newest.InspectionEvent) => reporter.report(event);
  return { link, reporter, inspect, readActors, listStatuses };
};

/** Starts a machine in which every transition has an action that records that it was taken. */
const startWalk = (xstate: typeof newest, original: newest.AnyStateMachine, input?: unknown) => {
  const machine = original.provide({});
  const executed: string[] = [];
  for (const { definition, from, branch } of listTransitions(machine)) {
    const names = (definition.target ?? [undefined]).map(
      (to) => `${from} #${branch} > ${to && pathOf(to)}`,
    );
    definition.actions = [() => executed.push(...names), ...definition.actions];
  }
  const { inspect, link } = connect();
  const clock = new xstate.SimulatedClock();
  const actor = xstate.createActor(machine, { input, inspect, clock });
  actor.subscribe({ error: () => {} });
  let checkedCount = 0;
  /** A machine's children can send it further events, so this reads all new steps. */
  const check = (): number => {
    const history = link.recorder.log.toHistory();
    const steps = history.steps
      .slice(checkedCount)
      .filter(({ delivery }) => delivery?.actorId === 'app/x:0');
    checkedCount = history.steps.length;
    const shown = steps.flatMap(({ sequence }) => {
      const [root] = computeActors(history, sequence).values();
      const chart = root && findChart(root);
      if (!root || typeof chart !== 'object') throw new Error('no chart');
      return listTakenTransitions(chart, root.state).map(
        ({ from, to, alternative = 0 }) =>
          `${formatPath(from)} #${alternative} > ${to && formatPath(to)}`,
      );
    });
    expect(shown).toEqual(executed.splice(0));
    return shown.length;
  };
  actor.start();
  check();
  /** Returns the number of transitions that were taken. */
  return (event: newest.AnyEventObject): number => {
    if (actor.getSnapshot().status !== 'active') return 0;
    actor.send(event);
    return actor.getSnapshot().status === 'error' ? 0 : check();
  };
};

test.each(allMachines.map((one) => [one.name, one] as const))(
  'on random walks through %s, exactly the transitions that were taken are highlighted',
  (name, { machine, eventDomain }) => {
    const run = new MachineRun(machine, { format: 3, bus: true });
    const listMoves = createBusEvents(name, machine, eventDomain);
    const random = createRandom(1);
    let takenCount = 0;
    for (const input of Object.values(eventDomain.starts).slice(0, 3)) {
      const send = startWalk(
        newest,
        newest.createMachine(machine.config, machine.implementations),
        input,
      );
      let state = run.start(input);
      for (let k = 0; k < 60 && state.snapshot.status === 'active'; k += 1) {
        const moves = [...listMoves(state), ...Array(5).fill({ type: 'wait' })];
        const move = moves[Math.floor(random() * moves.length)];
        const event = move.type === 'receive' ? move.event : nextTimer(state)?.event;
        if (!event) continue;
        state = run.apply(state, move.type === 'receive' ? move : { type: 'wait' });
        takenCount += send({ ...event, at: state.nowMs });
      }
    }
    expect(takenCount).toBeGreaterThan(0);
  },
);

test('the transitions that are inferred for @statelyai/inspect include those that were taken', () => {
  const { inspect, readActors } = connect();
  const actor = newest.createActor(createTangle(newest), { inspect }).start();
  const random = createRandom(4);
  for (let k = 0; k < 300; k += 1) {
    const eventType = TANGLE_EVENTS[Math.floor(random() * TANGLE_EVENTS.length)] ?? '';
    const from = actor.getSnapshot().value;
    actor.send({ type: eventType });
    const [root] = readActors().values();
    const chart = root && findChart(root);
    if (!root || typeof chart !== 'object') throw new Error('no chart');
    const change = { from, to: root.state.value, eventType };
    const fitting = findFittingTransitions(chart, change);
    const missing = listTakenTransitions(chart, root.state).filter((one) => !fitting.includes(one));
    expect(missing, JSON.stringify(change)).toEqual([]);
  }
});

const fail = () => {
  throw new Error('broken');
};

describe.each([
  ['newest', newest],
  // The versions differ only in their types.
  ['oldest', oldest as unknown as typeof newest],
])('with the %s XState', (_, xstate) => {
  const { createActor, createMachine, fromCallback, fromPromise } = xstate;

  test('eventless, raised and conflicting transitions are highlighted exactly', () => {
    const random = createRandom(2);
    const send = startWalk(xstate, createTangle(xstate));
    const counts = Array.from({ length: 500 }, () =>
      send({ type: TANGLE_EVENTS[Math.floor(random() * TANGLE_EVENTS.length)] ?? '' }),
    );
    expect([...new Set(counts)]).toEqual(expect.arrayContaining([0, 1, 2, 3]));
  });

  test.each<[string, newest.AnyStateMachine, boolean]>([
    ['an entry action', createMachine({ entry: fail }), false],
    ['the context', createMachine({ context: fail }), false],
    ['a guard', createMachine({ on: { go: { guard: fail } } }), true],
    ['an action', createMachine({ on: { go: { actions: fail } } }), true],
    ['an unhandled child', createMachine({ invoke: { src: fromCallback(fail) } }), false],
  ])('a root fails with its message if %s throws', async (_, machine, needsEvent) => {
    const { inspect, listStatuses, readActors } = connect();
    const actor = createActor(machine, { id: 'root', inspect });
    actor.subscribe({ error: () => {} });
    actor.start();
    if (needsEvent) actor.send({ type: 'go' });
    expect(await listStatuses()).toContain('root failed');
    expect([...readActors().values()][0]?.state.data['error']).toMatch(/"message":"[^"]*broken"/);
  });

  const startFailing = (machine: newest.AnyStateMachine) => {
    const connection = connect();
    const actor = createActor(machine, { inspect: connection.inspect });
    actor.subscribe({ error: () => {} });
    return { ...connection, actor: actor.start() };
  };

  test('the event in which an actor has failed stays beside its error', async () => {
    const { actor, link, listStatuses, readActors } = startFailing(
      createMachine({ on: { add: { actions: ({ event }) => event['k'] === 4 && fail() } } }),
    );
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    for (let k = 1; k <= 8; k += 1) {
      actor.send({ type: 'add', k });
      if (k >= 6) await listStatuses();
    }
    const [root] = readActors().values();
    expect(root?.state.lastEvent).toMatchObject({ payload: '{"k":4}', hasSnapshot: true });
    const unprocessed = link.recorder.log
      .toHistory()
      .steps.filter((one) => isUnprocessed(one, root));
    expect(unprocessed).toHaveLength(4);
  });

  const refuse = () => false;
  const child = { initial: 'end', states: { end: { type: 'final' } } } as const;
  test.each<[string, object, object, string[]]>([
    ['its action', { target: 'b', actions: fail }, {}, ['a go 0']],
    ['an assignment', { actions: xstate.assign(fail) }, {}, ['a go 0']],
    ['the entry action of its target', { target: 'b' }, { entry: fail }, ['a go 0']],
    ['its guard', [{ guard: fail }, { target: 'b' }], {}, ['a go 0']],
    ['a later alternative', [{ guard: refuse }, { actions: fail }], {}, ['a go 1']],
    ['an eventless one', { target: 'b' }, { always: { target: 'a', actions: fail } }, ['b  0']],
    [
      'that of a raised event',
      { target: 'b', actions: [xstate.raise({ type: 'one' }), xstate.raise({ type: 'two' })] },
      { on: { one: {}, two: { actions: fail } } },
      ['b two 0'],
    ],
    [
      'that of a completed state',
      { target: 'b' },
      { ...child, id: 'b', onDone: { actions: fail } },
      ['b xstate.done.state.b 0'],
    ],
  ])('the transition is named if %s throws', async (_, go, b, expected) => {
    const { actor, listStatuses, readActors } = startFailing(
      createMachine({ initial: 'a', states: { a: { on: { go } }, b } }),
    );
    actor.send({ type: 'go' });
    await listStatuses();
    const [root] = readActors().values();
    const failed = root?.state.lastEvent?.failedTransitions ?? [];
    expect(failed.map((one) => `${one.source} ${one.eventType} ${one.index}`)).toEqual(expected);
  });

  test('an event that is sent before the start is listed once, after it', () => {
    const { inspect, link, readActors } = connect();
    const states = { a: { on: { go: 'b' } }, b: {} };
    const actor = createActor(createMachine({ initial: 'a', states }), { inspect });
    actor.send({ type: 'go' });
    actor.start();
    const { steps } = link.recorder.log.toHistory();
    expect(steps.map(({ delivery }) => delivery?.event.type)).toEqual(['xstate.init', 'go']);
    expect([...readActors().values()][0]?.state.value).toBe('b');
  });

  test('an event that a guard refuses is marked, and the start is not', () => {
    const { inspect, link } = connect();
    createActor(createMachine({ on: { go: { guard: () => false } } }), { inspect })
      .start()
      .send({ type: 'go' });
    const marks = link.recorder.log
      .toHistory()
      .steps.map(({ delivery, transitions, snapshot }) =>
        isIgnored(delivery?.event.type ?? '', transitions, snapshot),
      );
    expect(marks).toEqual([false, true]);
  });

  test('an actor that has ended keeps its input', async () => {
    const sources = [
      fromPromise(async () => 1),
      fromPromise(async () => fail()),
      createMachine({ type: 'final' }),
    ];
    const invoke = sources.map((src, job) => ({
      id: `job${job}`,
      src,
      input: { job },
      onError: {},
    }));
    const { listStatuses, readActors } = startFailing(createMachine({ id: 'root', invoke }));
    await expect
      .poll(listStatuses)
      .toEqual(['root running', 'job0 done', 'job1 failed', 'job2 done']);
    const inputs = [...readActors().values()].map(({ state }) => state.data['input']);
    expect(inputs).toEqual([undefined, '{"job":0}', '{"job":1}', '{"job":2}']);
  });

  const door = createMachine({
    id: 'door',
    initial: 'closed',
    states: {
      closed: { invoke: { id: 'lock', src: fromCallback(() => {}) }, on: { open: 'open' } },
      open: { invoke: { id: 'alarm', src: fromPromise(() => new Promise(() => {})) } },
    },
  });

  test('an inspector that was behind gets the current states, and a new one the running actors', async () => {
    const { inspect, link, reporter, listStatuses, readActors } = connect();
    createActor(door, { inspect });
    const actor = createActor(door, { inspect }).start();
    link.hasRoom = false;
    actor.send({ type: 'open' });
    link.hasRoom = true;
    expect(await listStatuses()).toEqual(['door running', 'lock stopped', 'alarm running']);
    expect([...readActors().values()][0]?.state.value).toBe('open');
    link.recorder = new ActorRecorder(() => {});
    reporter.reset();
    expect(await listStatuses()).toEqual(['door running', 'alarm running']);
  });

  test('an actor that was spawned without an id is named after its logic, also once restored', async () => {
    const actors = { upload: createMachine({}), socket: fromCallback(() => {}) };
    const editor = xstate.setup({ actors }).createMachine({
      id: 'editor',
      context: ({ spawn }) => ({ children: [spawn('upload'), spawn('socket')] }),
    });
    const { inspect, listStatuses } = connect();
    const snapshot = createActor(editor, { inspect }).start().getPersistedSnapshot();
    createActor(editor, { inspect, snapshot }).start();
    const statuses = ['editor running', 'upload running', 'socket running'];
    expect((await listStatuses()).sort()).toEqual([...statuses, ...statuses].sort());
  });

  const run = {
    id: 'run',
    initial: 'a',
    states: { a: { on: { end: 'b' } }, b: { type: 'final' } },
  } as const;
  test.each([
    ['follows a hot reload that stops the actor', 'stop', {}, true],
    ['follows a hot reload that leaves it running', 'nothing', { description: 'edited' }, true],
    ['follows a hot reload after it has finished', 'end', {}, true],
    ['stays on one of two running instances', 'nothing', undefined, false],
    ['stays on a result while the same machine runs again', 'end', undefined, false],
  ])('the selection %s', (_, action, edit, follows) => {
    const { inspect, readActors } = connect();
    const machine = createMachine(run);
    const first = createActor(machine, { inspect }).start();
    const selection = createSelection(readActors(), 'app/x:0');
    if (action === 'stop') first.stop();
    else first.send({ type: action });
    createActor(edit ? createMachine({ ...run, ...edit }) : machine, { inspect }).start();
    const shown = selection && findSelected(readActors(), followSelection(readActors(), selection));
    expect(shown?.id).toBe(follows ? 'app/x:1' : 'app/x:0');
  });
});

test.each(['', 'localhost:8080', 'http://127.0.0.1:8080', 'ws://127.0.0.1:99999', 'ws://a b'])(
  'the url "%s" is refused with an example',
  (url) => {
    expect(() => createInspector({ url })).toThrow('give an address such as ws://127.0.0.1:8080');
  },
);

test('an actor that reports as XState 6 does is unreadable', async () => {
  const { inspect, listStatuses, readActors } = connect();
  const actorRef = newest.createActor(newest.createMachine({ id: 'six' }));
  inspect({
    type: '@xstate.transition',
    actorRef,
    event: { type: 'go' },
    snapshot: actorRef.getSnapshot(),
    rootId: '',
  });
  expect(await listStatuses()).toEqual(['six unreadable']);
  expect([...readActors().values()][0]?.state.value).toBeUndefined();
});

test('no event of a replicated actor is marked as ignored, on the leader or on a follower', async () => {
  const states = { a: { on: { go: 'b' } }, b: {} };
  const replicas = new SimulatedReplicas(newest.createMachine({ initial: 'a', states }));
  const { inspect, link } = connect();
  for (const id of ['a', 'b', 'c']) replicas.start(id).actor.system.inspect(inspect);
  const { follower } = await replicas.awaitLeader();
  follower.actor.send({ type: 'go' });
  await replicas.run(2_000);
  const { steps } = link.recorder.log.toHistory();
  const changed = steps.filter(({ snapshot }) => snapshot?.value === 'b');
  expect(new Set(changed.map(({ delivery }) => delivery?.actorId)).size).toBe(3);
  const ignored = steps.filter(({ delivery, transitions, snapshot }) =>
    isIgnored(delivery?.event.type ?? '', transitions, snapshot),
  );
  expect(ignored).toEqual([]);
});

test('every member shows the cause of a change, its deadlines, the leader, and the recent of many children', async () => {
  const order = newest.createMachine({
    initial: 'open',
    states: { open: { on: { pay: 'paid' } }, paid: { after: { 60000: 'open' } } },
  });
  const entry = newest.enqueueActions(({ enqueue }) => {
    for (let k = 0; k < 3 * SHOWN_CHILDREN_MAX; k += 1)
      enqueue.spawnChild('order', { id: `o${k}` });
  });
  const shop: newest.AnyStateMachine = newest
    .setup({ actors: { order } })
    .createMachine({ id: 'shop', entry } as object);
  const replicas = new SimulatedReplicas(shop);
  const programs = ['a', 'b', 'c'].map((id) => {
    const { logic, input, clock } = replicas.prepare(id);
    const program = connect();
    const actor = newest.createActor(logic, { input, clock, inspect: program.inspect }).start();
    return { ...program, actor };
  });
  await replicas.run(20_000, () =>
    programs.every(({ actor }) => actor.getSnapshot().replication.isVoter),
  );
  const entries: string[] = [];
  replicas.nodes.get('a')?.watch((event) => {
    if (event.type === 'replica.committed') entries.push(JSON.stringify(event.command));
  });
  await replicas.await(
    commit(programs[0]?.actor.getSnapshot().children.o250, { type: 'pay', cents: 5 }),
  );
  await replicas.run(1_000);
  // A payload can hold a secret, so only the leader's own inspector gets it.
  expect(entries.join()).toContain('pay');
  expect(entries.join()).not.toContain('cents');
  const roots = programs.map(({ readActors }) => {
    const [root, ...children] = readActors().values();
    const details = readReplication(root ?? expect.unreachable());
    const paid = children.find(({ name }) => name === 'o250') ?? expect.unreachable();
    expect(children).toHaveLength(SHOWN_CHILDREN_MAX);
    expect(paid.state).toMatchObject({ value: 'paid', lastEvent: { type: 'pay' } });
    expect(paid.state?.lastEvent?.payload).toBe(details.isLeader ? '{"cents":5}' : undefined);
    const chart = findChart(paid);
    expect(typeof chart === 'object' && listTakenTransitions(chart, paid.state)).toMatchObject([
      { trigger: 'pay' },
    ]);
    const dueMs = expect.closeTo(1e12 + replicas.clock.now() + 59_000, -3);
    expect(readReplication(paid).timers).toEqual([
      { event: expect.stringContaining('60000'), dueMs },
    ]);
    return details;
  });
  expect(roots.filter(({ isLeader }) => isLeader)).toMatchObject([
    { childCount: 3 * SHOWN_CHILDREN_MAX },
  ]);
});

test.each(['CRET"}', 'SECRET'.repeat(500)])(
  'a chunk of a member’s snapshot is redacted wherever it begins (%#)',
  (data) => {
    const texts: string[] = [];
    const reporter = new ActorReporter({ hasRoom: () => true, send: (text) => texts.push(text) });
    reporter.redact(['token']);
    const options = inspectInternal((event) => reporter.report(event));
    newest
      .createActor(newest.createMachine({}), options)
      .start()
      .send({ type: 'replica.chunk', data, from: 'n2' });
    expect(texts.at(-1)).toContain('"data":{"greenwave$label":"redacted"},"from":"n2"');
  },
);
