/** On a narrow link, a command draws no conclusion from a report that is still on its way. */

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { formatObstacle } from '../../../protocol/district/status/obstacle.ts';
import { acknowledgeAlarms } from '../../../runtime/district/operator/alarm-acknowledgement.ts';
import { Arrivals } from '../../../runtime/district/operator/arrivals.ts';
import {
  type OperatorCommand,
  runCommand,
} from '../../../runtime/district/operator/command-runner.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { DistrictSession } from '../../../runtime/district/operator/district-session.ts';
import { withObstacleSurvey } from '../../../runtime/district/operator/obstacle-survey.ts';
import { findObstacles, type Search } from '../../../runtime/district/operator/obstacles.ts';
import { adoptPlan } from '../../../runtime/district/operator/plan-adoption.ts';
import { UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';
import { crossroads, plan } from '../../machines/signals/signal-control/two-stage-intersection.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

const JOIN_MS = 10_000;
const lampsLost = { alarm: 'lampsLost', about: crossroads.id, sinceMs: 0 };

/** Runs a command that joins after 10 s. The only node reports `alarms` 11 s later, or never. */
const run = async <R>(
  prepare: OperatorCommand<DistrictSession, R>['prepare'],
  alarms?: readonly object[],
) => {
  const reports = new DistrictReports();
  const receive = (event: object) =>
    reports.record({ from: 'n1', at: performance.now(), ...event } as BusEvent);
  const members = [{ node: 'n1', store: 's', links: [], intersection: crossroads }];
  const committed: Command[] = [];
  const client: DistrictClient = {
    joined: new Promise((resolve) => setTimeout(resolve, JOIN_MS)),
    reports,
    author: () => ({}),
    state: () => ({ voters: [], members }),
    leader: () => 'n1',
    commit: async (command) => ({ index: committed.push(command), term: 1, ms: 1 }),
    onLampStatus: () => {},
    acknowledge: () => {},
    onCommit: () => {},
    survey: () => {},
    close: () => {},
  };
  setTimeout(() => receive({ type: 'replica.chunk', offset: 0 }), JOIN_MS);
  if (alarms) setTimeout(() => receive({ type: 'node.alarms', alarms }), JOIN_MS + 11_000);
  const district = { name: 'town', intersections: [], plans: [] };
  const ending = runCommand({
    connect: (use) => DistrictSession.use(client, { district }, use),
    prepare,
  });
  const [ended] = await Promise.all([ending, vi.advanceTimersByTimeAsync(60_000)]);
  return { ...ended, committed };
};

describe('acknowledge', () => {
  const acknowledge = (session: DistrictSession) =>
    acknowledgeAlarms(session, crossroads.id, 'ann');

  test('reports a late confirmation, and records it in the history', async () => {
    const { result, committed } = await run(acknowledge, [{ ...lampsLost, by: 'ann' }]);
    expect(result).toMatchObject({ alarms: [{ alarm: 'lampsLost' }], isRecorded: true });
    expect(committed).toHaveLength(1);
  });

  test('does not call an unconfirmed alarm inactive', async () => {
    await expect(run(acknowledge, [lampsLost])).rejects.toThrow(UnknownOutcomeError);
  });

  test('ends if no alarm is active', async () => {
    const { result, committed } = await run(acknowledge, []);
    expect([result.alarms, committed]).toEqual([[], []]);
  });
});

describe.each([
  ['driverLost', 'is late', [lampsLost]],
  ['nodeLost', 'never arrives', undefined],
])('the obstacle is %s if the report %s', (kind, _, alarms) => {
  test('for a plan', async () => {
    const adopt = (session: DistrictSession) =>
      adoptPlan(session, { plan: plan(30, 30) }, () => new Error('invalid'));
    expect(await run(adopt, alarms)).toMatchObject({ isPending: true, obstacles: [{ kind }] });
  });

  test('for a command that is done once it is committed', async () => {
    const survey = (session: DistrictSession) =>
      withObstacleSurvey(session, { result: () => 0 }, { intersections: [crossroads.id] });
    expect(await run(survey, alarms)).toMatchObject({ isPending: false, obstacles: [{ kind }] });
  });

  test('for the list of orders', async () => {
    const list = async (session: DistrictSession) => {
      const obstacles = await session.surveyObstacles([crossroads.id]);
      return { result: () => obstacles };
    };
    expect((await run(list, alarms)).result).toMatchObject([{ kind }]);
  });
});

test('only the first connection of a host counts as progress', () => {
  const arrivals = new Arrivals();
  const isUnderWayAfterConnection = () => {
    vi.advanceTimersByTime(5_000);
    arrivals.recordConnection('10.0.0.1');
    vi.advanceTimersByTime(9_000);
    return arrivals.isUnderWay();
  };
  expect([isUnderWayAfterConnection(), isUnderWayAfterConnection()]).toEqual([true, false]);
});

/** Returns the obstacles of a command that hears the leader, but lacks the state. */
const findWithoutState = (link: Partial<Search>) => {
  const search = {
    district: 'town',
    peers: [{ node: 'n1', address: '10.0.0.1:6000', leader: 'n1' }],
    otherDistricts: [],
    keyRemedy: undefined,
    silenceAdvice: '',
    ...link,
  };
  return findObstacles({ nowMs: 0, reports: new Map(), leader: null, search });
};

test.each([
  [320, 3_000, 'noConnection'],
  [320, 4_000, 'noResponse'],
  [2_000, 5_000, 'noConnection'],
])('with beatMs %i, %i ms after the last heartbeat, the obstacle is %s', (beatMs, ms, kind) => {
  const arrivals = new Arrivals();
  for (const pauseMs of [10_000, ms]) {
    arrivals.record({ type: 'detector.beat', from: 'n1' } as BusEvent, performance.now());
    vi.advanceTimersByTime(pauseMs);
  }
  expect(findWithoutState({ hasLostContact: arrivals.hasLostContact(beatMs) })).toMatchObject([
    { kind },
  ]);
});

test('a command names firewalls and the MTU only after it has given up', () => {
  const advice = /firewall|MTU/;
  expect(findWithoutState({}).map(formatObstacle)).toEqual([expect.not.stringMatching(advice)]);
  expect(findWithoutState({ hasGivenUp: true }).map(formatObstacle)).toEqual([
    expect.stringMatching(advice),
  ]);
});
