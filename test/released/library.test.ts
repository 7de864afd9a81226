/**
 * Checks runtime compatibility with release 0.1: the library exports the same values, and its
 * machines have the same ids, states and accepted events. `still-compiles.ts` checks the types.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { AnyStateMachine, StateNode } from 'xstate';
import * as library from '../../library/greenwave.ts';

interface Surface {
  readonly values: readonly string[];
  readonly machines: Readonly<
    Record<string, { readonly id: string; readonly states: string[]; readonly events: string[] }>
  >;
}

/** The exports of release 0.1, as recorded from that release. */
const released = JSON.parse(
  readFileSync(new URL('library.json', import.meta.url), 'utf8'),
) as Surface;

const statesOf = (node: StateNode): string[] => [
  node.id,
  ...Object.values(node.states).flatMap(statesOf),
];

test('the library exports every released value', () => {
  expect(released.values.length).toBeGreaterThan(40);
  expect(released.values.filter((name) => !(name in library))).toEqual([]);
});

test.each(Object.entries(released.machines))(
  '%s has its released id and states, and accepts its released events',
  (name, { id, states, events }) => {
    const machine = Object.entries(library).find(([one]) => one === name)?.[1] as AnyStateMachine;
    expect(machine.id).toBe(id);
    const currentStates = statesOf(machine.root as unknown as StateNode);
    expect(states.filter((state) => !currentStates.includes(state))).toEqual([]);
    expect(events.filter((type) => !machine.events.includes(type))).toEqual([]);
  },
);
