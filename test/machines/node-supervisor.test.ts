/**
 * Tests that any failure of a machine or an effect actor puts the node into fail-safe. A missing
 * effect actor is a start-up failure and is never silently ignored.
 */

import { describe, expect, expectTypeOf, test } from 'vitest';
import { type AnyActorRef, createActor, fromCallback } from 'xstate';
import { emptyStoredState } from '../../actors/io/storage.ts';
import type { NodeInput } from '../../machines/district/input/node-input.ts';
import { nodeMachine, nodeMachines } from '../../machines/node.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { seeded } from '../transport/seeded-random.ts';
import { anyIntersection } from './any-intersection.ts';
import { contract } from './machine-runner.ts';

const input: NodeInput = {
  id: 'n1',
  incarnation: 1,
  outbids: 0,
  store: 's1',
  district: 'town',
  contract: contract(),
  filed: contract().timing,
  versions: [1, 1],
  expect: 1,
  isObserver: false,
  intersection: anyIntersection(seeded(1)),
  links: [],
  planFile: {},
  stored: emptyStoredState,
};

/**
 * A stub I/O actor that ignores all events, except for one special test event that makes it throw.
 */
const stubEffect = fromCallback<BusEvent>(({ receive }) => {
  receive((event) => {
    if (Object.keys(event).length > 100) throw new Error('never');
  });
});
const stubNodeEffect = fromCallback<BusEvent, NodeInput>(({ receive }) => {
  receive((event) => {
    if (Object.keys(event).length > 100) throw new Error('never');
  });
});
const effects = {
  bus: stubEffect,
  clock: stubEffect,
  storage: stubEffect,
  wire: stubNodeEffect,
  lamps: stubNodeEffect,
  sensors: stubNodeEffect,
};

/** Creates an event that throws when any property other than `type` is read. */
const poison = (type: string) =>
  new Proxy(
    { type },
    {
      get: (target, key) => {
        if (key === 'type') return target.type;
        throw new Error(`${type} is poisoned`);
      },
      ownKeys: () => {
        throw new Error(`${type} is poisoned`);
      },
    },
  );

/** Returns the input of a node that shares its intersection with a second node. */
const sharing = (): NodeInput => {
  const { node: _, ...intersection } = anyIntersection(seeded(1));
  const holders = intersection.groups.map(({ id }, k) => [id, k === 0 ? 'n2' : 'n1']);
  return { ...input, intersection: { ...intersection, nodes: Object.fromEntries(holders) } };
};

const startNode = (actors: Partial<typeof effects> = effects, from = input) => {
  const eventTypes: string[] = [];
  const actor = createActor(nodeMachine.provide({ actors }), {
    input: from,
    clock: new VirtualClock(),
    inspect: (event) => {
      if (event.type === '@xstate.event' && event.actorRef === actor)
        eventTypes.push(event.event.type);
    },
  });
  actor.start();
  return { actor, eventTypes, state: () => actor.getSnapshot().value };
};

test('a node with all effects provided runs', () => {
  expect(startNode().state()).toBe('running');
});

describe.each(Object.keys(effects))('the effect %s', (name) => {
  test('causes a start-up failure if it is not provided', () => {
    const { [name as keyof typeof effects]: _, ...others } = effects;
    const { state, eventTypes } = startNode(others);
    expect(state()).toBe('failSafe');
    expect(eventTypes.some((type) => type.startsWith('xstate.error.actor.'))).toBe(true);
  });

  test('puts the node into fail-safe if it fails after start-up', () => {
    const { actor, state, eventTypes } = startNode();
    (actor.system.get(name) as AnyActorRef).send(poison('wire.send'));
    expect(state()).toBe('failSafe');
    expect(eventTypes.some((type) => type.startsWith('xstate.error.actor.'))).toBe(true);
  });
});

test('`provide` takes only the node’s actors, each with its own type', () => {
  type Actors = NonNullable<Parameters<typeof nodeMachine.provide>[0]['actors']>;
  expectTypeOf<Actors>().not.toHaveProperty('unknown');
  expectTypeOf(nodeMachines.election).toExtend<Actors['election']>();
  expectTypeOf(nodeMachines.phases).not.toExtend<Actors['election']>();
});

describe.each(Object.entries(nodeMachines))('the machine %s', (name, machine) => {
  test('puts the node into fail-safe and stops all other actors if it fails', () => {
    // The machines for shared intersections are inactive unless the intersection is shared.
    const needsSharedIntersection = ['holder', 'demand', 'witness'].includes(name);
    const sole = { ...input, intersection: anyIntersection(seeded(1)), fallbackCycle: true };
    const { actor, state } = startNode(effects, needsSharedIntersection ? sharing() : sole);
    for (const type of machine.events) {
      (actor.system.get(name) as AnyActorRef | undefined)?.send(poison(type));
    }
    expect(state()).toBe('failSafe');
    for (const other of [...Object.keys(nodeMachines), ...Object.keys(effects)]) {
      expect(actor.system.get(other)).toBeUndefined();
    }
  });
});

test('a failed node stays in fail-safe until it is stopped', () => {
  const { actor, state } = startNode();
  actor.send({ type: 'node.failed', reason: 'the transport could not be opened' });
  expect(state()).toBe('failSafe');
  actor.send({ type: 'node.failed', reason: 'again' });
  expect(state()).toBe('failSafe');
  actor.send({ type: 'node.stop' });
  expect(actor.getSnapshot().status).toBe('done');
});
