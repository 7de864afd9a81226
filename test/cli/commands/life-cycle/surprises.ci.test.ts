/** What commands do about each other, about a lost majority and about the wrong file, in virtual time. */
import { describe, expect, test } from 'vitest';
import { shippedDistrict } from '../../../../runtime/district/files/district-file.ts';
import { FAULTS, fill, openScene, succeed } from './matrix.ts';
import { VirtualDistrict } from './virtual-district.ts';

test('no message says that a flash order is yellow', { tags: ['posix'] }, async () => {
  const scene = await openScene();
  for (const line of [
    'order xK flash FILE',
    'order FILE',
    'history FILE',
    'order xK normal FILE',
  ]) {
    const { text } = await succeed(scene, line);
    expect(text).toContain('flash');
    expect(text).not.toContain('yellow');
  }
  // A replica of the previous release stores this text.
  const { history = [] } = scene.town.state(scene.leader);
  expect(history.map(({ text }) => text)).toContain(`x${scene.k}: override set: yellow flash`);
});

test('the history undoes a change by its number, as the sheet shows', {
  tags: ['posix'],
}, async () => {
  const scene = await openScene();
  const read = async (line: string) => JSON.parse((await succeed(scene, `${line} --json`)).stdout);
  const before = await read('plan FILE');
  await succeed(scene, 'plan FILE --offset xK=7 --by ann --reason complaint');
  const [entry] = (await read('history FILE --intersection xK --last 1')).history;
  expect(entry).toMatchObject({
    author: 'ann',
    reason: 'complaint',
    changes: [{ field: 'offset', to: 7 }],
  });
  expect(await read('plan FILE')).not.toEqual(before);

  const undo = await succeed(scene, `history FILE --undo ${entry.number} --by bob --reason worse`);
  expect(undo.text).toMatch(new RegExp(`undid entry.*x${scene.k}: in effect after`, 's'));
  expect(await read('plan FILE')).toEqual(before);
  expect((await succeed(scene, 'history FILE --last 1')).text).toMatch(
    new RegExp(`bob: .*offset: 7 → .*reason: undoes entry ${entry.number}: worse`, 's'),
  );
  expect(await scene.town.run('history FILE --undo 99')).toMatchObject({ code: 2 });

  const [last] = (await read('history FILE --last 1')).history;
  scene.town.killNode(scene.k);
  const pending = await scene.town.run(fill(`history FILE --undo ${last.number}`, scene));
  expect([pending.code, pending.text]).toEqual([1, expect.stringContaining('did not confirm')]);
});

describe('a timed order', { tags: ['posix'] }, () => {
  test('suspends the dark order of another author, also when it is renewed', async () => {
    const scene = await openScene();
    const { town, k, other } = scene;
    await succeed(scene, 'order xK dark FILE --by crew');
    const darkMs = performance.now();
    const { text } = await succeed(scene, 'order --all flash FILE --for 20s --by ann');
    expect(text).toContain(`x${k}: suspends dark by crew`);
    const call = await town.run(fill('preempt xK EW FILE --for 10', scene));
    expect(call.text).toMatch(/dark by crew is suspended. If nobody relies on them/);
    const list = await succeed(scene, 'order FILE');
    expect(list.text).toMatch(/dark \(suspended\).*crew/);
    expect(list.text).not.toContain('serves a preemption');
    await succeed(scene, 'order xK flash FILE --for 10s --by ann');
    await town.advance(45_000);
    expect(town.lamps(k)['NS']).toBe('dark');
    expect([...town.greens(k, 'NS', darkMs), ...town.greens(k, 'EW', darkMs)]).toEqual([]);
    expect(town.isOutOfService(other)).toBe(false);
  });

  test('that the printed commands have restored ends in normal control', async () => {
    const scene = await openScene();
    const { town, k } = scene;
    await succeed(scene, 'order xK dark FILE --for 60s --by crew');
    town.killNode(k);
    const { text } = await town.run(fill('order xK flash FILE --by ann', scene));
    town.startNode(k);
    const undo = [...text.matchAll(/^ {2}greenwave (.*)$/gm)];
    for (const [, words = ''] of undo) await succeed(scene, words);
    expect(town.lamps(k)['NS']).toBe('dark');
    await town.advance(80_000);
    expect(town.isOutOfService(k)).toBe(false);
  });

  test('replaces its author’s own order, and says so', async () => {
    const scene = await openScene();
    await succeed(scene, 'order xK dark FILE --by ann');
    const { stdout } = await succeed(scene, 'order xK flash FILE --for 10s --by ann --json');
    expect(JSON.parse(stdout).orders).toMatchObject([
      { replaced: [{ order: 'dark', by: { user: 'ann' } }] },
    ]);
    await scene.town.advance(30_000);
    expect(scene.town.isOutOfService(scene.k)).toBe(false);
  });
});

test('a suggested command has the district file that the operator gave', {
  tags: ['posix'],
}, async () => {
  const scene = await openScene();
  const clear = /greenwave clear x\d \S+\.json/;
  expect((await succeed(scene, 'flash xK FILE')).text).toMatch(clear);
  await scene.town.advance(5_000);
  for (const line of [
    'order FILE',
    'order FILE --json',
    'call xK walk FILE',
    'priority xK NS FILE --for 10',
    'priority xK unknown FILE --for 10',
  ])
    expect.soft((await scene.town.run(fill(line, scene))).text, line).toMatch(clear);
});

describe('a call', { tags: ['posix'] }, () => {
  test.each(['order xK stage ew FILE', 'preempt xK EW FILE --local --for 600'])(
    'succeeds for the group that is held green by %s',
    async (holder) => {
      const scene = await openScene();
      await succeed(scene, holder);
      await succeed(scene, 'priority xK EW FILE --for 10');
      await succeed(scene, 'preempt xK EW FILE --for 10');
    },
  );

  test('at the cabinet does not take the last green of a dead node for a preemption', async () => {
    const scene = await openScene();
    const { town, k } = scene;
    await town.until(() => town.lamps(k)['EW'] === 'green', 30_000);
    town.killNode(k);
    const { code, text } = await town.run(fill('preempt xK EW FILE --local', scene));
    expect(code, text).not.toBe(0);
    expect(text).toMatch(/does not respond/);
  });

  test('along a route reports each stop as it follows, and waits for a node that restarts', async () => {
    const scene = await openScene();
    const { town, k, other } = scene;
    town.killNode(k);
    const run = await town.begin(fill('preempt --route xK:EW,xO:EW FILE --json', scene));
    await town.advance(15_000);
    expect(run.text).toContain(`x${other} EW: green after`);
    expect(run.text).toContain(`cannot reach n${k} of x${k}`);
    expect(run.stdout).toBe('');
    town.startNode(k);
    await town.until(() => run.code !== undefined, 60_000);
    expect(run.code, run.text).toBe(0);
    await succeed(scene, 'preempt xO EW FILE --clear');
    const cleared = await succeed(scene, 'preempt --route xK:EW,xO:EW FILE --clear');
    expect(cleared.text).toContain(`x${other} EW: no active call`);
  });

  test('waits for its intersection to register with a new district', async () => {
    const town = new VirtualDistrict();
    for (const k of [1, 2, 3]) await town.startDriver(k);
    for (const k of [1, 2]) town.startNode(k);
    await town.until(() => town.state(1).members.length === 2, 120_000);
    const refused = await town.run('priority x3 EW FILE');
    expect(refused.text).toMatch(/n3 of x3.*no node has registered x3/s);
    const run = await town.begin('preempt x3 EW FILE');
    await town.advance(1_500);
    town.startNode(3);
    await town.until(() => run.code !== undefined, 60_000);
    expect(run.code, run.text).toBe(0);
  });

  test('is listed while it waits, and --json has its obstacle', async () => {
    const scene = await openScene();
    await FAULTS.latched.inject(scene);
    await scene.town.advance(20_000);
    const { stdout } = await scene.town.run(fill('preempt xK EW FILE --json', scene));
    const obstacles = [{ kind: 'latched', intersection: `x${scene.k}`, needsPerson: true }];
    expect(JSON.parse(stdout)).toMatchObject({ calls: [{ greenMs: null }], obstacles });
    for (const line of ['order FILE', 'status FILE'])
      expect((await succeed(scene, line)).text).toMatch(/x\d: preemption for EW, waiting/);
  });
});

test('without a majority, one node answers reads and takes acknowledgements', {
  tags: ['posix'],
}, async () => {
  const scene = await openScene();
  await succeed(scene, 'order xK fixed FILE --by ann');
  FAULTS.noMajority.inject(scene);
  await scene.town.advance(5_000);
  const note = `state of n${scene.k}, which has no leader, so it may be old`;
  for (const line of ['order FILE', 'history FILE'])
    expect((await succeed(scene, line)).stdout).toMatch(new RegExp(`${note}.*ann`, 's'));
  for (const line of ['timetable FILE', 'retire xK FILE --dry-run', 'change xK FILE --dry-run']) {
    const { stdout } = await succeed(scene, `${line} --json`);
    expect(JSON.parse(stdout)).toMatchObject({ mayBeOld: true, stateOf: `n${scene.k}` });
  }
  expect((await succeed(scene, 'acknowledge nO FILE')).text).toMatch(/no leader.*nodeLost/s);
  expect((await scene.town.run(fill('preempt xK EW FILE', scene))).text).toContain('--local');
});

test('without the district file, commands name the district, and status its alarms', {
  tags: ['posix'],
}, async () => {
  const scene = await openScene();
  await FAULTS.latched.inject(scene);
  await scene.town.advance(20_000);
  const order = await scene.town.run('order x1 dark');
  expect(order).toMatchObject({
    code: 2,
    text: expect.stringContaining(`${scene.town.name} is heard`),
  });
  expect((await succeed(scene, `status ${shippedDistrict}`)).text).toContain('lampsLatched');
});

test('a leader that is heard, but cannot connect, is named with its address', {
  tags: ['posix'],
}, async () => {
  const scene = await openScene();
  const { town, leader } = scene;
  for (const k of [1, 2, 3]) town.network.block(`n${k}`, `room${town.rooms.length}`, 'tcp');
  const { code, text, stdout } = await town.run('order x1 dark FILE --json');
  expect([code, stdout]).toEqual([2, '']);
  expect(text.match(/Check the firewalls/g)).toHaveLength(1);
  expect(text).toMatch(new RegExp(`hears n${leader} at \\S+:\\d+.*firewall`));
  expect(text).not.toMatch(/majority|no leader/);
});

test('status does not count on a voter whose TCP is blocked', { tags: ['posix'] }, async () => {
  const scene = await openScene();
  const { town, k, other, leader } = scene;
  const isolate = (host: string) => {
    for (const peer of [`n${other}`, `n${leader}`]) {
      town.network.block(host, peer, 'tcp');
      town.network.block(peer, host, 'tcp');
    }
  };
  const readCluster = async () =>
    JSON.parse((await succeed(scene, 'status FILE --json')).stdout).groups[0];
  isolate(`n${k}`);
  await town.advance(20_000);
  expect(await readCluster()).toMatchObject({ failuresTolerated: 0 });
  // In that cabinet, only its own report arrives.
  isolate(`room${town.rooms.length}`);
  expect(await readCluster()).not.toHaveProperty('failuresTolerated');
});

test('without a file, another district is named before the search ends', {
  tags: ['posix'],
}, async () => {
  const town = new VirtualDistrict();
  town.startNode(1);
  const run = await town.begin('order x1 dark');
  await town.until(() => run.text.includes('is heard'), 12_000);
  const { code, text } = run;
  await town.until(() => run.code !== undefined, 20_000);
  expect([code, text]).toEqual([undefined, expect.stringContaining(`${town.name} is heard`)]);
});

test('an obstacle is named again when its remedy changes', { tags: ['posix'] }, async () => {
  const town = new VirtualDistrict();
  const run = await town.begin('order x1 dark districts/arterial.json');
  await town.until(() => run.text.includes('Check the network'), 10_000);
  town.startNode(1);
  await town.advance(3_000);
  const { code, text } = run;
  await town.until(() => run.code !== undefined, 20_000);
  expect([code, text]).toEqual([undefined, expect.stringContaining(`${town.name} is heard`)]);
});

test('rejected messages do not displace the advice to check the network', {
  tags: ['posix'],
}, async () => {
  const town = new VirtualDistrict();
  const stranger = await town.network
    .transport('stranger')
    .open({ heard() {}, lost() {}, troubled() {} });
  const run = await town.begin('order x1 dark FILE');
  await town.advance(1_000);
  stranger.sendAll(new TextEncoder().encode('no message'));
  await town.until(() => run.code !== undefined, 20_000);
  expect(run.text).toMatch(/Check the network.*--interface.*rejected a message/s);
});
