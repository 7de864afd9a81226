/** Tests the protocol between an RSMP site and its supervisor, in virtual time. */
import { expect, test } from 'vitest';
import { alarms } from '../../../gateways/rsmp/exchange-list/alarms.ts';
import { commands } from '../../../gateways/rsmp/exchange-list/commands.ts';
import { statuses } from '../../../gateways/rsmp/exchange-list/statuses.ts';
import type { Component } from '../../../gateways/rsmp/session/equipment.ts';
import { hasOfficialSchemas, officialErrors } from './official-schemas.ts';
import { names } from './sample-equipment.ts';
import { connected, type RsmpMessage, SiteHarness } from './site-harness.ts';

if (!hasOfficialSchemas) {
  console.log(
    'skipping validation against the official RSMP schemas: GREENWAVE_TEST_DATA is not set',
  );
}

const MAIN = names.site;
const typesOf = (messages: readonly RsmpMessage[]) => messages.map(({ type }) => type);
const idOf = (of: Component['kind']) =>
  names.idOf({ kind: of, number: of === 'controller' ? 0 : 1 });
const flash = (code = 'right'): RsmpMessage => ({
  type: 'CommandRequest',
  cId: MAIN,
  arg: Object.entries({
    status: 'YellowFlash',
    securityCode: code,
    timeout: '0',
    intersection: '0',
  }).map(([n, v]) => ({ cCI: 'M0001', n, cO: 'setValue', v })),
});

test.runIf(hasOfficialSchemas)('the official schemas reject invalid messages', () => {
  const message = { mType: 'rSMsg', type: 'Watchdog', mId: 'x', wTs: 'now' };
  expect(officialErrors(message)).not.toEqual([]);
  const sS = [{ sCI: 'S0014', n: 'status', s: 'one', q: 'recent' }];
  const status = { mType: 'rSMsg', type: 'StatusResponse', cId: 'x', sS };
  expect(officialErrors({ ...status, mId: new SiteHarness().newId() })).not.toEqual([]);
});

test('the handshake sends Version, Watchdog, AggregatedStatus and all alarms in that order', () => {
  const harness = new SiteHarness();
  harness.site.handleOpen();
  expect(typesOf(harness.takeMessages())).toEqual(['Version']);
  // A request that arrives before the version exchange gets no response.
  harness.send({ type: 'StatusRequest', cId: MAIN, sS: [{ sCI: 'S0001', n: 'stage' }] });
  expect(harness.takeMessages()).toEqual([]);
  harness.send(harness.version());
  expect(typesOf(harness.takeMessages())).toEqual(['Watchdog']);
  harness.send({ type: 'Watchdog', wTs: '2026-12-24T12:00:00.000Z' });
  const [aggregated, ...alarmStates] = harness.takeMessages();
  expect(aggregated?.type).toBe('AggregatedStatus');
  // The SXL has 9 alarms for the controller, and 4 for each signal group and detector logic.
  expect(alarmStates).toMatchObject(
    Array(9 + 2 * 4 + 4).fill({ type: 'Alarm', aSp: 'Issue', aS: 'inActive' }),
  );
  expect(new Set(alarmStates.map(({ cId, aCId }) => `${cId} ${aCId}`)).size).toBe(
    alarmStates.length,
  );
});

test.each([
  ['core', { RSMP: [{ vers: '9.9' }] }, /RSMP versions \[9\.9\] requested/],
  ['list', { SXL: '1.1' }, /SXL version 1\.1 requested, but only 1\.2\.1 supported/],
  ['site', { siteId: [{ sId: 'other' }] }, /Site id other requested/],
])('a supervisor with a mismatched %s is rejected with a reason', (_, wrong, reason) => {
  const harness = new SiteHarness();
  harness.site.handleOpen();
  harness.takeMessages();
  harness.send({ ...harness.version(), ...wrong });
  expect(harness.takeMessages()).toMatchObject([
    { type: 'MessageNotAck', rea: expect.stringMatching(reason) },
  ]);
  expect(harness.closed).toMatch(reason);
});

test.runIf(hasOfficialSchemas)(
  'every status in the SXL is returned in the format that the SXL specifies',
  async () => {
    const harness = await connected();
    for (const [code, { componentKind, values, until }] of Object.entries(statuses)) {
      if (until !== undefined) continue;
      const sS = Object.entries(values).flatMap(([n, value]) =>
        typeof value === 'object' && value.until !== undefined ? [] : [{ sCI: code, n }],
      );
      harness.send({ type: 'StatusRequest', cId: idOf(componentKind), sS });
      expect(harness.takeMessages()).toMatchObject([{ type: 'StatusResponse', sS }]);
    }
  },
);

test('an unavailable status has quality unknown, and a status of an unknown component has quality undefined', async () => {
  const harness = await connected();
  harness.equipment.controllerOverrides = { groups: [] };
  const sS = [{ sCI: 'S0025', n: 'ToGConfidence' }];
  harness.send({ type: 'StatusRequest', cId: 'group 1', sS });
  expect(harness.takeMessages()).toMatchObject([{ sS: [{ s: null, q: 'unknown' }] }]);
  harness.send({ type: 'StatusRequest', cId: 'elsewhere', sS });
  expect(harness.takeMessages()).toMatchObject([{ sS: [{ s: null, q: 'undefined' }] }]);
  harness.send({ type: 'StatusRequest', cId: MAIN, sS }, false);
  expect(harness.takeMessages()).toMatchObject([
    { type: 'MessageNotAck', rea: 'Unknown status S0025 ToGConfidence' },
  ]);
});

test('a subscription sends an update on every change, and otherwise at its interval', async () => {
  const harness = await connected();
  const item = { sCI: 'S0001', n: 'stage' };
  const subscribe = (uRt: string, sOc: boolean) =>
    harness.send({ type: 'StatusSubscribe', cId: MAIN, sS: [{ ...item, uRt, sOc }] });
  subscribe('5', true);
  expect(harness.takeMessages()).toMatchObject([
    { type: 'StatusUpdate', sS: [{ ...item, s: '1' }] },
  ]);
  await harness.advance(4_000);
  expect(harness.takeMessages()).toEqual([]);
  harness.equipment.controllerOverrides = { stage: 2 };
  await harness.advance(100);
  expect(harness.takeMessages()).toMatchObject([{ sS: [{ ...item, s: '2' }] }]);
  // The status change has reset the timer for periodic updates.
  await harness.advance(4_800);
  expect(harness.takeMessages()).toEqual([]);
  await harness.advance(200);
  expect(harness.takeMessages()).toMatchObject([{ sS: [{ ...item, s: '2' }] }]);
  subscribe('0', true);
  expect(harness.takeMessages()).toEqual([]);
  harness.send({ type: 'StatusUnsubscribe', cId: MAIN, sS: [item] });
  harness.equipment.controllerOverrides = { stage: 3 };
  await harness.advance(10_000);
  expect(harness.takeMessages()).toEqual([]);
});

test('traffic data updates are aligned to interval boundaries of the clock', async () => {
  const harness = await connected();
  await harness.advance(20_000);
  harness.takeMessages();
  const sS = [{ sCI: 'S0201', n: 'vehicles', uRt: '60', sOc: false }];
  harness.send({ type: 'StatusSubscribe', cId: 'detector 1', sS });
  await harness.advance(60_000 - harness.clock.now() - 100);
  expect(harness.takeMessages().filter(({ type }) => type === 'StatusUpdate')).toEqual([]);
  await harness.advance(100);
  const updates = harness.takeMessages().filter(({ type }) => type === 'StatusUpdate');
  expect(updates).toMatchObject([{ sTs: '2026-12-24T12:01:00.000Z', sS: [{ s: '3' }] }]);
});

test('the site disconnects if acknowledgements stop, but not if only watchdogs stop', async () => {
  const harness = await connected();
  await harness.advance(300_000);
  expect(typesOf(harness.takeMessages())).toEqual(Array(5).fill('Watchdog'));
  expect(harness.closed).toBeUndefined();
  harness.isAcknowledging = false;
  await harness.advance(89_000);
  expect(harness.closed).toBeUndefined();
  await harness.advance(1_500);
  expect(harness.closed).toMatch(/did not acknowledge in time/);
});

test('the response to a command is sent after the district has committed it', async () => {
  const harness = await connected();
  harness.send(flash());
  await harness.advance(100);
  expect(harness.equipment.receivedCommands).toMatchObject([
    { code: 'M0001', values: { status: 'YellowFlash' } },
  ]);
  const [answer] = harness.takeMessages();
  expect(answer).toMatchObject({
    type: 'CommandResponse',
    rvs: [{ v: 'YellowFlash', age: 'recent' }, {}, {}, {}],
  });
});

test('a rejection by the district is forwarded to the supervisor, even if it arrives late', async () => {
  const harness = await connected();
  harness.equipment.respond = () => Promise.reject(new Error('no majority'));
  harness.send(flash());
  await harness.advance(100);
  expect(harness.takeMessages()).toMatchObject([{ type: 'MessageNotAck', rea: 'no majority' }]);
  harness.equipment.respond = () =>
    new Promise((_, reject) => harness.clock.setTimeout(() => reject(new Error('late')), 20_000));
  harness.send(flash());
  await harness.advance(2_000);
  expect(harness.takeMessages()).toEqual([]);
  await harness.advance(20_000);
  expect(harness.takeMessages()).toMatchObject([
    { type: 'CommandResponse', rvs: [{ v: null, age: 'unknown' }, {}, {}, {}] },
  ]);
});

test('invalid commands are rejected before they reach the district', async () => {
  const harness = await connected();
  const reasonFor = async (message: RsmpMessage): Promise<unknown> => {
    harness.send(message, false);
    await harness.advance(100);
    return harness.takeMessages().map((one) => one['rea']);
  };
  const change = (n: string, v: string | undefined): RsmpMessage => {
    const { arg } = flash() as unknown as { readonly arg: readonly { readonly n: string }[] };
    const rest = arg.filter((one) => one.n !== n || v !== undefined);
    return { ...flash(), arg: rest.map((one) => (one.n === n ? { ...one, v } : one)) };
  };
  expect(await reasonFor(flash('wrong'))).toEqual(['Incorrect security code']);
  expect(await reasonFor(change('status', undefined))).toEqual([
    'M0001 requires the argument status',
  ]);
  expect(await reasonFor(change('timeout', '1441'))).toEqual([
    'Argument timeout of M0001 must be an integer from 0 to 1440',
  ]);
  expect(await reasonFor({ ...flash(), cId: 'group 1' })).toEqual(['Unknown command M0001']);
  expect(harness.equipment.receivedCommands).toEqual([]);
});

test('commands are rate limited before they reach the district', async () => {
  const harness = await connected();
  for (let k = 0; k < 1_000; k += 1) harness.send(flash(), false);
  await harness.advance(100);
  expect(harness.equipment.receivedCommands).toHaveLength(30);
  await harness.advance(1_000);
  harness.send(flash());
  await harness.advance(100);
  expect(harness.equipment.receivedCommands).toHaveLength(31);
});

test('alarms can be raised, acknowledged, suspended, resumed and cleared', async () => {
  const harness = await connected();
  const component = { kind: 'detector', number: 1 } as const;
  const alarm = { component, code: 'A0302', details: { type: 'loop' }, isAcknowledged: false };
  const sendAlarmRequest = (aSp: string) =>
    harness.send({
      type: 'Alarm',
      cId: 'detector 1',
      aCId: 'A0302',
      xACId: '',
      aSp,
      aTs: '2026-12-24T12:00:00.000Z',
    });
  const states = () =>
    harness.takeMessages().flatMap((one) => {
      const { type, aSp, aS, ack, sS } = one as RsmpMessage &
        Record<'aSp' | 'aS' | 'ack' | 'sS', string>;
      return type === 'Alarm' ? [`${aSp} ${aS} ${ack} ${sS}`] : [];
    });
  harness.equipment.activeAlarms = [alarm];
  await harness.advance(100);
  expect(states()).toEqual(['Issue Active notAcknowledged notSuspended']);
  sendAlarmRequest('Acknowledge');
  expect(states()).toEqual(['Acknowledge Active Acknowledged notSuspended']);
  sendAlarmRequest('Suspend');
  expect(states()).toEqual(['Suspend Active Acknowledged Suspended']);
  harness.equipment.activeAlarms = [];
  await harness.advance(100);
  expect(states()).toEqual([]);
  sendAlarmRequest('Resume');
  expect(states()).toEqual(['Suspend inActive Acknowledged notSuspended']);
  sendAlarmRequest('Request');
  expect(states()).toEqual(['Issue inActive Acknowledged notSuspended']);
});

test('changes that occur while disconnected are sent once after reconnecting', async () => {
  const harness = await connected({ bufferedStatuses: new Set(['S0014']) });
  const sS = [
    { sCI: 'S0014', n: 'status', uRt: '0', sOc: true },
    { sCI: 'S0001', n: 'stage', uRt: '0', sOc: true },
  ];
  harness.send({ type: 'StatusSubscribe', cId: MAIN, sS });
  harness.site.handleClose();
  harness.takeMessages();
  const component = { kind: 'controller', number: 0 } as const;
  harness.equipment.activeAlarms = [
    { component, code: 'A0005', details: {}, isAcknowledged: false },
  ];
  await harness.advance(1_000);
  harness.equipment.activeAlarms = [];
  harness.equipment.controllerOverrides = { plan: 2, stage: 2 };
  await harness.advance(1_000);
  expect(harness.takeMessages()).toEqual([]);
  await harness.connect();
  const messages = harness
    .takeMessages()
    .filter(({ type, aCId }) => aCId === 'A0005' || type === 'StatusUpdate');
  expect(messages).toMatchObject([
    { aCId: 'A0005', aS: 'inActive' },
    { aCId: 'A0005', aS: 'Active' },
    { sS: [{ sCI: 'S0014', s: '2', q: 'old' }] },
  ]);
});

test('every status, command and alarm in the SXL documents how it is supported or why it is not', () => {
  for (const row of Object.values({ ...commands, ...alarms, ...statuses })) {
    expect(row.how).toMatch(/\.$/);
  }
  expect(Object.keys(statuses)).toHaveLength(49);
  expect(Object.keys(commands)).toHaveLength(24);
  expect(Object.keys(alarms)).toHaveLength(17);
});
