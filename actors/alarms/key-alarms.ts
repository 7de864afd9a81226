/**
 * Raises `revokedKey` while a process sends with a revoked key: a lost laptop, or a retired board
 * that has returned.
 */
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';
import { createTransientAlarm } from './transient-alarm.ts';

/** The alarm ends after this long without such a message. */
const QUIET_MS = 60_000;

export const watchRevokedKeys = (
  wiring: Pick<NodeWiring, 'watch' | 'onStop'>,
  { clock }: Pick<ResolvedNodeOptions, 'clock'>,
  alarms: AlarmTracker,
): void => {
  const raise = createTransientAlarm('revokedKey', QUIET_MS, { wiring, clock, alarms });
  wiring.watch((event) => {
    if (event.type !== 'wire.revokedKeyUsed') return;
    const { name, host } = event;
    const reason = `a process at ${host} uses the revoked key of ${name}, and is refused: stop it, or give it a new key`;
    raise(reason, name);
  });
};
