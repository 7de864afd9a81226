/** Tests the parts of a roll call that its model does not reach: time, and what a later release reports. */
import { expect, test } from 'vitest';
import {
  beginRound,
  isClearedByAll,
  NO_ROLL_CALL,
  nonceOf,
  withReply,
} from '../../machines/district/description/roll-call.ts';
import type { InboundMessageOf } from '../../protocol/district/events/event.ts';

/** Each letter of a round is a node that answers in it. */
const callRoll = (
  rounds: readonly string[],
  { status = 'emptyStore', peers = ['p', 'q'] } = {},
) => {
  let board = {
    store: 's',
    peers,
    cluster: '',
    applied: { index: 0, term: 0 },
    rollCall: NO_ROLL_CALL,
  };
  for (const round of rounds) {
    board = { ...board, rollCall: beginRound(board.rollCall) };
    for (const from of round) {
      const reply = { from, incarnation: 1, group: '', status, nonce: nonceOf(board) };
      board = { ...board, rollCall: withReply(board, reply as InboundMessageOf<'startup.answer'>) };
    }
  }
  return isClearedByAll(board);
};

test.each([
  ['both peers answer twice', ['pq', 'pq'], true],
  ['each round loses an answer', ['p', 'q', 'p', 'q'], true],
  ['an answer is four rounds old', ['pq', 'p', '', '', '', 'q'], true],
  ['an answer is five rounds old', ['pq', 'p', '', '', '', '', 'q'], false],
  ['a node outside the file answers for a silent peer', ['pr', 'pr'], false],
])('if %s (%j), the board is cleared: %s', (_, rounds, isCleared) => {
  expect(callRoll(rounds)).toBe(isCleared);
});

test.each(['ofLaterRelease', 'constructor'])('the unknown status %s clears nothing', (status) => {
  expect(callRoll(['pq', 'pq'], { status })).toBe(false);
});

test('a board whose file no longer names a peer keeps waiting', () => {
  expect(callRoll(['pq', 'pq'], { peers: [] })).toBe(false);
});
