/** Shows which actors receive an event on the bus, in which order, and with which timestamp. */
import { describe, expect, test } from 'vitest';
import {
  createBusQueue,
  createQueue,
  receiversOf,
  routingTableOf,
} from '../../../actors/bus/bus.ts';
import { concerns } from '../../../machines/node.ts';
import { Town } from '../town.ts';

describe('the queue', () => {
  test('delivers an event to all receivers before anything that was emitted in response', () => {
    const heard: string[] = [];
    const answers: Record<string, string[]> = { a: ['b', 'c'], b: ['d'] };
    const put = createQueue<string>((event) => {
      for (const hearer of ['first', 'second']) {
        heard.push(`${hearer} ${event}`);
        if (hearer === 'first') for (const answer of answers[event] ?? []) put(answer);
      }
    });
    put('a');
    expect(heard).toEqual(['a', 'b', 'c', 'd'].flatMap((e) => [`first ${e}`, `second ${e}`]));
  });

  test('continues with the next event after one that failed', () => {
    const heard: string[] = [];
    const put = createQueue<string>((event) => {
      if (event === 'bad') throw new Error('bad');
      heard.push(event);
    });
    expect(() => put('bad')).toThrow('bad');
    put('good');
    expect(heard).toEqual(['good']);
  });
});

test('a stopwatch is called before an event is delivered and after all receivers are done, even if one fails', () => {
  const told: string[] = [];
  const put = createBusQueue({
    audience: new Map(['a', 'b'].map((type) => [type, ['first', 'second']])),
    receiver: (id) => ({
      send: ({ type }) => {
        told.push(`${id} ${type}`);
        if (type === 'a' && id === 'first') put({ type: 'b' });
        if (type === 'b') throw new Error('bad');
      },
    }),
    now: () => 7,
    observe: () => {},
    stopwatch: {
      begin: ({ type, at }) => told.push(`begin ${type} ${at}`),
      end: ({ type }) => told.push(`end ${type}`),
    },
  });
  expect(() => put({ type: 'a' })).toThrow('bad');
  expect(told).toEqual([
    'begin a 7',
    'first a',
    'second a',
    'end a',
    'begin b 7',
    'first b',
    'end b',
  ]);
});

describe('the receivers', () => {
  const effects = { wire: ['wire.send', 'genesis.formed'], clock: ['clock.wake'] };
  const audience = routingTableOf(concerns, effects);

  test('of an event are all machines that handle it, in order, then the effects', () => {
    expect(audience.get('genesis.formed')).toEqual([
      'contract',
      'membership',
      'merge',
      'detector',
      'replica',
      'holder',
      'wire',
    ]);
    expect(audience.get('clock.wake')).toEqual(['clock']);
  });

  test('of an unhandled event are none', () => {
    expect(audience.get('nobody.cares')).toBeUndefined();
    expect(audience.get('xstate.stop')).toBeUndefined();
  });
});

describe('an answer that names the requester', () => {
  const audience = routingTableOf(concerns, {});

  test.each([
    ['detector:n2', ['detector']],
    ['phases:change', ['phases']],
    ['nobody:else', []],
  ])('such as the timer %s goes to the requester alone', (id, expected) => {
    expect(receiversOf(audience, { type: 'clock.due', id })).toEqual(expected);
    const [owner = ''] = id.split(':');
    const hearers = receiversOf(audience, { type: 'storage.written', owner });
    expect(hearers.every((hearer) => hearer === owner)).toBe(true);
  });

  test('always finds it: every machine that requests timers or writes uses its own name', () => {
    expect(receiversOf(audience, { type: 'storage.written', owner: 'replica' })).toEqual([
      'replica',
    ]);
    expect(receiversOf(audience, { type: 'genesis.formed' })).toEqual(
      audience.get('genesis.formed'),
    );
  });
});

test('every event on a node’s bus has the time of the node’s clock, which never goes backwards', async () => {
  const town = new Town(2);
  const { node } = await town.open('n1');
  await town.open('n2');
  const stamps: number[] = [];
  node.watch(({ at }) => stamps.push(at));
  await town.walk(10_000);
  expect(stamps.length).toBeGreaterThan(100);
  expect(stamps.every((at) => Number.isFinite(at))).toBe(true);
  expect(stamps).toEqual([...stamps].sort((a, b) => a - b));
});
