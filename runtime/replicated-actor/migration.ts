/** Resolves a stored actor against this member's logic, and migrates it if it does not fit. */
import type {
  AnyActorLogic,
  AnyMachineSnapshot,
  AnyStateMachine,
  MachineContext,
  Snapshot,
  SnapshotFrom,
  StateValue,
} from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import { isRecord } from '../../protocol/json.ts';
import { type MigratedActivities, migrateActivities } from './activity-migration.ts';
import {
  type History,
  isMachine,
  kindOf,
  listActiveNodes,
  listNodes,
  type StoredActor,
} from './stored-machine.ts';

/** The stored state of a replicated machine or of a child machine, as `migrate` receives it. */
export interface StoredState {
  /** The `id` in the definition of the machine that is to run the state. */
  readonly machine: string;
  /** The `version` of the machine that has written the state. */
  readonly version?: string | undefined;
  readonly value: StateValue;
  readonly context: MachineContext;
  /** The ids of the states that each history state remembers, such as `{ 'm.on.last': ['m.on.loud'] }`. */
  readonly history: History;
}

/** Returns the new state of a `fromTransition` child, whose logic has the name `src`. */
type MigrateReducer = (child: {
  readonly id: string;
  readonly src: string;
  readonly context: unknown;
}) => unknown;

/** What `migrate` can convert besides the value and the context. What it omits is kept. */
interface FurtherChanges {
  readonly history?: History;
  /** A reducer has no `version`, so it is converted together with its parent. */
  readonly migrateReducer?: MigrateReducer;
}

declare const kept: unique symbol;
/** Marks what `migrate` has received. Its type is unknown, so it may be returned unchecked. */
type Kept<T> = T & { readonly [kept]: true };

/** The states of a machine, and of the machines in its `setup({ actors })` down to the fourth level. */
type MigratedState<State, Depth extends unknown[] = []> = State extends {
  value: infer Value;
  context: infer Context;
  children: infer Children;
}
  ?
      | {
          readonly value: Value | Kept<StateValue>;
          readonly context: Context | Kept<Partial<Context>>;
        }
      | (Depth['length'] extends 4 ? never : MigratedChild<Children[keyof Children], [...Depth, 0]>)
  : never;

/** The children of a machine without `setup` are untyped, and must not turn off the whole check. */
type MigratedChild<Child, Depth extends unknown[]> = Child extends { getSnapshot(): infer State }
  ? unknown extends State
    ? never
    : MigratedState<State, Depth>
  : never;

/** Converts the stored state of `Machine`, or of one of its child machines. */
export type Migrate<Machine extends AnyStateMachine = AnyStateMachine> = (
  state: StoredState & { readonly value: Kept<StateValue>; readonly context: Kept<MachineContext> },
) => MigratedState<SnapshotFrom<Machine>> & FurtherChanges;

export interface RestoredActor extends MigratedActivities {
  /** The argument of `restoreActor` itself, unless it was migrated. */
  readonly stored: StoredActor;
  /** It has no children, and its references are not linked. */
  readonly snapshot: Snapshot<unknown>;
  /** The result of `migrate`, if that was called. */
  readonly migration?: FurtherChanges;
}

const resolveHistory = ({ root }: AnyStateMachine, { history = {} }: StoredActor) =>
  Object.fromEntries(
    Object.entries(history).map(([id, ids]) => {
      const { parent } =
        listNodes(root).find((node) => node.id === id && node.type === 'history') ?? {};
      const nodes = parent ? listNodes(parent).filter((node) => ids.includes(node.id)) : [];
      if (nodes.length === ids.length) return [id, nodes];
      throw new Error(
        `the history state ${id} remembers ${ids.join(' and ')}, but the machine lacks one of these states, so \`migrate\` must return a new \`history\``,
      );
    }),
  );

const resolve = (machine: AnyStateMachine, stored: StoredActor) => {
  const { value = {}, context, status = 'active', output, error } = stored;
  const historyValue = resolveHistory(machine, stored);
  const snapshot: AnyMachineSnapshot = machine.resolveState({
    value,
    context,
    status,
    output,
    error,
    historyValue,
  });
  return { stored, snapshot };
};

/** A migration raises no event, so whatever waits for such a state would wait for ever. */
const assertCompletesNothing = (
  { machine, value }: AnyMachineSnapshot,
  storedValue: StateValue,
) => {
  const remaining = listActiveNodes(machine.root, storedValue);
  const final = listActiveNodes(machine.root, value).find(
    (node) =>
      node.type === 'final' &&
      !remaining.includes(node) &&
      (node.parent === machine.root || node.parent?.config.onDone !== undefined),
  );
  if (final)
    throw new Error(
      `\`migrate\` must not enter the final state ${final.id}; return a state that goes there with \`always\``,
    );
};

const resolveOrMigrate = (machine: AnyStateMachine, stored: StoredActor, migrate?: Migrate) => {
  const { version, value = {}, context = {}, history = {} } = stored;
  try {
    if (version === machine.version) return resolve(machine, stored);
    throw new Error(`its version is ${version}, but that of the machine is ${machine.version}`);
  } catch (error) {
    if (!migrate) throw error;
    // The marks of `Kept` exist only in the types.
    const migrated = migrate({
      machine: machine.id,
      version,
      value,
      context,
      history,
    } as Parameters<Migrate>[0]);
    // Otherwise the old context would be committed under the new version.
    if (migrated?.value === undefined || !isRecord(migrated.context))
      throw new Error('`migrate` must return `{ value, context }`, and cannot be async');
    const result = resolve(machine, {
      ...stored,
      value: migrated.value,
      context: migrated.context,
      history: migrated.history ?? history,
    });
    if (stored.status === undefined) assertCompletesNothing(result.snapshot, value);
    return { ...result, migration: migrated };
  }
};

/** Converts a reducer as the migration of its parent asks. Returns any other actor unchanged. */
export const migrateReducer = (stored: StoredActor, parent?: RestoredActor): StoredActor => {
  const { id = '', src = '', snapshot } = stored;
  const convert = parent?.migration?.migrateReducer;
  if (!convert || !snapshot || !('context' in snapshot)) return stored;
  const context = convert({ id, src, context: snapshot.context });
  if (context === undefined || context instanceof Promise)
    throw new Error(`\`migrateReducer\` must return the state of ${id}, and cannot be async`);
  const converted = { ...snapshot, context };
  return { ...stored, snapshot: converted };
};

/** False if the actor was stored by another kind of logic, such as a promise instead of a machine. */
export const isOfKind = (logic: AnyActorLogic, stored: StoredActor): boolean => {
  if (stored.value !== undefined) return kindOf(logic) === 'machine';
  if (stored.snapshot) return kindOf(logic) === 'reducer';
  return stored.status !== undefined || kindOf(logic) === 'effect';
};

/** @throws An error for the user if neither the logic nor `migrate` can resolve the state. */
export const restoreActor = (
  logic: AnyActorLogic,
  stored: StoredActor,
  migrate?: Migrate,
): RestoredActor => {
  const { status = 'active', output, error, input, value } = stored;
  if (!isMachine(logic) || value === undefined) {
    // `status` decides which of the other properties are set.
    const snapshot = { ...(stored.snapshot ?? { input }), status, output, error };
    return { stored, snapshot: snapshot as Snapshot<unknown> };
  }
  try {
    const resolved = resolveOrMigrate(logic, stored, migrate);
    return { ...resolved, ...migrateActivities(resolved.stored, resolved.snapshot, value) };
  } catch (cause) {
    throw new Error(
      `the machine ${logic.id} cannot resolve the stored state ${JSON.stringify(value)}: ` +
        `${messageOf(cause)}. The state is kept. Start the machine that has written it, or ` +
        `${migrate ? 'correct `migrate`' : 'pass `migrate` to `replicate`'}`,
      { cause },
    );
  }
};
