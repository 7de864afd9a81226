/** Tests which actors receive an event on the bus, in which order, and with which timestamp. */
import { describe, expect, test } from 'vitest';
import {
  createBusQueue,
  createQueue,
  createRoutingTable,
  receiversOf,
} from '../../../actors/bus/bus.ts';
import { nodeMachines } from '../../../machines/node.ts';
import { TestDistrict } from '../test-district.ts';

describe('the event queue', () => {
  test('delivers an event to all receivers before any event that was emitted in response', () => {
    const received: string[] = [];
    const answers: Record<string, string[]> = { a: ['b', 'c'], b: ['d'] };
    const put = createQueue<string>((event) => {
      for (const receiver of ['first', 'second']) {
        received.push(`${receiver} ${event}`);
        if (receiver === 'first') for (const answer of answers[event] ?? []) put(answer);
      }
    });
    put('a');
    expect(received).toEqual(['a', 'b', 'c', 'd'].flatMap((e) => [`first ${e}`, `second ${e}`]));
  });

  test('delivers later events after a receiver has thrown', () => {
    const received: string[] = [];
    const put = createQueue<string>((event) => {
      if (event === 'bad') throw new Error('bad');
      received.push(event);
    });
    expect(() => put('bad')).toThrow('bad');
    put('good');
    expect(received).toEqual(['good']);
  });
});

test('the stopwatch starts before an event is delivered and stops after the last receiver, even if a receiver throws', () => {
  const calls: string[] = [];
  const put = createBusQueue({
    routes: new Map(['a', 'b'].map((type) => [type, ['first', 'second']])),
    receiver: (id) => ({
      send: ({ type }) => {
        calls.push(`${id} ${type}`);
        if (type === 'a' && id === 'first') put({ type: 'b' });
        if (type === 'b') throw new Error('bad');
      },
    }),
    now: () => 7,
    observe: () => {},
    stopwatch: {
      begin: ({ type, at }) => calls.push(`begin ${type} ${at}`),
      end: ({ type }) => calls.push(`end ${type}`),
    },
  });
  expect(() => put({ type: 'a' })).toThrow('bad');
  expect(calls).toEqual([
    'begin a 7',
    'first a',
    'second a',
    'end a',
    'begin b 7',
    'first b',
    'end b',
  ]);
});

describe('the routing table', () => {
  const effects = { wire: ['wire.send', 'genesis.formed'], clock: ['clock.wake'] };
  const audience = createRoutingTable(nodeMachines, effects);

  test('lists all machines that handle an event, in order, followed by the I/O actors', () => {
    expect(audience.get('genesis.formed')).toEqual([
      'contract',
      'membership',
      'merge',
      'detector',
      'replica',
      'startup',
      'holder',
      'wire',
    ]);
    expect(audience.get('clock.wake')).toEqual(['clock']);
  });

  test('has no entry for an unhandled event', () => {
    expect(audience.get('nobody.cares')).toBeUndefined();
    expect(audience.get('xstate.stop')).toBeUndefined();
  });
});

describe('a response that identifies its requester', () => {
  const audience = createRoutingTable(nodeMachines, {});

  test.each([
    ['detector:n2', ['detector']],
    ['phases:change', ['phases']],
    ['nobody:else', []],
  ])('is delivered to no other machine: timer %s', (id, expected) => {
    expect(receiversOf(audience, { type: 'clock.due', id })).toEqual(expected);
    const [owner = ''] = id.split(':');
    const receivers = receiversOf(audience, { type: 'storage.written', owner });
    expect(receivers.every((receiver) => receiver === owner)).toBe(true);
  });

  test('is routed by its owner, while other events use the routing table', () => {
    expect(receiversOf(audience, { type: 'storage.written', owner: 'replica' })).toEqual([
      'replica',
    ]);
    expect(receiversOf(audience, { type: 'genesis.formed' })).toEqual(
      audience.get('genesis.formed'),
    );
  });
});

test('every event on a node’s bus has a monotonic timestamp from the node’s clock', async () => {
  const town = new TestDistrict(2);
  const { node } = await town.open('n1');
  await town.open('n2');
  const stamps: number[] = [];
  node.watch(({ at }) => stamps.push(at));
  await town.advance(10_000);
  expect(stamps.length).toBeGreaterThan(100);
  expect(stamps.every((at) => Number.isFinite(at))).toBe(true);
  expect(stamps).toEqual([...stamps].sort((a, b) => a - b));
});
