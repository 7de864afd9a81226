/**
 * Handles what a parent sends to `clusterMember`, and what other members send to the parent. It
 * resolves recipients from the events that the parent has seen, so both agree on who leads.
 */
import type { AnyEventObject } from 'xstate';
import type { Clock } from '../../actors/bus/clock.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import type {
  ApplicationEvent,
  ClusterEvent,
  NotSentCode,
  RoleEvent,
} from '../../protocol/cluster/application-events.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { isRecord, parseValidJson } from '../../protocol/json.ts';
import { encodeEvent } from './json-value.ts';
import { Mailbox, QUEUE_BYTES_MAX } from './mailbox.ts';

/** The batches that may wait until a new leader is in charge. Further ones are lost. */
const HELD_BATCHES_MAX = 500;

interface Options {
  readonly id: string;
  readonly clock: Clock;
  readonly sendBack: (event: ClusterEvent) => void;
  readonly onError: (message: string) => void;
  /** True from this member's election until it reports `cluster.leading`. */
  readonly isTakingOffice: () => boolean;
}

interface Refusal {
  readonly code: NotSentCode;
  readonly reason: string;
}

const isEvent = (value: unknown): value is ApplicationEvent =>
  isRecord(value) && typeof value['type'] === 'string';

const toText = (event: unknown): string | Refusal => {
  if (!isEvent(event))
    return { code: 'invalid', reason: '`event` must be an object with a `type`' };
  try {
    encodeEvent(event);
    return JSON.stringify(event);
  } catch (error) {
    return { code: 'invalid', reason: messageOf(error) };
  }
};

export class MemberExchange {
  readonly #options: Options;
  readonly #mailbox: Mailbox;
  readonly #held: { readonly from: string; readonly events: readonly string[] }[] = [];
  #node: MemberNode | undefined;
  #leader: string | null = null;
  #members: readonly string[] = [];
  #isClosed = false;

  constructor(options: Options) {
    this.#options = options;
    this.#mailbox = new Mailbox(options.clock, (to, events) => {
      if (to === options.id) this.#receive(to, events);
      else this.#node?.send({ type: 'node.events', events }, to);
    });
  }

  /** Connects one incarnation of the member. */
  attach(node: MemberNode): void {
    this.#node = node;
    node.watch((event: BusEvent) => {
      if (event.type === 'node.events' && this.#mailbox.accept(event))
        this.#receive(event.from, event.events);
    });
  }

  /** Passes an event of the member's role on to the parent. */
  report(event: RoleEvent): void {
    if (event.type === 'cluster.leading') this.#leader = this.#options.id;
    if (event.type === 'cluster.following') this.#leader = event.leader;
    if (event.type === 'cluster.membersChanged') this.#members = event.members;
    if (event.type === 'cluster.failed') [this.#leader, this.#members] = [null, []];
    this.#options.sendBack(event);
    for (const { from, events } of this.#held.splice(0)) this.#receive(from, events);
  }

  handle(request: AnyEventObject): void {
    if (request.type === 'cluster.stepDown') this.#node?.stepDown();
    else if (request.type === 'cluster.send') this.#sendOrReport(request);
    else
      this.#options.onError(
        `clusterMember does not know the event ${request.type}; send it cluster.send or cluster.stepDown`,
      );
  }

  #sendOrReport({ to, event }: AnyEventObject): void {
    const { clock, sendBack, onError } = this.#options;
    const refusal = this.#send(to, event);
    if (!refusal) return;
    if (refusal.code === 'invalid') onError(`cluster.send was refused: ${refusal.reason}`);
    // Deferred, so that a parent that retries at once does not block its event loop.
    const notify = () =>
      this.#isClosed || sendBack({ type: 'cluster.notSent', to, event, ...refusal });
    clock.setTimeout(notify, 0);
  }

  close(): void {
    this.#isClosed = true;
    this.#mailbox.flush();
  }

  #send(to: unknown, event: unknown): Refusal | undefined {
    const text = toText(event);
    if (typeof text !== 'string') return text;
    const ids = this.#resolve(to);
    if ('code' in ids) return ids;
    const full = ids.find((id) => !this.#mailbox.hasRoom(id, text));
    if (full !== undefined)
      return { code: 'queueFull', reason: `${QUEUE_BYTES_MAX} bytes already wait for ${full}` };
    for (const id of ids) this.#mailbox.post(id, text);
    return undefined;
  }

  #resolve(to: unknown): readonly string[] | Refusal {
    const leader = this.#leader;
    if (to === 'leader')
      return leader === null ? { code: 'noLeader', reason: 'no leader is known' } : [leader];
    if (to !== 'all' && !(isRecord(to) && typeof to['member'] === 'string'))
      return { code: 'invalid', reason: "`to` must be 'leader', 'all' or { member: id }" };
    const member = isRecord(to) ? String(to['member']) : this.#options.id;
    // A leader's heartbeat can arrive before it is in the view.
    if (member !== leader && !this.#members.includes(member))
      return { code: 'unknownMember', reason: `${member} is not among the members in reach` };
    return to === 'all' ? this.#members : [member];
  }

  #receive(from: string, events: readonly string[]): void {
    // Followers learn of a new leader before its own parent does, which would ignore their events.
    if (this.#options.isTakingOffice()) {
      if (this.#held.length < HELD_BATCHES_MAX) this.#held.push({ from, events });
      return;
    }
    for (const text of events) {
      const event = parseValidJson(text, isEvent);
      if (event && !this.#isClosed)
        this.#options.sendBack({ type: 'cluster.received', from, event });
    }
  }
}
