/** Tests which alarms and faults a site derives from the nodes' reports, and what it acknowledges. */
import { expect, test } from 'vitest';
import { AlarmForwarder } from '../../../../gateways/rsmp/gateway/alarm-forwarder.ts';
import { toSxlAlarms } from '../../../../gateways/rsmp/gateway/district-alarms.ts';
import { computeStateBits } from '../../../../gateways/rsmp/session/aggregated-status.ts';
import type { InboundMessage } from '../../../../protocol/district/events/event.ts';
import { SampleSite } from './sample-site.ts';

const component = { kind: 'controller', number: 0 } as const;
const alarmAt = (alarm: string, about = 'x1') => ({ alarm, about, sinceMs: 1 });
const sxlAlarms = ({ view }: SampleSite) =>
  toSxlAlarms(view, { sxlVersion: '1.2.1', clockOffsetMs: 0 });
const codesOf = (site: SampleSite) => sxlAlarms(site).map(({ code }) => code);

test('an alarm that starts and ends between two reports is active in between, with its own times', () => {
  const site = new SampleSite();
  site.report({});
  const seen: unknown[] = [];
  site.report({ ended: [{ ...alarmAt('lampsLost'), untilMs: 3_000 }] }, ({ atMs }) =>
    seen.push([atMs, codesOf(site)]),
  );
  expect(seen).toEqual([
    [1, ['A0001']],
    [3_000, []],
  ]);
});

test('an alarm with two causes is acknowledged only when both are', () => {
  const site = new SampleSite();
  site.report({ alarms: [alarmAt('sensorsSilent'), { ...alarmAt('storeFailed'), by: 'ann' }] });
  expect(sxlAlarms(site)).toMatchObject([{ code: 'A0002', isAcknowledged: false }]);
});

test('the alarms of a silent node stay active, and its silence raises A0007', () => {
  const site = new SampleSite();
  site.report({ alarms: [alarmAt('lampsLatched')] });
  site.nowMs = 31_000;
  expect(sxlAlarms(site)).toMatchObject([
    { code: 'A0006' },
    { code: 'A0007', details: { protocol: 'rsmp' } },
  ]);
});

test('a peer’s alarm about a node is reported at that node, until only the node itself reports', () => {
  const site = new SampleSite();
  site.report({
    from: 'n2',
    alarms: [
      alarmAt('nodeLost', 'n1'),
      alarmAt('clockDiffers', 'n1'),
      alarmAt('lampsLatched', 'x2'),
    ],
  });
  expect(codesOf(site)).toEqual(['A0001', 'A0007']);
  site.nowMs = 31_000;
  site.report({});
  expect(codesOf(site)).toEqual([]);
});

test('the fallback cycle of a lost node is reported at its own intersection only', () => {
  const site = new SampleSite();
  site.report({ alarms: [alarmAt('fallbackActive', 'x4')] });
  expect(codesOf(site)).toEqual([]);
  site.report({ from: 'n2', alarms: [alarmAt('fallbackActive', 'x1')] });
  expect(codesOf(site)).toEqual(['A0009']);
  site.nowMs = 31_000;
  site.report({});
  expect(codesOf(site)).toEqual([]);
});

test('a node that finds no leader raises A0005, and the state of the district is unknown', () => {
  const site = new SampleSite();
  site.state = { voters: [], members: [] };
  site.view.recordMessage({ type: 'membership.announce', from: 'n1' } as InboundMessage);
  expect(codesOf(site)).toEqual([]);
  site.nowMs = 6_000;
  expect(codesOf(site)).toEqual(['A0005']);
  expect([site.read('S0035', 'emergencyroutes'), site.read('S0009', 'status')]).toEqual([
    null,
    null,
  ]);
});

const flashing = { NS: 'flashingAmber', EW: 'flashingRed' } as const;
test.each([
  ['no lamp states', {}, null, [false, true, false]],
  ['a green', { lamps: { NS: 'green', EW: 'red' } }, 'control', [false, true, false]],
  ['flashing', { lamps: flashing }, 'failure', [true, false, false]],
  ['no lamp driver', { alarms: [alarmAt('lampsLost')] }, 'failure', [true, false, false]],
  [
    'a dark order',
    { lamps: { NS: 'dark', EW: 'dark' }, orders: [{ intersection: 'x1', order: 'dark' }] },
    'standby',
    [false, true, true],
  ],
] satisfies [string, Parameters<SampleSite['report']>[0], unknown, unknown][])(
  'without the cabinet and a leader, a report of %s sets the control mode and the bits 3, 6 and 7',
  (_, report, mode, bits) => {
    const site = new SampleSite();
    site.leader = null;
    site.report(report);
    const all = computeStateBits(site.controller(), []);
    expect([site.read('S0020', 'controlmode'), [all[2], all[5], all[6]]]).toEqual([mode, bits]);
    expect([site.read('S0001', 'signalgroupstatus'), site.read('S0012', 'status')]).toEqual([
      null,
      null,
    ]);
  },
);

test('yellow flash because of a fault is reported by S0011', () => {
  const site = new SampleSite();
  site.view.updateLamps(flashing);
  expect([site.read('S0011', 'status'), site.read('S0011', 'source')]).toEqual(['True', 'other']);
});

test('only the named alarm is acknowledged in the district, until its node confirms it', () => {
  const site = new SampleSite();
  const sent: string[] = [];
  const forwarder = new AlarmForwarder({
    view: site.view,
    now: site.now,
    client: { acknowledge: (...fields) => void sent.push(fields.join()) },
    onError: (text) => expect.unreachable(text),
  });
  site.report({
    alarms: [alarmAt('lampsLost'), alarmAt('sensorsSilent')],
    wallMs: 1,
  });
  forwarder.acknowledge({ component, code: 'A0003' }, 'room:1');
  forwarder.acknowledge({ component, code: 'A0002' }, 'room:1');
  site.nowMs = 1_000;
  forwarder.poll();
  site.report({
    alarms: [alarmAt('lampsLost'), { ...alarmAt('sensorsSilent'), by: 'RSMP room:1' }],
    wallMs: 1,
  });
  site.nowMs = 10_000;
  forwarder.poll();
  expect(sent).toEqual(Array(2).fill('x1,RSMP room:1,sensorsSilent'));
});
