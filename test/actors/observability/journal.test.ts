/**
 * Tests that every journal line of a district matches the published schema, and that the journal
 * records all significant events.
 */
import { Compile } from 'typebox/compile';
import { expect, test } from 'vitest';
import { Trace } from '../../../actors/bus/causality.ts';
import { createJournal } from '../../../actors/district/observability/journal.ts';
import type { Pairs } from '../../../machines/collections/immutable-map.ts';
import type { Fact } from '../../../protocol/district/events/event.ts';
import { facts, UNJOURNALED_FACTS } from '../../../protocol/district/events/local-events.ts';
import { type JournalLine, journalSchema } from '../../../protocol/district/journal/journal.ts';
import { TestDistrict } from '../test-district.ts';

const line = Compile(journalSchema);

/**
 * Bootstraps a three-node cluster with an observer, kills and restarts one node, and stops another.
 */
const runScenario = async () => {
  const town = new TestDistrict(3);
  const nodes = [await town.open('n1'), await town.open('n2'), await town.open('n3')];
  const observer = await town.open('watcher', { isObserver: true });
  await town.advance(20_000);
  nodes[0]?.node.kill();
  town.network.crash('n1');
  await town.advance(6000);
  nodes.push(await town.open('n1', { incarnation: 2 }));
  await town.advance(20_000);
  void nodes[1]?.node.stop();
  await town.advance(3000);
  return {
    town,
    nodes: [...nodes, observer],
    lines: [...nodes, observer].flatMap((p) => p.lines),
  };
};

const scenario = await runScenario();

test('every line matches the journal schema, both as an object and after a JSON round trip', () => {
  const { lines } = scenario;
  expect(lines.length).toBeGreaterThan(1000);
  for (const written of lines) {
    for (const value of [written, JSON.parse(JSON.stringify(written))]) {
      const [problem] = line.Check(value) ? [] : line.Errors(value);
      expect({ written, problem }).toEqual({ written, problem: undefined });
    }
  }
});

test('the journal records the error bound of the lamp driver’s clock', () => {
  const ready = scenario.lines.flatMap((written) =>
    written.kind === 'fact' && written.event.type === 'lamps.ready' ? [written.event] : [],
  );
  expect(ready.length).toBeGreaterThanOrEqual(4);
  for (const event of ready) expect(event).toEqual({ type: 'lamps.ready', boundMs: 0 });
});

test.each([
  { type: 'wire.refused', peer: 'n2', reason: 'r', code: 'forged' },
  { type: 'membership.refused', peer: 'n2', reason: 'r', code: 'contractMismatch' },
] satisfies Fact[])('the `refused` line for $type contains the code of the event', (event) => {
  const lines: JournalLine[] = [];
  const journal = createJournal({
    node: 'n1',
    incarnation: 1,
    trace: new Trace(),
    hasContents: false,
    wall: () => 0,
    write: (written) => lines.push(written),
  });
  journal.event(event);
  expect(lines.at(-1)).toEqual({
    t: 0,
    node: 'n1',
    kind: 'refused',
    peer: 'n2',
    reason: 'r',
    code: event.code,
  });
});

test('the lines of each node are in chronological order', () => {
  for (const { lines } of scenario.nodes) {
    const times = lines.map(({ t }) => t);
    expect(times).toEqual([...times].sort((a, b) => a - b));
  }
});

test('the journal records joins, failures, departures, elections, commits and stage changes', () => {
  const types = new Set(
    scenario.lines.flatMap((written) => (written.kind === 'fact' ? [written.event.type] : [])),
  );
  for (const type of [
    'wire.opened',
    'genesis.formed',
    'membership.joined',
    'membership.left',
    'detector.suspected',
    'detector.failed',
    'election.elected',
    'replica.committed',
    'enrolment.enrolled',
    'timekeeper.synced',
    'phases.changed',
    'node.stopping',
  ]) {
    expect(types).toContain(type);
  }
  for (const type of types) {
    expect(Object.keys(facts)).toContain(type);
    expect(UNJOURNALED_FACTS).not.toContain(type);
  }
});

test('a committed entry is recorded without the resulting state', () => {
  const committed = scenario.lines.flatMap((written) =>
    written.kind === 'fact' && written.event.type === 'replica.committed' ? [written.event] : [],
  );
  expect(committed.length).toBeGreaterThan(0);
  for (const event of committed) {
    expect(Object.keys(event).sort()).toEqual(['command', 'index', 'term', 'type']);
  }
});

test('the journal records the state of every machine under the machine’s name', () => {
  const machines = scenario.lines.flatMap((written) =>
    written.kind === 'state' ? [written.machine] : [],
  );
  for (const name of ['node', 'membership', 'detector', 'election', 'replica', 'phases']) {
    expect(machines).toContain(name);
  }
});

test('a multicast message is recorded once by the sender and once by each receiver', () => {
  const sent = scenario.lines.filter(({ kind }) => kind === 'said');
  const received = scenario.lines.filter(({ kind }) => kind === 'heard');
  expect(sent.length).toBeGreaterThan(100);
  expect(received.length).toBeGreaterThan(sent.length);
});

test('no safety violation occurs and no component fails', () => {
  expect(scenario.town.safetyChecker.verdict().unsafe).toEqual([]);
  expect(scenario.nodes.flatMap(({ failures }) => failures)).toEqual([]);
  const errors = scenario.lines.filter(({ kind }) => kind === 'error');
  expect(errors).toEqual([]);
});

test('an observer sends only announcements and requests, and is not in any node’s membership view', () => {
  const observer = scenario.nodes.at(-1);
  const sentTypes = new Set(
    observer?.lines.flatMap((written) => (written.kind === 'said' ? [written.type] : [])),
  );
  const allowed = ['membership.announce', 'replica.fetch', 'replica.nack', 'timekeeper.ask'];
  expect([...sentTypes].filter((type) => !allowed.includes(type))).toEqual([]);
  for (const { node } of scenario.nodes.slice(0, -1)) {
    const context = node.getSnapshot('membership')?.context as { view: Pairs<unknown> } | undefined;
    expect(context?.view.map(([peer]) => peer) ?? []).not.toContain('watcher');
  }
  const lost = scenario.lines.filter(
    (written) =>
      written.kind === 'fact' &&
      written.event.type === 'detector.suspected' &&
      written.event.peer === 'watcher',
  );
  expect(lost).toEqual([]);
});
