/** The reasons that a refused command gives. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { realClock } from '../../actors/bus/clock.ts';
import { CommandSubmitter } from '../../actors/district/node/command-submitter.ts';
import { COMMIT_TIMEOUT_MS } from '../../actors/requests/request-client.ts';

test.each([
  [true, /^no leader accepted .* check the network .* repeat it.*: the reason$/],
  [false, /^the reason$/],
])('a refusal gains a remedy if every rejection was transient: %s', (transient, text) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const rejection = { type: 'replica.answered' as const, problems: ['the reason'], transient };
  const submitter: CommandSubmitter = new CommandSubmitter({
    idPrefix: 'p',
    clock: realClock,
    send: ({ owner, ticket }) => submitter.onEvent({ ...rejection, owner, ticket }),
  });
  const done = vi.fn();
  submitter.submit({ kind: 'timetable.set' }, done);
  vi.advanceTimersByTime(COMMIT_TIMEOUT_MS);
  expect(done.mock.calls).toEqual([
    [{ outcome: 'refused', problems: [expect.stringMatching(text)] }],
  ]);
});
