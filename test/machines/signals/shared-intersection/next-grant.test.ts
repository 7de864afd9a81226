/** Tests which right-of-way leases the leader grants next at a shared intersection. */
import { describe, expect, test } from 'vitest';
import { computeStartUpRedMs } from '../../../../cabinet/rules/timing-rules.ts';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import {
  type GrantCommand,
  minLookaheadMs,
  type ScheduleView,
} from '../../../../machines/signals/shared-intersection/grant.ts';
import { computeNextGrant } from '../../../../machines/signals/shared-intersection/next-grant.ts';
import { findBlockingNodes } from '../../../../machines/signals/shared-intersection/preemptions.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import {
  BOUND_MS,
  crossing,
  interval,
  lastStage,
  NODES,
  replicatedState,
  TAIL_MS,
  timescale,
  timing,
} from './four-node-intersection.ts';

/**
 * Duration of the start-up all-red that a lamp driver shows between flashing and its first green.
 */
const START_UP_MS = computeStartUpRedMs(crossing);

const outlook = (state: State, nowMs: number, more: Partial<ScheduleView> = {}): ScheduleView => ({
  state,
  timing,
  nowMs,
  availableNodes: NODES,
  present: Object.fromEntries(NODES.map((node) => [node, nowMs - 500])),
  ...more,
});

const proposeGrant = (state: State, nowMs: number, more: Partial<ScheduleView> = {}) => {
  const grant = computeNextGrant(outlook(state, nowMs, more), crossing);
  // Every right-of-way lease that the scheduler proposes must be valid, or the leader would retry
  // the proposal forever.
  if (grant) expect(validateCommand(state, grant)).toEqual([]);
  return grant;
};

const groupsOf = (grant: GrantCommand | undefined) => grant?.grants.map(({ group }) => group);

/**
 * Repeatedly runs the scheduler at time `nowMs` and applies the right-of-way leases that it
 * proposes, until it proposes no more.
 */
const fillSchedule = (state: State, nowMs: number, more: Partial<ScheduleView> = {}): State => {
  const grant = proposeGrant(state, nowMs, more);
  return grant ? fillSchedule(apply(state, grant), nowMs, more) : state;
};
const lastOf = (state: State) => state.rights?.[0]?.last ?? lastStage();

/**
 * Runs the scheduler every `retryMs` over a period. Returns the right-of-way leases, each with the
 * time at which it was granted.
 */
const run = (first: State, [fromMs, toMs]: [number, number], more: Partial<ScheduleView> = {}) => {
  const grants: { nowMs: number; grant: GrantCommand; state: State }[] = [];
  let state = first;
  for (let nowMs = fromMs; nowMs <= toMs; nowMs += timing.retryMs) {
    const grant = proposeGrant(state, nowMs, more);
    if (!grant) continue;
    state = apply(state, grant);
    grants.push({ nowMs, grant, state });
  }
  return { grants, state };
};

describe('the schedule', () => {
  test('starts after the commit delay and the start-up red of drivers that were flashing', () => {
    const grant = proposeGrant(replicatedState(), 10_000);
    expect(grant?.last).toMatchObject({ stage: 'ew', fromMs: 11_000 + START_UP_MS });
  });

  test.each([
    ['still shows steady red after a right of way', 8_500, 11_000],
    ['has resumed flashing after a right of way', 7_500, 11_000 + START_UP_MS],
  ])('waits no longer than necessary for a driver that %s', (_, untilMs, fromMs) => {
    const intervals = [interval(0, untilMs)];
    const last = lastStage({ greenUntilMs: untilMs - TAIL_MS });
    expect(proposeGrant(replicatedState({ intervals, last }), 10_000)?.last.fromMs).toBe(fromMs);
  });

  test('starts during start-up red if the horizon does not allow a later start', () => {
    const reachMs = 1_000 + 4_000 + 250 + TAIL_MS;
    const present = Object.fromEntries(
      NODES.map((node) => [node, 10_000 + reachMs - timing.rightHorizonMs]),
    );
    expect(proposeGrant(replicatedState(), 10_000, { present })?.last.fromMs).toBe(11_000);
  });

  test('is always granted ahead by at least a heartbeat timeout, two election timeouts and a clearance', () => {
    const ahead = timing.heartbeatTimeoutMs + 2 * timing.electionTimeoutMs + 5_000;
    expect(minLookaheadMs(crossing, timing)).toBe(ahead);
    let state = fillSchedule(replicatedState(), 10_000);
    for (let nowMs = 10_000; nowMs < 120_000; nowMs += timing.retryMs) {
      // Check how far ahead the schedule reaches before extending it. This is the worst case,
      // because the scheduler last ran `retryMs` ago and commits take time.
      expect(lastOf(state).greenUntilMs).toBeGreaterThanOrEqual(nowMs + ahead);
      state = fillSchedule(state, nowMs);
    }
  });

  test('serves every stage in turn, each for at least its minimum green', () => {
    const { grants } = run(replicatedState(), [10_000, 95_000]);
    const turns = grants
      .map(({ grant }) => grant.last.stage)
      .filter((s, k, all) => s !== all[k - 1]);
    expect(turns.length).toBeGreaterThan(4);
    for (const [k, stage] of turns.entries()) expect(stage).toBe(k % 2 === 0 ? 'ew' : 'ns');
    for (const { state } of grants) {
      for (const { fromMs, untilMs, group } of state.rights?.[0]?.intervals ?? []) {
        const tailMs = group === 'walk' ? 5_250 : TAIL_MS;
        expect(untilMs - fromMs - tailMs).toBeGreaterThanOrEqual(4_000);
      }
    }
  });

  test('grants a stage incrementally, by extending the same right of way', () => {
    const { grants } = run(replicatedState(), [10_000, 60_000]);
    const slices = grants.filter(({ grant }) => grant.last.stage === 'ns').slice(0, 3);
    const [first, second] = slices;
    expect(second?.grant.last.fromMs).toBe(first?.grant.last.fromMs);
    expect(second?.grant.last.greenUntilMs).toBeGreaterThan(first?.grant.last.greenUntilMs ?? 0);
    expect(second?.grant.grants.map(({ fromMs }) => fromMs)).toEqual(
      first?.grant.grants.map(({ fromMs }) => fromMs),
    );
  });

  test('never extends more than one horizon beyond the last known presence', () => {
    const nowMs = 50_000;
    const present = { n1n: 20_000, n1e: 20_000, n1s: 20_000 };
    const state = fillSchedule(replicatedState(), nowMs, { present });
    const ends = (state.rights?.[0]?.intervals ?? []).map(({ untilMs }) => untilMs);
    expect(Math.max(...ends)).toBeLessThanOrEqual(20_000 + timing.rightHorizonMs);
  });

  test('grants nothing unless a majority of the intersection’s nodes is known to be present', () => {
    const present = { n1n: 50_000, n1e: 50_000 };
    expect(proposeGrant(replicatedState(), 50_000, { present })).toBeUndefined();
  });

  test('grants nothing before its timescale starts, or without a timescale', () => {
    expect(
      proposeGrant(replicatedState({ timescales: [timescale(1, 60_000)] }), 50_000),
    ).toBeUndefined();
    const { timescales: _, ...none } = replicatedState();
    expect(proposeGrant(none, 50_000)).toBeUndefined();
  });
});

describe('absent nodes', () => {
  test.each([
    ['is not registered', { entered: ['n1n', 'n1e', 'n1s'] }, {}],
    ['is not in the membership view', {}, { availableNodes: ['n1n', 'n1e', 'n1s'] }],
  ])('a node that %s is omitted, and its stage runs without it', (_, state, more) => {
    expect(groupsOf(proposeGrant(replicatedState(state), 10_000, more))).toEqual(['E']);
  });

  test('a stage is skipped if all of its nodes are absent', () => {
    const here = ['n1n', 'n1s'];
    expect(groupsOf(proposeGrant(replicatedState(), 10_000, { availableNodes: here }))).toEqual([
      'N',
      'S',
      'walk',
    ]);
  });

  test('the remaining stage stays green without a gap if the other stage is skipped', () => {
    const here = ['n1n', 'n1s'];
    const { grants } = run(replicatedState(), [10_000, 90_000], { availableNodes: here });
    const begun = grants.flatMap(({ grant }) => grant.grants.map(({ fromMs }) => fromMs));
    expect(new Set(begun).size).toBe(1);
  });

  test('nothing is granted if no node is present', () => {
    expect(proposeGrant(replicatedState(), 10_000, { availableNodes: [] })).toBeUndefined();
  });

  test('a node that joins late does not delay the schedule, and gets green with its next stage', () => {
    const without = fillSchedule(replicatedState(), 10_000, {
      availableNodes: ['n1n', 'n1e', 'n1s'],
    });
    const { grants } = run(without, [10_600, 60_000]);
    const ew = grants.filter(({ grant }) => grant.last.stage === 'ew');
    expect(ew.some(({ grant }) => groupsOf(grant)?.includes('W'))).toBe(true);
  });
});

describe('earlier rights of way', () => {
  test('conflicting rights of way are separated by twice the clock bound', () => {
    const { state } = run(replicatedState(), [10_000, 40_000]);
    const intervals = state.rights?.[0]?.intervals ?? [];
    const ew = intervals.filter(({ group }) => group === 'E');
    const ns = intervals.filter(({ group }) => group === 'N');
    expect(ew.length * ns.length).toBeGreaterThan(0);
    for (const a of ew) {
      for (const b of ns) {
        const gapMs = Math.max(b.fromMs - a.untilMs, a.fromMs - b.untilMs);
        expect(gapMs).toBeGreaterThanOrEqual(2 * BOUND_MS);
      }
    }
  });

  test('a green that has ended is not extended, and its signal group gets a new right of way', () => {
    const state = replicatedState({
      intervals: [interval(0, 20_000)],
      last: lastStage({ greenUntilMs: 20_000 - TAIL_MS, plannedMs: 20_000 - TAIL_MS }),
    });
    const grant = proposeGrant(state, 18_000, { availableNodes: ['n1n'] });
    expect(grant?.grants[0]).toMatchObject({ group: 'N', fromMs: 20_100 });
  });

  test('a released right-of-way lease is not extended, and a new lease starts after it', () => {
    const state = replicatedState({
      intervals: [interval(0, 20_000, { released: true })],
      last: lastStage({ greenUntilMs: 40_000, plannedMs: 40_000 }),
    });
    const grant = proposeGrant(state, 18_000, { availableNodes: ['n1n'] });
    expect(grant?.grants.find(({ group }) => group === 'N')?.fromMs).toBe(20_100);
  });
});

describe('a preemption', () => {
  const call = { id: 'c', group: 'N' };
  const called = (state: State, nowMs: number, isLate = false) => {
    const grant = computeNextGrant(outlook(state, nowMs), crossing, {
      caller: { ...call, isReleaseOverdue: isLate },
    });
    if (grant) expect(validateCommand(state, grant)).toEqual([]);
    return grant;
  };
  const untilMs = 30_000;
  const clear = untilMs + 2 * BOUND_MS;
  const held = interval(12_000, untilMs, { group: 'E', node: 'n1e' });

  test('a preemption waits until conflicting leases are released or, if their nodes do not respond, until the leases expire', () => {
    const state = replicatedState({ intervals: [held], last: lastStage({ stage: 'ew' }) });
    expect(called(state, 15_000)).toBeUndefined();
    expect(called(state, 15_000, true)?.last).toMatchObject({ fromMs: clear, call: 'c' });
  });

  test('gets a right of way that is distinguishable from one released at the same time', () => {
    const gone = interval(clear, clear, { released: true });
    const state = replicatedState({ intervals: [held, gone], last: lastStage({ stage: 'ew' }) });
    const fromMs = called(state, 15_000, true)?.last.fromMs ?? 0;
    expect(fromMs).toBeGreaterThan(clear);
    expect(fromMs).toBeLessThan(clear + 1_000);
  });

  test('that no node can serve holds back other greens only until the deadline for releases', () => {
    const view = { ...outlook(replicatedState({}), 15_000), availableNodes: ['n1e', 'n1w'] };
    const grant = (isReleaseOverdue: boolean) =>
      computeNextGrant(view, crossing, { caller: { ...call, isReleaseOverdue } });
    expect(grant(false)).toBeUndefined();
    expect(groupsOf(grant(true))).toEqual(['E', 'W']);
  });

  test('lists the nodes that block it', () => {
    const released = interval(12_000, 20_000, { group: 'W', node: 'n1w', released: true });
    const state = replicatedState({
      intervals: [held, released, interval(12_000, untilMs, { group: 'S' })],
    });
    expect(findBlockingNodes(state, crossing, { ...call, nowMs: 15_000 })).toEqual(['n1e']);
    expect(findBlockingNodes(state, crossing, { ...call, nowMs: clear })).toEqual([]);
  });
});

describe('after a leader change', () => {
  const green = 30_000;
  const handedOver = (related: { term: number; boundMs: number }[], startMs = 20_000) =>
    replicatedState({
      timescales: [timescale(1), timescale(2, startMs, related)],
      intervals: ['N', 'S'].map((group) =>
        interval(10_000, green + TAIL_MS, { group, node: `n1${group.toLowerCase()}` }),
      ),
      last: lastStage({ fromMs: 10_000, greenUntilMs: green, plannedMs: 60_000 }),
    });

  test('the current green continues with rights on the new timescale that overlap the old rights', () => {
    const grant = proposeGrant(handedOver([{ term: 1, boundMs: 3 }]), 21_000);
    expect(grant?.last.greenUntilMs).toBeGreaterThan(green);
    expect(groupsOf(grant)).toEqual(['N', 'S']);
    for (const { fromMs } of grant?.grants ?? []) {
      expect(fromMs).toBeGreaterThanOrEqual(21_000);
      expect(fromMs).toBeLessThan(green);
    }
  });

  test('the continued green is extended, and the next stage starts after both old and new rights end', () => {
    const { grants } = run(handedOver([{ term: 1, boundMs: 3 }]), [21_000, 90_000]);
    const ew = grants.find(({ grant }) => grant.last.stage === 'ew');
    const others = ew?.state.rights?.[0]?.intervals.filter(({ group }) => group === 'N') ?? [];
    const endMs = Math.max(...others.map(({ untilMs }) => untilMs));
    expect(ew?.grant.last.fromMs).toBeGreaterThanOrEqual(endMs + 2 * BOUND_MS);
  });

  test('on an unrelated timescale, no right is extended and conflicting greens wait for the horizon', () => {
    const state = handedOver([]);
    const waitsMs = timing.rightHorizonMs + 2 * BOUND_MS;
    expect(proposeGrant(state, 21_000, { availableNodes: ['n1e'] })).toBeUndefined();
    const { grants } = run(state, [21_000, 120_000]);
    expect(grants[0]?.grant.grants[0]?.fromMs).toBeGreaterThanOrEqual(20_000 + waitsMs);
    expect(grants.length).toBeGreaterThan(3);
  });

  test.each([1e9, -1e9])(
    'an unrelated timescale that is offset by %d ms does not block the schedule forever',
    (awayMs) => {
      const intervals = [interval(awayMs, awayMs + 30_000)];
      const last = lastStage({ greenUntilMs: awayMs + 25_000, plannedMs: awayMs + 25_000 });
      const timescales = [timescale(1, awayMs), timescale(2, 20_000)];
      const { grants } = run(replicatedState({ timescales, intervals, last }), [21_000, 120_000], {
        availableNodes: ['n1n', 'n1s'],
      });
      expect(grants.length).toBeGreaterThan(3);
    },
  );
});
