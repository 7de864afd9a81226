/**
 * Makes a cabinet verify operator commands itself, so that a board's key speaks only for that board.
 *
 * **Once the shared keys are disabled, a cabinet begins to follow an order, another description or its
 * own retirement only if an authorised command yields exactly that, and it has not seen that command
 * end.** What it already follows stays in force, and a refused order ends nothing.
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

import { replayLog } from '../../machines/consensus/stored-log.ts';
import {
  type AgreedDescription,
  bindingOf,
} from '../../machines/description/description-choice.ts';
import type { Followed } from '../../machines/followed-commands.ts';
import { pendingCarried } from '../../machines/merge/carried.ts';
import type { StoredOrders } from '../../machines/orders/stored-orders.ts';
import { isSuperseded } from '../../machines/replicated-state/log-replay.ts';
import { withOrders } from '../../machines/replicated-state/orders.ts';
import type { Snapshot } from '../../machines/replicated-state/snapshot.ts';
import type { Stored } from '../../machines/stored-state.ts';
import { hasSameNodes } from '../../protocol/change/wiring.ts';
import type { BusEvent, Emitted, FactOf, Write } from '../../protocol/cluster/event.ts';
import { type Command, commandSchema, type State } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Order } from '../../protocol/cluster/orders.ts';
import type { CommandRecord } from '../../protocol/cluster/registers.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { isAuthorised, isCabinetCommand } from '../wire/command-signature.ts';
import {
  admitDescription,
  admitsRetirement,
  type Cabinet,
  type DescriptionVerdict,
  followDescription,
  verifyDescription,
} from './description-verification.ts';
import type { Evidence } from './evidence.ts';
import { followOrders, type OrderVerdict, verifyOrders } from './order-verification.ts';

/** Maximum number of commands that are kept from log entries and from peers' answers. */
const RECENT_COMMANDS_MAX = 1_000;
const STORE_KEY = 'followed';
/** The machines that act on orders, descriptions and retirements. */
export const VERIFIED_MACHINES: readonly string[] = ['orders', 'description'];
const NO_ORDERS: OrderVerdict = { orders: [], entries: [], refused: [] };

export interface VerifierOptions {
  readonly cabinet: Cabinet;
  readonly stored: Stored;
  readonly seal: MessageAuthenticator | undefined;
}

/** What the cabinet does not follow, and what it follows although its key is revoked. */
export interface Findings {
  readonly refusedOrders: readonly Order[];
  readonly refused: DescriptionVerdict['refused'];
  readonly revoked: readonly Command[];
}

const commandCheck = schemaCheck(commandSchema);
const validity = new WeakMap<Command, boolean>();

/** The schema of a record does not cover its command. */
const isUsable = (command: Command): boolean => {
  if (!isCabinetCommand(command)) return false;
  const isValid = validity.get(command) ?? commandCheck.isValid(command);
  validity.set(command, isValid);
  return isValid;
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

export class CommandVerifier {
  /** The orders in the store that the cabinet follows. */
  readonly storedOrders: StoredOrders;
  /** Called when `findings` or `takeWrite` may have something new. */
  onJudged = (): void => {};
  readonly #cabinet: Cabinet;
  readonly #seal: MessageAuthenticator | undefined;
  /** The evidence in the store. A store that no verifier has written is trusted. */
  readonly #storedEvidence: Evidence;
  #followed: Followed;
  #written: Followed | undefined;
  #authorised = new WeakMap<Command, boolean>();
  #recent: readonly Command[];
  /** The records of the last answer from a peer that had any. */
  #answered: readonly CommandRecord[] = [];
  /** The last committed state, once it is no older than the stored log. */
  #current: Snapshot | undefined;
  #supplied: Pick<FactOf<'startup.supplied'>, 'orders' | 'isContradicted'> | undefined;
  #committedVerdict: OrderVerdict;
  #suppliedVerdict = NO_ORDERS;
  #descriptionVerdict: DescriptionVerdict | undefined;

  constructor({ cabinet, stored, seal }: VerifierOptions) {
    this.#cabinet = cabinet;
    this.#seal = seal;
    this.#written = stored.followed;
    this.#followed = stored.followed ?? { orders: [], ended: [] };
    const log = replayLog(stored.log);
    const logged = stored.log.entries.map(({ command }) => command).filter(isUsable);
    this.#recent = logged.slice(-RECENT_COMMANDS_MAX);
    const isEnforced = this.isEnforced && stored.followed !== undefined;
    this.#storedEvidence = { ...this.#collectEvidence(log.state), isEnforced };
    const { index, term, orders = [] } = pendingCarried(stored) ?? { ...log, ...log.state };
    const verdict = verifyOrders(this.#selectOwn(orders), this.#followed, this.#storedEvidence);
    this.#committedVerdict = verdict;
    this.storedOrders = { index, term, orders: verdict.orders };
    this.#addTentative(verdict);
  }

  get isEnforced(): boolean {
    return this.#seal?.records?.isSharedKeyDisabled === true;
  }

  get findings(): Findings {
    const { orders, description } = this.#followed;
    const commands = [...orders, description].flatMap((one) => one?.command ?? []);
    return {
      refusedOrders: [...this.#committedVerdict.refused, ...this.#suppliedVerdict.refused],
      refused: this.#descriptionVerdict?.refused ?? [],
      revoked: this.isEnforced ? commands.filter((one) => !this.#isAuthorised(one)) : [],
    };
  }

  /** Judges the description with which an incarnation starts. */
  verifyStart(agreed: AgreedDescription, file: Intersection): AgreedDescription {
    const evidence = this.#storedEvidence;
    const { description: known, ...rest } = this.#followed;
    const { isRetired: _, ...active } = agreed;
    const isRetired = agreed.isRetired && admitsRetirement(this.#cabinet, this.#followed, evidence);
    const entry = admitDescription(bindingOf(agreed), this.#cabinet, this.#followed, evidence);
    const isOwn = known?.intersection.id === file.id && hasSameNodes(known.intersection, file);
    // A file for another intersection starts anew.
    const description = known?.intersection.id === file.id ? known : undefined;
    const first = description ?? (agreed.isUnverified || agreed.isUndecided ? undefined : entry);
    this.#followed = {
      ...rest,
      ...(first && { description: first }),
      ...(isRetired && { isRetired }),
    };
    if (entry || !isOwn || agreed.isUndecided) return isRetired ? agreed : active;
    const { index, term } = agreed;
    return { intersection: known.intersection, index, term, ...(isRetired && { isRetired }) };
  }

  /** Returns the event as a machine or the storage actor may receive it. */
  filter(receiver: string, event: BusEvent): BusEvent {
    if (event.type === 'storage.reset') return { ...event, puts: this.#carryOver(event.puts) };
    if (!VERIFIED_MACHINES.includes(receiver)) return event;
    if (event.type === 'startup.supplied') {
      this.#supplied = event;
      this.#judgeSupplied();
      return this.isEnforced ? { ...event, orders: [...this.#suppliedVerdict.orders] } : event;
    }
    if (event.type !== 'replica.committed' && event.type !== 'replica.restored') return event;
    const { index, term, state } = event;
    if (!state) return event;
    // A superseded state ends nothing.
    if (!this.#current && isSuperseded(event, this.storedOrders)) {
      if (receiver === 'orders' || !this.isEnforced) return event;
      const evidence = this.#collectEvidence(state);
      return {
        ...event,
        state: verifyDescription(state, this.#cabinet, this.#followed, evidence).state,
      };
    }
    const previous = this.#current?.state;
    this.#current = { index, term, state };
    if (!previous || !isEquivalent(previous, state)) this.#judgeCommitted(this.#current);
    return this.isEnforced ? { ...event, state: this.#withoutRefused(state) } : event;
  }

  /** Collects the commands that an event carries, before the bus delivers it. */
  observe(event: BusEvent): void {
    const isAnswer = event.type === 'startup.answer' && event.node === this.#cabinet.node;
    const records = isAnswer ? (event.records ?? []) : [];
    if (records.length > 0) this.#answered = records;
    const commands = (event.type === 'replica.committed' ? [event] : records)
      .map(({ command }) => command)
      .filter(isUsable);
    if (commands.length > 0)
      this.#recent = [...this.#recent, ...commands].slice(-RECENT_COMMANDS_MAX);
  }

  /**
   * Judges everything again after the key records have changed. Returns the events that the two
   * machines must receive again, because something that was refused may now be valid.
   */
  reconsider(): Emitted[] {
    const { refused, refusedOrders } = this.findings;
    this.#authorised = new WeakMap();
    if (refused.length + refusedOrders.length === 0) return [];
    const current = this.#current;
    if (current) this.#judgeCommitted(current);
    const { orders, isContradicted = false } = this.#supplied ?? {};
    return [
      ...(current ? [{ type: 'replica.restored' as const, ...current }] : []),
      ...(orders ? [{ type: 'startup.supplied' as const, orders, isContradicted }] : []),
    ];
  }

  /** Returns what must be stored, if anything. A district with only shared keys stores nothing. */
  takeWrite(): Write['puts'] | undefined {
    const [value, written] = [this.#followed, this.#written];
    if (value === written || !(written ?? this.#seal?.records?.status.root)) return undefined;
    this.#written = value;
    return written && canonicalJson(written) === canonicalJson(value)
      ? undefined
      : [{ key: STORE_KEY, value }];
  }

  #carryOver(puts: Write['puts']): Write['puts'] {
    if (!this.#written) return puts;
    // Without a handover, the new cluster's log is replayed from its start, and ends no order.
    const isHandedOver = puts.some(({ key }) => key === 'carried');
    const orders = this.#followed.orders.map(({ index, ...order }) =>
      isHandedOver && index !== undefined ? { ...order, index: 0 } : order,
    );
    return [...puts, { key: STORE_KEY, value: { ...this.#followed, orders } }];
  }

  #judgeCommitted({ state, index }: Snapshot): void {
    const evidence = this.#collectEvidence(state);
    const committed = verifyOrders(this.#selectOwn(state.orders), this.#followed, evidence);
    const supplied = this.#suppliedVerdict;
    const described = verifyDescription(state, this.#cabinet, this.#followed, evidence);
    const followed = followOrders(this.#followed, { state, index, committed, supplied });
    this.#followed = followDescription(followed, this.#cabinet, described);
    this.#committedVerdict = committed;
    this.#descriptionVerdict = described;
    this.onJudged();
  }

  #judgeSupplied(): void {
    const evidence = this.#collectEvidence(this.#current?.state, this.#answered);
    const orders = this.#selectOwn(this.#supplied?.orders);
    this.#suppliedVerdict = verifyOrders(orders, this.#followed, evidence);
    this.#addTentative(this.#suppliedVerdict);
    this.onJudged();
  }

  #addTentative({ entries }: OrderVerdict): void {
    const { orders } = this.#followed;
    const added = entries.filter(({ id }) => !orders.some((one) => one.id === id));
    if (added.length > 0) this.#followed = { ...this.#followed, orders: [...orders, ...added] };
  }

  #withoutRefused(state: State): State {
    const { intersection } = this.#cabinet;
    const others = (state.orders ?? []).filter((order) => order.intersection !== intersection);
    const base = this.#descriptionVerdict?.state ?? state;
    return withOrders(base, [...others, ...this.#committedVerdict.orders]);
  }

  #selectOwn(orders: readonly Order[] = []): Order[] {
    return orders.filter(({ intersection }) => intersection === this.#cabinet.intersection);
  }

  #collectEvidence(
    state: State | undefined,
    source: readonly CommandRecord[] = state?.registers?.records ?? [],
  ): Evidence {
    // A state has no registers while a member of an earlier release is on the roster.
    const commands = [...(state ? listCommands(state) : []), ...this.#recent.toReversed()];
    const records = source.filter(({ command }) => isUsable(command));
    return { commands, records, isAuthorised: this.#isAuthorised, isEnforced: this.isEnforced };
  }

  readonly #isAuthorised = (command: Command): boolean => {
    const seal = this.#seal;
    const result = this.#authorised.get(command) ?? (!!seal && isAuthorised(command, seal));
    this.#authorised.set(command, result);
    return result;
  };
}
