/** Tests the effect of SXL commands on the replicated state, against the text of SXL 1.2.1. */

import { expect, test, vi } from 'vitest';
import type {
  Arguments,
  SupportedCommand,
} from '../../../../gateways/rsmp/exchange-list/commands.ts';
import { BandTimeout } from '../../../../gateways/rsmp/gateway/band-timeout.ts';
import { CommandQueue } from '../../../../gateways/rsmp/gateway/command-queue.ts';
import {
  type CommandContext,
  commandHandlers,
} from '../../../../gateways/rsmp/gateway/commands.ts';
import { PositionReturn } from '../../../../gateways/rsmp/gateway/position-return.ts';
import { PriorityRequests } from '../../../../gateways/rsmp/gateway/priority-requests.ts';
import { UncertainOutcomeError } from '../../../../gateways/rsmp/session/equipment.ts';
import { createAdoptCommand } from '../../../../protocol/district/log/free-plans.ts';
import { OperatorError, UnknownOutcomeError } from '../../../../runtime/files/operator-error.ts';
import { listOperatorEntries } from '../../../operator-entries.ts';
import { names } from '../sample-equipment.ts';
import { district, SampleSite } from './sample-site.ts';

const SUPERVISOR = 'room.example:13111';

const createSite = (intersection = district.intersections[0]!) => {
  const site = new SampleSite(intersection);
  const { view, access, alarmInputs, now } = site;
  site.report({});
  const context: CommandContext = {
    district,
    view,
    names,
    alarmInputs,
    supervisor: SUPERVISOR,
    codes: undefined,
    forcedMs: 3_600_000,
    bandTimeout: new BandTimeout(),
    positionReturn: new PositionReturn(now),
    priorities: new PriorityRequests({
      now,
      nowMs: now,
      areConflicting: () => false,
      isGreen: () => false,
      onChange: () => {},
    }),
    state: () => access.currentState(),
    commit: (command) => access.commit(command, SUPERVISOR),
    wallMs: () => access.wallMs(),
    setClock: () => {},
  };
  const send = async (code: SupportedCommand, values: Arguments) =>
    commandHandlers[code](context, values, { kind: 'controller', number: 0 });
  return { site, context, send };
};

test('M0001 is committed for a node that waits at start-up, and the response says so', async () => {
  const { site, send } = createSite();
  site.report({ startup: 'damagedStore' });
  await expect(send('M0001', { status: 'Dark' })).rejects.toThrow(/n1 is running, but waits/);
  expect(site.state.orders).toMatchObject([{ order: 'dark' }]);
  site.report({ startup: 'verified' });
  await send('M0001', { status: 'NormalControl' });
});

test('M0001 with a timeout counts elapsed time, and returns to the previous position', async () => {
  const { site, send } = createSite();
  site.access.recordTime(5_000);
  await send('M0001', { status: 'Dark', timeout: '0' });
  await send('M0001', { status: 'YellowFlash', timeout: '1' });
  expect(site.state.orders).toMatchObject([{ order: 'flash', forMs: 60_000, untilMs: 65_000 }]);
  site.apply({ kind: 'order.end', intersection: 'x1', untilMs: 65_000 });
  expect(site.state.orders).toMatchObject([{ order: 'dark' }]);
});

test('M0001 NormalControl with a timeout schedules the return of the override that it ends', async () => {
  const { site, send, context } = createSite();
  await send('M0001', { status: 'Dark', timeout: '0' });
  await send('M0001', { status: 'NormalControl', timeout: '1' });
  expect(site.state.orders).toBeUndefined();
  site.nowMs = 20_000;
  await send('M0001', { status: 'NormalControl', timeout: '1' });
  site.nowMs = 79_999;
  expect(context.positionReturn.takeDue()).toBeUndefined();
  site.nowMs = 80_000;
  expect(context.positionReturn.takeDue()).toMatchObject({ order: { order: 'dark' } });
});

test('M0004 restarts only with the status True', async () => {
  const { site, send } = createSite();
  await send('M0004', { status: 'False' });
  expect(site.state.orders).toBeUndefined();
  await send('M0004', { status: 'True' });
  expect(site.state.orders).toMatchObject([{ order: 'flash', forMs: 60_000 }]);
});

test('the history names the supervisor of each override, plan, timetable and preemption', async () => {
  const { site, send } = createSite();
  for (const status of ['True', 'False']) {
    await send('M0007', { status });
    await send('M0002', { status, timeplan: '1' });
    await send('M0005', { status, emergencyroute: '1' });
  }
  await send('M0016', { status: '0-1' });
  const by = { user: SUPERVISOR, via: 'rsmp' };
  const kinds = [
    'order.give',
    'plan.adopt',
    'preempt.call',
    'order.end',
    'plan.adopt',
    'preempt.clear',
    'timetable.set',
  ];
  expect(listOperatorEntries(site.state.history)).toMatchObject(
    kinds.map((kind) => ({ kind, by })),
  );
});

test.each([
  ['M0001', { status: 'NormalControl' }],
  ['M0005', { status: 'False', emergencyroute: '1' }],
  ['M0007', { status: 'False' }],
] as const)(
  '%s with nothing to end succeeds only if the district confirms it',
  async (code, values) => {
    const { site, send } = createSite();
    await send(code, values);
    site.failure = new UnknownOutcomeError('no answer');
    await expect(send(code, values)).rejects.toBeInstanceOf(UncertainOutcomeError);
    site.leader = null;
    site.nowMs = 11_000;
    await expect(send(code, values)).rejects.toThrow(/has no leader/);
  },
);

test('M0001 for an intersection whose node has failed is neither confirmed nor refused', async () => {
  const { site, send } = createSite();
  site.report({ from: 'n2', alarms: [{ alarm: 'nodeLost', about: 'n1', sinceMs: 0 }] });
  await expect(send('M0001', { status: 'Dark' })).rejects.toBeInstanceOf(UncertainOutcomeError);
  expect(site.state.orders).toMatchObject([{ order: 'dark' }]);
});

test('the cycle counter is the base cycle counter plus the offset, modulo the cycle time', async () => {
  const { site, send } = createSite();
  await send('M0015', { plan: '1', status: '7' });
  await send('M0002', { status: 'True', timeplan: '1' });
  site.nowMs = 15_000;
  expect([site.read('S0024', 'status'), site.read('S0028', 'status')]).toEqual(['1-7', '1-20']);
  expect([site.read('S0001', 'basecyclecounter'), site.read('S0001', 'cyclecounter')]).toEqual([
    '15',
    '2',
  ]);
});

test('the timeout of M0023 applies to every plan of the supervisor, but not to an operator’s', async () => {
  const {
    site,
    send,
    context: { bandTimeout },
  } = createSite();
  const findExpired = (disconnectedMs: number) => {
    bandTimeout.observe(site.state.plan!);
    return bandTimeout.findExpired(() => disconnectedMs);
  };
  await send('M0023', { status: '2' });
  for (let k = 0; k < 2; k += 1) {
    await send('M0015', { plan: '1', status: '7' });
    expect([findExpired(119_999), findExpired(120_000)]).toEqual([undefined, SUPERVISOR]);
    await send('M0002', { status: 'False' });
    expect(findExpired(120_000)).toBeUndefined();
  }
  site.apply({ kind: 'plan.adopt', plan: district.plans[0]! });
  expect(findExpired(120_000)).toBeUndefined();
});

test('forcing an alarm input raises A0302 until it is released or expires, and sets no override', async () => {
  const { site, send } = createSite();
  const alarms = () => site.alarmInputs.alarms([{ number: 1, of: 'north', groups: [] }]);
  await send('M0019', { status: 'True', input: '100', inputValue: 'True' });
  expect(alarms()).toMatchObject([{ code: 'A0302', component: { kind: 'detector', number: 1 } }]);
  expect(`${site.read('S0003', 'inputstatus')}`[99]).toBe('1');
  expect(site.state.orders).toBeUndefined();
  await send('M0019', { status: 'True', input: '100', inputValue: 'False' });
  expect(alarms()).toEqual([]);
  await send('M0006', { status: 'True', input: '100' });
  site.nowMs = 3_600_000;
  expect(alarms()).toEqual([]);
});

test.each([
  ['M0014', { plan: '1', status: '1-' }],
  ['M0021', { status: '1-50,99-50' }],
  ['M0022', { requestId: 'a', type: 'new', signalGroupId: 'elsewhere' }],
  ['M0104', { year: '2027', month: '2', day: '30', hour: '0', minute: '0', second: '0' }],
] as const)('%s with %j is refused and changes nothing', async (code, values) => {
  const { site, send } = createSite();
  const before = site.state;
  await expect(send(code, values)).rejects.toBeInstanceOf(OperatorError);
  expect(site.state).toBe(before);
});

test('commands are executed in order, and one that has waited too long is dropped', async () => {
  let nowMs = 0;
  const queue = new CommandQueue(() => nowMs);
  const executed: number[] = [];
  const results = await Promise.allSettled(
    [1, 2, 3].map((k) =>
      queue.run(async () => {
        await Promise.resolve();
        nowMs += 20_000;
        executed.push(k);
      }),
    ),
  );
  expect(executed).toEqual([1, 2]);
  expect(results[2]).toMatchObject({ status: 'rejected' });
});

test('simultaneous changes of the plan, and of the timetable, all take effect', async () => {
  const { site, send } = createSite();
  await Promise.all([
    send('M0015', { plan: '1', status: '0' }),
    send('M0018', { plan: '1', status: '40' }),
    send('M0017', { status: '2-1-7-30' }),
    send('M0017', { status: '3-1-9-0' }),
  ]);
  expect(site.state.plan).toMatchObject({ cycleS: 40, intersections: [{ offsetS: 0 }, {}] });
  expect(site.state.timetable?.tables.map(({ number }) => number)).toEqual(
    expect.arrayContaining([2, 3]),
  );
});

test.each([
  ['M0016', '0-2'],
  ['M0017', '3-1-9-0'],
] as const)(
  '%s refuses a timetable that starts a plan without a time zone',
  async (code, status) => {
    const { site, context, send } = createSite();
    await send('M0017', { status: '2-1-7-30' });
    const { timetable } = site.state;
    const { timeZone: _, ...withoutZone } = district;
    const sendWithoutZone = async () =>
      commandHandlers[code](
        { ...context, district: withoutZone },
        { status },
        { kind: 'controller', number: 0 },
      );
    await expect(sendWithoutZone()).rejects.toThrow("a timetable needs the district's time zone");
    expect(site.state.timetable).toEqual(timetable);
    await send(code, { status });
    expect(site.state.timetable).not.toEqual(timetable);
  },
);

test('a change with an unknown outcome is not derived again, although the plan has changed', async () => {
  const { site, context, send } = createSite();
  const commit = vi.spyOn(context, 'commit').mockImplementation(async () => {
    site.apply({ kind: 'plan.adopt', plan: district.plans[0]! });
    throw new UncertainOutcomeError('no answer');
  });
  await expect(send('M0015', { plan: '1', status: '0' })).rejects.toThrow('no answer');
  expect(commit).toHaveBeenCalledOnce();
});

test('an intersection under actuated control reports no cycle, and has no offset', async () => {
  const { site, send } = createSite({ ...district.intersections[0]!, control: 'actuated' });
  site.nowMs = 7_000;
  await expect(send('M0015', { plan: '1', status: '5' })).rejects.toThrow('has no offset');
  expect([site.read('S0028', 'status'), site.read('S0024', 'status')]).toEqual(['1-0', '1-0']);
  expect(site.read('S0001', 'basecyclecounter')).toBe('0');
});

test('a free plan reports no cycle, and a change of its cycle or offset commits nothing', async () => {
  const { site, send } = createSite();
  const day = district.plans[0]!;
  const intersections = day.intersections.map((one) => ({ ...one, free: true }));
  site.apply(createAdoptCommand({ ...day, id: 'day.t1.2', intersections }));
  site.nowMs = 7_000;
  const { state } = site;
  await expect(send('M0018', { plan: '1', status: '40' })).rejects.toThrow('nothing was changed');
  await expect(send('M0015', { plan: '1', status: '5' })).rejects.toThrow('has no offset');
  expect(site.state).toBe(state);
  expect([site.read('S0028', 'status'), site.read('S0024', 'status')]).toEqual(['1-0', '1-0']);
  expect([site.read('S0001', 'cyclecounter'), site.read('S0001', 'basecyclecounter')]).toEqual([
    '0',
    '0',
  ]);
});
