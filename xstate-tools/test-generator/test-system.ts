/**
 * The actor system around a machine under test. No actor in it is ever started. XState's system
 * keeps ids and registrations across steps, but the search jumps between snapshots, so this one
 * derives both from the snapshot. XState has no public API for that, so two of the system's
 * internal methods, `_bookId` and `_set`, are replaced.
 */
import { type AnyActorRef, type AnyMachineSnapshot, createActor, fromTransition } from 'xstate';

const INERT_LOGIC = fromTransition((state) => state, undefined);

type Children = Readonly<Record<string, AnyActorRef | undefined>>;

const listDescendants = (children: Children = {}): AnyActorRef[] =>
  Object.values(children).flatMap((child) =>
    child ? [child, ...listDescendants(child.getSnapshot()?.children)] : [],
  );

export class TestSystem {
  /** Stands in for the actor that runs the machine. */
  readonly self: AnyActorRef;
  #snapshot: AnyMachineSnapshot | undefined;
  #registered = new Map<string, AnyActorRef>();
  #lastId = 0;
  #missingId: string | undefined;

  constructor() {
    const parent = createActor(INERT_LOGIC, { id: 'parent' });
    this.self = createActor(INERT_LOGIC, { id: 'self', parent });
    Object.assign(this.self, { sessionId: 'self', getSnapshot: () => this.#snapshot });
    Object.assign(this.self.system, {
      _bookId: () => this.#nextId(),
      _set: (systemId: string, actor: AnyActorRef) => this.#registered.set(systemId, actor),
      get: (systemId: string) => this.#find(systemId),
    });
  }

  /** Prepares a step from `snapshot`, or the start of the machine if it is undefined. */
  reset(snapshot: AnyMachineSnapshot | undefined): void {
    this.#snapshot = snapshot;
    this.#registered.clear();
    this.#lastId = 0;
    this.#missingId = undefined;
  }

  /**
   * Returns and clears the last system id that the machine looked up without success. XState sends
   * an event for such an actor to the sender itself, which would hide the intended receiver.
   */
  takeMissingId(): string | undefined {
    const id = this.#missingId;
    this.#missingId = undefined;
    return id;
  }

  /** Returns the lowest free id for a child that is spawned without one. */
  #nextId(): string {
    const children = this.#snapshot?.children ?? {};
    do this.#lastId += 1;
    while (`child-${this.#lastId}` in children);
    return `child-${this.#lastId}`;
  }

  #find(systemId: string): AnyActorRef | undefined {
    const actor =
      this.#registered.get(systemId) ??
      listDescendants(this.#snapshot?.children).find(
        (child) => 'systemId' in child && child.systemId === systemId,
      );
    this.#missingId = actor ? undefined : systemId;
    return actor;
  }
}
