/**
 * Serves the queries of remote operators for one district, and forwards their commands. The
 * district treats a forwarded command like a local operator command: it is validated, signed with
 * the gateway's own key and committed through the replicated log.
 */
import { randomBytes } from 'node:crypto';
import type { Msg, NatsConnection, Subscription } from '@nats-io/transport-node';
import { realClock } from '../../../actors/bus/clock.ts';
import { TokenBucket } from '../../../actors/wire/rate-limit.ts';
import { formatAuthor } from '../../../protocol/cluster/audit.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { formatLogCommand } from '../../../protocol/district/log/command-traits.ts';
import { Type } from '../../../protocol/schema.ts';
import { type SchemaCheck, schemaCheck } from '../../../protocol/schema-check.ts';
import type { Observer } from '../../../runtime/district/operator/observer.ts';
import type { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import type { SignedRecord } from '../../../runtime/keys/holders/signed-record.ts';
import { sendResponse } from '../client/request-reply.ts';
import { EventBuffer, FRESH_REPORT_MS } from '../event-buffer.ts';
import { decodeJson } from '../messages.ts';
import {
  OrderAuthoriser,
  type RemoteCommand,
  type SignedOrder,
  signedOrderSchema,
} from '../order-authoriser.ts';
import { type GatewayQuery, type GatewayResponses, querySchema, tokenSchema } from '../queries.ts';
import { subjectsOf, toSubjectToken } from '../subjects.ts';
import { CommandExecutor, type CommandReply } from './command-executor.ts';
import { addCommittedOrders } from './committed-orders.ts';

/** Long-poll timeout, and the maximum number of concurrent long polls. */
const LONG_POLL_TIMEOUT_MS = 1_000;
const LONG_POLLS_MAX = 200;
/**
 * While a client is connected, the gateway subscribes to the nodes' status changes. These values
 * set the renewal interval and the duration of the subscription.
 */
const SURVEY_INTERVAL_MS = 1_000;
const SURVEY_DURATION_MS = 5_000;
/** Time to wait for the nodes to report their status. */
const NODE_STATUS_WAIT_MS = 500;
/**
 * A read-only or revoked gateway delays its response by this time, so that a second gateway that
 * accepts operator commands can respond first.
 */
const OBJECTION_DELAY_MS = 500;

/** Rate limit for all clients together. Clients retry requests that were dropped. */
const REQUEST_RATE = { aSecond: 500, atOnce: 1_000 };
/** Rate limit for queries with large responses (`state`, `nodes` and `revocations`). */
const LARGE_QUERY_RATE = { aSecond: 10, atOnce: 30 };
const ORDER_RATE = { aSecond: 100, atOnce: 500 };
/** Rate limit for log lines about rejected operator commands. */
const LOG_LINE_RATE = { aSecond: 1, atOnce: 10 };

const UNSIGNED_ORDERS_WARNING =
  'WARNING: anyone who can reach the NATS server can send unsigned commands (--unsigned-orders)';

const WRONG_ROLE_WARNING =
  "WARNING: this is not the key of a gateway, so remote commands refuse the gateway's responses " +
  'and nodes its forecasts: create one with greenwave key add --gateway';

/**
 * Validates only the fields that all queries and operator commands share, so that requests from
 * future versions also pass this check.
 */
const envelopeCheck = schemaCheck(
  Type.Object({ id: tokenSchema, gateway: Type.Optional(tokenSchema) }),
);
const checks = { question: schemaCheck(querySchema), order: schemaCheck(signedOrderSchema) };

interface OperatorServiceOptions {
  readonly district: string;
  readonly connection: NatsConnection;
  /** The name of this gateway, which is unique to each start of the process. */
  readonly gateway: string;
  readonly keys: Keyring | undefined;
  /** True if unsigned operator commands are accepted when the district has no operator key. */
  readonly acceptsUnsignedOrders: boolean;
  readonly log: (text: string) => void;
}

type Reply =
  GatewayResponses[keyof GatewayResponses] | CommandReply | { refusal: string; isBusy?: true };

const INVALID_REQUEST: Reply = {
  refusal:
    'the gateway cannot parse the request: either it runs a different version, ' +
    'or the command is invalid',
};
const REVOKED: Reply = { refusal: 'the key of the gateway is revoked: give it a new key file' };
const BUSY: Reply = { refusal: 'the gateway is overloaded', isBusy: true };

export class OperatorService {
  readonly #options: OperatorServiceOptions;
  readonly #authoriser: OrderAuthoriser;
  readonly #events = new EventBuffer();
  readonly #executor = new CommandExecutor();
  readonly #waiting = new Set<() => void>();
  readonly #subscriptions: Subscription[] = [];
  readonly #requestLimiter = new TokenBucket(REQUEST_RATE, realClock.now());
  readonly #largeQueryLimiter = new TokenBucket(LARGE_QUERY_RATE, realClock.now());
  readonly #orderLimiter = new TokenBucket(ORDER_RATE, realClock.now());
  readonly #logLimiter = new TokenBucket(LOG_LINE_RATE, realClock.now());
  #lastSurveyAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: OperatorServiceOptions) {
    this.#options = options;
    const { district, keys, acceptsUnsignedOrders } = options;
    const nonce = () => randomBytes(16).toString('base64url');
    this.#authoriser = new OrderAuthoriser({ district, keys, acceptsUnsignedOrders, nonce });
  }

  /**
   * Handles each event that the gateway receives as an observer of the cluster. Events may arrive
   * before the district has been discovered.
   */
  record = (event: { readonly type: string }): void => {
    this.#executor.record(event as BusEvent);
    if (!this.#events.record(event as BusEvent)) return;
    for (const wake of this.#waiting) wake();
  };

  /** Starts serving requests. Called once the district has been discovered. */
  open(observer: Observer): void {
    const { district, acceptsUnsignedOrders, keys, log } = this.#options;
    if (keys?.holder && keys.holder.role !== 'gateway') log(WRONG_ROLE_WARNING);
    const { ask, order } = subjectsOf(toSubjectToken(district));
    this.#serve(ask, checks.question, (query) => this.#handleQuery(query, observer));
    this.#serve(order, checks.order, (signed) => this.#handleOrder(signed, observer));
    log(
      this.#authoriser.findObjection(true) ??
        (acceptsUnsignedOrders
          ? UNSIGNED_ORDERS_WARNING
          : 'accepting commands from the control centre'),
    );
  }

  close(): void {
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
  }

  /** Subscribes to a subject and responds to every request that is addressed to this gateway. */
  #serve<T>(subject: string, check: SchemaCheck<T>, reply: (content: T) => Promise<Reply>): void {
    const { connection, log, gateway, keys } = this.#options;
    const handleRequest = async (message: Msg) => {
      const envelope = decodeJson(message.data, envelopeCheck);
      if (!envelope || (envelope.gateway ?? gateway) !== gateway) return;
      const content = decodeJson(message.data, check);
      const response = keys?.holder?.isRevoked
        ? await sleep(OBJECTION_DELAY_MS).then(() => REVOKED)
        : content && (await reply(content));
      await sendResponse(message, response ?? INVALID_REQUEST, { id: envelope.id, keys });
    };
    const callback = (error: Error | null, message: Msg) => {
      if (error) log(`cannot receive requests from the control centre: ${error.message}`);
      else if (this.#requestLimiter.take(realClock.now())) {
        handleRequest(message).catch((thrown: Error) =>
          log(`failed to send a response: ${thrown.message}`),
        );
      }
    };
    this.#subscriptions.push(connection.subscribe(subject, { callback }));
  }

  async #handleQuery(
    { about, after = 0, orders }: GatewayQuery,
    observer: Observer,
  ): Promise<Reply> {
    const isLarge = about === 'state' || about === 'nodes' || about === 'revocations';
    if (isLarge && !this.#largeQueryLimiter.take(realClock.now())) return BUSY;
    const leader = observer.leader();
    const leaderField = leader === null ? {} : { leader };
    switch (about) {
      case 'gateway': {
        const objection = orders && this.#authoriser.findObjection(orders === 'signed');
        const { gateway, keys } = this.#options;
        if (objection !== undefined) await sleep(OBJECTION_DELAY_MS);
        const revocations = keys?.holder && keys.registry.records.filter(isRevocation);
        return {
          gateway,
          ...(objection !== undefined && { objection }),
          ...(revocations && { revocations: revocations.map(({ id }) => id) }),
        };
      }
      case 'revocations': {
        const records = this.#options.keys?.registry.records ?? [];
        const needed = records.filter((record) => isRevocation(record) || isAppointment(record));
        return { records: needed.map(({ text }) => text) };
      }
      case 'state': {
        this.#renewSurvey(observer);
        // An old report could confirm a command that its node has not received.
        const latest = this.#events
          .latestMessages(['phases.tell', 'node.alarms'], realClock.now())
          .filter(({ type, agoMs }) => type === 'phases.tell' || agoMs <= FRESH_REPORT_MS);
        // These lamp statuses were recorded before the client sent any command. Mark them as query
        // results, so that the client does not mistake them for status changes.
        const events = latest.map((event) =>
          event.type === 'phases.tell' ? { ...event, moment: 'asked' as const } : event,
        );
        const state = observer.state();
        const { orders: tentativeOrders = [] } = observer.tentativeState?.() ?? state;
        const isSettled = JSON.stringify(tentativeOrders) === JSON.stringify(state.orders ?? []);
        return {
          state,
          ...(!isSettled && { tentativeOrders }),
          ...leaderField,
          last: this.#events.last,
          events,
        };
      }
      case 'news': {
        this.#renewSurvey(observer);
        if (this.#events.last === after && !(await this.#waitForEvent())) return BUSY;
        const batch = this.#events.after(after, realClock.now());
        return {
          ...leaderField,
          ...(batch ?? { last: this.#events.last, events: [], isLost: true }),
        };
      }
      case 'nodes': {
        observer.node.survey(SURVEY_DURATION_MS, { alarms: true, forecasts: true });
        await sleep(NODE_STATUS_WAIT_MS);
        const kinds = [
          'membership.announce',
          'detector.beat',
          'node.alarms',
          'node.forecast',
        ] as const;
        const messages = this.#events.latestMessages(kinds, realClock.now());
        return { messages: addCommittedOrders(messages, observer.state().orders, leader) };
      }
      case 'number': {
        const nonce = this.#authoriser.issueNonce(realClock.now());
        return nonce === undefined ? BUSY : { number: nonce };
      }
    }
  }

  async #handleOrder(order: SignedOrder, observer: Observer): Promise<Reply> {
    const { log } = this.#options;
    const nowMs = realClock.now();
    const state = observer.state();
    const refusal = this.#authoriser.checkOrder(order, { nowMs, wallMs: Date.now(), state });
    if (refusal !== undefined) {
      if (this.#logLimiter.take(nowMs))
        log(`rejected a command from the control centre: ${refusal}`);
      return { refusal };
    }
    if (!this.#orderLimiter.take(nowMs)) return BUSY;
    const by = this.#authoriser.identifyAuthor(order);
    log(`command from the control centre: ${describeOrder(order.command)}, by ${formatAuthor(by)}`);
    return this.#executor.execute(order.command, by, observer);
  }

  /** Renews the subscription to the nodes' lamp statuses while a client is polling for events. */
  #renewSurvey(observer: Observer): void {
    const nowMs = realClock.now();
    if (nowMs - this.#lastSurveyAtMs < SURVEY_INTERVAL_MS) return;
    this.#lastSurveyAtMs = nowMs;
    observer.survey(SURVEY_DURATION_MS);
  }

  /**
   * Waits for the next event or the long-poll timeout. Resolves to false if too many requests are
   * already waiting.
   */
  async #waitForEvent(): Promise<boolean> {
    if (this.#waiting.size >= LONG_POLLS_MAX) return false;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => wake(), LONG_POLL_TIMEOUT_MS);
      const wake = () => {
        clearTimeout(timer);
        this.#waiting.delete(wake);
        resolve();
      };
      this.#waiting.add(wake);
    });
    return true;
  }
}

const isRevocation = ({ content }: SignedRecord): boolean => content.kind === 'revocation';

const isAppointment = ({ content }: SignedRecord): boolean =>
  content.kind === 'grant' && content.role === 'administrator';

const describeOrder = (command: RemoteCommand): string =>
  command.kind === 'alarm.acknowledge'
    ? `${command.by} acknowledges ${command.about}`
    : formatLogCommand(command);

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
