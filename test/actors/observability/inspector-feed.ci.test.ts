/**
 * Tests that the inspector feed is complete, uses the format of `@statelyai/inspect`, and is
 * bounded in size.
 */

import { createInspector } from '@statelyai/inspect';
import { describe, expect, test } from 'vitest';
import {
  type AnyMachineSnapshot,
  type AnyStateNode,
  assign,
  createActor,
  createMachine,
  type InspectionEvent,
  setup,
} from 'xstate';
import { InspectorFeed } from '../../../actors/district/observability/inspector-feed.ts';
import { serialiseSnapshot } from '../../../actors/district/observability/inspector-format.ts';
import { nodeMachine, nodeMachines } from '../../../machines/node.ts';
import {
  InspectedDistrict,
  type InspectorMessage,
  type InspectorMessageOf,
  RecordingViewer,
} from './inspected-district.ts';

const EFFECTS = ['bus', 'clock', 'storage', 'lamps', 'sensors', 'wire'];
const ACTORS = ['node', ...EFFECTS, ...Object.keys(nodeMachines)];

/** Bootstraps a five-node cluster, then kills the leader and stops another node. */
const runScenario = async () => {
  const town = new InspectedDistrict(5);
  const nodes = [];
  for (const id of ['n1', 'n2', 'n3', 'n4', 'n5']) nodes.push(await town.inspect(id));
  await town.advance(20_000);
  nodes[0]?.node.kill();
  town.network.crash('n1');
  await town.advance(6000);
  void nodes[1]?.node.stop();
  await town.advance(3000);
  for (const { inspector } of nodes) inspector.flush();
  return nodes;
};
const nodes = await runScenario();
const machineOf = (sessionId: string) =>
  ({ node: nodeMachine, ...nodeMachines })[
    sessionId.split('/').at(-1) as keyof typeof nodeMachines
  ];

describe('a viewer', () => {
  test('receives every actor of five nodes, each with a unique id', () => {
    const ids = nodes.map(({ viewer }) =>
      viewer.messagesOf('@xstate.actor').map((a) => a.sessionId),
    );
    for (const [k, own] of ids.entries()) {
      expect(own.toSorted()).toEqual(ACTORS.map((name) => `town/n${k + 1}/${name}`).toSorted());
    }
    expect(new Set(ids.flat()).size).toBe(5 * ACTORS.length);
  });

  test('can rebuild every machine from its definition, with all its states and events', () => {
    for (const { viewer } of nodes) {
      for (const { definition = '', sessionId } of viewer.messagesOf('@xstate.actor')) {
        const machine = machineOf(sessionId);
        const rebuilt = createMachine(JSON.parse(definition));
        if (!machine) continue;
        expect(rebuilt.events).toEqual(machine.events);
        expect(statesOf(rebuilt.root)).toEqual(statesOf(machine.root));
      }
    }
  });

  test('receives every state that the journal records, in the same order', () => {
    for (const { viewer, lines } of nodes) {
      const seen = new Map<string, string[]>();
      for (const { sessionId, snapshot } of viewer.messagesOf('@xstate.snapshot')) {
        const name = sessionId.split('/').at(-1) ?? '';
        if (machineOf(sessionId)) appendIfChanged(seen, name, JSON.stringify(stateIn(snapshot)));
      }
      const written = new Map<string, string[]>();
      for (const line of lines) {
        if (line.kind === 'state')
          appendIfChanged(written, line.machine, JSON.stringify(line.value));
      }
      expect(written.size).toBe(Object.keys(nodeMachines).length + 1);
      expect(Object.fromEntries(seen)).toEqual(Object.fromEntries(written));
    }
  });

  test('receives snapshots that the rebuilt machines can resolve', () => {
    const { viewer, node } = nodes[2] as (typeof nodes)[number];
    for (const name of Object.keys(nodeMachines) as (keyof typeof nodeMachines)[]) {
      const id = `town/n3/${name}`;
      const { definition = '' } =
        viewer.messagesOf('@xstate.actor').find(({ sessionId }) => sessionId === id) ?? {};
      const rebuilt = createMachine(JSON.parse(definition));
      const last = viewer
        .messagesOf('@xstate.snapshot')
        .findLast(({ sessionId }) => sessionId === id);
      const { value, context } = (last as InspectorMessageOf<'@xstate.snapshot'>)
        .snapshot as AnyMachineSnapshot;
      expect(rebuilt.resolveState({ value, context }).value).toEqual(node.getSnapshot(name)?.value);
      expect(context).toEqual(node.getSnapshot(name)?.context);
    }
  });

  test('receives the sender of an event: a machine, an I/O actor or another node’s wire actor', () => {
    const arrows = new Set(
      nodes.flatMap(({ viewer }) =>
        viewer
          .messagesOf('@xstate.event')
          .map(({ sourceId, sessionId, event }) => `${sourceId} ${event.type} ${sessionId}`),
      ),
    );
    for (const arrow of [
      'town/n1/node xstate.init town/n1/election',
      'town/n1/detector wire.send town/n1/wire',
      'town/n1/wire detector.beat town/n2/wire',
      'town/n2/wire detector.beat town/n2/detector',
      'town/n2/detector clock.wake town/n2/clock',
      'town/n2/clock clock.due town/n2/detector',
      'town/n2/detector detector.suspected town/n2/election',
      'town/n2/election storage.write town/n2/storage',
      'town/n2/storage storage.written town/n2/election',
      'town/n2/election election.elected town/n2/replica',
      'town/n2/phases lamps.show town/n2/lamps',
      'town/n2/lamps lamps.shown town/n2/phases',
    ]) {
      expect(arrows).toContain(arrow);
    }
  });

  test('receives a sender for every event that originates from an actor', () => {
    const unknown = nodes.flatMap(({ viewer }) =>
      viewer
        .messagesOf('@xstate.event')
        .filter(({ sourceId }) => sourceId === undefined)
        .map(({ event }) => event.type),
    );
    expect([...new Set(unknown)].toSorted()).toEqual(['node.stop', 'node.stopping', 'xstate.init']);
  });
});

/** Returns the ids of a state and all its descendants. */
const statesOf = ({ id, states }: AnyStateNode): string[] => [
  id,
  ...Object.values(states).flatMap(statesOf),
];

const stateIn = (snapshot: unknown) => (snapshot as AnyMachineSnapshot).value;

/** Appends `text` to the list for `key`, unless it equals the last item. */
const appendIfChanged = (lists: Map<string, string[]>, key: string, text: string) => {
  const list = lists.get(key) ?? [];
  if (list.at(-1) !== text) lists.set(key, [...list, text]);
};

test('a viewer that connects late receives all definitions, then the current state of each actor', () => {
  const { inspector, node } = nodes[2] as (typeof nodes)[number];
  const present = inspector.describeAll().map((text) => JSON.parse(text) as InspectorMessage);
  const kinds = present.map(({ type }) => type);
  const count = ACTORS.length;
  expect(kinds).toEqual([
    ...Array(count).fill('@xstate.actor'),
    ...Array(count).fill('@xstate.snapshot'),
  ]);
  for (const message of present) {
    if (message.type === '@xstate.event' || !message.sessionId.endsWith('/election')) continue;
    const { value, context } = node.getSnapshot('election') ?? {};
    expect(message.snapshot).toMatchObject({ value, context });
  }
});

test('each message equals the message that @statelyai/inspect sends for the same step, except for the ids', async () => {
  const own: InspectorMessage[] = [];
  const official = createInspector(
    { send: (message) => own.push(message) },
    // The default depth limit of 10 would truncate the machine definitions.
    { serializationDepthLimit: 100 },
  );
  const viewer = new RecordingViewer();
  const inspector = new InspectorFeed({ district: 'd', node: 'n', output: viewer });
  const machine = createMachine({
    id: 'door',
    context: { opened: 0, inner: { deep: [1, null, 'é"'] } },
    initial: 'shut',
    states: {
      shut: { on: { open: { target: 'ajar', guard: () => true } } },
      ajar: { type: 'parallel', states: { a: {}, b: { initial: 'c', states: { c: {}, d: {} } } } },
    },
    invoke: { src: 'bell', systemId: 'bell' },
    on: { shut: '.shut' },
  }).provide({ actors: { bell: createMachine({ id: 'bell', on: { ring: {} } }) } });
  const inspect = (event: InspectionEvent) => {
    official.inspect.next?.(event);
    inspector.inspect(event);
    // Flush after every transition, so that no buffered snapshot is replaced by a later one.
    inspector.flush();
  };
  const actor = createActor(machine, { inspect });
  actor.start();
  actor.send({ type: 'open', by: ['hand'], at: 1 });
  actor.system.get('bell').send({ type: 'ring' });
  actor.send({ type: 'nothing' });
  actor.send({ type: 'shut' });
  actor.stop();
  // `@statelyai/inspect` sends each message from a zero-delay timer, so wait for a timer that fires
  // after all of those.
  await new Promise((resolve) => setTimeout(resolve, 0));
  const names = ['d/n/node', 'd/n/bell'];
  const sessions = [...new Set(own.map(({ sessionId }) => sessionId))];
  const rename = (message: InspectorMessage): unknown => {
    const text = JSON.stringify(message);
    const renamed = sessions.reduce(
      (all, id, k) => all.replaceAll(`"${id}"`, `"${names[k]}"`),
      text,
    );
    const { createdAt: _, name: __, ...rest } = JSON.parse(renamed);
    // The definition is a JSON string whose key order differs from that of `@statelyai/inspect`, so
    // compare the parsed values.
    return 'definition' in rest ? { ...rest, definition: JSON.parse(rest.definition) } : rest;
  };
  const received = viewer.messages();
  const isRelevant = (message: InspectorMessage, k: number, all: InspectorMessage[]) =>
    message.type !== '@xstate.snapshot' || isChange(message, all.slice(0, k));
  const events = (all: InspectorMessage[]) =>
    all.filter(({ type }) => type !== '@xstate.actor').map(rename);
  expect(events(received)).toEqual(events(own.filter(isRelevant)));
  const actors = (all: InspectorMessage[]) =>
    all
      .filter(
        (message): message is InspectorMessageOf<'@xstate.actor'> =>
          message.type === '@xstate.actor',
      )
      .map(({ snapshot: _, ...message }) => rename(message as InspectorMessage));
  expect(actors(received)).toEqual(actors(own));
  expect(received.map(({ _version }) => _version)).toEqual(received.map(() => own[0]?._version));
});

/**
 * True if a snapshot differs from its actor's previous snapshot. Needed because
 * `@statelyai/inspect` also sends unchanged snapshots.
 */
const isChange = (
  { sessionId, snapshot }: InspectorMessageOf<'@xstate.snapshot'>,
  before: InspectorMessage[],
) => {
  const last = before.findLast(
    (message) => message.type === '@xstate.snapshot' && message.sessionId === sessionId,
  ) as InspectorMessageOf<'@xstate.snapshot'> | undefined;
  return JSON.stringify(last?.snapshot) !== JSON.stringify(snapshot);
};

test('inspection does not change the behaviour of a node', async () => {
  const run = async (isInspected: boolean) => {
    const town = new InspectedDistrict(3, 5);
    const open = isInspected ? town.inspect.bind(town) : town.open.bind(town);
    const all = [await open('n1'), await open('n2'), await open('n3')];
    await town.advance(15_000);
    return all.map(({ lines }) => lines);
  };
  expect(await run(true)).toEqual(await run(false));
});

describe('backpressure', () => {
  test('a slow viewer receives the complete current state and the number of dropped messages', async () => {
    const town = new InspectedDistrict(3);
    const { viewer } = await town.inspect('n1');
    await town.open('n2');
    await town.advance(5000);
    viewer.state = 'full';
    await town.advance(5000);
    const before = viewer.texts.length;
    await town.advance(1000);
    expect(viewer.texts).toHaveLength(before);
    viewer.state = 'open';
    await town.advance(1000);
    const received = viewer.messages().slice(before);
    const at = received.findIndex(
      (message) => 'event' in message && message.event.type === DROPPED,
    );
    const { event } = received[at] as InspectorMessageOf<'@xstate.event'>;
    expect(event).toEqual({ type: DROPPED, count: expect.any(Number) });
    expect(event['count']).toBeGreaterThan(50);
    expect(received.slice(at - 2 * ACTORS.length, at).map(({ type }) => type)).toEqual([
      ...Array(ACTORS.length).fill('@xstate.actor'),
      ...Array(ACTORS.length).fill('@xstate.snapshot'),
    ]);
    expect(received.length).toBeGreaterThan(at + 1);
  });

  test('a disconnected viewer receives nothing, and is treated as a new viewer when it reconnects', async () => {
    const town = new InspectedDistrict(3);
    const { viewer, inspector } = await town.inspect('n1');
    viewer.state = 'shut';
    await town.advance(5000);
    expect(viewer.texts).toEqual([]);
    viewer.state = 'open';
    viewer.send(inspector.describeAll());
    await town.advance(1000);
    const received = viewer.messages();
    expect(received[0]).toMatchObject({ type: '@xstate.actor', sessionId: 'town/n1/node' });
    expect(received.some((message) => 'event' in message && message.event.type === DROPPED)).toBe(
      false,
    );
  });

  test('the size of a batch is limited, regardless of the number of events', () => {
    const { viewer, actor } = createTickActor();
    for (let k = 0; k < 10_000; k += 1) actor.send({ type: 'tick', k });
    viewer.flush();
    expect(viewer.texts.length).toBeLessThan(2100);
    const last = viewer.messages().at(-1) as InspectorMessageOf<'@xstate.event'>;
    expect(last.event.type).toBe(DROPPED);
    const events = viewer.messagesOf('@xstate.event').filter(({ event }) => event.type === 'tick');
    // Each tick event produces two inspection records, an event and a snapshot. One additional
    // record at the start registers the actor.
    expect(2 * events.length + (last.event['count'] as number)).toBeGreaterThanOrEqual(20_000);
    const state = viewer.messagesOf('@xstate.snapshot').at(-1)?.snapshot as AnyMachineSnapshot;
    expect(state.context).toEqual({ ticks: 10_000 });
  });

  test('oversized payloads are omitted', () => {
    const { viewer, actor } = createTickActor();
    actor.send({ type: 'tick', burden: 'x'.repeat(300_000) });
    viewer.flush();
    const found = viewer.messagesOf('@xstate.event').find(({ event }) => event.type === 'tick');
    expect(found?.event).toEqual({ type: 'tick', omitted: expect.stringMatching(/^3\d+ char/) });
  });

  test('payloads that cannot be serialised are omitted and do not affect the node', () => {
    const { viewer, actor } = createTickActor();
    const ring: { self?: unknown } = {};
    ring.self = ring;
    actor.send({ type: 'tick', ring });
    actor.send({ type: 'tick', big: 1n });
    viewer.flush();
    const received = viewer
      .messagesOf('@xstate.event')
      .filter(({ event }) => event.type === 'tick');
    expect(received.map(({ event }) => String(event['omitted']))).toEqual([
      expect.stringMatching(/circular/),
      expect.stringMatching(/BigInt/),
    ]);
  });
});

const DROPPED = 'inspector.dropped';

const createTickActor = () => {
  const viewer = new RecordingViewer();
  const inspector = new InspectorFeed({ district: 'd', node: 'n', output: viewer });
  const machine = setup({ types: {} as { context: { ticks: number } } }).createMachine({
    id: 'node',
    context: { ticks: 0 },
    on: { tick: { actions: assign({ ticks: ({ context }) => context.ticks + 1 }) } },
  });
  const actor = createActor(machine, { inspect: inspector.inspect }).start();
  return { actor, viewer: Object.assign(viewer, { flush: () => inspector.flush() }) };
};

test('a snapshot shows the replicated state with only the end of its history', () => {
  const history = Array.from({ length: 500 }, (_, k) => `${k}`.repeat(300));
  const context = { state: { voters: [], history, earlierHistory: history, historyCount: 2 } };
  const snapshot = { status: 'active', context };
  expect(JSON.parse(serialiseSnapshot(snapshot)).context).toEqual({
    state: { voters: [], history: history.slice(-10), historyCount: 2 },
  });
});
