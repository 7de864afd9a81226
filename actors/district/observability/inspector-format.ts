/**
 * Serialises inspection messages in the format of `@statelyai/inspect`, so that the Stately
 * inspector and any other consumer of that format can observe a node.
 *
 * The package's own `createInspector` is not used. It serialises an event once for each of a dozen
 * receivers, sends every snapshot in full, runs its own timers, uses ids such as `x:0` that collide
 * across processes, and truncates definitions at a fixed depth. Tests compare each message with the
 * package's output.
 */
import { withoutState } from '../../../protocol/cluster/event.ts';

/** The version of the inspection format. Receivers only check that the field is present. */
const VERSION = '0.7.3';
/**
 * Maximum length of a serialised event or snapshot, in characters. A longer one is sent without its
 * content, because it would delay all other messages.
 */
const PART_LENGTH_MAX = 256 * 1024;

/** The identity of an actor in inspection messages. */
export interface ActorIdentity {
  /**
   * The actor's id, built from the district, node and actor names so that it is unique across
   * processes.
   */
  readonly id: string;
  readonly name: string;
  readonly root: string;
  /** The id of the parent actor. Undefined for a node's supervisor. */
  readonly parent: string | undefined;
}

/** The snapshot fields that this module reads. Other fields are sent unchanged. */
export interface SnapshotLike {
  readonly status: string;
  readonly value?: unknown;
}

/** A JSON replacer that substitutes each function with its name, as `@statelyai/inspect` does. */
const replaceFunctions = (_key: string, value: unknown): unknown =>
  typeof value === 'function' ? { type: value.name } : value;

const HISTORY_ENTRIES_MAX = 10;

/** A dozen machines hold the replicated state, whose history can have megabytes. */
const replaceLargeValues = (key: string, value: unknown): unknown => {
  if (typeof value !== 'object' || value === null || !('historyCount' in value))
    return replaceFunctions(key, value);
  const history = 'history' in value && Array.isArray(value.history) ? value.history : [];
  return { ...value, history: history.slice(-HISTORY_ENTRIES_MAX), earlierHistory: undefined };
};

const definitions = new WeakMap<object, string>();

/**
 * Serialises the config of an actor's machine. An I/O actor has no machine config, so only its name
 * is serialised.
 */
export const serialiseDefinition = (actor: object, name: string): string => {
  const { config } = ((actor as { logic?: unknown }).logic ?? {}) as { config?: object };
  // XState callback actors also have a `config` property, but its value is a function instead of a
  // machine definition.
  if (typeof config !== 'object') return JSON.stringify({ id: name });
  return definitions.getOrInsertComputed(config, () => JSON.stringify(config, replaceFunctions));
};

/**
 * Serialises an event or snapshot, or a placeholder if the value is too long or cannot be
 * serialised. The value may contain an error from third-party code, and inspection must never crash
 * the node.
 */
const serialisePart = (part: object, createPlaceholder: (omitted: string) => object): string => {
  let omitted: string;
  try {
    const text = JSON.stringify(part, replaceLargeValues);
    if (text.length <= PART_LENGTH_MAX) return text;
    omitted = `${text.length} characters`;
  } catch (error) {
    omitted = String(error);
  }
  return JSON.stringify(createPlaceholder(omitted));
};

export const serialiseEvent = (event: { readonly type: string }): string =>
  serialisePart(withoutState(event), (omitted) => ({ type: event.type, omitted }));

export const serialiseSnapshot = (snapshot: SnapshotLike): string => {
  const { status, value } = snapshot;
  return serialisePart(snapshot, (omitted) => ({ status, value, context: { omitted } }));
};

const formatCommonFields = ({ id, root }: ActorIdentity, t: number): string =>
  `"sessionId":${JSON.stringify(id)},"rootId":${JSON.stringify(root)},` +
  `"createdAt":"${t}","id":null,"_version":"${VERSION}"}`;

/** Serialises an optional JSON property. Returns an empty string if the value is undefined. */
const formatOptionalField = (key: string, value: string | undefined): string =>
  value === undefined ? '' : `"${key}":${JSON.stringify(value)},`;

/**
 * Serialises the `@xstate.actor` message, which announces an actor with its definition and current
 * snapshot.
 */
export const formatActorMessage = (
  identity: ActorIdentity,
  { definition, snapshot, t }: { definition: string; snapshot: string; t: number },
): string =>
  `{"type":"@xstate.actor","name":${JSON.stringify(identity.name)},` +
  `"definition":${JSON.stringify(definition)},"snapshot":${snapshot},` +
  formatOptionalField('parentId', identity.parent) +
  formatCommonFields(identity, t);

/**
 * Serialises the `@xstate.event` message for an event that an actor received, including the sender.
 */
export const formatEventMessage = (
  identity: ActorIdentity,
  { event, source, t }: { event: string; source: string | undefined; t: number },
): string =>
  `{"type":"@xstate.event","event":${event},${formatOptionalField('sourceId', source)}${formatCommonFields(identity, t)}`;

/** Serialises the `@xstate.snapshot` message for a new snapshot, including the triggering event. */
export const formatSnapshotMessage = (
  identity: ActorIdentity,
  { event, snapshot, t }: { event: string; snapshot: string; t: number },
): string =>
  `{"type":"@xstate.snapshot","event":${event},"snapshot":${snapshot},${formatCommonFields(identity, t)}`;
