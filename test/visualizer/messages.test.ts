/** Tests how the messages view derives deliveries and losses from the journal of a simulation. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { applyLine } from '../../visualizer/model/apply-line.ts';
import { createEmptyView } from '../../visualizer/model/district-view.ts';
import { sortCausally } from '../../visualizer/model/replay/causal-order.ts';
import {
  findCausalChain,
  findDirectEffects,
  indexEffects,
} from '../../visualizer/views/messages/chain.ts';
import {
  collectExchanges,
  countMessagesByType,
  type Exchange,
} from '../../visualizer/views/messages/exchange.ts';
import { deliveryKey, layOutRows } from '../../visualizer/views/messages/rows.ts';
import { type SimulatedJournal, simulateJournal, viewAt } from './simulated-journal.ts';

const UNTIL_MS = 14_000;
const journal = await simulateJournal(4, UNTIL_MS, (city) => {
  city.at(7_000, () => city.weather({ lossRatio: 0.3, duplicationRatio: 0.2 }));
  city.at(9_000, () => city.weather({ lossRatio: 0, duplicationRatio: 0 }));
  city.at(10_000, () => city.kill('n2'));
  city.at(12_000, () => city.partition([['n3'], ['n1', 'n4']]));
});

/**
 * Returns the messages sent between `fromMs` and `toMs`, with their delivery status at `untilMs`.
 */
const read = ({
  fromMs,
  toMs,
  untilMs = toMs,
}: {
  fromMs: number;
  toMs: number;
  untilMs?: number;
}) =>
  collectExchanges({
    district: viewAt(journal, fromMs),
    lines: journal.lines.filter(({ t }) => t > fromMs && t <= untilMs),
    untilMs,
    includesType: () => true,
  }).filter(({ sentAtMs }) => sentAtMs <= toMs);

const all = read({ fromMs: 0, toMs: UNTIL_MS });
const transitions = sortCausally(journal.lines);
const rankOf = ({ kind }: JournalLine) => (kind === 'said' ? 1 : 0);
const toAll = (exchanges: readonly Exchange[]) => exchanges.filter(({ to }) => to === 'all');

test('each message appears once, with all its receivers', () => {
  expect(new Set(all.map(({ key }) => key)).size).toBe(all.length);
  const received = journal.lines.filter(({ kind }) => kind === 'heard').length;
  expect(all.reduce((sum, { deliveries }) => sum + deliveries.length, 0)).toBe(received);
});

test('a message is reconstructed identically if its receivers’ lines precede its sender’s line', () => {
  const receiversFirst = journal.lines.toSorted((a, b) => rankOf(a) - rankOf(b));
  const district = viewAt(journal, 0);
  const exchanges = collectExchanges({
    district,
    lines: receiversFirst,
    untilMs: UNTIL_MS,
    includesType: () => true,
  });
  const byKey = new Map(all.map((exchange) => [exchange.key, exchange]));
  expect(exchanges.length).toBe(all.length);
  for (const { key, hasSendLine, sentAtMs, deliveries } of exchanges) {
    const { sentAtMs: atMs, deliveries: by } = byKey.get(key) as Exchange;
    expect({ key, isTold: hasSendLine, saidMs: sentAtMs, taken: deliveries }).toEqual({
      key,
      isTold: true,
      saidMs: atMs,
      taken: by,
    });
  }
});

test('without faults, every running node receives every multicast message', () => {
  const faultFree = toAll(read({ fromMs: 4_000, toMs: 6_500 }));
  expect(faultFree.length).toBeGreaterThan(20);
  for (const { from, deliveries, missed } of faultFree) {
    expect({ missed, count: deliveries.length, from }).toEqual({ missed: [], count: 3, from });
  }
});

test('lost messages are marked as missed, and duplicates are marked as repeated', () => {
  const lossy = toAll(read({ fromMs: 7_000, toMs: 8_900, untilMs: 9_900 }));
  const missed = lossy.filter((exchange) => exchange.missed.length > 0);
  expect(missed.length).toBeGreaterThan(lossy.length * 0.4);
  expect(lossy.some(({ repeated }) => repeated.length > 0)).toBe(true);
  for (const { from, deliveries, missed: lost } of lossy) {
    expect([...deliveries.map(({ node }) => node), ...lost, from].toSorted()).toEqual([
      'n1',
      'n2',
      'n3',
      'n4',
    ]);
  }
});

test('dead nodes are not listed as missing a message, and no message crosses a partition', () => {
  const partitioned = toAll(read({ fromMs: 12_000, toMs: 12_800, untilMs: UNTIL_MS }));
  for (const { from, missed, isOver } of partitioned) {
    expect({ from, missed, isOver }).toEqual({
      from,
      isOver: true,
      missed: from === 'n3' ? ['n1', 'n4'] : ['n3'],
    });
  }
});

test('a recently sent message is not yet considered lost', () => {
  const last = read({ fromMs: 12_000, toMs: 12_400 });
  expect(last.length).toBeGreaterThan(2);
  expect(last.filter(({ isOver }) => isOver)).toEqual([]);
});

test('an observer’s journal shows the messages that it received', () => {
  const lines: JournalLine[] = journal.lines.flatMap((line) =>
    line.kind === 'heard' && line.node === 'n1' ? [{ ...line, node: 'watch' }] : [],
  );
  const district = createEmptyView(journal.opening.name, journal.opening.streets);
  const received = collectExchanges({
    district,
    lines,
    untilMs: UNTIL_MS,
    includesType: () => true,
  });
  expect(received).toHaveLength(lines.length);
  expect(
    received.every(
      ({ deliveries, hasSendLine }) => deliveries[0]?.node === 'watch' && !hasSendLine,
    ),
  ).toBe(true);
  expect(countMessagesByType(lines).get('detector.beat')).toBeGreaterThan(10);
});

test('messages of hidden types are counted but not shown', () => {
  const lines = journal.lines;
  const district = viewAt(journal, -1);
  const wants = (type: string) => type.startsWith('election.');
  const some = collectExchanges({ district, lines, untilMs: UNTIL_MS, includesType: wants });
  expect(new Set(some.map(({ type }) => type.split('.')[0]))).toEqual(new Set(['election']));
  const sent = lines.filter((line) => line.kind === 'said' && line.type === 'election.claim');
  expect(countMessagesByType(lines).get('election.claim')).toBe(sent.length);
});

test('later events are drawn lower: receivers below senders, and responses below requests', () => {
  const { sendY: sent, receiveY: received, instants } = layOutRows(transitions, all);
  for (const { key, from, cause, deliveries } of all) {
    const y = sent.get(key) ?? Number.NaN;
    for (const { node } of deliveries)
      expect(received.get(deliveryKey(key, node))).toBeGreaterThan(y);
    const before = cause === undefined ? undefined : received.get(deliveryKey(cause, from));
    if (before !== undefined) expect(y).toBeGreaterThan(before);
  }
  const heights = instants.map(({ y }) => y);
  expect(heights).toEqual(heights.toSorted((a, b) => a - b));
});

test('a stop has a row of its own, and so has each message of a compact diagram', () => {
  const stop = { line: journal.lines.find(({ node }) => node === 'city') as JournalLine };
  const { sendY, annotationY } = layOutRows(transitions, all, {
    annotations: [stop],
    isCompact: true,
  });
  expect(new Set([...sendY.values(), ...annotationY.values()]).size).toBe(all.length + 1);
});

const electedLine = ({ lines }: SimulatedJournal) =>
  lines.find(
    (line) => line.kind === 'fact' && line.event.type === 'election.elected' && line.cause,
  );

test('the pre-votes, votes and result of an election form one causal chain', () => {
  const elected = electedLine(journal);
  const vote = elected && 'cause' in elected ? (elected.cause ?? '') : '';
  const effects = indexEffects(journal.lines);
  const causes = new Map(all.map(({ key, cause }) => [key, cause]));
  const chain = findCausalChain(vote, causes, effects);
  const types = new Set(all.filter(({ key }) => chain.has(key)).map(({ type }) => type));
  for (const type of ['election.poll', 'election.lean', 'election.claim', 'election.vote']) {
    expect(types).toContain(type);
  }
  expect(findDirectEffects(vote, journal.lines)).toContain(elected);
});

test('a journal from an earlier version without message ids can be opened', () => {
  const lines = journal.lines.map((line) => {
    const { id: _, ...rest } = line as JournalLine & { id?: string };
    return rest as JournalLine;
  });
  const district = createEmptyView(journal.opening.name, journal.opening.streets);
  for (const line of lines) applyLine(district, line);
  expect(
    collectExchanges({ district, lines, untilMs: UNTIL_MS, includesType: () => true }),
  ).toEqual([]);
});
