/**
 * Shows the committed state of an actor system on a member. Each descendant of the replicated actor
 * is an XState actor in the application's own system, which holds the committed snapshot and passes
 * its events to the cluster. An update takes time in proportion to the actors that have changed.
 */

import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyActorScope,
  type AnyEventObject,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
} from 'xstate';
import { diffTables, EMPTY_TABLE, findText } from '../../machines/cluster/member/actor-table.ts';
import type { ActorChange, ActorState, Cause } from '../../protocol/cluster/replicated-actor.ts';
import type { DescribedLogic, ReplicationDetails } from '../../protocol/replication-details.ts';
import { migrateOrigin } from './activity-migration.ts';
import type { ActorKeys } from './actor-keys.ts';
import { type ActorSnapshot, isMachineState, linkSnapshot } from './actor-node.ts';
import { type ChildList, changeChildren, type ListChange } from './child-list.ts';
import {
  isOfKind,
  type Migrate,
  migrateReducer,
  type RestoredActor,
  restoreActor,
} from './migration.ts';
import { findLogic, ROOT_KEY, type StoredActor } from './stored-machine.ts';
import { parseStored, type StoredRef } from './stored-value.ts';
import type { Steps } from './task-queue.ts';
import { createUpdate, isUpdate } from './update-events.ts';

/** True for the event with which XState tells a parent of a child's end. The leader has sent its own. */
export const isEcho = (event: AnyEventObject): boolean =>
  /^xstate\.(done|error)\.actor\./.test(event?.type) && 'actorId' in event;

const STOPPED = { status: 'stopped', output: undefined, error: undefined } as const;

export interface CommittedActor extends RestoredActor {
  readonly key: number;
  readonly logic: AnyActorLogic;
  readonly bytes: number;
  /** True if the log does not have the actor in this form. */
  readonly isMigrated: boolean;
}

interface View {
  committed: CommittedActor;
  readonly parent: View | undefined;
  scope: AnyActorScope;
  snapshot: ActorSnapshot;
  children: ChildList;
  /** The event that brings the snapshot to the subscribers, until it is sent. */
  event?: AnyEventObject | undefined;
  isStarted?: boolean;
  hasEnded?: boolean;
}

interface Options {
  readonly machine: AnyStateMachine;
  readonly migrate: Migrate | undefined;
  /** The scope of the replicated actor. */
  readonly scope: AnyActorScope;
  readonly keys: ActorKeys;
  readonly submit: (key: number, event: AnyEventObject) => void;
}

export class CommittedActors {
  readonly #options: Options;
  readonly #views = new Map<number, View>();
  #state: Pick<ActorState, 'text' | 'actors'> = { text: null };
  /** The last states of removed actors, which only their entries carry. */
  readonly #lastTexts = new Map<number, string>();
  /** The events that have led to the next update, by actor. */
  readonly #causes = new Map<number, AnyEventObject>();
  /** The change that this member could not restore last. */
  #obstacle: (ActorChange & { readonly error: unknown }) | undefined;
  /** The actors whose subscribers wait for the commit's effects, as they do for an `emit` in XState. */
  readonly #unpublished: View[] = [];
  /** The actors that have ended, whose listeners are kept until the commit's effects have run. */
  readonly #ending = new Map<number, View>();

  constructor(options: Options) {
    this.#options = options;
    options.keys.set(options.scope.self, ROOT_KEY);
  }

  find(key: number): AnyActorRef | undefined {
    return this.#findView(key)?.scope.self;
  }

  /** A parent precedes its children. */
  list(): CommittedActor[] {
    return [...this.#views.values()]
      .map(({ committed }) => committed)
      .sort((a, b) => a.key - b.key);
  }

  emit(key: number, event: AnyEventObject): void {
    this.#findView(key)?.scope.emit(event);
  }

  describe(key: number): ReplicationDetails {
    const view = this.#views.get(key);
    const timers = (view?.committed.stored.timers ?? [])
      .flatMap(({ event, dueMs }) => (dueMs === undefined ? [] : { event: event.type, dueMs }))
      .sort((a, b) => a.dueMs - b.dueMs);
    return { timers, childCount: Object.keys(view?.children ?? {}).length };
  }

  /** Returns the event that brings an actor's next snapshot. */
  takeUpdate(key: number): AnyEventObject {
    const cause = this.#causes.get(key);
    this.#causes.delete(key);
    return createUpdate(cause);
  }

  recordEntry(changes: readonly ActorChange[], causes: readonly Cause[]): void {
    // They would accumulate for as long as this member cannot run the state.
    if (this.#obstacle) return;
    for (const { key, event } of causes) this.#causes.set(key, JSON.parse(event));
    for (const { key, text, isRemoved } of changes)
      if (isRemoved && text !== undefined) this.#lastTexts.set(key, text);
  }

  /**
   * Shows a later state. The subscribers of the descendants get it from `finish`.
   *
   * @param causes The leader's own events, which replace those of the entry.
   * @returns The root's snapshot, if it has changed.
   * @throws An error for the user if this member cannot run the state. Nothing has changed then.
   */
  *update(
    state: ActorState,
    causes: Iterable<[number, AnyEventObject]> = [],
  ): Steps<AnyMachineSnapshot | undefined> {
    this.finish();
    const { restored, removed } = yield* this.#restoreChanges(state);
    this.#state = state;
    for (const [key, event] of causes) this.#causes.set(key, event);
    const changed = new Set<View>();
    const listChanges = new Map<View, ListChange[]>();
    const relist = ({ parent, scope: { self } }: View, isListed: boolean) => {
      if (parent && isListed !== (parent.children[self.id] === self))
        listChanges.getOrInsert(parent, []).push(isListed ? [self.id, self] : [self.id]);
    };
    for (const key of removed) {
      const view = this.#views.get(key);
      if (!view) continue;
      this.#views.delete(key);
      this.#ending.set(key, view);
      relist(view, false);
      const last = this.#restoreLast(view, this.#lastTexts.get(key));
      if (last) view.committed = last;
      if (last) changed.add(view);
    }
    const created = new Set<View>();
    for (const committed of restored.values()) {
      const known = this.#views.get(committed.key);
      const view = known ?? this.#createView(committed);
      if (!known) created.add(view);
      view.committed = committed;
      changed.add(view);
      relist(view, !committed.stored.isUnlisted);
    }
    for (const [view, changes] of listChanges)
      view.children = changeChildren(view.children, changes);
    const relisted = new Set(listChanges.keys());
    for (const key of this.#lastTexts.keys())
      if (!this.#views.has(key)) this.#lastTexts.delete(key);
    for (const view of changed) {
      const { committed, children, snapshot } = view;
      const linked = linkSnapshot(committed.snapshot, this.#resolve, children, snapshot);
      // A new actor needed its snapshot before the actors that this refers to existed.
      view.snapshot = created.has(view) ? Object.assign(snapshot, linked) : linked;
    }
    for (const view of relisted.difference(changed))
      if (isMachineState(view.snapshot))
        view.snapshot = { ...view.snapshot, children: view.children };
    const updated = changed.union(relisted);
    for (const view of updated) {
      const { parent, committed, snapshot } = view;
      if (!parent) continue;
      const event = this.takeUpdate(committed.key);
      if (!created.has(view)) view.event = event;
      if (snapshot.status !== 'active') this.#ending.set(committed.key, view);
      else if (view.event) this.#unpublished.push(view);
    }
    // Children are published before their parent.
    this.#unpublished.sort((a, b) => a.committed.key - b.committed.key);
    for (const key of this.#causes.keys()) if (key !== ROOT_KEY) this.#causes.delete(key);
    for (const view of created)
      if (view.parent && view.snapshot.status === 'active') this.#publish(view);
    const root = this.#views.get(ROOT_KEY);
    return root && updated.has(root) && isMachineState(root.snapshot) ? root.snapshot : undefined;
  }

  /** Notifies the subscribers of the last update, and completes the actors that have ended in it. */
  finish(): void {
    for (let view = this.#unpublished.pop(); view; view = this.#unpublished.pop())
      this.#publish(view);
    for (const view of [...this.#ending.values()].reverse()) this.#end(view);
  }

  /** Stops all references, because the member stops. */
  close(): void {
    this.finish();
    for (const { parent, scope } of [...this.#views.values()].reverse())
      parent?.scope.stopChild(scope.self);
  }

  #findView(key: number): View | undefined {
    return this.#views.get(key) ?? this.#ending.get(key);
  }

  #publish(view: View): void {
    const { scope, event, isStarted } = view;
    view.event = undefined;
    view.isStarted = true;
    if (!isStarted) scope.self.start();
    else if (event) scope.self.send(event);
  }

  #end(view: View): void {
    const { parent, scope, snapshot, committed } = view;
    this.#ending.delete(committed.key);
    if (view.hasEnded) return;
    view.hasEnded = true;
    this.#publish(view);
    if (snapshot.status === 'active') parent?.scope.stopChild(scope.self);
  }

  #listChanges({ text, actors = EMPTY_TABLE }: ActorState): ActorChange[] {
    if (text === null) return diffTables(this.#state.actors ?? EMPTY_TABLE, actors);
    return text === this.#state.text ? [] : [{ key: ROOT_KEY, text }];
  }

  /** It changes no view, so a pause shows no part of a commit. */
  *#restoreChanges(
    state: ActorState,
  ): Steps<{ restored: Map<number, CommittedActor>; removed: number[] }> {
    const obstacle = this.#obstacle;
    // Otherwise each commit would restore all actors up to that one again.
    if (obstacle && (state.text ?? findText(state.actors, obstacle.key)) === obstacle.text)
      throw obstacle.error;
    const restored = new Map<number, CommittedActor>();
    const removed: number[] = [];
    for (const { key, text } of this.#listChanges(state)) {
      if (text === undefined) {
        removed.push(key);
        continue;
      }
      try {
        const actor = this.#restore({ key, text, isLegacy: state.text !== null }, restored);
        if (actor) restored.set(key, actor);
      } catch (error) {
        this.#obstacle = { key, text, error };
        throw error;
      }
      yield;
    }
    this.#obstacle = undefined;
    if (!restored.has(ROOT_KEY) && !this.#views.has(ROOT_KEY))
      throw new Error(
        'an earlier release has dropped the actors from this store; start this member with an empty directory',
      );
    return { restored, removed };
  }

  /** Returns undefined for an actor whose `invoke` is gone, and for its descendants. */
  #restore(
    { key, text, isLegacy }: { key: number; text: string; isLegacy: boolean },
    restored: ReadonlyMap<number, CommittedActor>,
  ): CommittedActor | undefined {
    const { machine, migrate } = this.#options;
    const written: StoredActor = isLegacy ? JSON.parse(text) : parseStored(text);
    const parent =
      written.parent === undefined
        ? undefined
        : (restored.get(written.parent) ?? this.#views.get(written.parent)?.committed);
    const stored = migrateOrigin(written, parent);
    const logic = key === ROOT_KEY ? machine : parent && findLogic(parent.logic, stored?.src);
    if (stored && logic && isOfKind(logic, stored)) {
      const actor = restoreActor(logic, migrateReducer(stored, parent), migrate);
      const isMigrated = isLegacy || actor.stored !== written;
      return { ...actor, key, logic, bytes: Buffer.byteLength(text), isMigrated };
    }
    if (!parent || written.isInvoked) return undefined;
    throw new Error(
      `the machine has no logic ${written.src} for the stored actor ${written.id}. The state is kept. Add that logic to \`setup({ actors })\` again`,
    );
  }

  #restoreLast({ committed, parent }: View, text: string | undefined): CommittedActor | undefined {
    try {
      if (!text) return undefined;
      const stored = migrateReducer(parseStored(text), parent?.committed);
      return { ...committed, ...restoreActor(committed.logic, stored, this.#options.migrate) };
    } catch {
      // The actor is gone, so a state that this member cannot show does not keep it from running.
      return undefined;
    }
  }

  readonly #resolve = ({ key, id }: StoredRef): AnyActorRef => {
    const known = this.find(key);
    if (known) return known;
    const ref = createActor(
      this.#createLogic(
        key,
        undefined,
        () => STOPPED,
        () => {},
      ),
      { id },
    );
    this.#options.keys.set(ref, key);
    return ref;
  };

  #createView(committed: CommittedActor): View {
    const { key, logic, stored } = committed;
    const { scope, keys } = this.#options;
    const parent = stored.parent === undefined ? undefined : this.#views.get(stored.parent);
    const view: View = {
      committed,
      parent,
      scope,
      snapshot: { ...committed.snapshot },
      children: {},
    };
    this.#views.set(key, view);
    if (!parent) return view;
    const { id = '', src = '', systemId } = stored;
    const holder = systemId === undefined ? undefined : scope.system.get(systemId);
    const predecessor = holder && this.#ending.get(keys.get(holder) ?? ROOT_KEY);
    if (predecessor) this.#end(predecessor);
    const onCreated = (own: AnyActorScope) => {
      view.scope = own;
    };
    const ref = createActor(
      this.#createLogic(key, logic, () => view.snapshot, onCreated),
      {
        parent: parent.scope.self,
        id,
        src,
        ...(systemId !== undefined && !scope.system.get(systemId) && { systemId }),
      },
    );
    const readPublished = ref.getSnapshot.bind(ref);
    ref.getSnapshot = () => (view.event ? view.snapshot : readPublished());
    keys.set(ref, key);
    return view;
  }

  #createLogic(
    key: number,
    logic: AnyActorLogic | undefined,
    read: () => ActorSnapshot,
    onCreated: (scope: AnyActorScope) => void,
  ): AnyActorLogic & DescribedLogic {
    return {
      describeReplication: () => this.describe(key),
      isCommitted: isUpdate,
      // Inspectors draw the statechart from these two.
      ...(logic && 'root' in logic && { config: logic.config, root: logic.root }),
      getInitialSnapshot: (scope) => {
        onCreated(scope);
        return read();
      },
      transition: (snapshot, event) => {
        if (isUpdate(event)) return read();
        if (event.type === 'xstate.stop') return { ...snapshot, ...STOPPED };
        this.#options.submit(key, event);
        return snapshot;
      },
      getPersistedSnapshot: ({ status }) => ({ ...STOPPED, status }),
    };
  }
}
