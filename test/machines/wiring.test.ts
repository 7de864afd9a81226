/**
 * An action or guard that handles particular event types calls `assertEvent`, and a failed
 * assertion puts a node into fail-safe. These tests prove that no statechart can make such an
 * assertion fail, even on transitions that no other test takes.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  type AnyStateMachine,
  and,
  createMachine,
  initialTransition,
  not,
  transition,
} from 'xstate';
import { corridorMachine } from '../../gateways/city/corridor/corridor.ts';
import { outboxMachine } from '../../gateways/city/outbox.ts';
import { sessionMachine } from '../../gateways/rsmp/session/session.ts';
import { electionMachine } from '../../machines/cluster/consensus/election.ts';
import { nodeMachines } from '../../machines/node.ts';
import { otherMachines } from '../../machines/other-machines.ts';
import {
  findChartFile,
  findMachineFile,
} from '../../xstate-tools/test-generator/command/machine-file.ts';
import { ROOT } from '../source-text.ts';
import { ANY_EVENT, listUses, type Use } from './wiring.ts';

const { node: _, ...others } = otherMachines;
const MACHINES: readonly { file: string; chart?: string; machine: AnyStateMachine }[] = [
  ...Object.entries({ ...nodeMachines, ...others }).map(([name, machine]) => ({
    file: findMachineFile(name),
    chart: findChartFile(name),
    machine,
  })),
  { file: 'gateways/city/corridor/corridor.ts', machine: corridorMachine },
  { file: 'gateways/city/outbox.ts', machine: outboxMachine },
  { file: 'gateways/rsmp/session/session.ts', machine: sessionMachine },
];

const UNKNOWN_EVENT = 'test.unknown';

/**
 * Creates a machine with a different statechart and the actions and guards of the given machine.
 */
const rewire = (
  { implementations: { actions, guards } }: AnyStateMachine,
  config: Parameters<typeof createMachine>[0],
): AnyStateMachine => createMachine(config, { actions, guards });

/** Runs one action or guard of a machine with an empty context and an event without a payload. */
const run = (original: AnyStateMachine, { kind, name, eventType }: Use): void => {
  // Use an unknown event in place of `xstate.init`, for which XState selects no transition. No
  // `assertEvent` call accepts either event.
  const type = [ANY_EVENT, 'xstate.init'].includes(eventType) ? UNKNOWN_EVENT : eventType;
  const wired = kind === 'guards' ? { guard: name, actions: [] } : { actions: name };
  const machine = rewire(original, { on: { [type]: wired } });
  transition(machine, initialTransition(machine)[0], { type });
};

/**
 * Returns true if `assertEvent` rejects the event. Other errors are ignored, because they result
 * from the missing context and payload.
 */
const isRejected = (machine: AnyStateMachine, use: Use): boolean => {
  try {
    run(machine, use);
    return false;
  } catch (error) {
    return error instanceof Error && error.message.includes('Expected event ');
  }
};

const findMiswired = (machine: AnyStateMachine): string[] => [
  ...new Set(
    listUses(machine)
      .filter((use) => isRejected(machine, use))
      .map(({ name, eventType }) => `${name} on ${eventType}`),
  ),
];

describe.each(MACHINES)('$file', ({ file, chart = file, machine }) => {
  // A large machine keeps its guards and actions in a file beside its statechart.
  const source = [...new Set([file, chart, chart.replace(/\.ts$/, '-setup.ts')])]
    .map((one) => join(ROOT, one))
    .filter(existsSync)
    .map((path) => readFileSync(path, 'utf8'))
    .join('\n');

  test('wires each action and guard only to event types that its assertion accepts', () => {
    expect(findMiswired(machine)).toEqual([]);
  });

  // The previous test would miss an `assertEvent` call that is in an inline function or is not the
  // first statement.
  test('has assertions only in named actions and guards, which throw on any other event', () => {
    const asserting = listUses(machine)
      .filter((use) => isRejected(machine, { ...use, eventType: UNKNOWN_EVENT }))
      .map(({ kind, name }) => `${kind}.${name}`);
    expect(new Set(asserting).size).toBe(source.match(/\bassertEvent\(/g)?.length ?? 0);
  });

  test('refers to named actions and guards only from its statechart', () => {
    expect(source).not.toMatch(/\b(enqueue|check)\(/);
  });
});

describe('a miswired action or guard', () => {
  const OTHER = 'clock.due';

  test('throws an error that names the received and the expected event type', () => {
    const machine = rewire(electionMachine, { on: { [OTHER]: { actions: 'recordVoters' } } });
    expect(() => transition(machine, initialTransition(machine)[0], { type: OTHER })).toThrow(
      /"clock\.due".*"replica\.configured"/,
    );
  });

  const leaveIdle = { on: { [OTHER]: 'busy' } };
  test.each([
    {
      where: 'on a transition',
      idle: { on: { [OTHER]: { actions: 'recordVoters' } } },
      found: `recordVoters on ${OTHER}`,
    },
    {
      where: 'on exit',
      idle: { ...leaveIdle, exit: 'recordVoters' },
      found: `recordVoters on ${OTHER}`,
    },
    {
      where: 'on entry to a nested initial state',
      idle: leaveIdle,
      busy: { initial: 'inner', states: { inner: { entry: 'recordVoters' } } },
      found: `recordVoters on ${OTHER}`,
    },
    {
      where: 'on entry to a parallel region that is not the target',
      idle: { on: { [OTHER]: 'busy.left' } },
      busy: { type: 'parallel' as const, states: { left: {}, right: { entry: 'recordVoters' } } },
      found: `recordVoters on ${OTHER}`,
    },
    { where: 'at start-up', idle: { entry: 'recordVoters' }, found: 'recordVoters on xstate.init' },
    {
      where: 'on an eventless transition',
      idle: { always: { target: 'busy', actions: 'recordVoters' } },
      found: `recordVoters on ${ANY_EVENT}`,
    },
    {
      where: 'on a delayed transition',
      idle: { after: { 5: { actions: 'recordVoters' } } },
      found: 'recordVoters on xstate.after.5.miswired.idle',
    },
    {
      where: 'inside a combined guard',
      idle: { on: { [OTHER]: { guard: and(['isVoter', not('isTransfer')]) } } },
      found: `isTransfer on ${OTHER}`,
    },
    {
      where: 'inside a combined guard that has a name',
      idle: { on: { [OTHER]: { guard: 'canAcceptTransfer' } } },
      found: `isCurrentTerm on ${OTHER}`,
    },
  ])('is detected $where', ({ idle, busy = {}, found }) => {
    const machine = rewire(electionMachine, {
      id: 'miswired',
      initial: 'idle',
      states: { idle, busy },
    });
    expect(findMiswired(machine)).toEqual([found]);
  });
});
