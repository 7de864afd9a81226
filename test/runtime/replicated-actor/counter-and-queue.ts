/** A machine with a counter and a queue, and the record of what its clients observe. */
import { assign, setup } from 'xstate';
import { isLinearizable, type Model, type Operation } from './linearizability.ts';

export type Request =
  | { readonly type: 'increment' | 'readCount' | 'dequeue' | 'readQueue' }
  | { readonly type: 'enqueue'; readonly item: number };

interface Context {
  readonly count: number;
  readonly queue: readonly number[];
  /** The response to each client's last event. */
  readonly responses: Readonly<Record<string, unknown>>;
}
type Event = Request & { readonly client: string };

const respond = (context: Context, { client }: Event, response: unknown) => ({
  responses: { ...context.responses, [client]: response },
});

export const counterAndQueue = setup({
  types: {} as { context: Context; events: Event },
}).createMachine({
  context: { count: 0, queue: [], responses: {} },
  on: {
    increment: {
      actions: assign(({ context, event }) => ({
        count: context.count + 1,
        ...respond(context, event, context.count + 1),
      })),
    },
    enqueue: {
      actions: assign(({ context, event }) => ({
        queue: [...context.queue, event.item],
        ...respond(context, event, context.queue.length + 1),
      })),
    },
    dequeue: {
      actions: assign(({ context, event }) => ({
        queue: context.queue.slice(1),
        ...respond(context, event, context.queue[0] ?? null),
      })),
    },
  },
});

export const isRead = ({ type }: Request): boolean => type.startsWith('read');

export const readResponse = ({ type, client }: Event, context: Context): unknown =>
  type === 'readCount'
    ? context.count
    : type === 'readQueue'
      ? context.queue
      : context.responses[client];

const counter: Model<number, Request> = {
  initial: 0,
  step: (count, { type }) => (type === 'increment' ? [count + 1, count + 1] : [count, count]),
};

const queue: Model<readonly number[], Request> = {
  initial: [],
  step: (items, request) => {
    if (request.type === 'enqueue') return [[...items, request.item], items.length + 1];
    return request.type === 'dequeue' ? [items.slice(1), items[0] ?? null] : [items, items];
  },
};

/** Dequeues prevail, so that the queue stays short. */
const TYPES = [
  'increment',
  'increment',
  'readCount',
  'enqueue',
  'enqueue',
  'dequeue',
  'dequeue',
  'dequeue',
  'readQueue',
] as const;

const isOnCounter = ({ input }: Operation<Request>) =>
  input.type === 'increment' || input.type === 'readCount';

export class History {
  readonly #operations: Operation<Request>[] = [];
  #position = 0;
  returnedCount = 0;

  /** Returns a request for a random number from 0 to 1. */
  draw(random: number): Request {
    const type = TYPES[Math.floor(random * TYPES.length)] ?? 'readCount';
    return type === 'enqueue' ? { type, item: this.#position } : { type };
  }

  /** Records a call, and returns the function that records its response. */
  call(input: Request): (output: unknown) => void {
    const operation = { input, calledAt: ++this.#position, returnedAt: Number.POSITIVE_INFINITY };
    this.#operations.push(operation);
    return (output) => {
      this.returnedCount += 1;
      Object.assign(operation, { output, returnedAt: ++this.#position });
    };
  }

  /** Returns the objects whose history is not linearizable. */
  listViolations(): string[] {
    const onQueue = this.#operations.filter((one) => !isOnCounter(one));
    return [
      ...(isLinearizable(counter, this.#operations.filter(isOnCounter)) ? [] : ['counter']),
      ...(isLinearizable(queue, onQueue) ? [] : ['queue']),
    ];
  }
}
