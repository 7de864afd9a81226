/**
 * Tells the events of a replicated machine's invoked actors from those that anybody else sends to the
 * actor, and passes the fencing token on to their descendants. XState names the sender of an event
 * only to an inspector.
 */
import type { AnyActorRef, AnyActorScope, EventObject, Subscription } from 'xstate';
import { fencingTokens } from './fencing-token.ts';

export class ChildEvents {
  readonly #children = new WeakSet<object>();
  readonly #senders = new WeakMap<EventObject, AnyActorRef[]>();
  readonly #subscription: Subscription;

  constructor({ self, system }: AnyActorScope) {
    this.#subscription = system.inspect((inspected) => {
      if (inspected.type !== '@xstate.event' || !inspected.sourceRef) return;
      const { sourceRef, actorRef, event } = inspected;
      if (event.type === 'xstate.init') {
        const token = fencingTokens.get(sourceRef);
        if (token) fencingTokens.set(actorRef, token);
        if (sourceRef === self) this.#children.add(actorRef);
      } else if (actorRef === self && this.#children.has(sourceRef)) {
        // A constant event can be in the mailbox several times.
        this.#senders.set(event, [...(this.#senders.get(event) ?? []), sourceRef as AnyActorRef]);
      }
    });
  }

  /** Returns the invoked actor that has sent an event, if one has. Call it once for each delivery. */
  takeSender(event: EventObject): AnyActorRef | undefined {
    return this.#senders.get(event)?.shift();
  }

  close(): void {
    this.#subscription.unsubscribe();
  }
}
