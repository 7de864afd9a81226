/**
 * Checks that the text of a replay tells a whole failover, as a journal has it. It needs only what a
 * browser shows, and shares no code with the replay. `oracle.ts` also judges the drawings.
 */
import { expect } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';

export interface ShownStep {
  readonly kind: string;
  readonly text: string;
}

/** The stages of a failover, in Raft's order. */
const FAILOVER = [
  ...['before', 'fault', 'leaderLost', 'preVoteRequest', 'candidacy', 'voteRequest'],
  ...['elected', 'append', 'commit', 'signals'],
];

const listIds = (text = ''): string[] => [...new Set(text.match(/\bn\d+/g))].sort();

/** Checks the replay of a failover from `former`. `lines` is the journal from just before the fault. */
export const expectFailover = (
  steps: readonly ShownStep[],
  lines: readonly JournalLine[],
  former: string,
): void => {
  let next = 0;
  for (const { kind } of steps) if (kind === FAILOVER[next]) next += 1;
  expect(FAILOVER.slice(next), JSON.stringify(steps, null, 1)).toEqual([]);
  const textOf = (kind: string) => steps.find((step) => step.kind === kind)?.text ?? '';
  const facts = lines.flatMap((line) => (line.kind === 'fact' ? [{ ...line, ...line.event }] : []));
  expect(textOf('before')).toContain(`${former} is the leader`);

  const win = facts.find((one) => one.type === 'election.elected' && one.leader === one.node);
  if (win?.type !== 'election.elected') throw new Error('the journal has no election');
  const { leader, term } = win;
  expect(textOf('elected')).toContain(`${leader} is the leader of term ${term}, elected by`);

  const losses = facts.filter((one) => one.type === 'election.lost' && one.t <= win.t);
  const noticing = listIds(/((?:n\d+(?:, | and )?)+) gives? up/.exec(textOf('leaderLost'))?.[1]);
  expect(noticing.length).toBeGreaterThan(0);
  expect(losses.map(({ node }) => node)).toEqual(expect.arrayContaining(noticing));

  // The voters that are named have voted, and every vote that arrived before the result is named.
  const voters = listIds(/The voters are (.*), and a decision/.exec(textOf('before'))?.[1]);
  const requestMs = lines.findLast(
    (line) =>
      line.kind === 'said' &&
      line.type === 'election.claim' &&
      line.node === leader &&
      line.t <= win.t,
  )?.t;
  const hasArrived = (from: string, id: string, beforeMs: number) =>
    lines.some(
      (line) =>
        line.kind === 'heard' &&
        line.node === leader &&
        line.peer === from &&
        line.id === id &&
        line.t < beforeMs,
    );
  const listVotes = (beforeMs: number) =>
    lines.flatMap((line) =>
      line.kind === 'said' &&
      line.type === 'election.vote' &&
      line.granted &&
      line.peer === leader &&
      line.t >= (requestMs ?? 0) &&
      voters.includes(line.node) &&
      hasArrived(line.node, line.id, beforeMs)
        ? [line.node]
        : [],
    );
  const electors = listIds(textOf('elected').split('elected by')[1]?.split(':')[0]);
  expect(electors).toEqual(expect.arrayContaining([leader, ...listVotes(win.t)]));
  expect([leader, ...listVotes(Number.POSITIVE_INFINITY)]).toEqual(
    expect.arrayContaining(electors),
  );
  expect(electors.length).toBeGreaterThan(voters.length / 2);

  const committed = facts.flatMap((one) =>
    one.type === 'replica.committed' && one.node === leader && one.term === term ? [one.index] : [],
  );
  const [, named] =
    new RegExp(`${leader} commits entr\\w+ (\\d+)`).exec(steps.map(({ text }) => text).join(' ')) ??
    [];
  expect(Number(named)).toBe(committed[0]);

  const hasFlashed = lines.some(
    (line) =>
      line.kind === 'lamps' &&
      Object.values(line.lamps).some((lamp) => /^flashing(Red|Amber)/.test(lamp)),
  );
  expect(/signals at [^.]* flashed/.test(textOf('signals'))).toBe(hasFlashed);
};
