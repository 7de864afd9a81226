/** Runs a cabinet's verifier (`verification/`) on its node's bus, key records and alarms. */
import type { AlarmKind } from '../../protocol/alarms.ts';
import { formatLogCommand } from '../../protocol/cluster/command-text.ts';
import type { BusEvent, Emitted } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import { formatOverride } from '../../protocol/cluster/order-text.ts';
import type { GreenwaveNode } from '../node/node-types.ts';
import type { NodeWiring, ResolvedNodeOptions } from '../node/node-wiring.ts';
import { isAuthorised } from '../wire/command-signature.ts';
import {
  type Findings,
  type Keys,
  listFindings,
  reconsider,
  stepVerifier,
  VERIFIED_MACHINES,
} from './command-verifier.ts';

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

/** Returns the keys as they are now. Each command's signature is checked once. */
export const readKeys = (seal: MessageAuthenticator | undefined): Keys => {
  const results = new WeakMap<Command, boolean>();
  return {
    get isEnforced() {
      return seal?.records?.isSharedKeyDisabled === true;
    },
    get hasRoot() {
      return seal?.records?.status.root !== undefined;
    },
    isAuthorised: (command) => {
      const result = results.get(command) ?? (!!seal && isAuthorised(command, seal));
      results.set(command, result);
      return result;
    },
  };
};

export const connectVerifier = (
  wiring: NodeWiring,
  { cabinet, clock, seal }: ResolvedNodeOptions,
  alarms: GreenwaveNode['alarms'],
): void => {
  if (!cabinet?.verifier) return;
  let { verifier } = cabinet;
  let keys = readKeys(seal);
  let alarmTimer: unknown;
  let recheckTimer: unknown;
  const setAlarm = (alarm: AlarmKind, reason: string | undefined) => {
    if (reason === undefined) alarms.end(alarm, cabinet.file.id);
    else alarms.raise(alarm, reason, cabinet.file.id);
  };
  const updateAlarms = () => {
    alarmTimer = undefined;
    const findings = listFindings(verifier, keys);
    setAlarm('commandRefused', describeRefusals(findings));
    setAlarm('commandRevoked', describeRevoked(findings));
  };
  const publish = (emits: readonly Emitted[]) => {
    for (const event of emits) wiring.send(event, 'verifier');
    if (keys.isEnforced) alarmTimer ??= clock.setTimeout(updateAlarms, ALARM_DELAY_MS);
  };
  const recheck = () => {
    recheckTimer = undefined;
    keys = readKeys(seal);
    const { next, emits, repeats } = reconsider(verifier, keys);
    verifier = next;
    // Only these machines get the events again. To the replica and the others, nothing has happened.
    for (const event of repeats) {
      for (const name of VERIFIED_MACHINES)
        wiring.supervisor.system.get(name)?.send({ ...event, at: clock.now() });
    }
    publish(emits);
  };
  // Listeners see an event before it is queued, so what the verifier emits is delivered first.
  wiring.watch((emitted) => {
    // The bus also carries messages from other nodes.
    const received = emitted as BusEvent;
    if (received.type === 'wire.keysChanged' && received.status.root !== undefined)
      recheckTimer ??= clock.setTimeout(recheck, 0);
    const { next, event, emits } = stepVerifier(verifier, received, keys);
    if (event !== received) wiring.verifiedEvents.set(received, event);
    if (next === verifier) return;
    verifier = next;
    publish(emits);
  });
  wiring.onStop(() => {
    clock.clearTimeout(alarmTimer);
    clock.clearTimeout(recheckTimer);
  });
};
