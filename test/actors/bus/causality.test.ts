/** Tests that the journal records the id, cause and payload of each message. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { TestDistrict } from '../test-district.ts';

type SentLine = Extract<JournalLine, { kind: 'said' }>;
type ReceivedLine = Extract<JournalLine, { kind: 'heard' }>;

/** Bootstraps a three-node cluster and returns all journal lines. Only n1 records payloads. */
const bootstrapCluster = async () => {
  const town = new TestDistrict(3);
  const nodes = [
    await town.open('n1', { hasContents: true }),
    await town.open('n2'),
    await town.open('n3'),
  ];
  await town.advance(20_000);
  return nodes.flatMap(({ lines }) => lines);
};

const lines = await bootstrapCluster();
const sent = lines.filter((line): line is SentLine => line.kind === 'said');
const received = lines.filter((line): line is ReceivedLine => line.kind === 'heard');
const causeOf = (line: JournalLine) => ('cause' in line ? line.cause : undefined);

test('message ids are unique, and the sender and the receiver record the same id', () => {
  const ids = sent.map(({ node, id, type }) => `${node} ${id} ${type}`);
  // A broadcast that is too large for a datagram has one line for each recipient.
  const copies = sent.map(({ node, id, peer }) => `${node} ${id} ${peer}`);
  expect(new Set(copies).size).toBe(copies.length);
  const known = new Set(ids);
  expect(received.filter(({ peer, id, type }) => !known.has(`${peer} ${id} ${type}`))).toEqual([]);
});

test('every recorded cause is a message that the node received earlier', () => {
  const known = new Map<string, Set<string>>();
  let caused = 0;
  for (const line of lines) {
    const all = known.get(line.node) ?? new Set();
    known.set(line.node, all);
    if (line.kind === 'heard') all.add(`${line.peer} ${line.id}`);
    const cause = causeOf(line);
    if (cause === undefined) continue;
    caused += 1;
    expect({ line, isKnown: all.has(cause) }).toEqual({ line, isKnown: true });
  }
  expect(caused).toBeGreaterThan(100);
});

test('the cause of a vote is the vote request, although a disk write lies between them', () => {
  const votes = sent.filter(({ type }) => type === 'election.vote');
  expect(votes.length).toBeGreaterThan(0);
  for (const { cause } of votes) {
    const claim = sent.find(({ node, id }) => `${node} ${id}` === cause);
    expect(claim?.type).toBe('election.claim');
  }
});

test('the cause of winning an election is the vote that completed the majority', () => {
  const elected = lines.find(
    (line) =>
      line.kind === 'fact' &&
      line.event.type === 'election.elected' &&
      line.event.leader === line.node,
  );
  const vote = sent.find(({ node, id }) => elected && `${node} ${id}` === causeOf(elected));
  expect(vote?.type).toBe('election.vote');
});

test('messages triggered by a timer have no recorded cause', () => {
  const beats = sent.filter(({ type }) => type === 'detector.beat');
  expect(beats.length).toBeGreaterThan(50);
  const free = beats.filter(({ cause }) => cause === undefined);
  expect(free.length).toBeGreaterThan(beats.length / 2);
});

test('only a node that is configured to record message payloads records them', () => {
  expect(sent.filter(({ node, contents }) => (node === 'n1') !== (contents !== undefined))).toEqual(
    [],
  );
  const beat = sent.find(({ node, type }) => node === 'n1' && type === 'detector.beat');
  expect(beat?.contents).toMatchObject({ term: expect.any(Number), store: 's-n1-1' });
});
