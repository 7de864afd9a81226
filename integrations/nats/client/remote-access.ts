/**
 * Client that accesses a district over NATS, through the district's gateway (`greenwave city`). It
 * fetches the state and then long-polls for events. Each order is signed together with a nonce that
 * the gateway issued for it.
 */

import { randomUUID } from 'node:crypto';
import type { NatsConnection } from '@nats-io/transport-node';
import { stateAfter } from '../../../machines/replicated-state/apply-command.ts';
import type { Emitted, Heard } from '../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { assertOperator, namedKeyring } from '../../../runtime/keys/keyring.ts';
import type {
  ClientOptions,
  Committed,
  DistrictClient,
  LampStatus,
} from '../../../runtime/operator/district-client.ts';
import type { Keyring } from '../../../transport/keyring.ts';
import { LIFETIME_MS_MAX, type Ordered, orderWord } from '../order-desk.ts';
import {
  type Answers,
  answerChecks,
  type Question,
  type RelayedEvent,
  refusalCheck,
} from '../questions.ts';
import { subjectsOf, tokenOf } from '../subjects.ts';
import { ask, NoAnswerError } from './answers.ts';
import { connectToNats, type NatsOptions } from './connection.ts';

/** Request timeouts. Orders have a longer timeout because the response follows the commit. */
const ANSWER_MS_MAX = 5_000;
const AGREED_MS_MAX = 25_000;
/**
 * Delay before a request is retried, and how long a gateway may be unresponsive before the client
 * fails.
 */
const AGAIN_MS = 500;
const SILENT_MS_MAX = 15_000;

type RemoteJoining = ClientOptions & NatsOptions;
type Watch = (event: Emitted & { at: number }) => void;

/** Connects to the district, runs `act`, and disconnects, even if `act` throws. */
export const withRemote = async <T>(
  district: District,
  joining: RemoteJoining,
  act: (access: DistrictClient) => Promise<T>,
): Promise<T> => {
  const line = await open(district, joining);
  const access = new RemoteAccess(line, joining.onEvent);
  try {
    await access.open();
    return await Promise.race([act(access), access.failed]);
  } finally {
    access.close();
  }
};

/** Fetches the latest status messages of a district's nodes. */
export const nodesOver = async (district: District, joining: RemoteJoining): Promise<Heard[]> => {
  const line = await open(district, { ...joining, onlyWatches: true });
  try {
    const { messages } = await line.ask('nodes');
    return messages.map((message) => eventOf(message) as Heard);
  } finally {
    line.close();
  }
};

/**
 * Converts a relayed event to the form that an observer receives, without the header fields that
 * only journals need.
 */
const eventOf = (relayed: RelayedEvent): (Emitted | Heard) & { at: number } => {
  const agoMs = 'agoMs' in relayed ? relayed.agoMs : 0;
  return { ...relayed, at: performance.now() - agoMs } as (Emitted | Heard) & { at: number };
};

const open = async (district: District, joining: RemoteJoining): Promise<Line> => {
  const { onlyWatches, nats } = joining;
  const keyring = namedKeyring(district.name, joining);
  if (!onlyWatches) assertOperator(keyring, joining);
  const connection = await connectToNats(joining, { name: `greenwave for ${district.name}` });
  const line = new Line(connection, { district: district.name, nats, keyring });
  try {
    await line.greet(!onlyWatches);
    return line;
  } catch (error) {
    line.close();
    throw error;
  }
};

interface Place {
  readonly district: string;
  readonly nats: string;
  readonly keyring: Keyring | undefined;
}

/** Sends queries and orders to the gateway of one district. */
class Line {
  readonly #connection: NatsConnection;
  readonly #place: Place;
  readonly #subjects: ReturnType<typeof subjectsOf>;
  #gateway = '';

  constructor(connection: NatsConnection, place: Place) {
    this.#connection = connection;
    this.#place = place;
    this.#subjects = subjectsOf(tokenOf(place.district));
  }

  /**
   * Discovers a gateway. Throws `OperatorError` if no gateway responds, or if orders are required
   * and the gateway would reject them.
   */
  async greet(isForOrders: boolean): Promise<void> {
    const { district, nats, keyring } = this.#place;
    const orders: Question['orders'] = keyring?.isOperator ? 'signed' : 'unsigned';
    const question = { about: 'gateway' as const, ...(isForOrders && { orders }) };
    try {
      const { gateway, objection } = await this.#ask(question);
      if (objection !== undefined) throw new OperatorError(objection);
      this.#gateway = gateway;
    } catch (error) {
      if (!(error instanceof NoAnswerError) || !error.isNobody) throw error;
      throw new OperatorError(
        `no gateway responds for ${district} at ${nats}: check that \`greenwave city\` is running ` +
          'for the district and that its NATS server is connected to this server',
      );
    }
  }

  ask<K extends Exclude<Question['about'], 'gateway'>>(
    about: K,
    more: Pick<Question, 'after'> = {},
  ): Promise<Answers[K]> {
    return this.#ask({ about, gateway: this.#gateway, ...more });
  }

  async order(command: Ordered): Promise<Answers['order']> {
    const { district, keyring } = this.#place;
    const { number } = await this.ask('number');
    const gateway = this.#gateway;
    const order = { gateway, number, district, lifetimeMs: LIFETIME_MS_MAX, command };
    const signature = keyring?.isOperator && {
      proof: keyring.signed(orderWord(order)),
      ...(keyring.grant !== undefined && { grant: keyring.grant }),
    };
    return this.#send('order', { ...order, ...signature });
  }

  close(): void {
    void this.#connection.close();
  }

  #ask<K extends Question['about']>(question: Omit<Question, 'id'> & { about: K }) {
    return this.#send(question.about, question) as Promise<Answers[K]>;
  }

  async #send<K extends keyof Answers>(kind: K, content: object): Promise<Answers[K]> {
    const isOrder = kind === 'order';
    const asking = {
      subject: isOrder ? this.#subjects.order : this.#subjects.ask,
      limitMs: isOrder ? AGREED_MS_MAX : ANSWER_MS_MAX,
      keys: this.#place.keyring,
    };
    const answer = await ask(this.#connection, { ...content, id: randomUUID() }, asking);
    if (refusalCheck.isValid(answer)) {
      throw answer.isBusy ? new NoAnswerError(answer.refusal) : new OperatorError(answer.refusal);
    }
    if (!answerChecks[kind].isValid(answer)) {
      throw new OperatorError('this version of greenwave cannot parse the response of the gateway');
    }
    return answer as Answers[K];
  }
}

class RemoteAccess implements DistrictClient {
  readonly failed: Promise<never>;
  readonly #line: Line;
  readonly #watchers: Watch[];
  #state: State = { voters: [], members: [] };
  #leader: string | null = null;
  #last = 0;
  #isClosed = false;
  #fail: (error: Error) => void = () => {};

  constructor(line: Line, onEvent: Watch | undefined) {
    this.#line = line;
    this.#watchers = onEvent ? [onEvent] : [];
    this.failed = new Promise((_, reject) => {
      this.#fail = reject;
    });
    this.failed.catch(() => {});
  }

  /** Loads the district's state, then polls for events in the background. */
  async open(): Promise<void> {
    await this.#learn();
    void this.#follow();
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
    this.#watchers.push((event) => {
      const before = state;
      state = stateAfter(before, event);
      if (event.type === 'replica.committed') listener(event.command, before);
    });
  }

  onLampStatus(listener: (tell: LampStatus) => void): void {
    this.#watchers.push((event) => {
      const told = event as { type: string };
      if (told.type === 'phases.tell') listener(told as LampStatus);
    });
  }

  /** No-op: the gateway polls the nodes for as long as a client is following the district. */
  survey(): void {}

  close(): void {
    this.#isClosed = true;
    this.#line.close();
  }

  /** Sends an order. Orders are idempotent, so the order is retried if there is no response. */
  async #order(command: Ordered): Promise<Answers['order']> {
    const untilMs = performance.now() + AGREED_MS_MAX;
    for (;;) {
      try {
        return await this.#line.order(command);
      } catch (error) {
        if (!(error instanceof NoAnswerError)) throw error;
        if (performance.now() > untilMs) {
          throw new OperatorError(
            `${error.message}. The command may or may not have been committed: ` +
              'check the status of the district before you retry',
          );
        }
        await paused();
      }
    }
  }

  async #learn(): Promise<void> {
    const { state, leader = null, last, events } = await this.#line.ask('state');
    [this.#leader, this.#last] = [leader, last];
    const known = { type: 'replica.restored' as const, index: 0, term: 0, state };
    for (const event of [known, ...events]) this.#see(event);
  }

  /**
   * Polls for events. After an error, reloads the state, because a different gateway with different
   * sequence numbers may respond next.
   */
  async #follow(): Promise<void> {
    let [heardAtMs, isFollowing] = [performance.now(), true];
    while (!this.#isClosed) {
      try {
        if (!isFollowing) await this.#line.greet(false);
        const news = isFollowing && (await this.#line.ask('news', { after: this.#last }));
        if (!news || news.isLost) await this.#learn();
        else {
          [this.#leader, this.#last] = [news.leader ?? null, news.last];
          for (const event of news.events) this.#see(event);
        }
        [heardAtMs, isFollowing] = [performance.now(), true];
      } catch (error) {
        if (performance.now() - heardAtMs > SILENT_MS_MAX) return this.#fail(error as Error);
        isFollowing = false;
        await paused();
      }
    }
  }

  #see(relayed: RelayedEvent): void {
    const event = eventOf(relayed);
    this.#state = stateAfter(this.#state, event);
    for (const watch of this.#watchers) watch(event as Emitted & { at: number });
  }
}

const paused = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
