/**
 * Client that accesses a district over NATS, through the district's gateway (`greenwave city`). It
 * fetches the state and then long-polls for events. Each operator command is signed together with a
 * nonce that the gateway issued for it.
 */

import { randomUUID } from 'node:crypto';
import type { NatsConnection } from '@nats-io/transport-node';
import { applyEventToState } from '../../../machines/replicated-state/apply-command.ts';
import type { Emitted, InboundMessage } from '../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { assertOperator, loadOptionalKeyring } from '../../../runtime/keys/keyring.ts';
import type {
  ClientOptions,
  Committed,
  DistrictClient,
  LampStatus,
} from '../../../runtime/operator/district-client.ts';
import type { Keyring } from '../../../transport/keyring.ts';
import { buildSignedText, LIFETIME_MS_MAX, type RemoteCommand } from '../order-authoriser.ts';
import {
  errorResponseCheck,
  type GatewayQuery,
  type GatewayResponses,
  type RelayedEvent,
  responseChecks,
} from '../queries.ts';
import { subjectsOf, toSubjectToken } from '../subjects.ts';
import { connectToNats, type NatsOptions } from './connection.ts';
import { NoResponseError, sendRequest } from './request-reply.ts';

/**
 * Request timeouts. Operator commands have a longer timeout, because the gateway responds only
 * after the command is committed.
 */
const QUERY_TIMEOUT_MS = 5_000;
const ORDER_TIMEOUT_MS = 25_000;
/**
 * Delay before a request is retried, and how long a gateway may be unresponsive before the client
 * fails.
 */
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
  const client = await open(district, options);
  const access = new RemoteAccess(client, options.onEvent);
  try {
    await access.open();
    return await Promise.race([act(access), access.failed]);
  } finally {
    access.close();
  }
};

/** Fetches the latest status messages of a district's nodes. */
export const fetchRemoteNodeStatus = async (
  district: District,
  options: RemoteOptions,
): Promise<InboundMessage[]> => {
  const client = await open(district, { ...options, onlyWatches: true });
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

const open = async (district: District, options: RemoteOptions): Promise<GatewayClient> => {
  const { onlyWatches, nats } = options;
  const keyring = loadOptionalKeyring(district.name, options);
  if (!onlyWatches) assertOperator(keyring, options);
  const connection = await connectToNats(options, { name: `greenwave for ${district.name}` });
  const client = new GatewayClient(connection, { district: district.name, nats, keyring });
  try {
    await client.discover(!onlyWatches);
    return client;
  } catch (error) {
    client.close();
    throw error;
  }
};

interface GatewayTarget {
  readonly district: string;
  readonly nats: string;
  readonly keyring: Keyring | undefined;
}

/** Sends queries and operator commands to the gateway of one district. */
class GatewayClient {
  readonly #connection: NatsConnection;
  readonly #target: GatewayTarget;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  #gateway = '';

  constructor(connection: NatsConnection, target: GatewayTarget) {
    this.#connection = connection;
    this.#target = target;
    this.#subjects = subjectsOf(toSubjectToken(target.district));
  }

  /**
   * Discovers a gateway. Throws `OperatorError` if no gateway responds, or if the client needs to
   * send commands and the gateway would reject them.
   */
  async discover(isForOrders: boolean): Promise<void> {
    const { district, nats, keyring } = this.#target;
    const orders: GatewayQuery['orders'] = keyring?.isOperator ? 'signed' : 'unsigned';
    const query = { about: 'gateway' as const, ...(isForOrders && { orders }) };
    try {
      const { gateway, objection } = await this.#query(query);
      if (objection !== undefined) throw new OperatorError(objection);
      this.#gateway = gateway;
    } catch (error) {
      if (!(error instanceof NoResponseError) || !error.hasNoResponders) throw error;
      throw new OperatorError(
        `no gateway responds for ${district} at ${nats}: check that \`greenwave city\` is running ` +
          'for the district and that its NATS server is connected to this server',
      );
    }
  }

  query<K extends Exclude<GatewayQuery['about'], 'gateway'>>(
    about: K,
    more: Pick<GatewayQuery, 'after'> = {},
  ): Promise<GatewayResponses[K]> {
    return this.#query({ about, gateway: this.#gateway, ...more });
  }

  async order(command: RemoteCommand): Promise<GatewayResponses['order']> {
    const { district, keyring } = this.#target;
    const { number } = await this.query('number');
    const gateway = this.#gateway;
    const order = { gateway, number, district, lifetimeMs: LIFETIME_MS_MAX, command };
    const signature = keyring?.isOperator && {
      proof: keyring.signText(buildSignedText(order)),
      ...(keyring.grant !== undefined && { grant: keyring.grant }),
    };
    return this.#send('order', { ...order, ...signature });
  }

  close(): void {
    void this.#connection.close();
  }

  #query<K extends GatewayQuery['about']>(query: Omit<GatewayQuery, 'id'> & { about: K }) {
    return this.#send(query.about, query) as Promise<GatewayResponses[K]>;
  }

  async #send<K extends keyof GatewayResponses>(
    kind: K,
    content: object,
  ): Promise<GatewayResponses[K]> {
    const isOrder = kind === 'order';
    const requestOptions = {
      subject: isOrder ? this.#subjects.order : this.#subjects.ask,
      limitMs: isOrder ? ORDER_TIMEOUT_MS : QUERY_TIMEOUT_MS,
      keys: this.#target.keyring,
    };
    const response = await sendRequest(
      this.#connection,
      { ...content, id: randomUUID() },
      requestOptions,
    );
    if (errorResponseCheck.isValid(response)) {
      throw response.isBusy
        ? new NoResponseError(response.refusal)
        : new OperatorError(response.refusal);
    }
    if (!responseChecks[kind].isValid(response)) {
      throw new OperatorError('this version of greenwave cannot parse the response of the gateway');
    }
    return response as GatewayResponses[K];
  }
}

class RemoteAccess implements DistrictClient {
  readonly failed: Promise<never>;
  readonly #client: GatewayClient;
  readonly #listeners: EventCallback[];
  #state: State = { voters: [], members: [] };
  #leader: string | null = null;
  #lastSequence = 0;
  #isClosed = false;
  #fail: (error: Error) => void = () => {};

  constructor(client: GatewayClient, onEvent: EventCallback | undefined) {
    this.#client = client;
    this.#listeners = onEvent ? [onEvent] : [];
    this.failed = new Promise((_, reject) => {
      this.#fail = reject;
    });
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

  leader(): string | null {
    return this.#leader;
  }

  async commit(command: Command): Promise<Committed> {
    const sinceMs = performance.now();
    const { index = 0, term = 0 } = await this.#order(command);
    return { index, term, ms: performance.now() - sinceMs };
  }

  acknowledge(about: string, by: string): void {
    this.#order({ kind: 'alarm.acknowledge', about, by }).catch(this.#fail);
  }

  onCommit(listener: (command: Command, before: State) => void): void {
    let state = this.#state;
    this.#listeners.push((event) => {
      const before = state;
      state = applyEventToState(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (status: LampStatus) => void): void {
    this.#listeners.push((event) => {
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

  /**
   * Sends an operator command. Commands are idempotent, so the command is retried if there is no
   * response.
   */
  async #order(command: RemoteCommand): Promise<GatewayResponses['order']> {
    const untilMs = performance.now() + ORDER_TIMEOUT_MS;
    for (;;) {
      try {
        return await this.#client.order(command);
      } catch (error) {
        if (!(error instanceof NoResponseError)) throw error;
        if (performance.now() > untilMs) {
          throw new OperatorError(
            `${error.message}. The command may or may not have been committed: ` +
              'check the status of the district before you retry',
          );
        }
        await waitBeforeRetry();
      }
    }
  }

  async #loadState(): Promise<void> {
    const { state, leader = null, last, events } = await this.#client.query('state');
    [this.#leader, this.#lastSequence] = [leader, last];
    const restoredEvent = { type: 'replica.restored' as const, index: 0, term: 0, state };
    for (const event of [restoredEvent, ...events]) this.#dispatch(event);
  }

  /**
   * Polls for events. After an error, reloads the state, because the next response may come from
   * another gateway with different sequence numbers.
   */
  async #pollEvents(): Promise<void> {
    let [lastResponseAtMs, isFollowing] = [performance.now(), true];
    while (!this.#isClosed) {
      try {
        if (!isFollowing) await this.#client.discover(false);
        const batch =
          isFollowing && (await this.#client.query('news', { after: this.#lastSequence }));
        if (!batch || batch.isLost) await this.#loadState();
        else {
          [this.#leader, this.#lastSequence] = [batch.leader ?? null, batch.last];
          for (const event of batch.events) this.#dispatch(event);
        }
        [lastResponseAtMs, isFollowing] = [performance.now(), true];
      } catch (error) {
        if (performance.now() - lastResponseAtMs > GATEWAY_TIMEOUT_MS)
          return this.#fail(error as Error);
        isFollowing = false;
        await waitBeforeRetry();
      }
    }
  }

  #dispatch(relayed: RelayedEvent): void {
    const event = toObserverEvent(relayed);
    this.#state = applyEventToState(this.#state, event);
    for (const listener of this.#listeners) listener(event as Emitted & { at: number });
  }
}

const waitBeforeRetry = (): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, RETRY_DELAY_MS));
