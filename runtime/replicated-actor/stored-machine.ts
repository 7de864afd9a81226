/**
 * Converts between the snapshot of an application's machine and what the log stores of it. XState's
 * persisted snapshot does not suit: it has the states of the children, but neither their inputs nor
 * any deadline, and in XState 5.19 its history is not JSON.
 */
import type {
  AnyEventObject,
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  MachineContext,
  StateValue,
} from 'xstate';
import { messageOf } from '../../protocol/error-message.ts';
import { isRecord } from '../../protocol/json.ts';

/** A delayed event. A timer of `after` remains without `dueMs` from when it fires until its exit. */
export interface Timer {
  readonly id?: string | undefined;
  readonly event: AnyEventObject;
  readonly delayMs: number;
  /** Unix time. */
  readonly dueMs?: number | undefined;
}

export interface Invocation {
  readonly input?: unknown;
  readonly hasEnded?: boolean;
}

/** What a machine waits for, besides its snapshot. */
export interface Activities {
  readonly timers: readonly Timer[];
  readonly invoke: Readonly<Record<string, Invocation>>;
}

/** The stored state of a replicated machine, as `migrate` receives it. */
export interface StoredState {
  /** The `version` of the machine that has written the state. */
  readonly version?: string | undefined;
  readonly value: StateValue;
  readonly context: MachineContext;
}

export type Migrate = (stored: StoredState) => Pick<StoredState, 'value' | 'context'>;

interface StoredMachine extends StoredState, Activities {
  readonly output?: unknown;
  /** The ids of the states that each history state remembers. */
  readonly history: Readonly<Record<string, readonly string[]>>;
}

export interface MachineState extends Activities {
  readonly snapshot: AnyMachineSnapshot;
}

export const listNodes = (node: AnyStateNode): AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(listNodes),
];

export const listActiveNodes = (node: AnyStateNode, value: StateValue = {}): AnyStateNode[] => [
  node,
  ...Object.entries(typeof value === 'string' ? { [value]: {} } : value).flatMap(([key, inner]) => {
    const child = node.states[key];
    return child ? listActiveNodes(child, inner) : [];
  }),
];

export const toStored = ({ snapshot, timers, invoke }: MachineState): StoredMachine => {
  const { machine, value, context, output, historyValue } = snapshot;
  const history = Object.fromEntries(
    Object.entries<AnyStateNode[]>(historyValue).map(([id, nodes]) => [
      id,
      nodes.map((node) => node.id),
    ]),
  );
  return { version: machine.version, value, context, output, history, timers, invoke };
};

export const serialise = (state: MachineState): string => {
  const { machine, value } = state.snapshot;
  const invoke = listActiveNodes(machine.root, value)
    .flatMap((node) => node.invoke)
    .map(({ id }) => [id, state.invoke[id]]);
  return JSON.stringify(toStored({ ...state, invoke: Object.fromEntries(invoke) }));
};

/** A history state that remembers a state which no longer exists takes its default again. */
const resolveHistory = ({ root }: AnyStateMachine, { history }: StoredMachine) =>
  Object.fromEntries(
    Object.entries(history).flatMap(([id, ids]) => {
      const nodes = listNodes(root).filter((node) => ids.includes(node.id));
      return nodes.length === ids.length ? [[id, nodes]] : [];
    }),
  );

const resolve = (machine: AnyStateMachine, stored: StoredMachine): AnyMachineSnapshot => {
  const { value, context, output } = stored;
  return machine.resolveState({
    value,
    context,
    output,
    historyValue: resolveHistory(machine, stored),
  });
};

const resolveOrMigrate = (machine: AnyStateMachine, stored: StoredMachine, migrate?: Migrate) => {
  const { version, value, context } = stored;
  try {
    if (version === machine.version) return resolve(machine, stored);
    throw new Error(`its version is ${version}, but that of the machine is ${machine.version}`);
  } catch (error) {
    if (!migrate) throw error;
    const migrated = migrate({ version, value, context });
    // Otherwise the old context would be committed under the new version.
    if (migrated?.value === undefined || !isRecord(migrated.context))
      throw new Error('`migrate` must return `{ value, context }`, and cannot be async');
    return resolve(machine, { ...stored, value: migrated.value, context: migrated.context });
  }
};

/** @throws An error for the user if neither the machine nor `migrate` can resolve the state. */
export const restore = (
  machine: AnyStateMachine,
  text: string,
  migrate?: Migrate,
): MachineState => {
  const stored: StoredMachine = JSON.parse(text);
  try {
    const snapshot = resolveOrMigrate(machine, stored, migrate);
    return { snapshot, timers: stored.timers, invoke: stored.invoke };
  } catch (cause) {
    throw new Error(
      `the machine ${machine.id} cannot resolve the stored state ${JSON.stringify(stored.value)}: ` +
        `${messageOf(cause)}. The state is kept. Start the machine that has written it, or ` +
        `${migrate ? 'correct `migrate`' : 'pass `migrate` to `replicate`'}`,
      { cause },
    );
  }
};
