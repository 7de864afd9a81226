/** Tests that the response comparison accepts exactly the variations that the protocol permits. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { lan } from '../../../protocol/cluster/timing.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { Send } from '../../../protocol/district/events/requests.ts';
import type { FakePeer } from '../../../simulation/conformance/fake-peer.ts';
import type { ReceivedMessage } from '../../../simulation/conformance/recorder.ts';
import { ReferenceNode } from '../../../simulation/conformance/reference-node.ts';
import { RequirementResults } from '../../../simulation/conformance/requirement-results.ts';
import { type Requirement, requirements } from '../../../simulation/conformance/requirements.ts';
import { describeMismatch } from '../../../simulation/conformance/responses.ts';

const peers = { a: { id: 'a' } as FakePeer, b: { id: 'b' } as FakePeer };
const header = { from: 'n1', group: 'g', incarnation: 1, bytes: 100, at: 5 };
const receivedMessage = (message: Message, peer: keyof typeof peers = 'a'): ReceivedMessage => ({
  message: { ...message, ...header } as InboundMessage,
  counter: 1,
  timestamp: 0,
  via: 'one',
  peer: peers[peer],
});
const send = (message: Message, to = 'a'): Send => ({ type: 'wire.send', to, message });

const entry = { term: 1, command: { kind: 'preempt.clear' as const, id: 'p' } };
const prepare: Message = {
  type: 'replica.prepare',
  term: 1,
  prevIndex: 4,
  prevTerm: 1,
  entries: [entry, entry],
  commit: 3,
};
const beat: Message = { type: 'detector.beat', term: 1, store: 's', index: 9, commit: 5 };
const ack = (index: number, term = 1): Message => ({
  type: 'replica.ack',
  term,
  store: 's1',
  index,
});
const nack = (index: number): Message => ({ type: 'replica.nack', term: 1, index });
const vote = (granted: boolean): Message => ({
  type: 'election.vote',
  term: 2,
  store: 's1',
  granted,
  lastTerm: 1,
  lastIndex: 6,
});

interface Row {
  readonly asked?: Message;
  readonly expected?: readonly Send[];
  readonly received?: readonly ReceivedMessage[];
  readonly hasJustRequestedEntries?: boolean;
}
const fault = ({
  asked = prepare,
  expected = [],
  received = [],
  hasJustRequestedEntries = false,
}: Row) => describeMismatch({ request: asked, expected, received, hasJustRequestedEntries });

describe('an exchange is correct', () => {
  test.each<[string, Row]>([
    ['if no response is expected and none arrives', {}],
    [
      'if the response equals the expected one, in any field order',
      { expected: [send(vote(true))], received: [receivedMessage(vote(true))] },
    ],
    [
      'if the response arrives twice',
      { expected: [send(ack(8))], received: [receivedMessage(ack(8)), receivedMessage(ack(8))] },
    ],
    [
      'if the acknowledgement is below the match index but covers all entries of the request',
      { expected: [send(ack(8))], received: [receivedMessage(ack(6))] },
    ],
    [
      'if the node has just requested missing entries',
      { expected: [send(nack(3))], hasJustRequestedEntries: true },
    ],
    [
      'if the node responds to a heartbeat by requesting entries from the commit index',
      { asked: beat, expected: [send(nack(7))], received: [receivedMessage(nack(5))] },
    ],
  ])('%s', (_, row) => {
    expect(fault(row)).toBe(undefined);
  });
});

describe('an exchange is incorrect', () => {
  test.each<[string, Row, RegExp]>([
    [
      'if no response arrives',
      { expected: [send(ack(6))] },
      /the node sent nothing; expected replica.ack/,
    ],
    [
      'if an unexpected response arrives',
      { received: [receivedMessage(ack(6))] },
      /index 6.* to a; expected nothing/,
    ],
    [
      'if the response is sent to the wrong peer',
      { expected: [send(ack(6))], received: [receivedMessage(ack(6), 'b')] },
      /to b; .* to a/,
    ],
    [
      'if the node grants a vote that it should reject',
      { expected: [send(vote(false))], received: [receivedMessage(vote(true))] },
      /granted true.*granted false/,
    ],
    [
      'if the acknowledgement is above the match index',
      { expected: [send(ack(8))], received: [receivedMessage(ack(9))] },
      /index 9/,
    ],
    [
      'if the acknowledgement does not cover all entries of the request',
      { expected: [send(ack(8))], received: [receivedMessage(ack(5))] },
      /index 5/,
    ],
    [
      'if the response has a different term',
      { expected: [send(ack(8))], received: [receivedMessage(ack(8, 2))] },
      /term 2/,
    ],
    [
      'if the node requests entries from the wrong index after a gap',
      { expected: [send(nack(4))], received: [receivedMessage(nack(3))] },
      /index 3/,
    ],
  ])('%s', (_, row, pattern) => {
    expect(fault(row)).toMatch(pattern);
  });
});

test('the reference node responds like the real machines and reports their state', () => {
  const reference = new ReferenceNode({ id: 'n1', store: 's1', timing: lan(), group: 'g' });
  const a = { id: 'a', incarnation: 1 };
  expect(reference.status).toEqual({ term: 0, leader: null, index: 0, commit: 0 });
  expect(reference.receive({ ...beat, leader: 'a' } as Message, a)).toMatchObject([
    send({ type: 'replica.fetch', term: 1, index: 0, offset: 0 }),
  ]);
  expect(reference.status).toEqual({ term: 1, leader: 'a', index: 0, commit: 0 });
  expect(reference.receive({ type: 'detector.probe', for: 'x' }, a)).toMatchObject([
    send({ type: 'detector.alive', for: 'x' }),
  ]);
});

test('a requirement fails on its first violation, even if other checks of it passed', () => {
  const verdicts = new RequirementResults();
  verdicts.check('once', true, () => '');
  verdicts.check('once', false, () => 'twice');
  verdicts.check('once', false, () => 'again');
  verdicts.skip('leaves', 'no stop was requested');
  const of = (id: string) => verdicts.list().find((one) => one.id === id);
  expect(of('once')).toMatchObject({ verdict: 'failed', times: 3, detail: 'twice' });
  expect(of('leaves')).toMatchObject({ verdict: 'not asked', detail: 'no stop was requested' });
  expect(of('again')).toMatchObject({ verdict: 'not reached', times: 0 });
});

test('every requirement refers to an existing section of docs/reference/protocol.md', () => {
  const text = readFileSync(
    new URL('../../../docs/reference/protocol.md', import.meta.url),
    'utf8',
  );
  const lifeCycle = text.slice(
    text.indexOf('\n## Life cycle\n'),
    text.indexOf('\n## Conformance testing\n'),
  );
  for (const { section, step, message } of Object.values<Requirement>(requirements)) {
    expect(text).toContain(`\n## ${section}\n`);
    if (step !== undefined) expect(lifeCycle).toContain(`\n${step}. **`);
    if (message !== undefined) expect(text).toContain(`\n#### ${message}\n`);
  }
});
