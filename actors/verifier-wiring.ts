/** Connects a cabinet's `CommandVerifier` to its node's store, key records and alarms. */
import type { AlarmKind } from '../protocol/alarms.ts';
import { formatLogCommand } from '../protocol/cluster/command-text.ts';
import type { BusEvent, Write } from '../protocol/cluster/event.ts';
import { formatOverride } from '../protocol/cluster/order-text.ts';
import { withTimestamp } from './bus/event-timestamp.ts';
import type { GreenwaveNode } from './node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';
import { type Findings, VERIFIED_MACHINES } from './verification/command-verifier.ts';

/** A node that catches up passes old states, whose commands no revocation lists. */
const ALARM_DELAY_MS = 1_000;

const describeRefusals = ({ refusedOrders, refused }: Findings): string | undefined => {
  const items = [
    ...refused.map((one) => (one === 'description' ? 'another description' : 'its retirement')),
    ...refusedOrders.map((order) => `the order ${formatOverride(order)}`),
  ];
  if (items.length === 0) return undefined;
  return (
    'no valid key has signed this, or it has already ended; give the command that should apply, ' +
    `and revoke the leader's key if nobody gave this one: ${items.join('; ')}`
  );
};

const describeRevoked = ({ revoked }: Findings): string | undefined =>
  revoked.length === 0
    ? undefined
    : 'it is unsigned or its key is revoked, but it stays in force; check it, then give it again, replace it or end it: ' +
      revoked.map(formatLogCommand).join('; ');

export const connectVerifier = (
  wiring: NodeWiring,
  { cabinet, clock }: ResolvedNodeOptions,
  alarms: GreenwaveNode['alarms'],
): void => {
  const verifier = cabinet?.verifier;
  if (!verifier) return;
  const reported = new Map<AlarmKind, string | undefined>();
  let alarmTimer: unknown;
  let recheckTimer: unknown;
  const setAlarm = (alarm: AlarmKind, reason: string | undefined) => {
    if (reason === reported.get(alarm)) return;
    reported.set(alarm, reason);
    alarms.end(alarm, cabinet.file.id);
    if (reason !== undefined) alarms.raise(alarm, reason, cabinet.file.id);
  };
  const updateAlarms = () => {
    alarmTimer = undefined;
    const { findings } = verifier;
    setAlarm('commandRefused', describeRefusals(findings));
    setAlarm('commandRevoked', describeRevoked(findings));
  };
  const publish = () => {
    const puts = verifier.takeWrite();
    const write: Write | undefined = puts && {
      type: 'storage.write',
      owner: 'verifier',
      ticket: 1,
      puts,
      removes: [],
    };
    if (write) wiring.send(write);
    if (verifier.isEnforced) alarmTimer ??= clock.setTimeout(updateAlarms, ALARM_DELAY_MS);
  };
  const recheck = () => {
    recheckTimer = undefined;
    // Only these machines get the events again. To the replica and the others, nothing has happened.
    for (const event of verifier.reconsider()) {
      for (const name of VERIFIED_MACHINES)
        wiring.receiverOf(name)?.send(withTimestamp(event, clock.now()));
    }
    publish();
  };
  verifier.onJudged = publish;
  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const event = emitted as BusEvent;
    verifier.observe(event);
    if (event.type === 'wire.keysChanged' && event.status.root !== undefined)
      recheckTimer ??= clock.setTimeout(recheck, 0);
  });
  wiring.onStop(() => {
    clock.clearTimeout(alarmTimer);
    clock.clearTimeout(recheckTimer);
  });
};
