/** Tests which messages reach which supervisor, and in which form (RSMP core 3.2.2). */
import { expect, test } from 'vitest';
import { UncertainOutcomeError } from '../../../gateways/rsmp/session/equipment.ts';
import { Outbox } from '../../../gateways/rsmp/session/outbox.ts';
import { names, START_MS } from './sample-equipment.ts';
import {
  alarmRequest,
  commandItems,
  connected,
  type RsmpMessage,
  SiteHarness,
} from './site-harness.ts';

const MAIN = names.site;
const component = { kind: 'controller', number: 0 } as const;
const alarm = { component, code: 'A0001', details: {}, isAcknowledged: false };
const isA0001 = ({ aCId }: RsmpMessage) => aCId === 'A0001';
const timestamp = (ms: number) => new Date(START_MS + ms).toISOString();
const subscription = (sCI: string, n: string, uRt: string, sOc = false) => ({
  type: 'StatusSubscribe',
  cId: MAIN,
  sS: [{ sCI, n, uRt, sOc }],
});
const command = (...arg: readonly object[]) => ({ type: 'CommandRequest', cId: MAIN, arg });
const fixedTime = (status: string) =>
  commandItems('M0007', 'setFixedTime', { status, securityCode: '2' });
const restart = (status: string) =>
  commandItems('M0004', 'setRestart', { status, securityCode: '2' });

/** Raises and ends an alarm, and sends status updates, while the supervisor receives nothing. */
const runOnDeadLink = async () => {
  const harness = await connected({ bufferedStatuses: new Set(['S0096']) });
  harness.send(subscription('S0096', 'second', '1'));
  harness.send(subscription('S0001', 'stage', '1'));
  await harness.advance(100);
  harness.isAcknowledging = false;
  harness.equipment.activeAlarms = [alarm];
  await harness.advance(3_000);
  harness.equipment.activeAlarms = [];
  await harness.advance(3_000);
  harness.takeMessages();
  harness.isAcknowledging = true;
  return harness;
};

test('unacknowledged alarms and buffered statuses are sent again on the next connection', async () => {
  const harness = await runOnDeadLink();
  harness.site.handleClose();
  await harness.connect();
  const messages = harness.takeMessages();
  expect(messages.filter(isA0001)).toMatchObject([{ aS: 'inActive' }, { aS: 'Active' }]);
  expect(messages.filter(({ type }) => type === 'StatusUpdate')).toMatchObject(
    ['01', '02', '03', '04', '05', '06'].map((s) => ({ sS: [{ sCI: 'S0096', s, q: 'old' }] })),
  );
  const bits = messages.flatMap(({ se }) => (Array.isArray(se) ? [se[3]] : []));
  expect(bits).toEqual([false, true, false]);
  expect(harness.site.toPersistedState().missed).toEqual([]);
});

test('unacknowledged messages survive a restart before the dead link has been noticed', async () => {
  const next = new SiteHarness({ persistedState: (await runOnDeadLink()).site.toPersistedState() });
  await next.connect();
  expect(next.takeMessages().filter(isA0001)).toMatchObject([{ aS: 'inActive' }, { aS: 'Active' }]);
});

test('an alarm event survives a handshake that is never acknowledged', async () => {
  const harness = new SiteHarness();
  harness.equipment.activeAlarms = [alarm];
  harness.isAcknowledging = false;
  await harness.connect();
  harness.site.handleClose();
  harness.equipment.activeAlarms = [];
  harness.isAcknowledging = true;
  harness.takeMessages();
  await harness.connect();
  expect(harness.takeMessages().filter(isA0001)).toMatchObject([
    { aS: 'inActive' },
    { aS: 'Active' },
  ]);
});

test('status updates that are acknowledged promptly cause no writes to disk', async () => {
  const harness = await connected({ bufferedStatuses: new Set(['S0096']) });
  harness.send(subscription('S0096', 'second', '1'));
  const { changes } = harness.site;
  await harness.advance(10_000);
  expect(harness.take('StatusUpdate')).toHaveLength(11);
  expect(harness.site.changes).toBe(changes);
});

test('a full buffer drops status updates before alarms, and reports the loss', () => {
  let dropped = 0;
  const outbox = new Outbox(
    () => 0,
    (count) => {
      dropped += count;
    },
  );
  outbox.enqueue({ type: 'Alarm' }, { isDelayed: true });
  for (let k = 0; k < 12_000; k += 1)
    outbox.enqueue({ type: 'StatusUpdate', k }, { isDelayed: true });
  const kept = outbox.toPersisted();
  expect(kept.length).toBeGreaterThanOrEqual(10_000);
  expect(kept.length + dropped).toBe(12_001);
  expect([kept[0], kept.at(-1)]).toEqual([{ type: 'Alarm' }, { type: 'StatusUpdate', k: 11_999 }]);
});

test('an alarm carries the times at which it started and ended, whatever happens to it later', async () => {
  const harness = await connected();
  await harness.advance(10_000);
  harness.equipment.activeAlarms = [{ ...alarm, sinceMs: START_MS + 5_000 }];
  harness.site.poll();
  harness.equipment.activeAlarms = [];
  harness.site.poll(START_MS + 5_020);
  harness.send(alarmRequest(MAIN, 'A0001', 'Acknowledge'));
  harness.send(alarmRequest(MAIN, 'A0001', 'Request'));
  expect(harness.take('Alarm')).toMatchObject([
    { aSp: 'Issue', aS: 'Active', aTs: timestamp(5_000) },
    { aSp: 'Issue', aS: 'inActive', aTs: timestamp(5_020) },
    { aSp: 'Acknowledge', aTs: timestamp(harness.clock.now()) },
    { aSp: 'Issue', ack: 'Acknowledged', aTs: timestamp(5_020) },
  ]);
});

test.each([
  ['Acknowledge', 'Acknowledge'],
  ['Resume', 'Suspend'],
])(
  'a request to %s that changes nothing is answered with the specialisation %s',
  async (request, aSp) => {
    const harness = await connected();
    harness.equipment.activeAlarms = [alarm];
    await harness.advance(100);
    harness.takeMessages();
    harness.send(alarmRequest(MAIN, 'A0002', request));
    expect(harness.takeMessages()).toMatchObject([{ aCId: 'A0002', aSp }]);
  },
);

test('a secondary supervisor receives the aggregated status and no alarms, but can acknowledge one', async () => {
  const primary = await connected();
  const secondary = new SiteHarness({ primary: primary.site });
  await secondary.connect();
  primary.equipment.activeAlarms = [alarm];
  await primary.advance(100);
  await secondary.advance(100);
  secondary.send(alarmRequest(MAIN, 'A0001', 'Acknowledge'));
  expect(secondary.takeMessages().slice(2)).toMatchObject([
    { se: [false, false, false, false, false, true, false, false] },
    { se: [false, false, false, true, false, true, false, false] },
  ]);
  expect(secondary.equipment.acknowledged).toEqual([{ component, code: 'A0001' }]);
  expect(primary.take('Alarm')).toMatchObject([{ aSp: 'Issue' }, { aSp: 'Acknowledge' }]);
});

test('core 3.1.2 gets only strings, and its subscriptions end with the connection', async () => {
  const harness = new SiteHarness({ sxlVersion: '1.2.1', bufferedStatuses: new Set(['S0096']) });
  harness.core = '3.1.2';
  await harness.connect();
  harness.send({ ...subscription('S0096', 'second', '1'), cId: 'elsewhere' });
  harness.send({ type: 'StatusRequest', cId: MAIN, sS: [{ sCI: 'S0033', n: 'status' }] });
  harness.send({ ...command(...fixedTime('True')), cId: 'elsewhere' });
  harness.send(command(...fixedTime('true')), false);
  harness.send(subscription('S0096', 'second', '1'));
  await harness.advance(100);
  const messages = harness.takeMessages();
  expect(JSON.stringify(messages)).not.toMatch(/[:,[](true|false|null)|"undefined"|"s":\[/);
  expect(messages[2]).toMatchObject({ se: expect.arrayContaining(['true', 'false']) });
  expect(harness.equipment.receivedCommands).toMatchObject([{ values: { status: 'True' } }]);
  harness.site.handleClose();
  await harness.advance(3_000);
  await harness.connect();
  expect(harness.take('StatusUpdate')).toEqual([]);
});

test.each([
  ['S0001', 'stage', '0', /uRt 0 requires sOc/],
  ['S0205', 'vehicles', '2.5', /whole seconds/],
  ['S0205', 'vehicles', '901', /whole minutes/],
])('a subscription to %s %s with the rate %s is rejected', async (code, name, rate, reason) => {
  const harness = await connected();
  harness.send(subscription(code, name, rate), false);
  expect(harness.takeMessages()).toMatchObject([{ rea: expect.stringMatching(reason) }]);
});

test('traffic counts cover consecutive complete intervals, even if the gateway is late', async () => {
  const harness = await connected();
  harness.equipment.controllerOverrides = {
    count: (interval) =>
      interval && interval.startMs > START_MS
        ? { startMs: interval.startMs, byDetector: new Map() }
        : undefined,
  };
  harness.send(subscription('S0205', 'start', '1'));
  harness.clock.run(4_000);
  await harness.advance(900);
  expect(harness.take('StatusUpdate')).toMatchObject(
    [1_000, 2_000, 3_000].map((ms) => ({ sS: [{ s: timestamp(ms) }] })),
  );
});

test('a finished priority request is listed once', async () => {
  const harness = await connected();
  const request = (id: string, state: 'activated' | 'stale') => ({
    id,
    state,
    changedMs: START_MS,
  });
  harness.equipment.controllerOverrides = {
    priorities: [request('a', 'activated'), request('b', 'stale')],
  };
  harness.send(subscription('S0033', 'status', '60'));
  await harness.advance(60_100);
  expect(harness.take('StatusUpdate')).toMatchObject([
    { sS: [{ s: [{ r: 'a' }, { r: 'b' }] }] },
    { sS: [{ s: [{ r: 'a' }] }] },
  ]);
});

test.each([
  ['True', true],
  ['False', false],
])('M0004 with the status %s closes the connection: %s', async (status, isClosed) => {
  const harness = await connected();
  harness.send(command(...restart(status)));
  await harness.advance(100);
  expect(harness.takeMessages()).toMatchObject([{ type: 'CommandResponse' }]);
  expect(harness.closed !== undefined).toBe(isClosed);
});

test('a request is not rejected if it may still take effect, or has done so in part', async () => {
  const harness = await connected();
  harness.equipment.respond = () => Promise.reject(new UncertainOutcomeError('no answer'));
  harness.send(command(...fixedTime('True')));
  await harness.advance(100);
  expect(harness.takeMessages()).toMatchObject([{ rvs: [{ age: 'unknown' }, { age: 'unknown' }] }]);
  harness.equipment.respond = async () => {
    if (harness.equipment.receivedCommands.at(-1)?.code === 'M0004') throw new Error('refused');
  };
  harness.send(command(...fixedTime('True'), ...restart('True')));
  await harness.advance(100);
  expect(harness.takeMessages()).toMatchObject([
    { rvs: ['recent', 'recent', 'unknown', 'unknown'].map((age) => ({ age })) },
  ]);
  expect(harness.closed).toBeUndefined();
});

test('the response to a command is not sent on a later connection', async () => {
  const harness = await connected();
  harness.equipment.respond = () =>
    new Promise((resolve) => harness.clock.setTimeout(resolve, 5_000));
  harness.send(command(...fixedTime('True')));
  harness.site.handleClose();
  await harness.connect();
  await harness.advance(5_000);
  expect(harness.take('CommandResponse')).toEqual([]);
});
