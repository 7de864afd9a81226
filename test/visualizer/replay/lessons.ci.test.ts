/** Tests the rules that a replay teaches, and that the oracle notices each kind of untruth. */
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import { findGroups } from '../../../visualizer/model/groups.ts';
import { darkOrder } from '../../actors/faulty-district.ts';
import { findUntruths, type ShownFrame, type ShownNode } from './oracle.ts';
import { judgeReplays, listReplays, showReplay } from './shown-replays.ts';
import type { ShownTransition } from './transition-claims.ts';

const FAULT_MS = 12_000;

/** Simulates five nodes, of which n1 leads when `inject` is called. */
const simulate = async (untilMs: number, inject: (city: Simulation) => void) => {
  const lines: JournalLine[] = [];
  const district = { ...createDistrict(5), fallbackCycle: true };
  const city = createSimulation({ seed: 3, district, journal: (line) => lines.push(line) });
  city.start();
  city.at(FAULT_MS, () => inject(city));
  await city.run(untilMs);
  const { name, intersections, links } = city.district;
  const replays = listReplays({ name, streets: { intersections, links } }, lines);
  expect(judgeReplays(replays, lines)).toEqual([]);
  const find = (title: RegExp) => replays.findLast(({ episode }) => title.test(episode.title))!;
  const tell = (title: RegExp) =>
    find(title)
      .steps.map(({ text, rule = '' }) => `${text} ${rule}`)
      .join('\n');
  return { lines, find, tell };
};

const preempt = (city: Simulation, group: string, number = 0) =>
  void city.node('n1').propose({
    kind: 'preempt.call',
    id: `${group}${number}`,
    intersection: 'x2',
    group,
    forS: 20,
  });

const inherited = await simulate(32_000, (city) => {
  for (const node of ['n2', 'n3', 'n4', 'n5']) city.delay(node, 'n1', 300);
  preempt(city, 'EW');
  city.at(FAULT_MS + 100, () => city.kill('n1'));
});

test('an inherited entry commits with an entry of the new term, also in the replay of its command', () => {
  for (const title of [/crash/, /command/]) {
    expect(inherited.tell(title)).toMatch(/It has entry 8 from term 1/);
    expect(inherited.tell(title)).toMatch(
      /n[2-5] commits entry 9 .*, and with it entry 8 \(“green.* from term 1\..* Older entries commit with it/,
    );
    expect(inherited.tell(title)).not.toContain('not committed');
  }
});

test('the last step names the fallback cycle, the plans that were kept, and when the green came', () => {
  const { text } = inherited.find(/command/).steps.at(-1)!;
  expect(text).toContain('The signals at x1 played their fallback cycle.');
  expect(text).toContain('The signals at x3, x4 and x5 kept their plan.');
  const green = inherited.lines.find(
    (line) =>
      line.kind === 'lamps' &&
      line.t > FAULT_MS &&
      line.intersection === 'x2' &&
      line.lamps['EW'] === 'green',
  );
  expect(text).toContain(`EW at x2 came at +${((green!.t - FAULT_MS) / 1000).toFixed(1)}`);
});

test('a node that still has a leader says so when it refuses a pre-vote', async () => {
  const { tell } = await simulate(16_000, (city) => city.cut('n1', 'n2'));
  expect(tell(/cut/)).toMatch(/refuses? n2 the pre-vote: a node that still has a leader/);
});

test('two candidates that divide the voters are told as a split vote', async () => {
  const { tell } = await simulate(20_000, (city) => {
    // n2 and n3 campaign without knowing of each other, and each is close to one other voter.
    city.delay('n2', 'n3', 400);
    city.delay('n3', 'n2', 400);
    city.delay('n2', 'n4', 100);
    city.delay('n2', 'n5', 140);
    city.delay('n3', 'n4', 60);
    city.kill('n1');
  });
  expect(tell(/crash/)).toMatch(/also campaigns in term \d+\. This is a split vote/);
  expect(tell(/crash/)).toMatch(/the vote: a node has one vote in a term/);
});

test('a one-way cut is one step that names its direction, and divides no groups', async () => {
  const others = ['n2', 'n3', 'n4', 'n5'];
  const { find, tell } = await simulate(26_000, (city) => {
    for (const node of others) city.cut(node, 'n1');
    city.at(FAULT_MS + 9000, () => {
      for (const node of others) city.mend(node, 'n1');
    });
  });
  const listFaults = (title: RegExp) =>
    find(title).steps.flatMap(({ kind, text }) => (kind === 'fault' ? text : []));
  expect(listFaults(/cut/)).toEqual([
    'Messages from n2, n3, n4 and n5 to n1 are blocked, but not those in the other direction.',
  ]);
  expect(listFaults(/reconnection/)).toEqual(['All network links work again.']);
  for (const { district } of find(/cut/).steps) expect(findGroups(district)).toHaveLength(1);
  expect(tell(/cut/)).not.toContain('cannot reach each other');
});

test('a node whose host was suspended resumes once', async () => {
  const { tell } = await simulate(18_000, (city) => city.suspend('n3', 4000));
  expect(tell(/suspension/).match(/n3 reports again/g)).toHaveLength(1);
});

test('dark signals that an operator has ordered are told as that', async () => {
  const { tell } = await simulate(30_000, (city) => void city.node('n1').propose(darkOrder('x2')));
  expect(tell(/override/)).toContain('at x2 were dark because of an operator’s override');
});

test('a node that a voter with a newer log refuses makes way, and does not time out', async () => {
  const { tell } = await simulate(16_000, (city) => {
    city.cut('n1', 'n2');
    preempt(city, 'EW');
    // n2 lacks the entry, and misses the leader first.
    city.at(FAULT_MS + 50, () => city.kill('n1', { silent: true }));
  });
  expect(tell(/crash/)).toMatch(/n2 gives up .* makes way as soon as a voter with a newer log/);
});

test('a count of other voters than before names them', async () => {
  const { tell } = await simulate(24_000, (city) => {
    city.kill('n5');
    // One of these commands is still open when the leader appends the change of the voters.
    for (const node of ['n2', 'n3', 'n4']) city.delay(node, 'n1', 200);
    for (let k = 0; k < 20; k += 1)
      city.at(FAULT_MS + 1500 + k * 150, () => preempt(city, 'EW', k));
  });
  expect(tell(/crash/)).toMatch(
    /of 4 voters\. In the log of n1, the voters are now n1, n2, n3 and n4/,
  );
});

test('a cut has a few chapters, says why the voters change, and gives each rule once', async () => {
  const { find, tell } = await simulate(32_000, (city) => city.partition([['n1', 'n2']]));
  const { chapters, steps } = find(/cut/);
  expect(chapters.map(({ title }) => title).join()).toBe(
    'Before,Fault,Detection,Election,Replication,New voters,Result',
  );
  expect(tell(/cut/)).toMatch(
    /removes (n[12]) from the voters, because it has had no contact with \1/,
  );
  const rules = steps.flatMap(({ rule }) => rule ?? []);
  expect(rules.length).toBeGreaterThan(8);
  expect(rules).toEqual([...new Set(rules)]);
});

const truth = showReplay(inherited.find(/crash/));
const indexOf = (words: string) => truth.frames.findIndex(({ text }) => text.includes(words));
const leader = truth.frames[indexOf('elected by')]!.text.slice(0, 2);
const changeNodes = (change: (node: ShownNode) => Partial<ShownNode>) => (frame: ShownFrame) => ({
  nodes: frame.nodes.map((node) => ({ ...node, ...change(node) })),
});
const changeTransitions = (change: Partial<ShownTransition>) =>
  changeNodes(({ transition }) => ({ transition: transition && { ...transition, ...change } }));
const ABSENT = { status: 'absent' };

test.each<[string, string, (frame: ShownFrame) => Partial<ShownFrame>]>([
  [
    'before its election',
    'asks for votes',
    changeNodes(({ node }) => (node === leader ? { role: 'leader' } : {})),
  ],
  ['has a gap', 'elected by', changeNodes(({ cells }) => ({ cells: cells.with(2, ABSENT) }))],
  [
    'which its leader lacks',
    'commits entry 9',
    changeNodes(({ node, cells }) => (node === leader ? { cells: cells.with(8, ABSENT) } : {})),
  ],
  [
    'entry 9 is committed, but only',
    'commits entry 9',
    changeNodes(({ node, cells }) => (node === leader ? {} : { cells: cells.with(8, ABSENT) })),
  ],
  ['is not its log at that time', 'elected by', () => ({ nodes: truth.frames.at(-1)!.nodes })],
  [
    'commits entry 8” is not true',
    'commits entry 9',
    () => ({ text: `${leader} commits entry 8.` }),
  ],
  [
    'appends entry 8” is not true',
    'appends entry 9',
    () => ({ text: `${leader} appends entry 8.` }),
  ],
  [
    'cites a later line',
    'begins term',
    () => ({ proof: truth.frames[indexOf('elected by')]!.proof }),
  ],
  ['depends on step', 'elected by', () => ({ proof: truth.frames[indexOf('and asks')]!.proof })],
  ['is not cut like that', 'is killed', () => ({ text: 'n1 has no link with n2.' })],
  ['neither suspended nor silent', 'elected by', () => ({ text: `${leader} reports again.` })],
  [
    'who voted” is not true',
    'elected by',
    () => ({ text: `${leader} is the leader of term 2. The journal does not show who voted.` }),
  ],
  [
    'starts its term as leader”” is not true',
    'commits entry 9',
    () => ({ text: `${leader} commits entry 9 (“n1 starts its term as leader”).` }),
  ],
  ['is in the future', 'elected by', changeTransitions({ atMs: 99_000 })],
  ['is not in the journal at that time', 'elected by', changeTransitions({ atMs: FAULT_MS })],
  [
    'was not “Heartbeat timeout',
    'up the leader',
    changeTransitions({ cause: 'Heartbeat timeout' }),
  ],
  ['was not “Withholds', 'elected by', changeTransitions({ cause: 'Withholds the vote' })],
  ['several clusters', 'elected by', changeNodes(({ node }) => ({ cluster: node }))],
  [
    'did not change its control mode',
    'signals at',
    () => ({ text: 'The signals at x4 changed their control mode.' }),
  ],
  ['is left out', 'elected by', () => ({ text: '' })],
  ['without a running node', 'signals at', () => ({ text: 'The signals at x1 kept their plan.' })],
])('the oracle reports “%s”', (problem, words, falsify) => {
  const k = indexOf(words);
  const frames = truth.frames.with(k, { ...truth.frames[k]!, ...falsify(truth.frames[k]!) });
  const problems = findUntruths({ ...truth, frames }, { lines: inherited.lines, slackMs: 0 });
  expect(problems.join('\n')).toContain(problem);
});
