/** Tests the protocol between an RSMP site and its supervisor, in virtual time. */
import { expect, test } from 'vitest';
import { alarms } from '../../../integrations/rsmp/exchange-list/alarms.ts';
import { commands } from '../../../integrations/rsmp/exchange-list/commands.ts';
import { statuses } from '../../../integrations/rsmp/exchange-list/statuses.ts';
import type { Component } from '../../../integrations/rsmp/session/equipment.ts';
import { hasOfficialSchemas, officialErrors } from './official-schemas.ts';
import { PlayedSite, type Told } from './played-site.ts';
import { names } from './sample-equipment.ts';

if (!hasOfficialSchemas) {
  console.log(
    'skipping validation against the official RSMP schemas: ../shared/field/rsmp does not exist',
  );
}

const MAIN = names.site;
const typesOf = (told: readonly Told[]) => told.map(({ type }) => type);
const connected = async (options = {}) => {
  const played = new PlayedSite(options);
  await played.connect();
  played.told();
  return played;
};
const idOf = (of: Component['kind']) =>
  names.idOf({ kind: of, number: of === 'controller' ? 0 : 1 });
const flash = (code = 'right'): Told => ({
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
  expect(officialErrors({ ...status, mId: new PlayedSite().newId() })).not.toEqual([]);
});

test('the handshake sends Version, Watchdog and AggregatedStatus in that order', () => {
  const played = new PlayedSite();
  played.site.opened();
  expect(typesOf(played.told())).toEqual(['Version']);
  // A request that arrives before the version exchange gets no response.
  played.say({ type: 'StatusRequest', cId: MAIN, sS: [{ sCI: 'S0001', n: 'stage' }] });
  expect(played.told()).toEqual([]);
  played.say(played.version());
  expect(typesOf(played.told())).toEqual(['Watchdog']);
  played.say({ type: 'Watchdog', wTs: '2026-12-24T12:00:00.000Z' });
  expect(typesOf(played.told())).toEqual(['AggregatedStatus']);
});

test.each([
  ['core', { RSMP: [{ vers: '9.9' }] }, /RSMP versions \[9\.9\] requested/],
  ['list', { SXL: '1.1' }, /SXL version 1\.1 requested, but only 1\.2\.1 supported/],
  ['site', { siteId: [{ sId: 'other' }] }, /Site id other requested/],
])('a supervisor with a mismatched %s is rejected with a reason', (_, wrong, reason) => {
  const played = new PlayedSite();
  played.site.opened();
  played.told();
  played.say({ ...played.version(), ...wrong });
  expect(played.told()).toMatchObject([
    { type: 'MessageNotAck', rea: expect.stringMatching(reason) },
  ]);
  expect(played.closed).toMatch(reason);
});

test('every status in the SXL is returned in the format that the SXL specifies', async () => {
  const played = await connected();
  for (const [code, { of, values, until }] of Object.entries(statuses)) {
    if (until !== undefined) continue;
    const sS = Object.entries(values).flatMap(([n, value]) =>
      typeof value === 'object' && value.until !== undefined ? [] : [{ sCI: code, n }],
    );
    played.say({ type: 'StatusRequest', cId: idOf(of), sS });
    expect(played.told()).toMatchObject([{ type: 'StatusResponse', sS }]);
  }
});

test('an unavailable status has quality unknown, and a status of an unknown component has quality undefined', async () => {
  const played = await connected();
  played.equipment.present = { groups: [] };
  const sS = [{ sCI: 'S0025', n: 'ToGConfidence' }];
  played.say({ type: 'StatusRequest', cId: 'group 1', sS });
  expect(played.told()).toMatchObject([{ sS: [{ s: null, q: 'unknown' }] }]);
  played.say({ type: 'StatusRequest', cId: 'elsewhere', sS });
  expect(played.told()).toMatchObject([{ sS: [{ s: null, q: 'undefined' }] }]);
  played.say({ type: 'StatusRequest', cId: MAIN, sS }, false);
  expect(played.told()).toMatchObject([
    { type: 'MessageNotAck', rea: 'Unknown status S0025 ToGConfidence' },
  ]);
});

test('a subscription sends an update on every change, and otherwise at its interval', async () => {
  const played = await connected();
  const item = { sCI: 'S0001', n: 'stage' };
  const subscribe = (uRt: string, sOc: boolean) =>
    played.say({ type: 'StatusSubscribe', cId: MAIN, sS: [{ ...item, uRt, sOc }] });
  subscribe('5', true);
  expect(played.told()).toMatchObject([{ type: 'StatusUpdate', sS: [{ ...item, s: '1' }] }]);
  await played.pass(4_000);
  expect(played.told()).toEqual([]);
  played.equipment.present = { stage: 2 };
  await played.pass(100);
  expect(played.told()).toMatchObject([{ sS: [{ ...item, s: '2' }] }]);
  // The change has restarted the interval.
  await played.pass(4_800);
  expect(played.told()).toEqual([]);
  await played.pass(200);
  expect(played.told()).toMatchObject([{ sS: [{ ...item, s: '2' }] }]);
  subscribe('0', true);
  expect(played.told()).toEqual([]);
  played.say({ type: 'StatusUnsubscribe', cId: MAIN, sS: [item] });
  played.equipment.present = { stage: 3 };
  await played.pass(10_000);
  expect(played.told()).toEqual([]);
});

test('traffic data updates are aligned to interval boundaries of the clock', async () => {
  const played = await connected();
  await played.pass(20_000);
  played.told();
  const sS = [{ sCI: 'S0201', n: 'vehicles', uRt: '60', sOc: false }];
  played.say({ type: 'StatusSubscribe', cId: 'detector 1', sS });
  await played.pass(60_000 - played.clock.now() - 100);
  expect(played.told().filter(({ type }) => type === 'StatusUpdate')).toEqual([]);
  await played.pass(100);
  const updates = played.told().filter(({ type }) => type === 'StatusUpdate');
  expect(updates).toMatchObject([{ sTs: '2026-12-24T12:01:00.000Z', sS: [{ s: '3' }] }]);
});

test('the site disconnects if acknowledgements stop, but not if only watchdogs stop', async () => {
  const played = await connected();
  await played.pass(300_000);
  expect(typesOf(played.told())).toEqual(Array(5).fill('Watchdog'));
  expect(played.closed).toBeUndefined();
  played.isAttentive = false;
  await played.pass(89_000);
  expect(played.closed).toBeUndefined();
  await played.pass(1_500);
  expect(played.closed).toMatch(/did not acknowledge in time/);
});

test('the response to a command is sent after the district has committed it', async () => {
  const played = await connected();
  played.say(flash());
  await played.pass(100);
  expect(played.equipment.given).toMatchObject([
    { code: 'M0001', values: { status: 'YellowFlash' } },
  ]);
  const [answer] = played.told();
  expect(answer).toMatchObject({
    type: 'CommandResponse',
    rvs: [{ v: 'YellowFlash', age: 'recent' }, {}, {}, {}],
  });
});

test('a rejection by the district is forwarded to the supervisor, even if it arrives late', async () => {
  const played = await connected();
  played.equipment.answer = () => Promise.reject(new Error('no majority'));
  played.say(flash());
  await played.pass(100);
  expect(played.told()).toMatchObject([{ type: 'MessageNotAck', rea: 'no majority' }]);
  played.equipment.answer = () =>
    new Promise((_, reject) => played.clock.setTimeout(() => reject(new Error('late')), 20_000));
  played.say(flash());
  await played.pass(2_000);
  expect(played.told()).toEqual([]);
  await played.pass(20_000);
  expect(played.told()).toMatchObject([
    { type: 'CommandResponse', rvs: [{ v: null, age: 'unknown' }, {}, {}, {}] },
  ]);
});

test('invalid commands are rejected before they reach the district', async () => {
  const played = await connected();
  const reasonFor = async (message: Told): Promise<unknown> => {
    played.say(message, false);
    await played.pass(100);
    return played.told().map((one) => one['rea']);
  };
  const change = (n: string, v: string | undefined): Told => {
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
  expect(played.equipment.given).toEqual([]);
});

test('commands are rate limited before they reach the district', async () => {
  const played = await connected();
  for (let k = 0; k < 1_000; k += 1) played.say(flash(), false);
  await played.pass(100);
  expect(played.equipment.given).toHaveLength(30);
  await played.pass(1_000);
  played.say(flash());
  await played.pass(100);
  expect(played.equipment.given).toHaveLength(31);
});

test('alarms can be raised, acknowledged, suspended, resumed and cleared', async () => {
  const played = await connected();
  const component = { kind: 'detector', number: 1 } as const;
  const alarm = { component, code: 'A0302', details: { type: 'loop' }, isAcknowledged: false };
  const ask = (aSp: string) =>
    played.say({
      type: 'Alarm',
      cId: 'detector 1',
      aCId: 'A0302',
      xACId: '',
      aSp,
      aTs: '2026-12-24T12:00:00.000Z',
    });
  const states = () =>
    played.told().flatMap((one) => {
      const { type, aSp, aS, ack, sS } = one as Told & Record<'aSp' | 'aS' | 'ack' | 'sS', string>;
      return type === 'Alarm' ? [`${aSp} ${aS} ${ack} ${sS}`] : [];
    });
  played.equipment.standing = [alarm];
  await played.pass(100);
  expect(states()).toEqual(['Issue Active notAcknowledged notSuspended']);
  ask('Acknowledge');
  expect(states()).toEqual(['Acknowledge Active Acknowledged notSuspended']);
  ask('Suspend');
  expect(states()).toEqual(['Suspend Active Acknowledged Suspended']);
  played.equipment.standing = [];
  await played.pass(100);
  expect(states()).toEqual([]);
  ask('Resume');
  expect(states()).toEqual(['Suspend inActive Acknowledged notSuspended']);
  ask('Request');
  expect(states()).toEqual(['Issue inActive Acknowledged notSuspended']);
});

test('changes that occur while disconnected are sent once after reconnecting', async () => {
  const played = await connected({ kept: new Set(['S0014']) });
  const sS = [
    { sCI: 'S0014', n: 'status', uRt: '0', sOc: true },
    { sCI: 'S0001', n: 'stage', uRt: '0', sOc: true },
  ];
  played.say({ type: 'StatusSubscribe', cId: MAIN, sS });
  played.site.closed();
  played.told();
  const component = { kind: 'controller', number: 0 } as const;
  played.equipment.standing = [{ component, code: 'A0005', details: {}, isAcknowledged: false }];
  await played.pass(1_000);
  played.equipment.standing = [];
  played.equipment.present = { plan: 2, stage: 2 };
  await played.pass(1_000);
  expect(played.told()).toEqual([]);
  await played.connect();
  const told = played.told().filter(({ type }) => type === 'Alarm' || type === 'StatusUpdate');
  expect(told).toMatchObject([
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
