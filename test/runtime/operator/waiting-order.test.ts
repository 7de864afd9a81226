/** Tests what a command says while a node waits at start-up. */
import { expect, test } from 'vitest';
import { realClock } from '../../../actors/bus/clock.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { DistrictClient } from '../../../runtime/district/operator/district-client.ts';
import { DistrictReports } from '../../../runtime/district/operator/district-reports.ts';
import { DistrictSession } from '../../../runtime/district/operator/district-session.ts';
import { findObstacles } from '../../../runtime/district/operator/obstacles.ts';
import { submitOrder } from '../../../runtime/district/operator/order-submission.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';

const district = createDistrict(1);
const { intersections } = district;

test.each([
  ['verified', { outcome: 'done' }],
  ['damagedStore', { outcome: 'pending', reason: 'waiting', lampsMs: null }],
])('a stored order for lamps that are dark already, at a node with %s', async (startup, effect) => {
  const members = intersections.map((intersection) => ({
    node: 'n1',
    store: 's',
    intersection,
    links: [],
  }));
  const groups = intersections.flatMap((one) => one.groups);
  const lamps = Object.fromEntries(groups.map(({ id }) => [id, 'dark']));
  let state: State = { voters: members, members };
  const reports = new DistrictReports();
  const commit = async (command: Command) => {
    state = apply(state, command);
    const status = { alarms: [], orders: state.orders, areOrdersStored: true, lamps, startup };
    const report = { type: 'node.alarms', from: 'n1', at: realClock.now(), ...status };
    reports.record(report);
    return { index: 1, term: 1, ms: 0 };
  };
  const client = { reports, commit, state: () => state, leader: () => 'n1', onCommit: () => {} };
  const session = new DistrictSession(client as unknown as DistrictClient, { district });
  const request = { intersection: 'x1', spec: { order: 'dark' }, expiry: undefined } as const;
  const { send, observe, result } = await submitOrder(session, request);
  await send?.();
  observe?.('x1', 0);
  expect(result()).toMatchObject([effect]);
});

test.each([
  ['damagedStore', true],
  ['verified', false],
])('without a leader, the status %s is named with its remedy: %s', (startup, isNamed) => {
  const search = {
    district: 'town',
    peers: [{ node: 'n1', address: '127.0.0.1:1' }],
    otherDistricts: [],
    keyRemedy: undefined,
    silenceAdvice: '',
  };
  const reports = new Map([['n1', { at: 0, alarms: [], startup }]]);
  const [obstacle] = findObstacles({ nowMs: 0, reports, leader: null, search, intersections });
  expect(obstacle?.kind).toBe('noLeader');
  expect(obstacle?.cause.includes(`n1 is running, but waits with the status`)).toBe(isNamed);
  expect(/clear x1.*--accept-lost-orders/.test(obstacle?.remedy ?? '')).toBe(isNamed);
});
