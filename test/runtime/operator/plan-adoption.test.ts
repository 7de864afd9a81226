/** `greenwave plan` waits only for what a node's control mode lets it confirm. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Control } from '../../../protocol/district/district.ts';
import { encodePlan } from '../../../protocol/district/log/free-plans.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type {
  DistrictClient,
  LampStatus,
} from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { runWithClient } from '../../../runtime/district/operator/district-session.ts';
import { adoptPlan, findUnconfirmed } from '../../../runtime/district/operator/plan-adoption.ts';
import { commitProposal } from '../../../runtime/district/operator/plan-change.ts';
import { proposePlanChange } from '../../../runtime/district/operator/plan-proposal.ts';
import { crossroads, plan } from '../../machines/signals/signal-control/two-stage-intersection.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** Adopts a plan at one node, which reports only the given moment. */
const adopt = async (
  control: Control,
  mode: string,
  moment: LampStatus['moment'],
  concurrent?: Plan,
) => {
  const members = [{ node: 'n1', store: 's', links: [], intersection: { ...crossroads, control } }];
  const listeners: ((status: LampStatus) => void)[] = [];
  let onCommit: Parameters<DistrictClient['onCommit']>[0] = () => {};
  const client: DistrictClient = {
    joined: Promise.resolve(),
    reports: new DistrictReports(),
    author: () => ({}),
    state: () => ({ voters: [], members }),
    leader: () => 'n1',
    commit: async (command) => {
      onCommit(command, client.state());
      const before = { ...client.state(), plan: plan(30, 30) };
      if (concurrent) onCommit({ kind: 'plan.adopt', plan: concurrent, requestId: 'r' }, before);
      const status = { from: 'n1', intersection: 'x', plan: 'p', mode, moment } as LampStatus;
      for (const listener of listeners) listener(status);
      return { index: 2, term: 1, ms: 1 };
    },
    onLampStatus: (listener) => listeners.push(listener),
    acknowledge: () => {},
    onCommit: (listener) => {
      onCommit = listener;
    },
    survey: () => {},
    close: () => {},
  };
  const startMs = performance.now();
  const district = { name: 'town', intersections: [], plans: [] };
  const adoption = runWithClient(client, district, (session) =>
    adoptPlan(session, { plan: plan(30, 30) }, () => new Error('invalid')),
  ).then((result) => ({
    unconfirmed: findUnconfirmed(result),
    waitedMs: performance.now() - startMs,
  }));
  await vi.runAllTimersAsync();
  return adoption;
};

test.each<[Control, string]>([
  ['fixed', 'fixed'],
  ['actuated', 'actuated'],
  ['adaptive', 'adaptive'],
])('%s control in mode %s confirms a plan by receiving it', async (control, mode) => {
  expect(await adopt(control, mode, 'taken')).toEqual({ unconfirmed: [], waitedMs: 0 });
  expect((await adopt(control, mode, 'asked')).unconfirmed).toEqual(['x']);
});

test.each<[Control, string]>([
  ['coordinated', 'coordinated'],
  ['coordinated', 'actuated'],
  ['adaptive', 'coordinated'],
])('%s control in mode %s confirms a plan only at its lamps', async (control, mode) => {
  expect(await adopt(control, mode, 'taken')).toEqual({ unconfirmed: ['x'], waitedMs: 180_000 });
  expect(await adopt(control, mode, 'lit')).toEqual({ unconfirmed: [], waitedMs: 0 });
});

test('a confirmation does not count if another operator has committed a different plan under the id', async () => {
  const adoptWith = (other: Plan) => adopt('coordinated', 'coordinated', 'lit', other);
  expect(await adoptWith(plan(20, 40))).toEqual({ unconfirmed: ['x'], waitedMs: 0 });
  expect(await adoptWith(plan(30, 30))).toEqual({ unconfirmed: [], waitedMs: 0 });
});

test('a command stops waiting once another operator has replaced its plan', async () => {
  const other = { ...plan(20, 40), id: 'q' };
  const result = await adopt('coordinated', 'coordinated', 'taken', other);
  expect(result).toEqual({ unconfirmed: ['x'], waitedMs: 0 });
});

test('a change of cycle under a free plan is done, and commits nothing', async () => {
  const day = plan(30, 30);
  const night = { ...day, intersections: day.intersections.map((one) => ({ ...one, free: true })) };
  const members = [{ node: 'n1', store: 's', links: [], intersection: crossroads }];
  const commit = vi.fn<DistrictClient['commit']>();
  const client: DistrictClient = {
    joined: Promise.resolve(),
    reports: new DistrictReports(),
    author: () => ({}),
    state: () => ({ voters: [], members, ...encodePlan(night) }),
    leader: () => 'n1',
    commit,
    onLampStatus: () => {},
    acknowledge: () => {},
    onCommit: () => {},
    survey: () => {},
    close: () => {},
  };
  const change = runWithClient(client, { name: 'town', intersections: [], plans: [] }, (session) =>
    commitProposal(
      session,
      proposePlanChange(
        { state: session.state(), district: session.district },
        { cycleS: 80, offsets: [], splits: [] },
      ),
    ),
  );
  await vi.runAllTimersAsync();
  expect(await change).toMatchObject({ plan: night.id, unchanged: true });
  expect(findUnconfirmed(await change)).toEqual([]);
  expect(commit).not.toHaveBeenCalled();
});
