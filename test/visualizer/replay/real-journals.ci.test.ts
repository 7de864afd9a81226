/**
 * Replays journals that the web UI saved of real nodes on a busy host. In `watch` and `up`, the
 * leader is killed and returns, the next leader is frozen, and the last one gets a Ctrl-C. In
 * `watch-follower`, the observer reports a follower's last heartbeats after its Ctrl-C has stopped
 * it. The other two are excerpts from a release whose `watch` reported a killed node twice.
 */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { parseJournal } from '../../../visualizer/sources/file-source.ts';
import { judgeReplays, listReplays, PROCESS_SLACK_MS, showReplay } from './shown-replays.ts';

/** Of the time before this, an excerpt keeps too few lines for a replay. */
const COMPLETE_FROM_MS: Record<string, number> = { 'watch-retirement': 1_798_785_525_000 };

const read = (name: string) => {
  const file = readFileSync(new URL(`journals/${name}.jsonl.gz`, import.meta.url));
  const { lines = [], ...opening } = parseJournal(gunzipSync(file).toString(), name);
  const replays = listReplays(opening, lines).filter(
    ({ episode }) => episode.fromMs >= (COMPLETE_FROM_MS[name] ?? 0),
  );
  return { opening, lines, replays };
};

test.each([
  ['watch', ['loss of n1', 'return of n1 and silence of n2', 'retirement of n3']],
  ['watch-follower', ['retirement of n2', 'restart of n2']],
  ['watch-kill', ['loss of n1']],
  ['watch-retirement', ['retirement of n1']],
])('%s: each incident has one replay, in which the oracle finds nothing untrue', (name, titles) => {
  const { lines, replays } = read(name);
  expect(replays.map(({ episode }) => episode.title)).toEqual(titles);
  expect(judgeReplays(replays, lines, PROCESS_SLACK_MS)).toEqual([]);
});

// This host was so busy that leaders also changed between the faults. Routine lines are left out.
test('up: each incident has a replay, and the oracle finds nothing untrue in any', () => {
  const { lines, replays } = read('up');
  const titles = replays.flatMap(({ episode }) => (episode.faults ? episode.title : []));
  expect(titles).toEqual(['crash of n5', 'restart of n5', 'silence of n3', 'shutdown of n1']);
  expect(judgeReplays(replays, lines, PROCESS_SLACK_MS)).toEqual([]);
});

test('after a kill, the last transitions name the suspicion and the vote that was sent', () => {
  const frames = read('watch-kill').replays.flatMap((replay) => showReplay(replay).frames);
  const findCause = (words: string) =>
    frames.find(({ text }) => text.includes(words))?.nodes.find(({ node }) => node === 'n3')
      ?.transition?.cause;
  expect(findCause('refuses connections')).toBe('The failure detector suspects the leader.');
  expect(findCause('n3 votes for n2')).toBe('The vote is on disk: sends the RequestVote response.');
});

test('a leader’s Ctrl-C is told as a retirement and a transfer, without an operator or a failure', () => {
  const [{ steps = [], chapters = [] } = {}] = read('watch-retirement').replays;
  const story = steps.map(({ text }) => text).join(' ');
  expect(steps[0]?.text).toContain('n1 has been told to stop, so it asks to be retired.');
  expect(chapters.map(({ title }) => title).join()).toMatch(/^Before,Retirement,Election,/);
  expect(story).toMatch(
    /n1 is retired, so it tells n2 .* n2 is the leader of term 4.* because n1 is retired.* n1 begins to shut down/,
  );
  expect(story).not.toMatch(/operator|refuses a command|still down/);
});

test('a follower’s Ctrl-C has no return and no fault, although it is observed late', () => {
  const [replay] = read('watch-follower').replays;
  const story = replay?.steps.map(({ text }) => text).join(' ');
  expect(story).toContain('n2 begins to shut down');
  expect(story).not.toMatch(/runs again|page again|stops reporting/);
});

test('a follower’s Ctrl-C is one replay even if its feed closes late and without its last lines', () => {
  const { lines, opening } = read('watch-follower');
  const stopMs = lines.find((line) => line.kind === 'state' && line.value === 'leaving')?.t ?? 0;
  const changed = lines.flatMap((line) => {
    if (line.node !== 'n2' || line.t <= stopMs) return line;
    return line.kind === 'seen' && line.standing === 'gone' ? { ...line, t: line.t + 1000 } : [];
  });
  const replays = listReplays(opening, changed);
  expect(replays.map(({ episode }) => episode.title)).toEqual(['retirement of n2']);
  expect(replays[0]?.chapters.map(({ title }) => title)).not.toContain('Fault');
});
