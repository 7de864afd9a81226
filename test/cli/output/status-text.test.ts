/** Tests the width of `greenwave status`, and its mark for a retired node. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { formatStatusLines, formatStatusSummary } from '../../../cli/output/status-text.ts';
import type { InboundMessage } from '../../../protocol/district/events/event.ts';
import { computeStatus } from '../../../runtime/district/operator/district-status.ts';
import { findObstacles, type Report } from '../../../runtime/district/operator/obstacles.ts';
import { ReceivedStatuses } from '../../../runtime/district/operator/received-statuses.ts';
import { fitToTerminal } from '../../../runtime/io/fitted-text.ts';
import { darkOrder, FaultyDistrict } from '../../actors/faulty-district.ts';
import { useTerminal } from './terminal-size.ts';

const town = new FaultyDistrict(3);
await town.start('n1', 'n2', 'n3', 'status');
await town.advance(4_000);
const received = new ReceivedStatuses();
town.node('status').watch((event) => received.record(event as unknown as InboundMessage));
await town.submit('n1', darkOrder('x1'));
const retire = { nodes: ['n3'], intersections: [] };
await town.submit('n1', { kind: 'district.dismiss', node: 'n3', retire });
await town.advance(12_000);
town.node('status').survey(0, { alarms: true });
await town.advance(100);
const status = computeStatus(received, town.district);

const format = (shown: typeof status, layout = {}) =>
  stripVTControlCharacters(
    fitToTerminal(
      formatStatusLines(shown, { district: town.district, isRejected: false, ...layout }).join(
        '\n',
      ),
      'stdout',
    ),
  );
const widthOf = (text: string) =>
  Math.max(...text.split('\n').map((line) => line.replaceAll('東', 'xx').length));

test('status marks a retired node, and keeps its role in JSON', () => {
  expect(status.nodes.map(({ isRetired }) => isRetired)).toEqual([undefined, undefined, true]);
  expect(status.nodes[2]?.role).toBe('backup');
  expect(format(status)).toMatch(/│ n3 +│ x3 +│ learner \(retired\)/);
});

test.each([
  ['follower', ['n1', 'n2']],
  ['learner', ['n1']],
])('status calls n2 a %s if the voters are %s', (role, ids) => {
  const voters = ids.map((node) => ({ node, isLive: true }));
  const groups = status.groups.map((group) => ({ ...group, voters }));
  expect(format({ ...status, groups })).toMatch(new RegExp(`│ n2 +│ x2 +│ ${role} `));
});

test('status gives no advice to restore a cluster in which only retired nodes run', () => {
  const voters = ['n1', 'n2', 'n3'].map((node) => ({ node, isLive: node === 'n3' }));
  const quorum = { voters, stopped: [], outdated: [] };
  const listRemedies = (alarms: Report['alarms']) => {
    const reports = new Map([['n3', { at: 0, alarms, quorum }]]);
    return findObstacles({ nowMs: 0, reports, leader: null }).map(({ remedy }) => remedy);
  };
  expect(listRemedies([{ alarm: 'nodeRetired', sinceMs: 0 }])).toEqual([]);
  expect(listRemedies([])).toEqual([
    expect.stringMatching(/^Check the network.*greenwave recover/),
  ]);
});

test.each([
  [2, 'w'],
  [12, 'w'],
  [64, 'w'],
  [36, '東'],
])('status fits 80 columns with names of %i times %s', (chars, char) => {
  useTerminal(80);
  const name = char.repeat(chars);
  const names = Array.from({ length: 10 }, (_, k) => `${k}${name}`.slice(0, 64));
  const reasons = ['z'.repeat(chars), 'zzzz '.repeat(60), 'zzz'];
  const [node] = status.nodes;
  const text = format({
    ...status,
    groups: status.groups.map((group) => ({
      ...group,
      voters: names.slice(0, 7).map((id) => ({ node: id, isLive: false })),
    })),
    nodes: node ? names.map((id) => ({ ...node, node: id, intersection: id })) : [],
    alarms: reasons.map((reason) => ({
      alarm: 'descriptionUnchecked',
      about: name,
      sinceMs: 0,
      nodes: reason === 'zzz' ? names : ['n1'],
      by: name,
      reason,
    })),
    orders: status.orders.map((order) => ({ ...order, intersection: name, by: { user: name } })),
  });
  expect(text).toContain('Active overrides');
  expect(widthOf(text)).toBeLessThanOrEqual(80);
  expect(text.match(/z/g)).toHaveLength(reasons.join('').replaceAll(' ', '').length);
});

test('status ends with one alarm for the nodes that one side of a partition cannot reach', () => {
  const fields = { sinceMs: 0, nodes: ['n1', 'n2'] };
  const text = format(
    {
      ...status,
      alarms: ['4', '5'].flatMap((k) => [
        { ...fields, alarm: 'nodeLost', about: `n${k}`, reason: 'no heartbeat' },
        { ...fields, alarm: 'fallbackActive', about: `x${k}` },
      ]),
    },
    { isBrief: true },
  );
  expect(text.split('\n').slice(-9)).toEqual([
    expect.stringMatching(/^│ n4 +│ \? +│ unreachable /),
    expect.stringMatching(/^│ n5 +│ \? +│ unreachable /),
    expect.stringMatching(/^└/),
    '',
    'Active alarms',
    expect.stringMatching(/^nodeLost n4 and n5, fallbackActive x4 and x5: since /),
    '  n1 and n2 cannot reach n4 and n5',
    '  Remote commands cannot reach x4 and x5. Their signals may still cycle',
    '  Check the network and the hosts of n4 and n5',
  ]);
});

test('a brief status has only the sections with something wrong or overridden', () => {
  const sections =
    /^(Local time|Start-up status|Control mode|Active overrides|Obstacles to commands|contract|Active alarms)/gm;
  const timeBase = { source: 'leader', localMs: 1 } as const;
  const usual = {
    ...status,
    nodes: status.nodes.map((node) => ({ ...node, timeBase })),
    obstacles: status.obstacles.filter(({ kind }) => kind === 'order'),
  };
  expect(format(usual).match(sections)).toHaveLength(7);
  expect(format(usual, { isBrief: true }).match(sections)).toEqual([
    'Active overrides',
    'Active alarms',
  ]);
  const nodes = status.nodes.map((node) => ({ ...node, modeReason: 'misprediction' }));
  expect(format({ ...status, nodes }, { isBrief: true })).toContain('Control mode');
});

test.each([true, false])('an alarm and its obstacle give one remedy, if brief is %s', (isBrief) => {
  const latch = { alarm: 'lampsLatched', about: 'x2', sinceMs: 0 };
  const reports = new Map([['n2', { at: 0, alarms: [latch] }]]);
  const site = { id: 'x2', nodes: ['n2'], hasFallbackCycle: false };
  const obstacles = findObstacles({ nowMs: 0, reports, leader: null }, site);
  const text = format({ ...status, obstacles, alarms: [{ ...latch, nodes: ['n2'] }] }, { isBrief });
  expect(text.match(/greenwave clear x2/g)).toHaveLength(1);
  expect(text.includes('Obstacles to commands')).toBe(!isBrief);
});

test('the summary names the leader, and as unreachable only nodes that status has not found', () => {
  const alarms = ['n2', 'n4'].map((about) => ({
    alarm: 'nodeLost',
    about,
    sinceMs: 0,
    nodes: ['n1'],
  }));
  expect(formatStatusSummary({ ...status, alarms }).map(stripVTControlCharacters)).toEqual([
    `Summary: leader ${status.groups[0]?.leader}; n4 unreachable; alarms: nodeLost`,
  ]);
  expect(formatStatusSummary({ ...status, alarms: [] })).toEqual([]);
});

test('status says which signals keep their cycle, and quotes a reason that it does not know', () => {
  const reasons = ['fastRoad', 'slowStreet', 'later'];
  const nodes = status.nodes.map((node, k) => ({ ...node, cycle: reasons[k] ?? '' }));
  expect(format({ ...status, nodes })).toContain(
    'Adaptive control\nkeeps the plan’s cycle (fast road): n1\nplans its own greens (no fast road): n2\nlater: n3',
  );
});
