/**
 * Renders every cause of every alarm and obstacle, and checks that its sentences are short and that
 * our own parser accepts its commands. The intersection and the district file have spaces in their
 * names.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseOrderArguments } from '../../cli/options/order-arguments.ts';
import { describeDifference } from '../../machines/district/description/description-state.ts';
import { type DistrictAlarm, REASON_CHARS_MAX } from '../../protocol/alarms.ts';
import { alarmTable } from '../../protocol/district/alarm-table.ts';
import { summariseAlarms } from '../../protocol/district/alarms/alarm-summary.ts';
import { mergeAlarms } from '../../protocol/district/status/alarm-rows.ts';
import { completeObstacle, formatObstacle } from '../../protocol/district/status/obstacle.ts';
import type { Invocation } from '../../protocol/suggested-command.ts';
import {
  type Evidence,
  findCabinetObstacles,
  findObstacles,
  type Report,
} from '../../runtime/district/operator/obstacles.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { commands } from '../cli/all-commands.ts';
import { loggedMessages } from '../docs/logged-messages.ts';
import { createWatchedNode } from '../machines/district/alarms/watched-node.ts';
import { watcherCases } from '../machines/district/alarms/watcher-cases.ts';
import { ROOT } from '../source-text.ts';

const WORDS_MAX = 35;
const ID = 'Main St';
const FILE = 'my town.json';
const invocations: Invocation[] = [
  { file: FILE, isLocal: true },
  { file: FILE, options: { '--interface': '10.0.0.9', '--key-file': 'ann lee.key' } },
];

const listLongSentences = (texts: readonly string[]): string[] =>
  texts
    .flatMap((text) => text.split('. '))
    .filter((sentence) => sentence.split(' ').length > WORDS_MAX);

/** Returns the arguments of each suggested command. An unmarked command has none. */
const listCommands = (texts: readonly string[]): string[][] =>
  [...texts.join('\n').matchAll(/`greenwave ([^`]+)`|greenwave /g)].map(([, line = '']) =>
    [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word),
  );

const expectParsed = ([name, ...args]: string[]): void => {
  const command = commands.find((one) => one.name() === name);
  if (!command) throw new Error(`unknown or unmarked command: ${name}`);
  if (args.includes('--help')) return;
  const { operands, unknown } = command.parseOptions(args);
  expect(unknown).toEqual([]);
  // Half of a name would be a valid operand too.
  expect(operands.filter((word) => ['Main', 'my'].includes(word))).toEqual([]);
  if (name === 'order') {
    expect(parseOrderArguments(operands, {})).toMatchObject({ intersection: ID, file: FILE });
    return;
  }
  const expected = command.registeredArguments;
  expect(operands.length).toBeLessThanOrEqual(expected.length);
  expect(operands.length).toBeGreaterThanOrEqual(expected.filter((one) => one.required).length);
  for (const { mandatory, long } of command.options) if (mandatory) expect(args).toContain(long);
};

const expectReadable = (texts: readonly string[]): void => {
  expect(listLongSentences(texts)).toEqual([]);
  for (const args of listCommands(texts)) expectParsed(args);
};

const render = (alarms: readonly DistrictAlarm[], invocation: Invocation): string[] =>
  summariseAlarms(mergeAlarms(alarms), [], invocation).flatMap(({ text, brief, reasons }) => [
    text,
    ...brief,
    ...reasons,
  ]);

const raised = Object.values(watcherCases).flatMap((cases) =>
  cases.flatMap(([, inputs]) => {
    const { see, changes } = createWatchedNode();
    see({ view: { intersection: ID } }, ...inputs);
    return changes.flatMap((change) =>
      change.standing === 'raised' ? { ...change, sinceMs: 0 } : [],
    );
  }),
);

describe.each(Object.entries(alarmTable))('the alarm %s', (kind, { causes }) => {
  test.each([...causes, undefined])('is readable with the cause %s', (cause) => {
    // A report without a cause comes from the process, or from an earlier release.
    const alarms =
      cause === undefined
        ? [{ node: 'n1', alarm: kind, about: ID, sinceMs: 0 }]
        : raised.filter((one) => one.alarm === kind && one.cause === cause);
    expect(alarms, 'watcher-cases.ts raises it').not.toEqual([]);
    for (const alarm of alarms)
      for (const invocation of invocations) expectReadable(render([alarm], invocation));
  });
});

test('no reason of a watcher is truncated', () => {
  expect(raised.filter(({ reason = '' }) => reason.length >= REASON_CHARS_MAX)).toEqual([]);
});

test.each([
  { agreed: { isUndecided: true } },
  { agreed: { isDisputed: true } },
  { objection: 'reassigned' },
  { refusal: 'its store is retired' },
  { isContradicted: true },
])('the difference of a description is readable, given %j', (fields) => {
  const file = { ...createDistrict(1).intersections[0], id: ID };
  const base = { node: 'n1', file, compared: file, agreed: {}, objection: null, refusal: null };
  const descriptions = { ...base, ...fields } as unknown as Parameters<
    typeof describeDifference
  >[0];
  const reason = describeDifference(descriptions);
  expect(reason).not.toBeNull();
  expectReadable([reason ?? '']);
});

test('the messages in the source and in the manual, among them all other reasons, have short sentences', () => {
  const page = readFileSync(join(ROOT, 'docs/reference/alarms.md'), 'utf8');
  const quotes = [...page.matchAll(/```\n([^`]+)```|`([^`\n]+)`/g)].flatMap(([, block, span]) =>
    (block ?? span ?? '').split('\n'),
  );
  expect(quotes.length).toBeGreaterThan(200);
  expect(listLongSentences([...quotes, ...loggedMessages.map(({ text }) => text)])).toEqual([]);
});

test('a command for a cabinet has the real file only if the cabinets run on this host', () => {
  const latch = [{ node: 'n1', alarm: 'lampsLatched', about: ID, sinceMs: 0 }];
  expect(invocations.map((one) => listCommands(render(latch, one))[0])).toEqual([
    ['clear', ID, FILE],
    ['clear', ID, 'FILE'],
  ]);
});

test('a command for this host repeats the file and the options', () => {
  const conflict = raised.filter(({ alarm }) => alarm === 'mergeConflict');
  expect(render(conflict, invocations[1] ?? {}).join()).toContain(
    '`greenwave history "my town.json" --interface 10.0.0.9 --key-file "ann lee.key"`',
  );
});

const alarmAt = (alarm: string, about = ID, cause?: string) => ({
  alarm,
  about,
  sinceMs: 0,
  reason: 'north green is lit but switched off',
  ...(cause && { cause }),
});
const observe = (reports: Record<string, Partial<Report>>, more: Partial<Evidence> = {}) => ({
  nowMs: 1_000,
  leader: 'n1',
  reports: new Map(
    Object.entries(reports).map(([node, one]) => [
      node,
      { at: 1_000, wallMs: 500, alarms: [], ...one },
    ]),
  ),
  ...more,
});
const site = { id: ID, nodes: ['n2'], hasFallbackCycle: true };
const lost = alarmAt('nodeLost', 'n2');
const order = { intersection: ID, order: 'flash', by: { user: 'ann lee' } } as const;
const voters = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7'].map((node, k) => ({
  node,
  isLive: k === 0,
  cannotWrite: k > 3,
}));
const search = {
  district: 'town',
  peers: [],
  otherDistricts: [],
  keyRemedy: undefined,
  silenceAdvice: '',
};
const peer = { node: 'n2', address: '10.0.0.2:6000' };
const obstacles = [
  ...[
    observe({ n1: { quorum: { voters, stopped: [], outdated: [] } } }),
    ...[
      {},
      { keyRemedy: 'Pass the key file.' },
      { otherDistricts: ['city'] },
      ...[undefined, 'n2', 'n3'].map((leader) => ({ peers: [{ ...peer, leader }] })),
    ].map((fields) => observe({}, { search: { ...search, ...fields } })),
  ].map((evidence) => findObstacles(evidence)),
  ...[
    observe({}, { isSilent: () => true }),
    observe({ n1: { quorum: { voters, stopped: ['n2'], outdated: [] } } }),
    observe({ n1: { alarms: [lost] }, n2: {} }),
    ...alarmTable.fallbackActive.causes.map((cause) =>
      observe({ n1: { alarms: [lost, alarmAt('fallbackActive', ID, cause)] } }),
    ),
    ...[
      ...['lampsLatched', 'lampsLost', 'lampsMismatched'].map((one) => ({
        alarms: [alarmAt(one)],
      })),
      ...[...alarmTable.ordersUnknown.causes, 'awaitingDistrict', 'reassigned'].map((startup) => ({
        startup,
      })),
      { orders: [{ ...order, untilMs: 90_000, suspended: [order] }] },
      { orders: [{ ...order, order: 'stage' as const, of: 's1' }] },
      { preemption: { id: 'local:NS', group: 'NS' } },
      { control: { mode: 'fixed', reason: 'awaitingLamps' } },
    ].map((n2) => observe({ n2 })),
  ].map((evidence) => findObstacles(evidence, site)),
  findCabinetObstacles({
    id: ID,
    driver: { hasNode: false } as Parameters<typeof findCabinetObstacles>[0]['driver'],
    node: undefined,
  }),
];

test('each situation has an obstacle, and all ten kinds occur', () => {
  expect(obstacles.filter(({ length }) => length === 0)).toEqual([]);
  expect(new Set(obstacles.flat().map(({ kind }) => kind)).size).toBe(10);
});

test.each(obstacles.flat())('the obstacle $kind is readable: $cause', (obstacle) => {
  expectReadable(invocations.map((one) => formatObstacle(completeObstacle(obstacle, one))));
});
