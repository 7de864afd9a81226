/**
 * Makes a cabinet verify operator commands itself, so that a board's key speaks only for that board.
 *
 * **Once the shared keys are disabled, a cabinet begins to follow an order, another description or its
 * own retirement only if an authorised command yields exactly that, and it has not seen that command
 * end.** What it already follows stays in force, and a refused order ends nothing.
 *
 * The verifier is a pure function of its state, an event and the keys (`stepVerifier`), which
 * `verifier-wiring.ts` and the model `startup` call.
 *
 * The replica applies whatever its leader commits, or the logs would diverge. The verifier stands
 * between the bus and the two machines that act on it, `orders` and `description`, and removes what
 * it refuses from every state, from peers' answers and from the stored log. It stores what the cabinet
 * follows and what has ended, and keeps that through merges and recoveries.
 *
 * A shared intersection has no verifier, because its leader decides every green anyway.
 * `docs/operate/security.md` lists what a lying voter can still do.
 *
 * Rejected alternative: verifying while applying the log. Nodes learn of a revocation at different
 * times, so their states would differ.
 */

import { isSuperseded } from '../../../machines/cluster/consensus/stored-log.ts';
import type { Findings } from '../../../machines/district/alarms/watcher.ts';
import { isLampOrder, withOrders } from '../../../machines/district/commands/overrides.ts';
import type { AgreedDescription } from '../../../machines/district/description/description-choice.ts';
import type { Stored } from '../../../machines/district/input/stored-state.ts';
import { findOrdersAhead } from '../../../machines/district/merge/carried.ts';
import type { Followed } from '../../../machines/district/orders/followed-commands.ts';
import { type Backlog, isStillInForce } from '../../../machines/district/orders/missed-orders.ts';
import type { StoredOrders } from '../../../machines/district/orders/stored-orders.ts';
import { replayLog } from '../../../machines/district/replicated-state/log-replay.ts';
import type { Write } from '../../../protocol/cluster/requests.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { BusEvent, Emitted, FactOf } from '../../../protocol/district/events/event.ts';
import {
  type Command,
  type CommandRecord,
  commandSchema,
  type State,
} from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { Snapshot } from '../../../protocol/district/log/stored-log.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { isCabinetCommand } from '../wire/command-signature.ts';
import {
  type Cabinet,
  type DescriptionVerdict,
  followDescription,
  verifyDescription,
  verifyStart,
} from './description-verification.ts';
import type { Evidence } from './evidence.ts';
import { followOrders, type OrderVerdict, verifyOrders } from './order-verification.ts';
import { hasUnverifiedOrder, waiveUnverified, withUnverified } from './unverified-orders.ts';

/** Maximum number of commands that are kept from log entries and from peers' answers. */
const RECENT_COMMANDS_MAX = 1_000;
const STORE_KEY = 'followed';
/** The machines that act on orders, descriptions and retirements. */
export const VERIFIED_MACHINES: readonly string[] = ['orders', 'description'];
const NO_ORDERS: OrderVerdict = { orders: [], entries: [], refused: [] };

/** What the verifier needs to know about the district's keys. */
export interface Keys extends Pick<Evidence, 'isAuthorised' | 'isEnforced'> {
  /** True once the district has holders' keys, even if it still accepts the shared ones. */
  readonly hasRoot: boolean;
}

/** What the cabinet does not follow, and what it follows although its key is revoked. */
const commandCheck = schemaCheck(commandSchema);
const validity = new WeakMap<Command, boolean>();

/** The schema of a record does not cover its command. */
const isUsable = (command: Command): boolean => {
  if (!isCabinetCommand(command)) return false;
  return validity.getOrInsertComputed(command, () => commandCheck.isValid(command));
};

const listCommands = ({ registers }: State): Command[] =>
  [...(registers?.records ?? []), ...(registers?.held ?? [])]
    .map(({ command }) => command)
    .filter(isUsable);

/** True if two states have the same orders, descriptions and commands. Most entries change none. */
const isEquivalent = (a: State, b: State): boolean =>
  a.orders === b.orders &&
  a.members === b.members &&
  a.voters === b.voters &&
  a.retired === b.retired &&
  a.merges === b.merges &&
  a.changeovers === b.changeovers &&
  a.registers === b.registers;

/** The state of a verifier. It is plain data. */
export interface Verifier {
  readonly cabinet: Cabinet;
  readonly followed: Followed;
  /** What the store holds, if a verifier has ever written to it. */
  readonly written: Followed | undefined;
  /** The orders in the store that the cabinet follows, and the end of the stored log. */
  readonly storedOrders: StoredOrders;
  readonly recent: readonly Command[];
  /** The records of the last answer from a peer that had any. */
  readonly answered: readonly CommandRecord[];
  /** The last committed state, once it is no older than the stored log. */
  readonly current?: Snapshot;
  readonly backlog?: Backlog;
  readonly supplied?: Pick<FactOf<'startup.supplied'>, 'orders' | 'isContradicted'>;
  readonly committedVerdict: OrderVerdict;
  readonly suppliedVerdict: OrderVerdict;
  readonly descriptionVerdict?: DescriptionVerdict;
}

export interface VerifierStep {
  readonly next: Verifier;
  /** The event as the verified machines, or the storage actor, may receive it. */
  readonly event: BusEvent;
  /** Events for the bus. They must precede `event`, so that greens are blocked in time. */
  readonly emits: readonly Emitted[];
}

interface Start {
  readonly cabinet: Cabinet;
  readonly stored: Stored;
  readonly agreed: AgreedDescription;
  readonly file: Intersection;
}

/** Judges the store, and returns the description with which the incarnation may start. */
export const startVerifier = (
  { cabinet, stored, agreed, file }: Start,
  keys: Keys,
): { readonly verifier: Verifier; readonly agreed: AgreedDescription } => {
  const log = replayLog(stored.log);
  const recent = withCommands([], stored.log.entries);
  // A store that no verifier has written is trusted.
  const isEnforced = keys.isEnforced && stored.followed !== undefined;
  const evidence = collectEvidence(recent, { ...keys, isEnforced }, log.state);
  const { index, term, orders = [] } = findOrdersAhead(stored) ?? { ...log, ...log.state };
  const known = stored.followed ?? { orders: [], ended: [] };
  const verdict = verifyOrders(selectOwn(cabinet, orders), known, evidence);
  const tentative = withTentative(known, verdict);
  // A log that is shorter than the one that the cabinet had applied ends no wait.
  const judged = verdict.refused.some(isLampOrder)
    ? withUnverified(tentative, verdict.refused)
    : tentative;
  const started = verifyStart({ cabinet, agreed, file }, judged, evidence);
  const verifier = {
    cabinet,
    followed: started.followed,
    written: stored.followed,
    storedOrders: { index, term, orders: verdict.orders },
    recent,
    answered: [],
    committedVerdict: verdict,
    suppliedVerdict: NO_ORDERS,
  };
  return { verifier, agreed: started.agreed };
};

/** The verifier's transition function. It must see every event of the bus, in order. */
export const stepVerifier = (before: Verifier, event: BusEvent, keys: Keys): VerifierStep => {
  const judged = judge(before, event, keys);
  if (judged.next.followed === before.followed) return { ...judged, emits: [] };
  return { ...publish(before, judged.next, keys), event: judged.event };
};

/**
 * Judges everything again after the key records have changed. `repeats` are the events that the
 * verified machines must receive again, before `emits`, because what was refused may now be valid.
 */
export const reconsider = (before: Verifier, keys: Keys) => {
  const { refused, refusedOrders } = listFindings(before, keys);
  const { current, supplied } = before;
  const events: Emitted[] = [
    ...(current ? [{ type: 'replica.restored' as const, ...current }] : []),
    ...(supplied ? [{ type: 'startup.supplied' as const, ...supplied }] : []),
  ];
  const repeats: BusEvent[] = [];
  let next = before;
  if (refused.length + refusedOrders.length > 0) {
    if (current) next = judgeCommitted(next, current, keys);
    for (const event of events) {
      const judged = judge(next, { ...event, at: 0 }, keys);
      repeats.push(judged.event);
      next = judged.next;
    }
  }
  return { ...publish(before, next, keys), repeats };
};

export const listFindings = (verifier: Verifier, keys: Keys): Findings => {
  const { followed, committedVerdict, suppliedVerdict, descriptionVerdict } = verifier;
  const commands = [...followed.orders, followed.description].flatMap((one) => one?.command ?? []);
  return {
    refusedOrders: [...committedVerdict.refused, ...suppliedVerdict.refused],
    refused: descriptionVerdict?.refused ?? [],
    revoked: keys.isEnforced ? commands.filter((one) => !keys.isAuthorised(one)) : [],
  };
};

const judge = (verifier: Verifier, event: BusEvent, keys: Keys): Omit<VerifierStep, 'emits'> => {
  switch (event.type) {
    case 'replica.committed':
      return judgeState(
        { ...verifier, recent: withCommands(verifier.recent, [event]) },
        event,
        keys,
      );
    case 'replica.restored':
      return judgeState(verifier, event, keys);
    case 'replica.behind': {
      const { index, term, orders } = event;
      return { next: { ...verifier, backlog: { index, term, orders } }, event };
    }
    case 'startup.answer': {
      const { node, records = [] } = event;
      if (node !== verifier.cabinet.node || records.length === 0) return { next: verifier, event };
      const recent = withCommands(verifier.recent, records);
      return { next: { ...verifier, recent, answered: records }, event };
    }
    case 'startup.supplied': {
      const next = judgeSupplied(verifier, event, keys);
      const orders = [...next.suppliedVerdict.orders];
      return { next, event: keys.isEnforced ? { ...event, orders } : event };
    }
    case 'node.lossAccepted':
      return { next: { ...verifier, followed: waiveUnverified(verifier.followed) }, event };
    case 'storage.reset':
      return { next: verifier, event: { ...event, puts: carryOver(verifier, event.puts) } };
    default:
      return { next: verifier, event };
  }
};

const judgeState = (
  verifier: Verifier,
  event: FactOf<'replica.committed' | 'replica.restored'>,
  keys: Keys,
): Omit<VerifierStep, 'emits'> => {
  const { index, term, state } = event;
  const { cabinet, followed, current, recent } = verifier;
  if (!state) return { next: verifier, event };
  // A state from the replay of the stored log ends nothing, and `orders` ignores it.
  if (!current && isSuperseded(event, verifier.storedOrders)) {
    if (!keys.isEnforced) return { next: verifier, event };
    const evidence = collectEvidence(recent, keys, state);
    const verified = verifyDescription(state, cabinet, followed, evidence).state;
    return { next: verifier, event: { ...event, state: verified } };
  }
  const snapshot = { index, term, state };
  const isUnchanged = current && !verifier.backlog && isEquivalent(current.state, state);
  const next = isUnchanged
    ? { ...verifier, current: snapshot }
    : judgeCommitted(verifier, snapshot, keys);
  return {
    next,
    event: keys.isEnforced ? { ...event, state: withoutRefused(next, state) } : event,
  };
};

const judgeCommitted = (before: Verifier, current: Snapshot, keys: Keys): Verifier => {
  const { backlog: announced, ...verifier } = before;
  const { cabinet, followed: known, suppliedVerdict: supplied } = verifier;
  const { state, index } = current;
  const backlog = announced && isSuperseded(current, announced) ? announced : undefined;
  const evidence = collectEvidence(verifier.recent, keys, state);
  const committed = verifyOrders(selectOwn(cabinet, state.orders), known, evidence);
  const described = verifyDescription(state, cabinet, known, evidence);
  const refused = committed.refused.filter((order) => !backlog || isStillInForce(order, backlog));
  // Within a backlog, as in `orders`, a state ends nothing.
  const judged =
    backlog && !refused.some(isLampOrder)
      ? known
      : withUnverified(known, [...refused, ...supplied.refused]);
  const followed = followOrders(judged, { state, index, committed, supplied });
  return {
    ...verifier,
    ...(backlog && { backlog }),
    current,
    followed: followDescription(followed, cabinet, described),
    committedVerdict: committed,
    descriptionVerdict: described,
  };
};

const judgeSupplied = (
  verifier: Verifier,
  { orders, isContradicted }: FactOf<'startup.supplied'>,
  keys: Keys,
): Verifier => {
  const { cabinet, followed, recent, current, answered, committedVerdict } = verifier;
  const evidence = collectEvidence(recent, keys, current?.state, answered);
  const verdict = verifyOrders(selectOwn(cabinet, orders), followed, evidence);
  const refused = [...committedVerdict.refused, ...verdict.refused];
  return {
    ...verifier,
    supplied: { orders, isContradicted },
    suppliedVerdict: verdict,
    followed: withUnverified(withTentative(followed, verdict), refused),
  };
};

/** Returns what follows from a change. A district with only shared keys stores nothing. */
const publish = (before: Verifier, next: Verifier, keys: Keys): Omit<VerifierStep, 'event'> => {
  const { followed: value, written } = next;
  if (value === written || !(written ?? keys.hasRoot)) return { next, emits: [] };
  const emits: Emitted[] = [];
  if (!written || canonicalJson(written) !== canonicalJson(value)) {
    const puts = [{ key: STORE_KEY, value }];
    emits.push({ type: 'storage.write', owner: 'verifier', ticket: 1, puts, removes: [] });
  }
  if (hasUnverifiedOrder(value) !== hasUnverifiedOrder(before.followed))
    emits.push({ type: 'verifier.changed', hasUnverifiedOrder: hasUnverifiedOrder(value) });
  return { next: { ...next, written: value }, emits };
};

const carryOver = ({ written, followed }: Verifier, puts: Write['puts']): Write['puts'] => {
  if (!written) return puts;
  // Without a state transfer, the new cluster's log is replayed from its start, and ends no order.
  const isHandedOver = puts.some(({ key }) => key === 'carried');
  const orders = followed.orders.map(({ index, ...order }) =>
    isHandedOver && index !== undefined ? { ...order, index: 0 } : order,
  );
  return [...puts, { key: STORE_KEY, value: { ...followed, orders } }];
};

const withCommands = (
  recent: readonly Command[],
  records: readonly { readonly command: Command }[],
): readonly Command[] => {
  const commands = records.map(({ command }) => command).filter(isUsable);
  return commands.length > 0 ? [...recent, ...commands].slice(-RECENT_COMMANDS_MAX) : recent;
};

const withTentative = (followed: Followed, { entries }: OrderVerdict): Followed => {
  const added = entries.filter(({ id }) => !followed.orders.some((one) => one.id === id));
  return added.length > 0 ? { ...followed, orders: [...followed.orders, ...added] } : followed;
};

const withoutRefused = (verifier: Verifier, state: State): State => {
  const { cabinet, descriptionVerdict, committedVerdict } = verifier;
  const others = (state.orders ?? []).filter((one) => one.intersection !== cabinet.intersection);
  return withOrders(descriptionVerdict?.state ?? state, [...others, ...committedVerdict.orders]);
};

const selectOwn = (cabinet: Cabinet, orders: readonly Order[] = []): Order[] =>
  orders.filter(({ intersection }) => intersection === cabinet.intersection);

const collectEvidence = (
  recent: readonly Command[],
  { isAuthorised, isEnforced }: Keys,
  state: State | undefined,
  source: readonly CommandRecord[] = state?.registers?.records ?? [],
): Evidence => {
  // The state of an old store has no registers until its outdated members have registered again.
  const commands = [...(state ? listCommands(state) : []), ...recent.toReversed()];
  const records = source.filter(({ command }) => isUsable(command));
  return { commands, records, isAuthorised, isEnforced };
};
