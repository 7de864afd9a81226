/**
 * Serves the queries of remote operators for one district, and forwards their orders. To the
 * district, a forwarded order is an ordinary operator command: it is validated, signed with the
 * gateway's own key and committed through the replicated log.
 */
import { randomBytes } from 'node:crypto';
import type { Msg, NatsConnection, Subscription } from '@nats-io/transport-node';
import { realClock } from '../../../actors/bus/clock.ts';
import { TokenBucket } from '../../../actors/wire/rate-limit.ts';
import { commandText } from '../../../protocol/cluster/command-text.ts';
import type { BusEvent } from '../../../protocol/cluster/event.ts';
import { Type } from '../../../protocol/schema.ts';
import { type SchemaCheck, schemaCheck } from '../../../protocol/schema-check.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import type { Observer } from '../../../runtime/operator/observer.ts';
import type { Keyring } from '../../../transport/keyring.ts';
import { answer } from '../client/answers.ts';
import { read } from '../messages.ts';
import { News } from '../news.ts';
import { OrderDesk, type Ordered, type SignedOrder, signedOrderSchema } from '../order-desk.ts';
import { type Answers, type Question, questionSchema, tokenSchema } from '../questions.ts';
import { subjectsOf, tokenOf } from '../subjects.ts';

/** Long-poll timeout, and the maximum number of concurrent long polls. */
const NEWS_MS = 1_000;
const WAITING_MAX = 200;
/**
 * While a client is following the district: the interval between surveys of the nodes, and how long
 * the nodes report changes after each survey.
 */
const ASK_MS = 1_000;
const FOLLOW_MS = 5_000;
/** Time to wait for the nodes to report their status. */
const NODES_MS = 500;
/**
 * A gateway that cannot accept orders delays its response by this long, so that a gateway that can
 * accept them responds first.
 */
const OTHERS_FIRST_MS = 500;

/** Rate limit for all clients together. Clients retry requests that were dropped. */
const MESSAGES = { aSecond: 500, atOnce: 1_000 };
/** Rate limit for queries with large responses (`state` and `nodes`). */
const LARGE_QUESTIONS = { aSecond: 10, atOnce: 30 };
const ORDERS = { aSecond: 100, atOnce: 500 };
/** Rate limit for log lines about rejected orders. */
const LINES = { aSecond: 1, atOnce: 10 };

const OPEN =
  'WARNING: anyone who can reach the NATS server can send unsigned orders (--unsigned-orders)';

/** Validates the fields that all queries and orders share, including those of future versions. */
const headCheck = schemaCheck(
  Type.Object({ id: tokenSchema, gateway: Type.Optional(tokenSchema) }),
);
const checks = { question: schemaCheck(questionSchema), order: schemaCheck(signedOrderSchema) };

interface DeskOptions {
  readonly district: string;
  readonly connection: NatsConnection;
  /** The name of this gateway, unique for each run. */
  readonly gateway: string;
  readonly keys: Keyring | undefined;
  /** True if unsigned orders are accepted when the district has no operator key. */
  readonly isOpen: boolean;
  readonly tell: (text: string) => void;
}

type Reply = Answers[keyof Answers] | { refusal: string; isBusy?: true };

const STRANGE: Reply = {
  refusal:
    'the gateway cannot parse the request: either it runs a different version, ' +
    'or the command is invalid',
};
const BUSY: Reply = { refusal: 'the gateway is overloaded', isBusy: true };

export class OperatorsDesk {
  readonly #options: DeskOptions;
  readonly #orders: OrderDesk;
  readonly #news = new News();
  readonly #waiting = new Set<() => void>();
  readonly #subscriptions: Subscription[] = [];
  readonly #messages = new TokenBucket(MESSAGES, realClock.now());
  readonly #largeQuestions = new TokenBucket(LARGE_QUESTIONS, realClock.now());
  readonly #ordersTaken = new TokenBucket(ORDERS, realClock.now());
  readonly #lines = new TokenBucket(LINES, realClock.now());
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: DeskOptions) {
    this.#options = options;
    const { district, keys, isOpen } = options;
    const nonce = () => randomBytes(16).toString('base64url');
    this.#orders = new OrderDesk({ district, keys, isOpen, nonce });
  }

  /** Receives every event on the observer's bus, starting before the district is discovered. */
  record = (event: { readonly type: string }): void => {
    if (!this.#news.see(event as BusEvent)) return;
    for (const wake of this.#waiting) wake();
  };

  /** Starts serving requests. Called once the district has been discovered. */
  open(observer: Observer): void {
    const { district, isOpen, tell } = this.#options;
    const { ask, order } = subjectsOf(tokenOf(district));
    this.#serve(ask, checks.question, (question) => this.#replyTo(question, observer));
    this.#serve(order, checks.order, (signed) => this.#resultOf(signed, observer));
    tell(
      this.#orders.objection(true) ?? (isOpen ? OPEN : 'accepting orders from the control centre'),
    );
  }

  close(): void {
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
  }

  /** Subscribes to a subject and responds to every request that is addressed to this gateway. */
  #serve<T>(subject: string, check: SchemaCheck<T>, reply: (content: T) => Promise<Reply>): void {
    const { connection, tell, gateway, keys } = this.#options;
    const take = async (message: Msg) => {
      const head = read(message.data, headCheck);
      if (!head || (head.gateway ?? gateway) !== gateway) return;
      const content = read(message.data, check);
      await answer(message, content ? await reply(content) : STRANGE, { id: head.id, keys });
    };
    const callback = (error: Error | null, message: Msg) => {
      if (error) tell(`cannot receive requests from the control centre: ${error.message}`);
      else if (this.#messages.take(realClock.now())) {
        take(message).catch((thrown: Error) =>
          tell(`failed to send a response: ${thrown.message}`),
        );
      }
    };
    this.#subscriptions.push(connection.subscribe(subject, { callback }));
  }

  async #replyTo({ about, after = 0, orders }: Question, observer: Observer): Promise<Reply> {
    const isLarge = about === 'state' || about === 'nodes';
    if (isLarge && !this.#largeQuestions.take(realClock.now())) return BUSY;
    const leader = observer.leader();
    const led = leader === null ? {} : { leader };
    switch (about) {
      case 'gateway': {
        const objection = orders && this.#orders.objection(orders === 'signed');
        if (objection !== undefined) await passed(OTHERS_FIRST_MS);
        const { gateway } = this.#options;
        return { gateway, ...(objection !== undefined && { objection }) };
      }
      case 'state': {
        const told = this.#news.told(['phases.tell', 'node.alarms'], realClock.now());
        // These statuses predate the client's commands, so mark them as query results, not as
        // changes.
        const events = told.map((event) =>
          event.type === 'phases.tell' ? { ...event, moment: 'asked' as const } : event,
        );
        return { state: observer.state(), ...led, last: this.#news.last, events };
      }
      case 'news': {
        this.#follow(observer);
        if (this.#news.last === after && !(await this.#nextEvent())) return BUSY;
        const news = this.#news.after(after, realClock.now());
        return { ...led, ...(news ?? { last: this.#news.last, events: [], isLost: true }) };
      }
      case 'nodes': {
        observer.node.survey(FOLLOW_MS, { alarms: true, forecasts: true });
        await passed(NODES_MS);
        const kinds = [
          'membership.announce',
          'detector.beat',
          'node.alarms',
          'node.forecast',
        ] as const;
        return { messages: this.#news.told(kinds, realClock.now()) };
      }
      case 'number': {
        const number = this.#orders.number(realClock.now());
        return number === undefined ? BUSY : { number };
      }
    }
  }

  async #resultOf(order: SignedOrder, observer: Observer): Promise<Reply> {
    const { tell } = this.#options;
    const nowMs = realClock.now();
    const refusal = this.#orders.refusal(order, { nowMs, state: observer.state() });
    if (refusal !== undefined) {
      if (this.#lines.take(nowMs)) tell(`rejected an order from the control centre: ${refusal}`);
      return { refusal };
    }
    if (!this.#ordersTaken.take(nowMs)) return BUSY;
    tell(`order from the control centre: ${textOf(order.command)}`);
    try {
      return await follow(order.command, observer);
    } catch (error) {
      if (error instanceof OperatorError) return { refusal: error.message };
      throw error;
    }
  }

  /**
   * Renews the survey that makes the nodes report their lamp status while a client is following.
   */
  #follow(observer: Observer): void {
    const nowMs = realClock.now();
    if (nowMs - this.#askedAtMs < ASK_MS) return;
    this.#askedAtMs = nowMs;
    observer.survey(FOLLOW_MS);
  }

  /**
   * Waits for the next event or the long-poll timeout. Resolves to false if too many requests are
   * already waiting.
   */
  async #nextEvent(): Promise<boolean> {
    if (this.#waiting.size >= WAITING_MAX) return false;
    await new Promise<void>((resolve) => {
      const limit = setTimeout(() => wake(), NEWS_MS);
      const wake = () => {
        clearTimeout(limit);
        this.#waiting.delete(wake);
        resolve();
      };
      this.#waiting.add(wake);
    });
    return true;
  }
}

const follow = async (command: Ordered, observer: Observer): Promise<Reply> => {
  if (command.kind !== 'alarm.acknowledge') {
    const { index, term } = await observer.commit(command);
    return { index, term };
  }
  observer.acknowledge(command.about, command.by);
  return {};
};

const textOf = (command: Ordered): string =>
  command.kind === 'alarm.acknowledge'
    ? `${command.by} acknowledges ${command.about}`
    : commandText(command);

const passed = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
