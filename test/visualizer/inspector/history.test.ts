/** Tests which messages the inspector server's history retains, and which it evicts first. */
import { describe, expect, test } from 'vitest';
import { History } from '../../../visualizer/inspector/history.ts';

const MEGABYTE = 2 ** 20;

const message = (type: string, sessionId: string, more: object = {}) =>
  Buffer.from(JSON.stringify({ type: `@xstate.${type}`, sessionId, _version: '0', ...more }));

const actor = (id: string, size = 0) =>
  message('actor', id, { definition: 'x'.repeat(size), snapshot: { status: 'active' } });

const snapshot = (id: string, value: string, status = 'active') =>
  message('snapshot', id, { snapshot: { status, value } });

const event = (id: string, k: number, size = 0) =>
  message('event', id, { event: { type: 'tick', k, burden: 'x'.repeat(size) } });

const retainedMessages = (history: History): unknown[] => {
  const all = [];
  for (let index = history.first; index < history.end; index += 1) {
    all.push(JSON.parse(String(history.at(index)?.bytes)));
  }
  return all;
};

/** Evicts every message, and returns the ids of the actors whose definitions remain. */
const remainingActors = (history: History): unknown[] => {
  history.add('filler', event('filler/a', 0, MEGABYTE));
  const definitions = history.listBaseline().filter(({ type }) => type === '@xstate.actor');
  return definitions.map(({ registration }) => registration?.id);
};

test('all messages are retained in order while the history is below its size limit', () => {
  const history = new History(MEGABYTE);
  const messages = [actor('d/n/a'), event('d/n/a', 1), snapshot('d/n/a', 'on'), event('d/n/a', 2)];
  for (const bytes of messages) expect(history.add('d/n', bytes)).toBeUndefined();
  expect(retainedMessages(history)).toEqual(messages.map((bytes) => JSON.parse(String(bytes))));
  expect(history.first).toBe(0);
});

test('the oldest messages are evicted first, but definitions and latest snapshots are retained', () => {
  const history = new History(MEGABYTE);
  history.add('d/n', actor('d/n/a'));
  history.add('d/n', snapshot('d/n/a', 'old'));
  history.add('d/n', snapshot('d/n/a', 'on'));
  for (let k = 0; k < 20_000; k += 1) history.add('d/n', event('d/n/a', k, 900));
  const all = retainedMessages(history) as { event: { k: number } }[];
  expect(all.length).toBeGreaterThan(700);
  expect(all.length).toBeLessThan(1100);
  expect(all.at(-1)?.event.k).toBe(19_999);
  expect(all[0]?.event.k).toBe(20_000 - all.length);
  expect(history.at(history.first - 1)).toBeUndefined();
  expect(history.listBaseline().map(({ bytes }) => bytes)).toEqual([
    actor('d/n/a'),
    snapshot('d/n/a', 'on'),
  ]);
});

test('the baseline has the last evicted snapshot, not a newer one that is still retained', () => {
  const history = new History(MEGABYTE);
  history.add('d/n', actor('d/n/a'));
  history.add('d/n', snapshot('d/n/a', 'old'));
  history.add('d/n', event('d/n/a', 1, MEGABYTE));
  history.add('d/n', snapshot('d/n/a', 'new'));
  expect(history.listBaseline().at(-1)?.bytes).toEqual(snapshot('d/n/a', 'old'));
  expect(retainedMessages(history)).toMatchObject([{ snapshot: { value: 'new' } }]);
});

test('an actor that is announced again with the same definition only gets a snapshot', () => {
  const history = new History(MEGABYTE);
  history.add('d/n', actor('d/n/a'));
  history.add('d/n', actor('d/n/a'));
  expect(retainedMessages(history)).toMatchObject([
    { type: '@xstate.actor' },
    { type: '@xstate.snapshot', sessionId: 'd/n/a', snapshot: { status: 'active' } },
  ]);
});

test('a changed definition replaces the old one and its snapshots', () => {
  const history = new History(MEGABYTE);
  history.add('d/n', actor('d/n/a'));
  history.add('d/n', snapshot('d/n/a', 'on'));
  history.add('d/m', actor('d/m/a'));
  history.add('d/n', actor('d/n/a', 5));
  history.add('d/n', event('d/n/a', 1, MEGABYTE));
  expect(history.listBaseline().map(({ bytes }) => bytes)).toEqual([
    actor('d/m/a'),
    actor('d/n/a', 5),
  ]);
});

test('a stopped actor is evicted when a new one needs the space', () => {
  const history = new History(MEGABYTE);
  history.add('d/n', actor('d/n/a', MEGABYTE / 3));
  history.add('d/n', snapshot('d/n/a', 'off', 'done'));
  expect(history.add('d/n', actor('d/n/b', MEGABYTE / 3))).toBeUndefined();
  expect(remainingActors(history)).toEqual(['d/n/b']);
});

describe('a disconnected node', () => {
  test('is shown as stopped in its last state', () => {
    const history = new History(MEGABYTE);
    history.add('d/n', actor('d/n/a'));
    history.add('d/n', actor('d/n/b'));
    history.add('d/n', actor('d/n/c'));
    history.add('d/n', snapshot('d/n/a', 'on'));
    history.add('d/n', snapshot('d/n/b', 'off', 'done'));
    const before = history.end;
    history.markDisconnected('d/n', 77);
    const messages = retainedMessages(history).slice(before);
    const lost = {
      type: '@xstate.snapshot',
      event: { type: 'inspector.lost' },
      createdAt: '77',
      id: null,
    };
    expect(messages).toMatchObject([
      { ...lost, sessionId: 'd/n/a', snapshot: { status: 'stopped', value: 'on' } },
      { ...lost, sessionId: 'd/n/c', snapshot: { status: 'stopped' } },
    ]);
    history.add('d/m', event('d/m/a', 1, MEGABYTE));
    expect(JSON.parse(String(history.listBaseline().at(-2)?.bytes))).toEqual(messages[0]);
  });

  test('has its definitions evicted when connected nodes need the space', () => {
    const history = new History(MEGABYTE);
    history.add('d/gone', actor('d/gone/a', MEGABYTE / 4));
    history.add('d/here', actor('d/here/a', MEGABYTE / 8));
    history.markDisconnected('d/gone', 0);
    expect(history.add('d/new', actor('d/new/a', MEGABYTE / 4))).toBeUndefined();
    expect(remainingActors(history)).toEqual(['d/here/a', 'd/new/a']);
  });

  test('counts as connected again when it sends a message', () => {
    const history = new History(MEGABYTE);
    history.add('d/n', actor('d/n/a', MEGABYTE / 4));
    history.markDisconnected('d/n', 0);
    history.add('d/n', event('d/n/a', 1));
    expect(history.add('d/m', actor('d/m/a', MEGABYTE / 3))).toMatch(/too many actors/);
    expect(remainingActors(history)).toEqual(['d/n/a']);
  });
});

describe('an invalid message is rejected:', () => {
  test.each([
    { what: 'malformed JSON', text: '{"type":', why: /not valid JSON/ },
    { what: 'a number', text: '5', why: /not a JSON object/ },
    { what: 'null', text: 'null', why: /not a JSON object/ },
    {
      what: 'an unknown type',
      text: '{"type":"@xstate.microstep","sessionId":"d/n/a"}',
      why: /type/,
    },
    { what: 'no type', text: '{"sessionId":"d/n/a"}', why: /type/ },
    { what: 'no sessionId', text: '{"type":"@xstate.event"}', why: /no sessionId/ },
    {
      what: 'an actor of another node',
      text: String(actor('d/m/a')),
      why: /another node's actor: d\/m\/a/,
    },
    {
      what: 'an actor of a node whose id has the same prefix',
      text: String(actor('d/n2/a')),
      why: /another node's actor/,
    },
  ])('$what', ({ text, why }) => {
    const history = new History(MEGABYTE);
    expect(history.add('d/n', Buffer.from(text))).toMatch(why);
    expect(history.end).toBe(0);
    expect(remainingActors(history)).toEqual([]);
  });

  test('definitions that exceed the size limit are rejected', () => {
    const history = new History(MEGABYTE);
    expect(history.add('d/n', actor('d/n/a', MEGABYTE / 3))).toBeUndefined();
    expect(history.add('d/n', actor('d/n/b', MEGABYTE / 3))).toMatch(/too many actors/);
    expect(remainingActors(history)).toEqual(['d/n/a']);
  });
});
