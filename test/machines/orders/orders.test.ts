/** Which orders stand at an intersection: over restarts, corrected clocks and older snapshots. */
import { describe, expect, test } from 'vitest';
import { ordersMachine } from '../../../machines/orders/orders.ts';
import { storedOrders } from '../../../machines/orders/stored-orders.ts';
import { apply, problemsOf } from '../../../machines/replicated-state/apply-command.ts';
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import type { Order } from '../../../protocol/cluster/orders.ts';
import { Play } from '../play.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

const NOON_MS = 1_800_000_000_000;
const place = crossroads.id;
const admit: Command = {
  kind: 'district.admit',
  node: crossroads.node ?? '',
  store: 's',
  intersection: crossroads,
  links: [],
};
const flash: Command = { kind: 'order.give', intersection: place, order: 'flash' };
const until = (untilMs: number): Command => ({ ...flash, untilMs });
const state = (...commands: readonly Command[]): State =>
  commands.reduce<State>(apply, { voters: [], members: [] });

const told = (said: readonly Emitted[]): string[] =>
  said.flatMap((event) =>
    event.type === 'orders.changed' ? [event.orders.map(({ order }) => order).join(' ')] : [],
  );

const none = { orders: [], index: 0, term: 0 };

/** A node whose clock shows noon when it starts. */
const begin = (stored = none as ReturnType<typeof storedOrders>) => {
  const play = new Play(ordersMachine, { intersection: crossroads, stored });
  let wallMs = NOON_MS;
  /** What the machine emits, with the time of day told whenever it asks. */
  const answered = (said: readonly Emitted[]): Emitted[] => {
    if (!said.some(({ type }) => type === 'clock.ask')) return [...said];
    const answer = { type: 'clock.told', minute: 0, wallMs: wallMs + play.nowMs } as const;
    return [...said, ...answered(play.hear(answer))];
  };
  const committed = (index: number, after: State, command: Command, term = 1) =>
    answered(play.hear({ type: 'replica.committed', index, term, command, state: after }));
  const pass = (ms: number) => {
    const said: Emitted[] = [];
    for (let k = 0; k < ms / 1000; k += 1) said.push(...answered(play.pass(1000)));
    return said;
  };
  const first = answered(play.hear({ type: 'membership.settled' }));
  return {
    play,
    committed,
    pass,
    first,
    correct: (byMs: number) => {
      wallMs += byMs;
    },
  };
};

describe('an order', () => {
  test('without an end stands until another ends it', () => {
    const node = begin();
    expect(told(node.committed(1, state(admit, flash), flash))).toEqual(['flash']);
    expect(told(node.pass(3600))).toEqual([]);
    const end: Command = { kind: 'order.end', intersection: place };
    expect(told(node.committed(2, state(admit, flash, end), end))).toEqual(['']);
  });

  test('ends in time of day, also where nobody can agree, and is then removed from the log', () => {
    const node = begin();
    const order = until(NOON_MS + 90_000);
    node.committed(1, state(admit, order), order);
    expect(told(node.pass(89_000))).toEqual([]);
    const said = node.pass(2000);
    expect(told(said)).toEqual(['']);
    const command = { ...order, kind: 'order.end' };
    expect(said).toContainEqual(expect.objectContaining({ type: 'replica.request', command }));
  });

  test('follows a clock that is corrected', () => {
    const node = begin();
    const order = until(NOON_MS + 600_000);
    node.committed(1, state(admit, order), order);
    node.correct(300_000);
    expect(told(node.pass(299_000))).toEqual([]);
    expect(told(node.pass(2_000))).toEqual(['']);
  });

  test('stands over a restart, and an older snapshot does not interrupt it', () => {
    const entries = [admit, flash].map((command) => ({ term: 3, command }));
    const node = begin(storedOrders({ base: null, first: 1, entries }, crossroads));
    expect(told(node.first)).toEqual(['flash']);
    const older = state(admit);
    expect(
      told(node.play.hear({ type: 'replica.restored', index: 1, term: 3, state: older })),
    ).toEqual([]);
    expect(told(node.committed(2, state(admit, flash), flash, 3))).toEqual([]);
  });

  test('that was never committed ends when a later leader is followed', () => {
    const entries = [admit, flash].map((command) => ({ term: 3, command }));
    const node = begin(storedOrders({ base: null, first: 1, entries }, crossroads));
    const open: Command = { kind: 'term.open', leader: 'x' };
    expect(told(node.committed(2, state(admit, open), open, 4))).toEqual(['']);
  });
});

describe('the replicated state', () => {
  const kinds = ({ orders = [] }: State) => orders.map(({ order, of }) => [order, of].join(' '));
  const give = (order: Order['order'], rest: Partial<Order> = {}): Command => ({
    kind: 'order.give',
    intersection: place,
    order,
    ...rest,
  });
  const force = (of: string) => give('sensor', { of, on: true, untilMs: 1 });

  test('has one order for the lamps, and one for each thing that is forced', () => {
    const stage = give('stage', { of: 'A' });
    const after = state(admit, flash, force('a'), stage, force('b'), give('fixed'), force('a'));
    expect(kinds(after)).toEqual(['stage A', 'sensor b', 'fixed ', 'sensor a']);
  });

  test('keeps the orders of a node that says goodbye, because it may only be restarted', () => {
    const goodbye: Command = { kind: 'district.dismiss', node: crossroads.node ?? '' };
    expect(kinds(state(admit, flash, goodbye))).toEqual(['flash ']);
  });

  test('removes what is over, and nothing that was ordered since', () => {
    const end: Command = { kind: 'order.end', intersection: place, order: 'flash', untilMs: 5 };
    expect(kinds(state(admit, until(5), end))).toEqual([]);
    expect(problemsOf(state(admit, until(5), until(6)), end)).toEqual([
      `no flash stands at ${place}`,
    ]);
  });

  test.each([
    ['elsewhere', { ...flash, intersection: 'y' }, 'no intersection y in this district'],
    ['a stage that is not named', give('stage'), 'name the stage: '],
    ['an unknown stage', give('stage', { of: 'x' }), 'no stage x at '],
    ['an unknown input', give('input', { of: 'x', on: true, untilMs: 1 }), 'no input x at '],
    ['something forced without an end', give('sensor', { of: 'x', on: true }), 'needs an end'],
  ] as const)('refuses %s, and says what there is', (_, command, text) => {
    expect(problemsOf(state(admit), command as Command).join('; ')).toContain(text);
  });
});
