/**
 * Presents each peer that the failure detector monitors as an actor of its own, named `peer:ID`.
 * XState cannot report these, because the detector stores their states in its context.
 */
import type { Context as Detector } from '../../../machines/cluster/membership/detector.ts';
import { peerMachine, stateValueOf } from '../../../machines/cluster/membership/peer.ts';
import type { MonitoredPeer } from '../../../machines/cluster/membership/suspicion.ts';
import { lookUp } from '../../../machines/collections/immutable-map.ts';
import { isSameState, type ObservedActor } from './inspector-feed.ts';
import type { ActorIdentity } from './inspector-format.ts';
import { formatPeerActor } from './principal-machines.ts';

interface PeerActor extends ObservedActor {
  record: MonitoredPeer;
}

const describeMonitored = (record: MonitoredPeer) => ({
  status: 'active',
  value: stateValueOf(record),
  context: record,
});

export class PeerActors {
  readonly #actors = new Map<string, PeerActor>();
  readonly #identify: (name: string) => ActorIdentity;

  constructor(identify: (name: string) => ActorIdentity) {
    this.#identify = identify;
  }

  list(): ObservedActor[] {
    return [...this.#actors.values()];
  }

  /** Returns the actors that have started, and those that have changed their state or stopped. */
  update({ peers }: Detector): { started: ObservedActor[]; changed: ObservedActor[] } {
    const started: ObservedActor[] = [];
    const changed: ObservedActor[] = [];
    for (const [peer, actor] of this.#actors) {
      if (lookUp(peers, peer)) continue;
      this.#actors.delete(peer);
      if (actor.snapshot.status === 'done') continue;
      actor.snapshot = { status: 'stopped', value: stateValueOf(undefined) };
      changed.push(actor);
    }
    for (const [peer, record] of Object.entries(peers)) {
      const known = this.#actors.get(peer);
      if (known?.record === record) continue;
      const snapshot = describeMonitored(record);
      const actor = known ?? {
        ...this.#identify(formatPeerActor(peer)),
        actor: { logic: peerMachine },
        snapshot,
        record,
        isSent: true,
      };
      if (!known) started.push(actor);
      if (!known || !isSameState(known.snapshot, snapshot)) changed.push(actor);
      this.#actors.set(peer, Object.assign(actor, { snapshot, record }));
    }
    return { started, changed };
  }

  /** Call this on `detector.failed`, because no record stores that state. Returns the peer's actor. */
  fail(peer: string): ObservedActor | undefined {
    const actor = this.#actors.get(peer);
    if (actor) actor.snapshot = { status: 'done', value: 'failed' };
    return actor;
  }
}
