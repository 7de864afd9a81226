/** Tests that the reasons in old journals get the codes that today's nodes write. */
import { expect, test } from 'vitest';
import { addReasonCode } from '../../protocol/district/journal/reason-texts.ts';

const STEP_DOWN = 'stepped down: lost contact with a majority of voters, or saw a higher term';

test.each([
  ['no heartbeat for 835 ms, expected every 325 ± 40 ms, φ 8.1', 'leaderSuspected'],
  ['connection refused: the host is reachable, but the process is not running', 'leaderSuspected'],
  ['no heartbeat for 1200 ms', 'heartbeatTimeout'],
  [
    'no heartbeat for 2910 ms; no response to direct or indirect probes (reported by n3)',
    'leaderLeft',
  ],
  ['graceful shutdown', 'leaderLeft'],
  ['the leader stepped down', 'leaderSteppedDown'],
  ['the leader lacks committed entries', 'leaderStale'],
  [
    'stepped down: the local clock, which defines cluster time in this term, paused or jumped',
    'clockJumped',
  ],
  [STEP_DOWN, 'noQuorum'],
  [STEP_DOWN, 'higherTerm', 'n2 1.7'],
  ['something new', undefined],
])('“%s” means %s', (reason, code, cause?: string) => {
  const event = { type: 'election.lost', term: 1, reason } as const;
  const line = addReasonCode({ t: 0, node: 'n1', kind: 'fact', event, ...(cause && { cause }) });
  expect(line.event).toEqual({ ...event, code });
});
