/**
 * Answers the operators at the centre for one district, and passes on their orders. The district
 * sees what it sees of any operator: a command that is checked, signed by the gateway's own key, and
 * agreed on through the log.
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

/** How long an answer waits for news, and how many may wait at one time. */
const NEWS_MS = 1_000;
const WAITING_MAX = 200;
/** While somebody follows, how often nodes are asked, and how long they then tell of changes. */
const ASK_MS = 1_000;
const FOLLOW_MS = 5_000;
/** How long nodes may take to say how they are. In milliseconds. */
const NODES_MS = 500;
/** Where another gateway of the district takes orders, its answer comes first. In milliseconds. */
const OTHERS_FIRST_MS = 500;

/** Everybody together. Whoever gets no answer asks again. */
const MESSAGES = { aSecond: 500, atOnce: 1_000 };
/** Questions about everything, whose answers are long. */
const LARGE_QUESTIONS = { aSecond: 10, atOnce: 30 };
const ORDERS = { aSecond: 100, atOnce: 500 };
/** Lines about refused orders. */
const LINES = { aSecond: 1, atOnce: 10 };

const OPEN =
  'WARNING: whoever reaches the server can order here, without a signature (--unsigned-orders)';

/** What questions and orders have in common, also those of later versions. */
const headCheck = schemaCheck(
  Type.Object({ id: tokenSchema, gateway: Type.Optional(tokenSchema) }),
);
const checks = { question: schemaCheck(questionSchema), order: schemaCheck(signedOrderSchema) };

interface DeskOptions {
  readonly district: string;
  readonly connection: NatsConnection;
  /** The name of this gateway, different for each run. */
  readonly gateway: string;
  readonly keys: Keyring | undefined;
  /** Orders count without a signature, where the district has no key of operators. */
  readonly isOpen: boolean;
  readonly tell: (text: string) => void;
}

type Reply = Answers[keyof Answers] | { refusal: string; isBusy?: true };

const STRANGE: Reply = {
  refusal:
    'the gateway does not understand this: it is of another version, or the district refuses such a command',
};
const BUSY: Reply = { refusal: 'the gateway has too much to do', isBusy: true };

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

  /** Receives every event of the observer's bus, from before the district is found. */
  record = (event: { readonly type: string }): void => {
    if (!this.#news.see(event as BusEvent)) return;
    for (const wake of this.#waiting) wake();
  };

  /** The district is found. */
  open(observer: Observer): void {
    const { district, isOpen, tell } = this.#options;
    const { ask, order } = subjectsOf(tokenOf(district));
    this.#serve(ask, checks.question, (question) => this.#replyTo(question, observer));
    this.#serve(order, checks.order, (signed) => this.#resultOf(signed, observer));
    tell(this.#orders.objection(true) ?? (isOpen ? OPEN : 'operators at the centre can order'));
  }

  close(): void {
    for (const subscription of this.#subscriptions) subscription.unsubscribe();
  }

  /** Answers every message on a subject that is for this gateway. */
  #serve<T>(subject: string, check: SchemaCheck<T>, reply: (content: T) => Promise<Reply>): void {
    const { connection, tell, gateway, keys } = this.#options;
    const take = async (message: Msg) => {
      const head = read(message.data, headCheck);
      if (!head || (head.gateway ?? gateway) !== gateway) return;
      const content = read(message.data, check);
      await answer(message, content ? await reply(content) : STRANGE, { id: head.id, keys });
    };
    const callback = (error: Error | null, message: Msg) => {
      if (error) tell(`operators at the centre are not heard: ${error.message}`);
      else if (this.#messages.take(realClock.now())) {
        take(message).catch((thrown: Error) => tell(`no answer was sent: ${thrown.message}`));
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
        // They were told before the asker did anything.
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
      if (this.#lines.take(nowMs)) tell(`an order from the centre is refused: ${refusal}`);
      return { refusal };
    }
    if (!this.#ordersTaken.take(nowMs)) return BUSY;
    tell(`ordered from the centre: ${textOf(order.command)}`);
    try {
      return await follow(order.command, observer);
    } catch (error) {
      if (error instanceof OperatorError) return { refusal: error.message };
      throw error;
    }
  }

  /** Nodes tell their lamps as long as somebody wants to know. */
  #follow(observer: Observer): void {
    const nowMs = realClock.now();
    if (nowMs - this.#askedAtMs < ASK_MS) return;
    this.#askedAtMs = nowMs;
    observer.survey(FOLLOW_MS);
  }

  /** Resolves at the next event, or a moment later; with false if too many wait already. */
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
    ? `${command.by} sees to ${command.about}`
    : commandText(command);

const passed = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
