/**
 * Replays a journal that `greenwave watch` saved on a busy host, before events had reason codes.
 * Of three real nodes, the leader is killed and returns, and the next leader is frozen for 10 s.
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { roleOf } from '../../../visualizer/model/district-view.ts';
import { judgeReplays, listReplays, PROCESS_SLACK_MS } from './shown-replays.ts';

const file = readFileSync(new URL('journals/before-reason-codes.jsonl.gz', import.meta.url));
const [head = '', ...rows] = gunzipSync(file).toString().trim().split('\n');
const lines = rows.map((row) => JSON.parse(row) as JournalLine);
const replays = listReplays(JSON.parse(head).opening, lines);
const tell = (title: string) =>
  replays
    .find(({ episode }) => episode.title === title)
    ?.steps.map(({ text }) => text)
    .join(' ');

test('the oracle finds nothing untrue', () => {
  expect(judgeReplays(replays, lines, PROCESS_SLACK_MS)).toEqual([]);
});

test('a suspicion without a new term is no election', () => {
  expect(replays.map(({ episode }) => episode.title)).not.toContain('election');
});

test('the reasons of an old journal are told', () => {
  expect(tell('loss of n1')).toContain('give up the leader n1: its host refuses connections');
  expect(tell('silence of n2')).toContain(
    'stops leading term 2: it no longer hears from a majority',
  );
});

test('a frozen node falls silent and reports again, and its signals are not known meanwhile', () => {
  expect(tell('silence of n2')).toMatch(
    /n2, falls silent.* n2 reports again after 10\.5\ss.* signals at x2 are not known/,
  );
});

test('a frozen node is drawn as silent from the step that says so until it reports again', () => {
  const { steps = [] } = replays.find(({ episode }) => episode.title === 'silence of n2') ?? {};
  const end = steps.findIndex(({ kind }) => kind === 'resumption');
  const roles = steps.slice(1, end).map(({ district }) => roleOf(district.nodes.get('n2')!));
  expect(new Set(roles)).toEqual(new Set(['silent']));
});

test('of nodes on other hosts, only what the observer has seen is told', () => {
  const observed = lines.filter(({ node, kind }) => node === 'watch' || kind === 'seen');
  const remote = listReplays(JSON.parse(head).opening, observed);
  expect(judgeReplays(remote, observed, PROCESS_SLACK_MS)).toEqual([]);
  const story = remote.flatMap(({ steps }) => steps.map(({ text }) => text)).join(' ');
  expect(story).toContain('n3 is the leader of term 3. The journal does not show who voted.');
  expect(story).not.toMatch(/votes? for|to disk|kept their plan/);
});

test('a returning node catches up before it learns of later commits, and its admissions differ', () => {
  const story = tell('restart of n1');
  expect(story).toMatch(
    /n1 receives the missed entries 13 to 15 from n2\. n1 learns of the commit/,
  );
  expect(story).toContain('“admits n1 with x1” and “repeats the admission of n1 in entry 14');
});
