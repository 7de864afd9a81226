/** Tests the steps that a replay derives from the journal of a simulated district. */
import { describe, expect, test } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { roleOf } from '../../../visualizer/model/district-view.ts';
import { findGroups } from '../../../visualizer/model/groups.ts';
import { History } from '../../../visualizer/model/history.ts';
import { countMissingEntries, describeCell } from '../../../visualizer/model/log-cells.ts';
import { formatNote } from '../../../visualizer/model/notes.ts';
import { listEpisodes, type Replay, readReplay } from '../../../visualizer/model/replay/replay.ts';
import { simulateJournal } from '../simulated-journal.ts';
import { expectFailover } from './journal-claims.ts';
import { judgeReplays, listReplays } from './shown-replays.ts';

const CUT_MS = 8000;
const HEAL_MS = 16_000;
const KILL_MS = 24_000;
const RESTART_MS = 30_000;
const COMMAND_MS = 34_000;
const STOP_MS = 37_000;

const call = (id: string) =>
  ({ kind: 'preempt.call', id, intersection: 'x2', group: 'NS', forS: 20 }) as const;

let killed = '';
const { opening, lines } = await simulateJournal(5, 40_000, (city) => {
  const findLeader = () =>
    city.running().find((id) => city.node(id).getSnapshot('election')?.value === 'leader') ?? '';
  city.at(CUT_MS, () => city.partition([['n1', 'n2']]));
  city.at(CUT_MS + 100, () => void city.node('n1').propose(call('lost')));
  city.at(HEAL_MS, () => city.heal());
  city.at(KILL_MS, () => {
    killed = findLeader();
    city.kill(killed);
  });
  city.at(RESTART_MS, () => city.restart(killed));
  city.at(COMMAND_MS, () => void city.node('n2').propose(call('served')));
  city.at(STOP_MS, () => void city.stop(findLeader()));
});
const history = new History({ ...opening, lines });

const replayAt = (fromMs: number, from = history): Replay => {
  const episode = listEpisodes(from).find((one) => Math.abs(one.fromMs - fromMs) < 100);
  if (!episode) throw new Error(`no episode begins at ${fromMs} ms`);
  return readReplay(from, episode);
};
const stepOf = ({ steps }: Replay, kind: string) => {
  const step = steps.find((one) => one.kind === kind);
  if (!step) throw new Error(`the replay has no step "${kind}"`);
  return step;
};
const between = (fromMs: number, toMs: number) => lines.filter(({ t }) => t >= fromMs && t < toMs);
const rewrite = (change: (line: JournalLine) => JournalLine[]) =>
  new History({ ...opening, lines: lines.flatMap(change) });

test('each fault, repair and command begins one episode, and their elections begin none', () => {
  expect(listEpisodes(history).map(({ title }) => title)).toEqual([
    'election',
    'network cut',
    'command “green for NS at x2, 20 s at most”',
    'reconnection',
    `crash of ${killed}`,
    `restart of ${killed}`,
    'command “green for NS at x2, 20 s at most”',
    expect.stringMatching(/^shutdown of n\d$/),
  ]);
});

describe('the replay of a partition', () => {
  const replay = replayAt(CUT_MS);

  test('agrees with the journal', () => {
    expectFailover(replay.steps, between(CUT_MS, HEAL_MS), 'n1');
    expect(stepOf(replay, 'leaderLost').text).toMatch(
      /leader n1: no heartbeat has come for at least 8\d\d\sms/,
    );
  });

  test('shows the minority storing an entry that it cannot commit, and failing to elect', () => {
    expect(stepOf(replay, 'store').text).toMatch(/^n1 and n2 write entry \d+ to disk/);
    expect(stepOf(replay, 'uncommitted').text).toContain('of term 1 is never committed');
    expect(stepOf(replay, 'stepDown').text).toContain('no longer hears from a majority');
    const failures = replay.steps.filter(({ kind }) => kind === 'noMajority');
    expect(failures.map(({ text }) => text).sort()).toEqual([
      'n1 gives up with 2 of 5 pre-votes.',
      'n2 gives up with 2 of 5 pre-votes.',
    ]);
    expect(failures[0]?.rule).toContain('a minority elects nobody and commits nothing');
  });

  test('shows no leader that has stepped down, whatever it records before its next state', () => {
    const noisy = rewrite((line) =>
      line.kind === 'fact' && line.event.type === 'election.lost'
        ? [line, { kind: 'state', t: line.t, node: line.node, machine: 'lease', value: 'none' }]
        : [line],
    );
    const { district } = stepOf(replayAt(CUT_MS, noisy), 'stepDown');
    expect(roleOf(district.nodes.get('n1')!)).toBe('leaderless');
  });

  test('counts as missing the entries that a log lacks or contradicts, not a late commit index', () => {
    const { district, entries: [index = 0] = [] } = stepOf(replay, 'commit');
    const count = (node: string) =>
      countMissingEntries(
        district,
        { ...district.nodes.get(node)!.log!, commit: index - 1 },
        index,
      );
    expect(['n1', 'n2', 'n3', 'n4', 'n5'].map(count)).toEqual([1, 1, 0, 0, 0]);
  });

  test('explains the removal of voters, and ends by saying that the network is still cut', () => {
    expect(replay.steps.map(({ rule }) => rule).join(' ')).toContain(
      'changes the voters one at a time',
    );
    expect(stepOf(replay, 'signals').text).toMatch(/At the end, the network is still cut\.$/);
  });

  test('draws the requests across the cut as not received', () => {
    const { arrows = [] } = stepOf(replay, 'voteRequest');
    const unreached = arrows.filter(({ outcome }) => outcome === 'sent').map(({ to }) => to);
    expect(unreached).toEqual(['n1', 'n2']);
    expect(arrows).toHaveLength(4);
  });
});

test('the oracle finds nothing untrue in any replay', () => {
  expect(judgeReplays(listReplays(opening, lines), lines)).toEqual([]);
});

test('the first step of each kind that tells what the protocol does gives its rule', () => {
  const steps = [CUT_MS, HEAL_MS, KILL_MS].flatMap((fromMs) =>
    replayAt(fromMs).steps.filter(
      (step, _, all) => step === all.find((one) => one.kind === step.kind),
    ),
  );
  // A refusal has its rule in its sentence.
  const bare = steps
    .filter(({ rule, text }) => !rule && !/vote: (?!the journal)/.test(text))
    .map(({ kind }) => kind);
  expect(new Set(bare)).toEqual(new Set(['before', 'fault', 'signals']));
});

test('after the repair, the minority discards its uncommitted entry and catches up', () => {
  const replay = replayAt(HEAL_MS);
  const { text, entries: [index = 0] = [] } = stepOf(replay, 'discard');
  expect(text).toMatch(
    /n1 and n2 discard entry \d+ .* n1 and n2 receive the missed entries \d+ to \d+ from n\d\./,
  );
  const cells = ['before', 'discard'].map((kind) => {
    const { district } = stepOf(replay, kind);
    return describeCell(district, district.nodes.get('n1')!, index);
  });
  expect(cells).toEqual([
    { status: 'stored', term: 1 },
    { status: 'committed', term: 2 },
  ]);
});

describe('the replay of a crashed leader', () => {
  const replay = replayAt(KILL_MS);
  const sentences = ({ steps }: Replay) => steps.map(({ text }) => text);

  test('agrees with the journal', () => {
    expectFailover(replay.steps, between(KILL_MS, RESTART_MS), killed);
  });

  test('shows in each step the state that its sentence describes', () => {
    const leader = stepOf(replay, 'elected').text.slice(0, 2);
    const [index = 0] = stepOf(replay, 'append').entries ?? [];
    const states = ['fault', 'votes', 'elected', 'append', 'store', 'commit'].map((kind) => {
      const { district } = stepOf(replay, kind);
      const node = district.nodes.get(leader)!;
      return `${roleOf(node)} ${describeCell(district, node, index).status}`;
    });
    expect(states).toEqual([
      ...['backup absent', 'candidate absent', 'leader absent'],
      ...['leader appended', 'leader stored', 'leader committed'],
    ]);
  });

  test('is the same if each node’s lines arrive in batches', () => {
    const batchOf = ({ t }: JournalLine) => Math.floor(t / 100);
    const batched = lines.toSorted(
      (a, b) => batchOf(a) - batchOf(b) || a.node.localeCompare(b.node),
    );
    const other = replayAt(KILL_MS, new History({ ...opening, lines: batched }));
    expectFailover(other.steps, between(KILL_MS, RESTART_MS), killed);
    // A vote in the millisecond of the win is concurrent with it, so either order is true.
    const { text, events = [] } = stepOf(replay, 'elected');
    expect(stepOf(other, 'elected').text).toBe(text);
    const listEarlierVoters = ({ steps }: Replay) =>
      steps
        .flatMap((step) => step.events ?? [])
        .filter(({ kind }) => kind === 'votes')
        .filter(({ node, line }) => line.t < (events[0]?.line.t ?? 0) || text.includes(node))
        .map(({ node }) => node)
        .sort();
    expect(listEarlierVoters(other)).toEqual(listEarlierVoters(replay));
    expect(listEarlierVoters(replay).length).toBeGreaterThanOrEqual(2);
  });

  test('begins with the crash, even if that is recorded after the election', () => {
    const exit: JournalLine = {
      t: KILL_MS + 300,
      node: killed,
      kind: 'process',
      standing: 'ended',
      how: 'SIGKILL',
    };
    const late = rewrite((line) => [
      line.kind === 'error' && line.t === KILL_MS ? exit : line,
    ]).toSnapshot();
    const sorted = late.lines?.toSorted((a, b) => a.t - b.t) ?? [];
    const other = replayAt(KILL_MS, new History({ ...opening, lines: sorted }));
    expect(sentences(other).slice(0, -1)).toEqual(sentences(replay).slice(0, -1));
  });

  test('claims no vote and no stored entry that an older journal does not record', () => {
    const older = rewrite((line) => {
      if (line.kind !== 'said') return line.kind === 'log' ? [] : [line];
      const { granted: _, ...rest } = line;
      return [rest];
    });
    const other = replayAt(KILL_MS, older);
    expect(stepOf(other, 'votes').text).toContain('the journal does not say how');
    expect(stepOf(other, 'elected').text).toContain('does not show who voted');
    expect(other.steps.map(({ kind }) => kind)).not.toContain('store');
    const { district } = stepOf(other, 'elected');
    const node = district.nodes.get('n2')!;
    expect(describeCell(district, node, node.commit + 1)).toEqual({ status: 'unknown' });
  });

  test('says that signals flashed if they did, and nothing about signals that are not reported', () => {
    const intersection = killed.replace('n', 'x');
    expect(stepOf(replay, 'signals').text).toContain(
      `The signals at ${intersection} stayed in service while their node was down`,
    );
    const flashing = rewrite((line) => [
      line.kind === 'lamps' && line.intersection === intersection && line.t > KILL_MS
        ? { ...line, lamps: { NS: 'flashingAmber', EW: 'flashingRed' } }
        : line,
    ]);
    expect(stepOf(replayAt(KILL_MS, flashing), 'signals').text).toMatch(
      new RegExp(`^The signals at ${intersection} flashed\\.`),
    );
    const blind = rewrite((line) => (line.kind === 'lamps' ? [] : [line]));
    expect(stepOf(replayAt(KILL_MS, blind), 'signals').text).toBe(
      `The signals at x1, x2, x3, x4 and x5 are not known for all of that time. At the end, ${killed} is still down.`,
    );
  });
});

test('a command that is never committed is named when it is appended, and when it is discarded', () => {
  const named = '(“green for NS at x2, 20 s at most”)';
  const attempt = listEpisodes(history).find(({ kind }) => kind === 'attempt');
  expect(stepOf(readReplay(history, attempt!), 'uncommitted').text).toContain(named);
  expect(stepOf(replayAt(CUT_MS), 'uncommitted').text).toContain(named);
  expect(stepOf(replayAt(HEAL_MS), 'discard').text).toContain(`${named} from term 1`);
});

test('a command is appended, stored and committed', () => {
  const kinds = replayAt(COMMAND_MS).steps.map(({ kind }) => kind);
  expect(kinds).toEqual(['before', 'append', 'store', 'commit', 'learn', 'signals']);
});

test('a leader that shuts down hands over without a pre-vote, and is then shown as stopped', () => {
  const { steps } = replayAt(STOP_MS);
  const kinds = steps.map(({ kind }) => kind);
  expect(kinds.slice(0, 4)).toEqual(['before', 'fault', 'transfer', 'candidacy']);
  expect(kinds).not.toContain('preVoteRequest');
  const roles = [...(steps.at(-1)?.district.nodes.values() ?? [])].map(roleOf);
  expect(roles.filter((role) => role === 'stopped')).toHaveLength(1);
});

test('a partition shows as two groups, even if no injected fault records it', () => {
  const silent = rewrite((line) => (line.kind === 'error' ? [] : [line]));
  const groupsAt = (atMs: number) =>
    findGroups(silent.at(atMs)).map((group) => group.map(({ node }) => node).join(' '));
  expect(groupsAt(CUT_MS - 1)).toEqual(['n1 n2 n3 n4 n5']);
  expect(groupsAt(HEAL_MS - 1)).toEqual(['n3 n4 n5', 'n1 n2']);
  expect(groupsAt(KILL_MS - 1)).toEqual(['n1 n2 n3 n4 n5']);
});

test('during a partition, the history names who lost contact, and calls no node failed', () => {
  const notes = history.at(HEAL_MS - 1).notes.map(formatNote);
  expect(notes).toContain('n1 and n2 lost contact with n4');
  expect(notes.filter((text) => /fail/.test(text))).toEqual([]);
});
