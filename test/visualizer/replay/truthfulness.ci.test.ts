/** Tests that replays of several kinds of fault state nothing that the journal contradicts. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { Simulation } from '../../../simulation/district/simulation.ts';
import type { Replay } from '../../../visualizer/model/replay/replay.ts';
import { simulateJournal } from '../simulated-journal.ts';
import { judgeReplays, listReplays as listAllReplays } from './shown-replays.ts';

/** Late enough that the first election does not explain the next. */
const FAULT_MS = 12_000;
const END_MS = 26_000;

/** n1 is the leader when each of these begins. */
const FAULTS = {
  suspension: (city) => city.stall('n1', 5000),
  shortSuspension: (city) => city.stall('n1', 1500),
  longSuspension: (city) => city.stall('n1', 12_000),
  shutdown: (city) => void city.stop('n1'),
  link: (city) => {
    city.cut('n2', 'n3');
    city.cut('n3', 'n2');
  },
  crashes: (city) => {
    for (const [k, node] of ['n2', 'n3', 'n4'].entries())
      city.at(FAULT_MS + 1 + 300 * k, () => city.kill(node));
    const call = {
      kind: 'preempt.call',
      id: 'late',
      intersection: 'x2',
      group: 'NS',
      forS: 20,
    } as const;
    city.at(FAULT_MS + 8000, () => city.node('n1').propose(call));
  },
  loss: (city) => city.weather({ lossRatio: 0.6 }),
} satisfies Record<string, (city: Simulation) => void>;

const runs = new Map<string, Awaited<ReturnType<typeof simulateJournal>>>();
for (const [name, inject] of Object.entries(FAULTS))
  runs.set(name, await simulateJournal(5, END_MS, (city) => city.at(FAULT_MS, () => inject(city))));

const listReplays = (name: string, change = (line: JournalLine) => [line]): Replay[] => {
  const { opening, lines } = runs.get(name)!;
  const changed = lines.flatMap(change).sort((a, b) => a.t - b.t);
  return listAllReplays(opening, changed).filter(
    ({ episode }) => episode.fromMs >= FAULT_MS - 1000,
  );
};
const listTitles = (replays: readonly Replay[]) => replays.map(({ episode }) => episode.title);
const listTexts = ([replay]: readonly Replay[], kind: string) =>
  (replay?.steps ?? []).filter((step) => step.kind === kind).map(({ text }) => text);

test.each(Object.keys(FAULTS))('%s: the oracle finds nothing untrue', (name) => {
  expect(judgeReplays(listReplays(name), runs.get(name)!.lines)).toEqual([]);
});

test.each(Object.keys(FAULTS))('%s: no node acts while it is out, or suspects itself', (name) => {
  const outages = runs.get(name)!.lines.flatMap((line) => {
    const note = line.kind === 'error' ? line.message : '';
    const [, node, forMs = END_MS] = /^(?:kill|stall) (\S+)(?: for (\d+) ms)?/.exec(note) ?? [];
    return node ? [{ node, fromMs: line.t, untilMs: line.t + Number(forMs) }] : [];
  });
  const steps = listReplays(name).flatMap((replay) => replay.steps);
  expect(steps.length).toBeGreaterThan(2);
  for (const { kind, text, atMs, tags = {}, arrows = [] } of steps) {
    const actors = [
      ...Object.keys(tags).filter(() => kind !== 'fault'),
      ...arrows.flatMap(({ from, to, outcome }) => (outcome === 'sent' ? [from] : [from, to])),
    ];
    const absent = outages.filter(({ fromMs, untilMs }) => atMs > fromMs && atMs < untilMs);
    expect(
      absent.filter(({ node }) => actors.includes(node)),
      text,
    ).toEqual([]);
    for (const [, subjects = '', peers = ''] of text.matchAll(/([^.;]+) suspects? ([^.;:]+)/g))
      expect(
        subjects.match(/n\d/g)?.filter((node) => peers.includes(node)),
        text,
      ).toEqual([]);
  }
});

test('a late answer is not counted, even if nothing records the suspension', () => {
  const replays = listReplays('suspension', (line) => (line.kind === 'error' ? [] : [line]));
  const story = replays[0]?.steps.map(({ text }) => text).join(' ');
  expect(story).toMatch(/n1 reports again after 5\.\d\ss/);
  expect(story).not.toMatch(/n1 (grants|votes)/);
  expect(listTexts(replays, 'elected')).toEqual([
    expect.stringMatching(/by n[2-5], n[2-5] and n[2-5]: 3 of 5/),
  ]);
});

test('a leader that hands over long before it shuts down has one replay, in that order', () => {
  const replays = listReplays('shutdown', (line) => {
    if (line.node === 'city') return [];
    const isStop =
      (line.kind === 'fact' && line.event.type === 'node.stopping') ||
      (line.kind === 'state' && line.machine === 'node' && line.t >= FAULT_MS);
    return [isStop ? { ...line, t: line.t + 2000 } : line];
  });
  expect(listTitles(replays)).toEqual(['shutdown of n1']);
  const kinds = replays[0]?.steps.map(({ kind }) => kind);
  expect(kinds?.slice(0, 3)).toEqual(['before', 'transfer', 'candidacy']);
  expect(listTexts(replays, 'fault')).toEqual(['n1 begins to shut down.']);
});

test('the two ends of a cut link suspect each other', () => {
  const text = listTexts(listReplays('link'), 'suspicion').join(' ');
  expect(text).toContain('n2 suspects n3');
  expect(text).toContain('n3 suspects n2');
});

test('several crashes are named together, and the survivors notice the last of them', () => {
  const replays = listReplays('crashes');
  expect(listTitles(replays)[0]).toBe('crash of n2, n3 and n4');
  const crashes = replays[0]?.steps.filter(({ kind }) => kind === 'fault');
  expect(crashes?.map(({ atMs }) => atMs - FAULT_MS)).toEqual([1, 301, 601]);
  expect(listTexts(replays, 'suspicion').at(-1)).toMatch(/n1\b[^.;]* suspects? [^.;:]*n4/);
});

test('a command without a majority is replayed as refused', () => {
  const replays = listReplays('crashes').slice(1);
  expect(listTitles(replays)).toEqual(['refused command']);
  expect(listTexts(replays, 'refusal')).toEqual(['n1 refuses a command: no leader is known.']);
});

test('nothing is claimed about the signals of a node that has fallen silent', () => {
  const replays = listReplays('longSuspension', (line) =>
    line.t >= FAULT_MS && ['city', 'n1'].includes(line.node) ? [] : [line],
  );
  expect(listTexts(replays, 'signals')[0]).toContain('The signals at x1 are not known');
});

test('an episode is called an election only if a term begins in it', () => {
  expect(listTitles(listReplays('longSuspension'))).toEqual([
    'suspension of n1',
    'step-down of n1',
  ]);
  const unexplained = listReplays('shortSuspension', (line) =>
    line.kind === 'error' ? [] : [line],
  );
  expect(listTitles(unexplained)).toEqual(['election']);
});

test('a replay under packet loss begins by saying so', () => {
  expect(listTexts(listReplays('loss'), 'before')[0]).toMatch(/loses 60\s% of the datagrams/);
});
