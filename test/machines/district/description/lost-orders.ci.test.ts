/** Tests cabinets that may have lost an order, with real nodes and lamp drivers in virtual time. */
import { describe, expect, test } from 'vitest';
import { readQuorumStatus } from '../../../../actors/district/node/roster-view.ts';
import { signCommand } from '../../../../actors/district/wire/command-signature.ts';
import { SHARED_KEY } from '../../../../protocol/cluster/key-records.ts';
import type { DistrictFile } from '../../../../protocol/district/district.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';
import { formatVoters } from '../../../../protocol/quorum-status.ts';
import { canRunCutOff } from '../../../../runtime/district/late-address.ts';
import { crossroad } from '../../../e2e/crossroads.ts';
import { TestRoot } from '../../../runtime/keys/test-root.ts';
import { countGreens } from './changeover-judge.ts';
import { ChangingDistrict } from './changing-district.ts';

const town: DistrictFile = { name: 'town', expect: 3, intersections: [1, 2, 3].map(crossroad) };
const dark: Command = { kind: 'order.give', intersection: 'x3', order: 'dark', requestId: 'crew' };
const root = new TestRoot('town');
const ann = root.createKeyring('ann', { role: 'person', commands: ['order'] });

const showsGreen = async (district: ChangingDistrict, ms = 40_000, id = 'x3') => {
  const fromMs = district.clock.now();
  await district.pass(ms);
  return countGreens(district.lampsOf(id, fromMs)) > 0;
};
const statusOf = (district: ChangingDistrict, id = 'n3') =>
  district.host(id).node?.description?.startupStatus;
const restart = (district: ChangingDistrict, id = 'n3') => {
  district.host(id).powerOff();
  district.host(id).powerOn();
};
const damage = (district: ChangingDistrict, id = 'n3') => {
  district.host(id).powerOff();
  district.host(id).damageStore();
  district.host(id).powerOn();
};
const commit = async (district: ChangingDistrict, command: Command) => {
  void district.host('n1').node?.propose(command);
  await district.pass(2_000);
};

/** Starts the town, and orders x3 dark. */
const darken = async ({ hasKeys = false } = {}) => {
  const district = new ChangingDistrict(town, 1, (id) =>
    hasKeys ? root.createKeyring(id, { role: 'board' }) : undefined,
  );
  await district.pass(10_000);
  await commit(district, hasKeys ? signCommand(dark, ann) : dark);
  await district.pass(15_000);
  expect(new Set(Object.values(district.host('n3').lamps))).toEqual(new Set(['dark']));
  return district;
};

describe('a cabinet whose store was damaged', () => {
  test('shows no green until a peer supplies it, also after a restart, and never waits again', async () => {
    const district = await darken();
    district.network.partition([['n3']]);
    damage(district);
    expect(await showsGreen(district)).toBe(false);
    restart(district);
    expect(await showsGreen(district)).toBe(false);
    expect(district.host('n3').alarms).toContainEqual(
      expect.stringMatching(/^ordersUnknown: damagedStore/),
    );
    district.network.heal();
    expect(await showsGreen(district)).toBe(false);
    expect(statusOf(district)).toBe('verified');
    expect(district.host('n3').alarms).toEqual([]);
    await commit(district, { kind: 'order.end', intersection: 'x3' });
    district.network.partition([['n3']]);
    restart(district);
    expect(await showsGreen(district)).toBe(true);
  });

  test('takes the order from a peer without a leader, and waits again if it restarts alone', async () => {
    const district = await darken();
    district.host('n2').powerOff();
    damage(district);
    expect(await showsGreen(district)).toBe(false);
    expect(statusOf(district)).toBe('supplied');
    expect(new Set(Object.values(district.host('n3').lamps))).toEqual(new Set(['dark']));
    district.host('n1').powerOff();
    restart(district);
    expect(await showsGreen(district)).toBe(false);
  });

  test('is supplied neither by another such cabinet nor by one whose wait a technician has ended', async () => {
    const district = await darken();
    for (const id of ['n1', 'n2', 'n3']) district.host(id).powerOff();
    for (const id of ['n1', 'n2', 'n3']) damage(district, id);
    await district.pass(20_000);
    for (const id of ['n1', 'n2']) district.host(id).node?.description?.acceptLostOrders();
    expect(await showsGreen(district, 90_000)).toBe(false);
    expect(await showsGreen(district, 60_000, 'x1')).toBe(true);
    district.host('n3').node?.description?.acceptLostOrders();
    expect(await showsGreen(district, 60_000)).toBe(true);
  });

  test('keeps waiting for its district if a technician accepts the loss', async () => {
    const district = await darken();
    district.network.partition([['n3']]);
    district.host('n3').waitForDistrict = true;
    damage(district);
    await district.pass(5_000);
    district.host('n3').node?.description?.acceptLostOrders();
    expect(await showsGreen(district)).toBe(false);
    expect(statusOf(district)).toBe('awaitingDistrict');
  });
});

describe('a cabinet that cannot accept the keys of its peers', () => {
  const foreign = () => new TestRoot('town', 'other').createKeyring('n3', { role: 'board' });
  const replace = (district: ChangingDistrict, seal = foreign()) => {
    district.host('n3').powerOff();
    district.replaceHost('n3', 'n3', town).seal = seal;
    district.host('n3').powerOn();
  };

  test('shows no green with an empty store, even alone after a restart, until it has a valid key', async () => {
    const district = await darken({ hasKeys: true });
    replace(district);
    expect(await showsGreen(district)).toBe(false);
    district.network.partition([['n3']]);
    restart(district);
    expect(await showsGreen(district)).toBe(false);
    expect(statusOf(district)).toBe('lockedOut');
    district.network.heal();
    district.host('n3').seal = root.createKeyring('n3', { role: 'board' });
    restart(district);
    expect(await showsGreen(district)).toBe(false);
    expect(statusOf(district)).toBe('verified');
  });

  test.each([2_000, 5_000, 6_000])(
    'shows no green if it first hears them after %i ms',
    async (delayMs) => {
      const district = await darken({ hasKeys: true });
      district.network.partition([['n3']]);
      replace(district);
      expect(await showsGreen(district, delayMs)).toBe(false);
      district.network.heal();
      expect(await showsGreen(district)).toBe(false);
    },
  );

  test('is not locked out again once a technician has ended the wait', async () => {
    const district = await darken({ hasKeys: true });
    replace(district);
    await district.pass(10_000);
    district.host('n3').node?.description?.acceptLostOrders();
    expect(await showsGreen(district)).toBe(true);
  });

  test('is not stopped by them if its store is intact', async () => {
    const district = await darken({ hasKeys: true });
    district.host('n2').seal = new TestRoot('town', 'other').createKeyring('n2', { role: 'board' });
    restart(district, 'n2');
    restart(district, 'n1');
    expect(await showsGreen(district, 40_000, 'x2')).toBe(true);
    expect([statusOf(district, 'n1'), statusOf(district, 'n2')]).toEqual(['verified', 'verified']);
  });
});

describe('a new district with one wrong key', () => {
  const keyOf = (id: string, from = root) => from.createKeyring(id, { role: 'board' });
  const install = async (count: number, expected: number, delayMs = 0) => {
    const intersections = [1, 2, 3].slice(0, count).map(crossroad);
    const district = new ChangingDistrict({ ...town, expect: expected, intersections }, 1, (id) =>
      keyOf(id, id === 'n2' ? new TestRoot('town', 'bench') : root),
    );
    district.host('n2').powerOff();
    await district.pass(delayMs);
    district.host('n2').powerOn();
    await district.pass(8_000);
    expect(statusOf(district, 'n1')).toBe('lockedOut');
    return district;
  };
  const correctKey = (district: ChangingDistrict) => {
    district.host('n2').seal = keyOf('n2');
    restart(district, 'n2');
  };

  test.each([
    { count: 2, expected: 2, delayMs: 0 },
    { count: 3, expected: 3, delayMs: 0 },
    // By then, n1 has bootstrapped a cluster, whose log n2 copies.
    { count: 2, expected: 1, delayMs: 3_000 },
  ])(
    'starts once the key is corrected ($count boards, expect $expected)',
    async ({ count, expected, delayMs }) => {
      const district = await install(count, expected, delayMs);
      expect(district.host('n1').alarms.join()).toMatch(/either may be wrong.*at the cabinet/);
      correctKey(district);
      expect(await showsGreen(district, 30_000, 'x1')).toBe(true);
      const statuses = [...district.hosts.keys()].map((id) => statusOf(district, id));
      expect(statuses).toEqual(Array(count).fill('verified'));
    },
  );

  test.each([
    ['is silent', (district: ChangingDistrict) => district.host('n3').powerOff()],
    ['has a damaged store', (district: ChangingDistrict) => damage(district, 'n3')],
  ])('keeps waiting while another node %s', async (_, disturb) => {
    const district = await install(3, 3);
    disturb(district);
    correctKey(district);
    expect(await showsGreen(district, 25_000, 'x1')).toBe(false);
    expect(statusOf(district, 'n1')).toBe('lockedOut');
  });
});

test('an empty board shows no green under an order of a revoked key, until a valid command ends it', async () => {
  const district = await darken({ hasKeys: true });
  const others = [
    root.revoke(SHARED_KEY),
    root.grant('ann', { role: 'person', commands: ['order'] }),
    root.revoke('ann'),
  ];
  district.host('n3').powerOff();
  district.replaceHost('n3', 'n3', town).seal = root.createKeyring('n3', { role: 'board' }, others);
  district.host('n3').powerOn();
  expect(await showsGreen(district)).toBe(false);
  restart(district);
  expect(await showsGreen(district)).toBe(false);
  expect(statusOf(district)).toBe('unverifiedOrder');
  await commit(
    district,
    signCommand({ kind: 'order.end', intersection: 'x3' }, root.createKeyring('administrator')),
  );
  expect(await showsGreen(district)).toBe(true);
  expect(statusOf(district)).toBe('verified');
});

test('a voter that runs with a new store is not reported as down', async () => {
  const district = await darken();
  damage(district, 'n2');
  damage(district, 'n3');
  await district.pass(10_000);
  const { getSnapshot } = district.host('n1').node ?? expect.unreachable();
  expect(formatVoters(readQuorumStatus(getSnapshot)?.voters ?? [])).toBe(
    'n1, n2 (store lost), n3 (store lost); no majority',
  );
});

test('a board whose wait a technician has ended runs without its address', async () => {
  const district = await darken();
  district.network.partition([['n3']]);
  const runsCutOff = () => {
    const { file, store } = district.host('n3');
    return store && canRunCutOff(file, 'n3', store);
  };
  damage(district);
  expect(runsCutOff()).toBe(false);
  district.host('n3').node?.description?.acceptLostOrders();
  await district.pass(1_000);
  expect(runsCutOff()).toBe(true);
});

test('a board that has only run alone, as on a bench, does not run without its address', async () => {
  const district = new ChangingDistrict({ ...town, expect: 1 });
  const runsCutOff = () => {
    restart(district);
    const { file, store } = district.host('n3');
    return store && canRunCutOff(file, 'n3', store);
  };
  district.network.partition([['n3']]);
  expect(await showsGreen(district)).toBe(true);
  expect(runsCutOff()).toBe(false);
  expect(district.host('n3').store?.recovered.log.entries.length).toBeGreaterThan(0);
  district.network.heal();
  await district.pass(40_000);
  expect(runsCutOff()).toBe(true);
});
