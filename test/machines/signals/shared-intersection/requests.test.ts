/**
 * Tests how pedestrian calls, transit priority and unavailable lamps affect the schedule of a
 * shared intersection.
 */
import { describe, expect, test } from 'vitest';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import type { GrantCommand } from '../../../../machines/signals/shared-intersection/grant.ts';
import {
  computeNextGrant,
  type GrantRequests,
} from '../../../../machines/signals/shared-intersection/next-grant.ts';
import { scheduleMachine } from '../../../../machines/signals/shared-intersection/schedule.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import {
  committed,
  crossing,
  NODES,
  replicatedState,
  restored,
  timescale,
  timing,
} from './four-node-intersection.ts';

const SECOND_MS = 1_000;
const oncall = (intersection: Intersection): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) =>
    group.kind === 'pedestrian' ? { ...group, onCall: true } : group,
  ),
});
const quiet = oncall(crossing);
/** An intersection with an exclusive pedestrian stage. */
const alone: Intersection = {
  ...quiet,
  conflicts: [...quiet.conflicts, ['walk', 'N'], ['walk', 'S']],
  stages: [
    { id: 'ns', green: ['N', 'S'] },
    { id: 'walk', green: ['walk'] },
    { id: 'ew', green: ['E', 'W'] },
  ],
};
const stateOf = (intersection: Intersection, more: Partial<State> = {}): State => {
  const state = replicatedState();
  const members = state.members.map((member) => ({ ...member, intersection }));
  return { ...state, members, ...more };
};
const planOf = (splits: [string, number][]) => ({
  id: 'rush',
  cycleS: splits.reduce((sum, [, splitS]) => sum + splitS, 0),
  intersections: [
    { id: 'x1', offsetS: 0, splits: splits.map(([stage, splitS]) => ({ stage, splitS })) },
  ],
});

interface Run {
  readonly intersection?: Intersection;
  readonly state?: State;
  readonly untilMs?: number;
  readonly requestsAt?: (nowMs: number, state: State) => GrantRequests;
}

/**
 * Runs the scheduler every `retryMs`. Returns the right-of-way leases, each with the time at which
 * it was granted, and asserts that each lease is valid.
 */
const run = ({
  intersection = quiet,
  untilMs = 120_000,
  requestsAt = () => ({}),
  ...rest
}: Run) => {
  let { state = stateOf(intersection) } = rest;
  const grants: { nowMs: number; grant: GrantCommand }[] = [];
  for (let nowMs = 10_000; nowMs <= untilMs; nowMs += timing.retryMs) {
    const present = Object.fromEntries(NODES.map((node) => [node, nowMs - 500]));
    const outlook = { state, timing, nowMs, availableNodes: NODES, present };
    const grant = computeNextGrant(outlook, intersection, requestsAt(nowMs, state));
    if (!grant) continue;
    expect(validateCommand(state, grant)).toEqual([]);
    state = apply(state, grant);
    grants.push({ nowMs, grant });
  }
  return { grants, state };
};

const groupsOf = (grants: readonly { grant: GrantCommand }[]) =>
  new Set(grants.flatMap(({ grant }) => grant.grants.map(({ group }) => group)));

/** Returns each scheduled stage with its start time and final green duration. */
const turnsOf = (grants: readonly { grant: GrantCommand }[]) => {
  const turns = new Map<number, GrantCommand['last']>();
  for (const { grant } of grants) turns.set(grant.last.fromMs, grant.last);
  return [...turns.values()].map((last) => ({ ...last, greenMs: last.greenUntilMs - last.fromMs }));
};

describe('an on-call crossing', () => {
  test('is omitted from its stage unless it is called, even under a plan', () => {
    const plan = planOf([
      ['ns', 20],
      ['ew', 20],
    ]);
    for (const state of [stateOf(quiet), stateOf(quiet, { plan })]) {
      expect([...groupsOf(run({ state }).grants)].sort()).toEqual(['E', 'N', 'S', 'W']);
    }
  });

  test('gets one walk interval per call, with its clearance inside the right of way', () => {
    const requestsAt = (nowMs: number) => ({
      walks: nowMs > 30_000 && nowMs < 40_000 ? ['walk'] : [],
    });
    const { grants } = run({ requestsAt });
    const walks = grants.flatMap(({ nowMs, grant }) =>
      grant.grants.filter(({ group }) => group === 'walk').map((one) => ({ nowMs, ...one })),
    );
    expect(new Set(walks.map(({ fromMs }) => fromMs)).size).toBe(1);
    expect(walks[0]?.nowMs).toBeGreaterThan(30_000);
    const { fromMs = 0, untilMs = 0 } = walks.at(-1) ?? {};
    // The right-of-way lease must cover 4 s of walk, 4 s of pedestrian clearance and 1 s of red
    // clearance.
    expect(untilMs - fromMs).toBeGreaterThanOrEqual(9 * SECOND_MS);
  });

  test('is added to an already granted stage if enough green remains', () => {
    const first = run({ untilMs: 10_000 });
    const { fromMs, greenUntilMs } = turnsOf(first.grants).at(-1) ?? { fromMs: 0, greenUntilMs: 0 };
    const isCalled = (nowMs: number) => nowMs > 10_600;
    const { grants } = run({ requestsAt: (nowMs) => ({ walks: isCalled(nowMs) ? ['walk'] : [] }) });
    const walk = grants.find(({ grant }) => grant.grants.some(({ group }) => group === 'walk'));
    const right = walk?.grant.grants.find(({ group }) => group === 'walk');
    expect(right?.fromMs).toBeGreaterThanOrEqual(fromMs);
    expect(walk?.nowMs).toBeLessThan(40_000);
    expect(greenUntilMs).toBeGreaterThan(fromMs);
  });

  test('with an exclusive stage is skipped unless it is called', () => {
    const { grants } = run({ intersection: alone });
    expect(new Set(grants.map(({ grant }) => grant.last.stage))).toEqual(new Set(['ns', 'ew']));
    const called = run({ intersection: alone, requestsAt: () => ({ walks: ['walk'] }) });
    expect(called.grants.map(({ grant }) => grant.last.stage)).toContain('walk');
  });

  test('is served like all other signal groups if all are on call and none is called', () => {
    const intersection = {
      ...quiet,
      groups: quiet.groups.map((group) => ({ ...group, onCall: true })),
    };
    const { grants } = run({ intersection, state: stateOf(intersection) });
    expect([...groupsOf(grants)].sort()).toEqual(['E', 'N', 'S', 'W', 'walk']);
  });
});

describe('a transit vehicle', () => {
  const plan = planOf([
    ['ns', 20],
    ['ew', 20],
  ]);
  const state = stateOf(crossing, { plan });
  const UNTIL_MS = 130_000;
  const plain = () => turnsOf(run({ intersection: crossing, state, untilMs: UNTIL_MS }).grants);
  const favouring = (group: string, [fromMs, toMs]: [number, number]) => {
    let isDone = false;
    const { grants } = run({
      intersection: crossing,
      state,
      untilMs: UNTIL_MS,
      requestsAt: (nowMs, { rights }) => {
        const call = rights?.[0]?.last.call;
        const isActive = nowMs >= fromMs && nowMs < toMs && !isDone;
        if (call === undefined && grantsOf(rights).includes('t')) isDone = true;
        return isActive ? { transit: { id: 't', group } } : {};
      },
    });
    return turnsOf(grants);
  };
  const grantsOf = (rights: State['rights']) =>
    rights?.[0]?.intervals.map(({ call }) => call ?? '') ?? [];

  test('gets one extended green', () => {
    const favoured = favouring('E', [40_000, 90_000]);
    const k = favoured.findIndex(({ call }) => call === 't');
    const own = favoured[k];
    expect(own?.stage).toBe('ew');
    expect(own?.greenMs).toBeGreaterThan((plain()[k]?.greenMs ?? 0) + 2 * SECOND_MS);
    expect(favoured.filter(({ call }) => call === 't')).toHaveLength(1);
  });

  test('shortens the other greens, but not below their minimum', () => {
    const favoured = favouring('N', [36_000, 60_000]);
    const others = favoured.filter(({ stage }) => stage === 'ew').map(({ greenMs }) => greenMs);
    const usual = plain()
      .filter(({ stage }) => stage === 'ew')
      .map(({ greenMs }) => greenMs);
    expect(Math.min(...others)).toBeLessThan(Math.min(...usual.slice(0, -1)));
    expect(Math.min(...others)).toBeGreaterThanOrEqual(4 * SECOND_MS);
  });

  test('never causes a stage to be skipped, and the schedule recovers within two cycles', () => {
    const turns = favouring('N', [36_000, 60_000]);
    for (const [k, { stage }] of turns.entries()) expect(stage).not.toBe(turns[k - 1]?.stage);
    // Compare the second-to-last scheduled stage, because the scheduler is still extending the last
    // one.
    expect(turns.at(-2)).toEqual(plain().at(-2));
  });

  test('does not remove the plan id from the grants', () => {
    const turns = favouring('E', [10_000, 60_000]);
    expect(turns.every((turn) => turn.plan === 'rush')).toBe(true);
  });
});

describe('the leader', () => {
  const START_MS = 10_000;
  const newest = { ...stateOf(quiet), timescales: [timescale(2, START_MS)] };
  const scheduling = (state: State = newest) => {
    const runner = new MachineRunner(scheduleMachine, { id: 'n1n', timing }, { nowMs: START_MS });
    for (const peer of NODES.slice(1)) {
      runner.send({
        type: 'membership.joined',
        peer,
        peerIncarnation: 1,
        store: peer,
        host: '10.0.0.1',
        port: 6000,
      });
    }
    runner.send({ type: 'holder.settled' });
    runner.send(restored(state));
    runner.send({ type: 'timekeeper.kept', term: 2, offsetMs: 0, related: [] });
    for (const peer of NODES.slice(1)) {
      runner.send({ type: 'timekeeper.present', peer, sinceMs: START_MS, term: 2 });
    }
    return runner;
  };
  const report = (calls: string[], isDark = false) => ({ intersection: 'x1', calls, isDark });
  const from = (peer: string) => ({ from: peer, group: 'g', incarnation: 1, bytes: 9 });
  const granted = (runner: ReturnType<typeof scheduling>, ms = timing.retryMs) => {
    const [request] = only(runner.pass(ms), 'replica.request');
    const command = request?.command;
    return command?.kind === 'right.grant' ? command.grants.map(({ group }) => group) : [];
  };

  test('grants nothing to a node that reports unavailable lamps', () => {
    const runner = scheduling();
    runner.send({ type: 'demand.tell', ...from('n1w'), ...report([], true) });
    expect(granted(runner)).toEqual(['E']);
  });

  test('treats its own cabinet like any other', () => {
    const runner = scheduling();
    runner.send({ type: 'demand.changed', ...report([], true) });
    runner.send({ type: 'demand.tell', ...from('n1e'), ...report([], true) });
    runner.send({ type: 'demand.tell', ...from('n1w'), ...report([], true) });
    expect(granted(runner)).toEqual(['S']);
  });

  test('discards a report that is withdrawn or not repeated', () => {
    const runner = scheduling();
    runner.send({ type: 'demand.tell', ...from('n1w'), ...report([], true) });
    runner.send({ type: 'demand.tell', ...from('n1w'), ...report([]) });
    expect(granted(runner)).toEqual(['E', 'W']);
    const silent = scheduling();
    silent.send({ type: 'demand.tell', ...from('n1w'), ...report([], true) });
    silent.stall(timing.heartbeatTimeoutMs + 1);
    expect(granted(silent)).toEqual(['E', 'W']);
  });

  test('serves reported pedestrian calls', () => {
    const runner = scheduling({ ...newest, rights: [] });
    runner.send({ type: 'demand.tell', ...from('n1e'), ...report(['walk']) });
    expect(granted(runner)).toContain('walk');
  });

  test('reads transit priority calls from the log, and discards a call once it is served', () => {
    const runner = scheduling();
    const call = { id: 't', intersection: 'x1', group: 'E', forS: 45 };
    runner.send(committed({ kind: 'priority.call', ...call }));
    expect(runner.snapshot.context.transits).toMatchObject([{ id: 't', group: 'E' }]);
    let command = only(runner.pass(2 * timing.retryMs), 'replica.request')[0]?.command;
    for (let k = 0; command && k < 40; k += 1) {
      const next = only(runner.send(committed(command)), 'replica.request')[0]?.command;
      for (const peer of NODES.slice(1)) {
        runner.send({ type: 'timekeeper.present', peer, sinceMs: runner.nowMs, term: 2 });
      }
      command = next ?? only(runner.pass(3_000), 'replica.request')[0]?.command;
    }
    expect(runner.snapshot.context.transits).toEqual([]);
  });
});
