/**
 * Simulates one day with random sets of time-of-day plans. The leader must adopt a plan exactly
 * when the plan that is due differs from the active plan.
 */
import { describe, expect, test } from 'vitest';
import { coordinationMachine } from '../../../../machines/signals/coordination/coordination.ts';
import {
  isSamePlan,
  selectNextPlan,
} from '../../../../machines/signals/coordination/plan-selection.ts';
import { lan } from '../../../../protocol/cluster/timing.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { Command, Member, State } from '../../../../protocol/district/log/log-commands.ts';
import type { ConfiguredPlan, Plan } from '../../../../protocol/district/plan.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { crossroads } from '../signal-control/two-stage-intersection.ts';

/** Converts `HH:MM` to minutes since midnight. */
const minutesOf = (time: string) => Number(time.slice(0, 2)) * 60 + Number(time.slice(3));
const isWithin = ({ from, to }: NonNullable<ConfiguredPlan['hours']>, minute: number): boolean => {
  const [begin, end] = [minutesOf(from), minutesOf(to)];
  return begin <= end ? begin <= minute && minute < end : minute >= begin || minute < end;
};

const timing = lan();
const MINUTE_MS = 60_000;
const DAY = 1440;

const member: Member = {
  node: 'n1',
  store: 's1',
  links: [],
  intersection: { ...crossroads, id: 'x1', node: 'n1' },
};
const state: State = { voters: [], members: [member] };
const computed = selectNextPlan({
  filed: [],
  state,
  term: 1,
  count: 1,
  minute: null,
});

/** Returns the computed plan with its cycle extended by `moreS` seconds. */
const longer = (id: string, moreS: number): Plan => ({
  id,
  cycleS: computed.cycleS + moreS,
  intersections: computed.intersections.map(({ splits: [first, ...rest], ...one }) => ({
    ...one,
    splits: first ? [{ ...first, splitS: first.splitS + moreS }, ...rest] : rest,
  })),
});

/**
 * Simulates the leader of one intersection for a day, starting at midnight. Disk writes take up to
 * `diskMsMax`. Returns the adopted plans and the active plan after each minute.
 */
const simulateDay = (
  configured: readonly ConfiguredPlan[],
  random: () => number,
  diskMsMax = 5000,
) => {
  const runner = new MachineRunner(coordinationMachine, {
    id: 'n1',
    timing,
    file: { plans: configured },
  });
  const adopted: Plan[] = [];
  const inForce: { minute: number; plan: Plan | undefined }[] = [];
  const writes: { atMs: number; command: Command }[] = [];
  let index = 1;
  let minute = 0;
  const commit = (command: Command) => {
    index += 1;
    handle(runner.send({ type: 'replica.committed', index, term: 2, command }));
  };
  const handle = (emitted: readonly Emitted[]): void => {
    for (const { command, ticket, owner } of only(emitted, 'replica.request')) {
      writes.push({ atMs: runner.nowMs + random() * diskMsMax, command });
      const answer = { owner, ticket, problems: [], transient: false };
      handle(runner.send({ type: 'replica.answered', ...answer }));
    }
    if (only(emitted, 'clock.ask').length === 0) return;
    minute = Math.floor(runner.nowMs / MINUTE_MS) % DAY;
    handle(runner.send({ type: 'clock.told', minute }));
  };
  /**
   * Advances time in small steps, so that the test can respond promptly to each request from the
   * machine.
   */
  const pass = (untilMs: number) => {
    while (runner.nowMs < untilMs) {
      handle(runner.pass(Math.min(timing.retryMs, untilMs - runner.nowMs)));
      for (const write of writes.filter(({ atMs }) => atMs <= runner.nowMs)) {
        writes.splice(writes.indexOf(write), 1);
        if (write.command.kind === 'plan.adopt') adopted.push(write.command.plan);
        commit(write.command);
      }
    }
  };
  runner.send({ type: 'replica.restored', index, term: 1, state });
  handle(runner.send({ type: 'election.elected', leader: 'n1', term: 2 }));
  commit({ kind: 'term.open', leader: 'n1' });
  for (let k = 1; k <= DAY; k += 1) {
    pass(k * MINUTE_MS);
    inForce.push({ minute, plan: adopted.at(-1) });
  }
  return { adopted, inForce };
};

/** Returns the plan that is scheduled for `minute`. */
const planDueAt = (configured: readonly ConfiguredPlan[], minute: number): Plan =>
  configured.find(({ hours }) => hours && isWithin(hours, minute)) ??
  configured.find(({ hours }) => !hours) ??
  computed;

/**
 * Counts how often the scheduled plan changes during a day. The initial plan counts as one change.
 */
const countChanges = (configured: readonly ConfiguredPlan[]): number => {
  const plans = Array.from({ length: DAY }, (_, minute) => planDueAt(configured, minute));
  return plans.filter((plan, k) => !isSamePlan(plans[k - 1], plan)).length;
};

const clockTime = (minute: number): string =>
  [Math.floor(minute / 60) % 24, minute % 60].map((part) => `${part}`.padStart(2, '0')).join(':');

/**
 * Generates plans from a small set of timings, ids and times of day, so that duplicates, overlaps
 * and times without a plan are common.
 */
const anyPlans = (random: () => number): ConfiguredPlan[] =>
  Array.from({ length: 1 + Math.floor(random() * 5) }, () => {
    const plan = longer('abc'[Math.floor(random() * 3)] ?? 'a', Math.floor(random() * 3));
    if (random() < 0.25) return plan;
    const from = Math.floor(random() * 48) * 30;
    const to = from + Math.floor(random() * 6) * 45;
    return { ...plan, hours: { from: clockTime(from), to: clockTime(to % DAY) } };
  });

describe('over one day, a leader adopts no more plans than the plan hours require', () => {
  test.each(Array.from({ length: 8 }, (_, k) => k + 1))('with random plans (seed %i)', (seed) => {
    const random = seeded(seed);
    const configured = anyPlans(random);
    const { adopted, inForce } = simulateDay(configured, random);
    expect(adopted.length).toBeLessThanOrEqual(countChanges(configured));
    for (const { minute, plan } of inForce.slice(1)) {
      expect(
        isSamePlan(plan, planDueAt(configured, minute)),
        `${clockTime(minute)} ${plan?.id}`,
      ).toBe(true);
    }
  });

  test('with a time-of-day plan that is identical to the default plan', () => {
    const day = longer('day', 0);
    const rush = { ...day, id: 'rush', hours: { from: '07:00', to: '09:00' } };
    const { adopted } = simulateDay([day, rush], seeded(1));
    expect(adopted.map(({ id }) => id)).toEqual(['day.t2.1']);
  });
});
