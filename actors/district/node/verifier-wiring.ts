/** Runs a cabinet's verifier (`command-verification/`) on its node's bus, key records and alarms. */

import type { WatchedEvent } from '../../../machines/district/alarms/watcher.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import type { BusEvent, Emitted } from '../../../protocol/district/events/event.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { AlarmRunner } from '../../alarm-list/alarm-runner.ts';
import {
  type Keys,
  listFindings,
  reconsider,
  stepVerifier,
  VERIFIED_MACHINES,
} from '../command-verification/command-verifier.ts';
import { isAuthorised } from '../wire/command-signature.ts';
import type { NodeWiring, ResolvedNodeOptions } from './node-wiring.ts';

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
      return results.getOrInsertComputed(command, () => !!seal && isAuthorised(command, seal));
    },
  };
};

export const connectVerifier = (
  wiring: NodeWiring,
  { cabinet, clock, seal }: ResolvedNodeOptions,
  alarms: AlarmRunner,
): void => {
  if (!cabinet?.verifier) return;
  let { verifier } = cabinet;
  let keys = readKeys(seal);
  let recheckTimer: unknown;
  const publish = (emits: readonly Emitted[]) => {
    for (const event of emits) wiring.send(event, 'verifier');
    if (!keys.isEnforced) return;
    const findings = listFindings(verifier, keys);
    const observation: WatchedEvent = { type: 'verifier.judged', findings, at: clock.now() };
    alarms.onEvent(observation);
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
  wiring.onStop(() => clock.clearTimeout(recheckTimer));
};
