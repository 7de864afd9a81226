/**
 * Client that accesses a district over NATS, through the district's gateway (`greenwave city`). It
 * fetches the state and then long-polls for events.
 *
 * A failed link ends the client only until it sends a command. From then on the command's own
 * timeouts decide, because an error would tell the operator that the command never takes effect.
 */

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { applyEventToState } from '../../../machines/district/replicated-state/apply-command.ts';
import { readReason } from '../../../protocol/cluster/audit.ts';
import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import type { OperatorLimits } from '../../../protocol/cluster/operator-limits.ts';
import type { Emitted, InboundMessage } from '../../../protocol/district/events/event.ts';
import { findUnsupported } from '../../../protocol/district/log/features.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import {
  type ClientOptions,
  type Committed,
  type DistrictClient,
  identifyAuthor,
  type LampStatus,
} from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { rejectionError } from '../../../runtime/district/operator/observer.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { printError } from '../../../runtime/io/live-output.ts';
import { assertOperator, loadOptionalKeyring } from '../../../runtime/keys/keyring.ts';
import { persistRegistry } from '../../../runtime/keys/registry-file.ts';
import { checkKeyLimits } from '../order-authoriser.ts';
import type { GatewayResponses, RelayedEvent } from '../queries.ts';
import { createUnknownOutcomeError, sendCommand } from './command-sender.ts';
import { connectToNats, type NatsOptions } from './connection.ts';
import { GatewayClient } from './gateway-client.ts';

/** Delay before a query is retried, and how long a gateway may be unresponsive. */
const RETRY_DELAY_MS = 500;
const GATEWAY_TIMEOUT_MS = 15_000;

type RemoteOptions = ClientOptions & NatsOptions;
type EventCallback = (event: Emitted & { at: number }) => void;

/**
 * Connects to the district, runs the callback, and then disconnects, even if the callback throws.
 */
export const withRemote = async <T>(
  district: District,
  options: RemoteOptions,
  act: (access: DistrictClient) => Promise<T>,
): Promise<T> => {
  const { client, limits, author } = await open(district, options);
  const access = new RemoteAccess(client, { ...options, limits, author });
  try {
    await access.open();
    const result = await Promise.race([act(access), access.failed]);
    access.assertAcknowledgementDelivered();
    return result;
  } finally {
    access.close();
  }
};

/** Fetches the latest status messages of a district's nodes. */
export const fetchRemoteNodeStatus = async (
  district: District,
  options: RemoteOptions,
): Promise<InboundMessage[]> => {
  const { client } = await open(district, { ...options, onlyWatches: true });
  try {
    const { messages } = await client.query('nodes');
    return messages.map((message) => toObserverEvent(message) as InboundMessage);
  } finally {
    client.close();
  }
};

/**
 * Converts an event relayed by the gateway to the format that a local observer receives. Header
 * fields that are only used in journals are omitted.
 */
const toObserverEvent = (relayed: RelayedEvent): (Emitted | InboundMessage) & { at: number } => {
  const agoMs = 'agoMs' in relayed ? relayed.agoMs : 0;
  return { ...relayed, at: performance.now() - agoMs } as (Emitted | InboundMessage) & {
    at: number;
  };
};

const open = async (district: District, options: RemoteOptions) => {
  const { onlyWatches, nats } = options;
  const keyring = loadOptionalKeyring(district.name, options);
  if (!onlyWatches) assertOperator(keyring, options);
  const flushRecords = keyring && persistRegistry(keyring, { report: warn });
  const connection = await connectToNats(options, { name: `greenwave for ${district.name}` });
  const client = new GatewayClient(connection, { district: district.name, nats, keyring });
  try {
    await client.discover(!onlyWatches);
    return { client, limits: keyring?.limits, author: () => identifyAuthor(options.user, keyring) };
  } catch (error) {
    client.close();
    throw error;
  } finally {
    await flushRecords?.();
  }
};

const warn = (text: string): void => printError(`greenwave: ${text}`);

interface AccessOptions extends ClientOptions {
  /** The permissions of the operator's key, if they are limited. */
  readonly limits: OperatorLimits | undefined;
  readonly author: DistrictClient['author'];
}

class RemoteAccess implements DistrictClient {
  readonly failed: Promise<never>;
  readonly joined = Promise.resolve();
  readonly reports = new DistrictReports();
  readonly author: DistrictClient['author'];
  readonly isRelayed = true;
  readonly #client: GatewayClient;
  readonly #options: AccessOptions;
  readonly #listeners = new Set<EventCallback>([this.reports.record]);
  #state: State = { voters: [], members: [] };
  /** The overrides that include uncommitted entries, until the next entry is committed. */
  #tentativeOrders: State['orders'];
  #leader: string | null = null;
  /** The last event that was received. Sequence numbers are valid for one gateway only. */
  #position = { gateway: '', sequence: 0 };
  #hasSentCommand = false;
  #acknowledgement: 'none' | 'sent' | 'delivered' = 'none';
  #isClosed = false;
  readonly #fail: (error: Error) => void;

  constructor(client: GatewayClient, options: AccessOptions) {
    this.#client = client;
    this.#options = options;
    this.author = options.author;
    if (options.onEvent) this.#listeners.add(options.onEvent);
    ({ promise: this.failed, reject: this.#fail } = Promise.withResolvers<never>());
    this.failed.catch(() => {});
  }

  /** Loads the district's state, then polls for events in the background. */
  async open(): Promise<void> {
    await this.#loadState();
    void this.#pollEvents();
  }

  state(): State {
    return this.#state;
  }

  tentativeState(): State {
    return this.#tentativeOrders ? { ...this.#state, orders: this.#tentativeOrders } : this.#state;
  }

  leader(): string | null {
    return this.#leader;
  }

  assertAllowed(command: Command): void {
    const { limits } = this.#options;
    const violation = limits && checkKeyLimits(limits, command, this.#state);
    if (violation !== undefined) throw new OperatorError(violation);
    const unsupported = findUnsupported(this.#state, command);
    if (unsupported.length > 0) throw rejectionError(unsupported);
  }

  async commit(command: Command): Promise<Committed> {
    this.assertAllowed(command);
    if (this.#isClosed) throw new OperatorError('the connection to the gateway is closed');
    this.#hasSentCommand = true;
    const sinceMs = performance.now();
    const { user } = this.#options;
    const requestId = requestIdOf(command) ?? randomUUID();
    const by = {
      ...(user !== undefined && { user }),
      ...readReason(this.#options),
      ...('by' in command && command.by),
    };
    const identified = { ...command, requestId, by };
    let listener: EventCallback = () => {};
    // The entry proves the commit even if the response to the command is lost.
    const entry = new Promise<GatewayResponses['order']>((resolve) => {
      listener = (event) => {
        if (event.type === 'replica.committed' && requestIdOf(event.command) === requestId)
          resolve(event);
      };
    });
    this.#listeners.add(listener);
    try {
      const isAbandoned = () => this.#isClosed || !this.#listeners.has(listener);
      const response = sendCommand(this.#client, identified, isAbandoned);
      const { index = 0, term = 0 } = await Promise.race([entry, response]);
      return { index, term, ms: performance.now() - sinceMs };
    } finally {
      this.#listeners.delete(listener);
    }
  }

  acknowledge(about: string, by: string, alarm?: string): void {
    if (this.#acknowledgement === 'none') this.#acknowledgement = 'sent';
    const kind = alarm !== undefined && { alarm };
    const command = { kind: 'alarm.acknowledge', about, by, ...kind } as const;
    sendCommand(this.#client, command, () => this.#isClosed).then(
      () => {
        this.#acknowledgement = 'delivered';
      },
      (error: Error) => this.#acknowledgement === 'delivered' || this.#fail(error),
    );
  }

  /** Throws if a missing confirmation may be due to the link, and not to a missing alarm. */
  assertAcknowledgementDelivered(): void {
    if (this.#acknowledgement === 'sent' && !this.#hasSentCommand)
      throw createUnknownOutcomeError('no response');
  }

  onCommit(listener: (command: Command, before: State) => void): void {
    let state = this.#state;
    this.#listeners.add((event) => {
      const before = state;
      state = applyEventToState(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (status: LampStatus) => void): void {
    this.#listeners.add((event) => {
      const message = event as { type: string };
      if (message.type === 'phases.tell') listener(message as LampStatus);
    });
  }

  /**
   * Does nothing, because the gateway already polls the nodes while any client is subscribed to the
   * district's events.
   */
  survey(): void {}

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  async #loadState(): Promise<void> {
    const { gateway } = this.#client;
    const {
      state,
      tentativeOrders,
      leader = null,
      last,
      events,
    } = await this.#client.query('state');
    this.#leader = leader;
    this.#position = { gateway, sequence: last };
    const restoredEvent = { type: 'replica.restored' as const, index: 0, term: 0, state };
    for (const event of [restoredEvent, ...events]) this.#dispatch(event);
    this.#tentativeOrders = tentativeOrders;
  }

  /** Fetches the next events, or the whole state if events were missed. */
  async #fetchEvents(): Promise<void> {
    const { gateway, sequence: after } = this.#position;
    const batch = gateway === this.#client.gateway && (await this.#client.query('news', { after }));
    if (!batch || batch.isLost) return this.#loadState();
    this.#leader = batch.leader ?? null;
    this.#position = { gateway, sequence: batch.last };
    for (const event of batch.events) this.#dispatch(event);
  }

  /** Polls for events. After an error, looks for a gateway again, because it may have restarted. */
  async #pollEvents(): Promise<void> {
    let [lastResponseAtMs, isFollowing, hasWarned] = [performance.now(), true, false];
    while (!this.#isClosed) {
      try {
        if (!isFollowing) await this.#client.discover(!this.#options.onlyWatches);
        await this.#fetchEvents();
        [lastResponseAtMs, isFollowing] = [performance.now(), true];
      } catch (error) {
        isFollowing = false;
        const isSilent = performance.now() - lastResponseAtMs > GATEWAY_TIMEOUT_MS;
        if (isSilent && !this.#hasSentCommand) return this.#fail(error as Error);
        if (isSilent && !hasWarned && !this.#isClosed)
          warn('the gateway does not respond; still trying');
        hasWarned ||= isSilent;
        await wait(RETRY_DELAY_MS);
      }
    }
  }

  #dispatch(relayed: RelayedEvent): void {
    const event = toObserverEvent(relayed);
    if (event.type === 'replica.committed') this.#tentativeOrders = undefined;
    this.#state = applyEventToState(this.#state, event);
    for (const listener of this.#listeners) listener(event as Emitted & { at: number });
  }
}
