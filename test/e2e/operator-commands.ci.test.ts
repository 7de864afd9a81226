/**
 * Tests operator commands on a running district of real processes. The output of each command
 * matches the actual lamp states, and an invalid command is rejected with a list of valid values.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { crossroads } from './crossroads.ts';
import { type RunningDistrict, startDistrict } from './district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';
import { PROGRESS } from './progress.ts';

const sandbox = new Sandbox();
let run: RunningDistrict;
beforeAll(async () => {
  run = await startDistrict(sandbox, crossroads(3, discoveryPort(14), 'operated'));
});
afterAll(() => sandbox.clear());

const greenwave = async (...args: readonly string[]) => {
  const process = sandbox.start(...args);
  const code = await process.ended(80_000);
  const { stderr } = process;
  return { code, stderr, json: () => JSON.parse(process.stdout) };
};

/**
 * Returns the state of a lamp at time `t` on the host's clock, according to the driver's journal.
 */
const lampAt = (intersection: string, group: string, t: number) => {
  const seen = run.lamps.lines.flatMap((line) =>
    line.kind === 'lamps' && line.intersection === intersection && line.t <= t ? [line] : [],
  );
  return seen.at(-1)?.lamps[group];
};

const leaderOf = ({ lines }: Process): string =>
  lines.reduce(
    (leader, line) =>
      line.kind === 'fact' && line.event.type === 'election.elected' ? line.event.leader : leader,
    '',
  );

const expectSafeLamps = () => {
  const checker = createSafetyChecker(run.district.intersections);
  for (const line of run.lamps.lines) if (line.kind === 'lamps') checker.see(line);
  expect(checker.verdict().unsafe).toEqual([]);
};

describe('greenwave preempt', () => {
  test('commits the call, exits when the lamps are green, and holds the green until the call is cleared', async () => {
    for (const group of ['NS', 'EW']) {
      const { code, json, stderr } = await greenwave('preempt', 'x2', group, run.file, '--json');
      expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
      const [call] = json().calls;
      expect(call).toMatchObject({ intersection: 'x2', group, afterS: 0, forS: 60 });
      // The time limit allows for two greens of 2 s and two stage changes of 1.5 s.
      expect(call.greenMs).toBeLessThan(9_000);
      const t = Date.now();
      await run.lamps.until('five seconds to pass', () => Date.now() > t + 5_000);
      for (let k = 0; k < 5_000; k += 250) expect(lampAt('x2', group, t + k)).toBe('green');
      const cleared = await greenwave('preempt', 'x2', group, run.file, '--clear', '--json');
      expect(cleared.code).toBe(0);
      expect(cleared.json()).toMatchObject({ cleared: true, calls: [{ id: `x2/${group}` }] });
    }
    expectSafeLamps();
  });

  test('along a route, starts each call ahead of the arrival by the worst-case transition time', async () => {
    const stops = 'x1:EW,x2:EW,x3:NS';
    const { code, json } = await greenwave('preempt', '--route', stops, run.file, '--json');
    expect(code).toBe(0);
    const { calls } = json();
    // Each link is 300 m long, and the vehicle travels at 14 m/s. Each preemption call starts
    // before the vehicle arrives, with a lead time of 2 × (minimum green + amber + red clearance).
    expect(calls.map((call: { arrivalS: number }) => Math.round(call.arrivalS))).toEqual([
      0, 21, 43,
    ]);
    expect(calls.map((call: { afterS: number }) => call.afterS)).toEqual([0, 14.4, 35.9]);
    for (const { greenMs, afterS, arrivalS } of calls) {
      expect(greenMs).toBeGreaterThan(afterS * 1000);
      expect(greenMs).toBeLessThan(Math.max(7_500, arrivalS * 1000));
    }
    await greenwave('preempt', '--route', stops, run.file, '--clear');
    expectSafeLamps();
  });

  test('with --local, bypasses consensus and takes precedence over a district preemption', async () => {
    await greenwave('preempt', 'x3', 'EW', run.file, '--for', '600');
    const local = await greenwave('preempt', 'x3', 'NS', run.file, '--local', '--json');
    expect(local.code).toBe(0);
    expect(local.json()).toMatchObject({ local: true, calls: [{ intersection: 'x3' }] });
    expect(local.json().calls[0].greenMs).toBeLessThan(9_000);
    expect(lampAt('x3', 'NS', Date.now())).toBe('green');
    await greenwave('preempt', 'x3', 'NS', run.file, '--local', '--clear');
    await run.lamps.until('EW to be green again', () => lampAt('x3', 'EW', Date.now()) === 'green');
    expect((await greenwave('preempt', 'x3', 'EW', run.file, '--clear')).code).toBe(0);
    expectSafeLamps();
  });

  test('and other commands reject invalid arguments and list the valid values', async () => {
    sandbox.file('empty.json', { id: 'empty', cycleS: 12, intersections: [] });
    const cases = [
      ['plan empty.json FILE', 'contains no intersections; the district has x1, x2, x3'],
      ['preempt x1 up FILE', 'unknown signal group up at x1; valid groups: NS, EW'],
      ['preempt x9 NS FILE', 'unknown intersection x9; the district has x1, x2, x3'],
      ['plan FILE --for 2h', '--for needs a plan file'],
      ['plan FILE FILE --cycle 12', 'these options take only the district file; remove'],
      ['plan FILE --automatic', 'automatically: there is no operator plan to release'],
      ['plan FILE --offset x1', '"x1" must have the form INTERSECTION=SECONDS'],
      ['plan FILE --offset x9=3', 'has no intersection x9; it has x1, x2, x3'],
      ['plan FILE --split x1:up=3', 'has no stage up at x1; it has ns, ew'],
      ['preempt x1 EW FILE --clear', 'no active preemption with id x1/EW'],
      ['preempt x1', 'specify an intersection and a signal group'],
      ['preempt x1 up FILE --local', 'unknown signal group up at x1; valid groups: NS, EW'],
      ['preempt --route x1 FILE', 'x1 is not of the form INTERSECTION:GROUP'],
      ['priority x1 up FILE', 'unknown signal group up at x1; valid groups: NS, EW'],
      ['call x1 up FILE', 'unknown signal group up at x1; valid groups: NS, EW'],
    ] as const;
    const refusals = await Promise.all(
      cases.map(async ([line, reason]) => {
        const { code, stderr } = await greenwave(...line.replace('FILE', run.file).split(' '));
        return { line, code, hasReason: stderr.includes(reason) };
      }),
    );
    expect(refusals).toEqual(cases.map(([line]) => ({ line, code: 2, hasReason: true })));
  });
});

test('greenwave priority reports when the vehicle gets its green', async () => {
  const { code, json } = await greenwave('priority', 'x1', 'EW', run.file, '--json');
  expect(code).toBe(0);
  expect(json()).toMatchObject({ intersection: 'x1', group: 'EW' });
  expect(json().greenMs).toBeLessThan(15_000);
  expectSafeLamps();
});

describe('greenwave order', () => {
  const order = (...args: readonly string[]) => greenwave('order', ...args, run.file, '--json');

  test('exits once the lamps flash or return to normal, and lists active overrides with their end times', async () => {
    const flashing = await order('x2', 'flash', '--for', '2h', '--by', 'ann');
    expect({ code: flashing.code, stderr: flashing.stderr }).toEqual({ code: 0, stderr: PROGRESS });
    const [issued] = flashing.json().orders;
    expect(issued).toMatchObject({ intersection: 'x2', order: 'flash' });
    expect(Math.abs(issued.untilMs - Date.now() - 7_200_000)).toBeLessThan(60_000);
    expect(['flashingAmber', 'flashingRed']).toContain(lampAt('x2', 'NS', Date.now()));
    const activeOrder = {
      intersection: 'x2',
      order: 'flash',
      untilMs: issued.untilMs,
      forMs: 7_200_000,
      basedOn: expect.any(String),
      requestId: expect.any(String),
      by: { user: 'ann', atMs: expect.any(Number) },
    };
    // The list also has the priority call of the previous test, until that expires.
    expect((await order()).json().orders).toEqual([activeOrder]);
    const status = await greenwave('status', run.file, '--json');
    expect(status.json().orders).toEqual([activeOrder]);
    const normal = await order('x2', 'normal');
    expect(normal.code).toBe(0);
    expect(lampAt('x2', 'NS', Date.now())).toMatch(/^(red|green|amber)$/);
    expect((await order()).json().orders).toEqual([]);
    expectSafeLamps();
  });

  test('advances to the next stage manually and holds it', async () => {
    const first = await order('x1', 'stage', '--next');
    const second = await order('x1', 'stage', '--next');
    const stages = [first, second].map(({ json }) => json().orders[0].of);
    expect([...stages].sort()).toEqual(['ew', 'ns']);
    const group = stages[1] === 'ns' ? 'NS' : 'EW';
    const t = Date.now();
    await run.lamps.until('ten seconds to pass', () => Date.now() > t + 10_000);
    for (let k = 0; k < 10_000; k += 250) expect(lampAt('x1', group, t + k)).toBe('green');
    expect((await order('--all', 'normal')).json().orders).toHaveLength(1);
    expectSafeLamps();
  });

  test('rejects invalid overrides with a remedy', async () => {
    const cases = [
      ['order x9 flash FILE', 'unknown intersection x9; the district has x1, x2, x3'],
      ['order x1 normal FILE', 'no active operator override at x1'],
      ['order x1 stage up FILE', 'no stage up at x1; it has ns, ew'],
      ['order x1 sensor e1 occupied FILE', 'unknown sensor e1 at x1; no sensor is reporting'],
      ['order x1 input call:up on FILE', 'no input call:up at x1'],
      ['order x1 input call:NS on FILE --for 2d', 'can last at most 24 h'],
      ['order x1 dark FILE --for 30', 'It needs a unit: write 30s, 30m or 30h'],
      ['order x1 flash FILE --for 2h --until 17:30', '--for and --until are mutually exclusive'],
    ] as const;
    const refusals = await Promise.all(
      cases.map(async ([line, reason]) => {
        const { code, stderr } = await greenwave(...line.replace('FILE', run.file).split(' '));
        return { line, code, stderr: stderr.includes(reason) ? reason : stderr };
      }),
    );
    expect(refusals).toEqual(cases.map(([line, stderr]) => ({ line, code: 2, stderr })));
  });
});

describe('greenwave plan', () => {
  const plan = (id: string, splitS: number) => ({
    id,
    cycleS: 12,
    intersections: ['x1', 'x2', 'x3'].map((x, k) => ({
      id: x,
      offsetS: k * 2,
      splits: [
        { stage: 'ns', splitS },
        { stage: 'ew', splitS: 12 - splitS },
      ],
    })),
  });

  test('reports when each node received the plan and when its lamps followed it', async () => {
    const file = sandbox.file('rush.json', plan('rush', 7));
    const { code, json, stderr } = await greenwave('plan', file, run.file, '--json');
    expect({ code, stderr }).toEqual({ code: 0, stderr: PROGRESS });
    expect(json()).toMatchObject({ plan: 'rush' });
    expect(json().nodes).toHaveLength(3);
    for (const { takenMs, litMs } of json().nodes) {
      expect(takenMs).toBeLessThan(2_000);
      expect(litMs).toBeGreaterThanOrEqual(takenMs);
      expect(litMs).toBeLessThan(24_000);
    }
    const repeated = await greenwave('plan', file, run.file);
    expect(repeated.stderr).toContain('id: rush is already active');
    expect(repeated.code).toBe(2);
  });

  test('rejects an invalid plan, lists every problem, and proposes nothing', async () => {
    const bad = plan('bad', 2);
    const file = sandbox.file('bad.json', {
      ...bad,
      intersections: [...bad.intersections, { ...bad.intersections[0], id: 'x9' }],
    });
    const { code, stderr } = await greenwave('plan', file, run.file);
    expect(code).toBe(2);
    expect(stderr).toContain('4 problems; nothing was proposed');
    expect(stderr).toMatch(/bad\.json:1:\d+ intersections\[3\]\.id: no intersection x9/);
    expect(stderr).toContain('2 s is less than the sum of minimum green');
  });

  test('rejects a file that does not match the plan schema, and lists every problem', async () => {
    const file = sandbox.file('shape.json', { id: '', cycleS: 3, more: 1, intersections: [] });
    const { code, stderr } = await greenwave('plan', file, run.file);
    expect(code).toBe(2);
    expect(stderr).toContain('3 problems; nothing was proposed');
  });

  test('says that a plan of another district file suspends the schedule, whatever its hours', async () => {
    const hours = { from: '07:00', to: '09:30' };
    const district = { ...run.district, plans: [{ ...plan('early', 5), hours }] };
    const command = sandbox.start('plan', sandbox.file('hours.json', district), run.file);
    expect(await command.ended(80_000)).toBe(0);
    expect(command.stdout).toContain('early runs by hand. The schedule is suspended until you run');
  });

  test('runs a changed copy of a plan that the district does not keep, until it is released with --automatic', async () => {
    const split = await greenwave('plan', run.file, '--split', 'x1:ns=6.5', '--json');
    expect({ code: split.code, stderr: split.stderr }).toEqual({ code: 0, stderr: PROGRESS });
    expect(split.json().plan).toMatch(/\+1$/);
    const offset = await greenwave('plan', run.file, '--offset', 'x1=1,x3=4', '--json');
    expect(offset.json().plan).toMatch(/\+2$/);
    const short = await greenwave('plan', run.file, '--split', 'x1:ns=11.5');
    expect(short.stderr).toContain('the changed plan has 1 problem; nothing was proposed');
    expect(short.stderr).toMatch(/ {2}x1 ew: [\d.]+ s is less than the sum of minimum green/);
    const automatic = await greenwave('plan', run.file, '--automatic', '--json');
    expect(automatic.code).toBe(0);
    expect(automatic.json().released).toBe(offset.json().plan);
    expect(automatic.json().plan).toMatch(/t\d+\.[1-9]\d*$/);
  });

  test('of two simultaneous modifications, none that is committed is lost', async () => {
    const node = run.nodes.get('n1') as Process;
    const from = node.lines.length;
    const results = await Promise.all(
      ['x1=2', 'x2=5'].map((offset) => greenwave('plan', run.file, '--offset', offset, '--json')),
    );
    const [active] = node.lines
      .slice(from)
      .flatMap((line) =>
        line.kind === 'fact' && line.event.type === 'replica.committed' ? [line.event.command] : [],
      )
      .flatMap((command) => (command.kind === 'plan.adopt' ? [command.plan] : []))
      .slice(-1);
    const isInForce = [2, 5].map((offsetS, k) => active?.intersections[k]?.offsetS === offsetS);
    expect(isInForce).toContain(true);
    expect(results.map(({ code }) => code !== 2)).toEqual(isInForce);
  });

  test('adopts a plan that stays active under the next leader', async () => {
    const next = sandbox.file('night.json', plan('night', 6));
    expect((await greenwave('plan', next, run.file)).code).toBe(0);
    // On a busy host, the leader may have changed since the district started.
    const leader = leaderOf(run.nodes.get('n1') as Process);
    const others = [...run.nodes].filter(([id]) => id !== leader);
    const marks = new Map(others.map(([id, node]) => [id, node.lines.length]));
    run.nodes.get(leader)?.signal('SIGKILL');
    const [[first, node] = []] = others;
    if (!first || !node) throw new Error('expected at least one other node');
    const elected = await node.fact(
      'election.elected',
      (event) => event.leader !== leader,
      marks.get(first),
    );
    const after = node.lines.length;
    const opensTerm = ({ command }: { command: { kind: string } }) => command.kind === 'term.open';
    await node.fact('replica.committed', opensTerm, marks.get(first));
    expect(elected.term).toBeGreaterThan(1);
    const resubmission = await greenwave('plan', next, run.file);
    expect(resubmission.stderr).toContain('night is already active');
    expect(
      node.findFact('replica.committed', ({ command }) => command.kind === 'plan.adopt', after),
    ).toBeUndefined();
    expectSafeLamps();
  });
});

test('a command reports an error if it finds no district', async () => {
  const file = sandbox.file('nobody.json', crossroads(2, discoveryPort(15), 'nobody'));
  const { code, stderr } = await greenwave('preempt', 'x1', 'NS', file);
  expect(stderr).toContain('no leader of the district nobody was found');
  expect(code).toBe(2);
});
