/**
 * Tests how a node at a shared intersection uses its right-of-way leases (time intervals in which a
 * signal group may show green). The node waits after joining a cluster, registers in the replicated
 * state, reads its leases from the log, and sends lamp sequences to its lamp driver.
 */
import { describe, expect, test } from 'vitest';
import { computeSettlingTimeMs } from '../../../../machines/district/commands/right-of-way.ts';
import { holderMachine } from '../../../../machines/signals/shared-intersection/holder.ts';
import type { Emitted } from '../../../../protocol/district/events/event.ts';
import type { ShowLampsRequest } from '../../../../protocol/district/events/requests.ts';
import { createDistrict } from '../../../../simulation/district/generated-district.ts';
import { MachineRunner, only } from '../../machine-runner.ts';
import { isPlain } from '../../table.ts';
import {
  committed,
  crossing,
  interval,
  NODES,
  replicatedState,
  restored,
  TAIL_MS,
  timescale,
  timing,
} from './four-node-intersection.ts';

const identity = { id: 'n1n', incarnation: 1, timing, filed: timing };
const input = { ...identity, intersection: crossing, settled: null };
const formed = { type: 'genesis.formed', group: 'g' } as const;
const ready = { type: 'lamps.ready' } as const;
const synced = (term = 1, { offsetMs = 0, boundMs = 1 } = {}) =>
  ({ type: 'timekeeper.synced', term, offsetMs, boundMs, isOwn: false }) as const;
const voided = { type: 'timekeeper.voided', reason: 'it jumped' } as const;
const refused = { type: 'lamps.refused', reason: 'no' } as const;
const written = (owner = 'holder') => ({ type: 'storage.written', owner, ticket: 1 }) as const;
const accepted = (ticket: number) => ({ type: 'lamps.accepted', ticket }) as const;
const enter = (incarnation = 1) => committed({ kind: 'right.enter', node: 'n1n', incarnation });

type Runner = MachineRunner<typeof holderMachine>;
const startNode = (more: Partial<typeof input> | { settled: string } = {}): Runner =>
  new MachineRunner(holderMachine, { ...input, ...more }, { nowMs: 1_000 });

/**
 * Starts a registered node that holds the given right-of-way leases and has a connected lamp
 * driver.
 */
const following = (...intervals: Parameters<typeof interval>[]): Runner => {
  const runner = startNode({ settled: 'g' });
  runner.send(synced());
  runner.send(ready);
  runner.send(formed);
  runner.send(restored(replicatedState({ intervals: intervals.map((one) => interval(...one)) })));
  return runner;
};

const activeStateOf = ({ value }: Runner) =>
  (value as { active: { standing: string; lamps: string } }).active;
const shows = (emitted: readonly Emitted[]): ShowLampsRequest[] => only(emitted, 'lamps.show');
/**
 * Returns the last lamp sequence sent for signal group N, as lamp states with rounded end times.
 */
const lastTimelineOfN = (runner: Runner) =>
  shows(runner.emitted.map(({ event }) => event))
    .at(-1)
    ?.timelines['N']?.map(({ lamp, untilMs }) => `${lamp} ${Math.round(untilMs)}`);

describe('settling', () => {
  test('the machine is inactive unless the node serves a shared intersection', () => {
    const whole = createDistrict(1).intersections[0];
    for (const intersection of [whole, null]) {
      const runner = new MachineRunner(holderMachine, {
        ...input,
        intersection: intersection ?? null,
      });
      expect(runner.send(formed)).toEqual([]);
      expect(runner.value).toBe('inactive');
    }
  });

  test('a node that joins a cluster does not confirm its membership until all earlier right-of-way leases have expired', () => {
    const runner = startNode();
    runner.send(formed);
    expect(only(runner.pass(computeSettlingTimeMs(timing) - 1), 'storage.write')).toEqual([]);
    expect(activeStateOf(runner).standing).toBe('settling');
    expect(only(runner.pass(1), 'storage.write')).toMatchObject([
      { owner: 'holder', puts: [{ key: 'settled', value: { group: 'g' } }] },
    ]);
    expect(activeStateOf(runner).standing).toBe('writing');
  });

  test('settling takes longer than any right of way can last, even with maximum clock drift', () => {
    const slowest = 1 - timing.clockDriftPpmMax / 1e6;
    const fastest = 1 + timing.clockDriftPpmMax / 1e6;
    const lastsMs = ((timing.rightHorizonMs + timing.clockBoundMsMax) / slowest) * fastest;
    expect(computeSettlingTimeMs(timing)).toBeGreaterThanOrEqual(lastsMs);
  });

  test('a node persists that it has settled before it requests registration', () => {
    const runner = startNode();
    runner.send(formed);
    runner.pass(computeSettlingTimeMs(timing));
    expect(runner.send(written('replica'))).toEqual([]);
    expect(runner.send(written())).toMatchObject([
      { type: 'holder.settled' },
      { type: 'replica.request', command: { kind: 'right.enter', node: 'n1n', incarnation: 1 } },
      { type: 'holder.changed', mode: 'entering' },
    ]);
  });

  test('a node that has settled in this cluster registers immediately after a restart', () => {
    const runner = startNode({ settled: 'g' });
    expect(only(runner.send(formed), 'holder.settled')).toHaveLength(1);
    expect(activeStateOf(runner).standing).toBe('entering');
  });

  test('a joining node computes its waiting period from its own district file if that file has a longer `rightHorizonMs` than the cluster', () => {
    const runner = startNode({
      timing: { ...timing, rightHorizonMs: timing.rightHorizonMs - 10_000 },
    });
    runner.send(formed);
    expect(only(runner.pass(computeSettlingTimeMs(timing) - 1), 'storage.write')).toEqual([]);
    expect(only(runner.pass(1), 'storage.write')).toHaveLength(1);
  });

  test('a node that completed the waiting period in a different cluster must wait again', () => {
    const runner = startNode({ settled: 'another' });
    expect(only(runner.send(formed), 'holder.settled')).toEqual([]);
    expect(activeStateOf(runner).standing).toBe('settling');
  });
});

describe('registration', () => {
  const entering = () => {
    const runner = startNode({ settled: 'g' });
    runner.send(synced());
    runner.send(ready);
    runner.send(formed);
    return runner;
  };

  test('a node retries its request until its registration is committed', () => {
    const runner = entering();
    for (let k = 0; k < 3; k += 1) {
      expect(only(runner.pass(timing.retryMs), 'replica.request')).toHaveLength(1);
    }
    runner.send(restored(replicatedState({ entered: [] })));
    runner.send(enter());
    expect(activeStateOf(runner).standing).toBe('following');
    expect(only(runner.pass(timing.retryMs), 'replica.request')).toEqual([]);
  });

  test('a node lights no signal group until its incarnation is registered, even if it holds right-of-way leases', () => {
    const runner = entering();
    const state = replicatedState({ entered: [], intervals: [interval(2_000, 20_000)] });
    expect(shows(runner.send(restored(state)))).toEqual([]);
    expect(shows(runner.send(synced()))).toEqual([]);
    expect(shows(runner.send(enter()))).toHaveLength(1);
  });

  test('the registration of an earlier incarnation does not apply to the current incarnation', () => {
    const runner = new MachineRunner(holderMachine, { ...input, incarnation: 2, settled: 'g' });
    runner.send(formed);
    runner.send(restored(replicatedState()));
    expect(activeStateOf(runner).standing).toBe('entering');
    runner.send(enter(2));
    expect(activeStateOf(runner).standing).toBe('following');
  });

  test('a node that finds a newer incarnation of itself in the log reports it once and never registers', () => {
    const runner = entering();
    const emitted = runner.send(restored(replicatedState({ entered: [] })));
    expect(only(emitted, 'holder.outlived')).toEqual([]);
    expect(only(runner.send(enter(4)), 'holder.outlived')).toEqual([
      { type: 'holder.outlived', by: 4 },
    ]);
    expect(only(runner.send(synced()), 'holder.outlived')).toEqual([]);
    runner.pass(10 * timing.retryMs);
    expect(activeStateOf(runner).standing).toBe('entering');
    // The node does not consider itself superseded by a log entry from one of its own earlier
    // incarnations.
    const later = new MachineRunner(holderMachine, { ...input, incarnation: 5, settled: 'g' });
    later.send(formed);
    expect(only(later.send(enter(4)), 'holder.outlived')).toEqual([]);
  });

  test('a dismissed node registers again and leaves its lamps unchanged in the meantime', () => {
    const runner = following([2_000, 20_000]);
    const before = lastTimelineOfN(runner);
    const intervals = [interval(2_000, 20_000)];
    const others = NODES.slice(1);
    const emitted = runner.send(
      restored(replicatedState({ intervals, entered: others, members: others })),
    );
    expect(activeStateOf(runner)).toMatchObject({ standing: 'entering', lamps: 'silent' });
    expect(only(emitted, 'replica.request')).toHaveLength(1);
    expect(shows(emitted)).toEqual([]);
    expect(lastTimelineOfN(runner)).toEqual(before);
    runner.send(restored(replicatedState({ intervals })));
    expect(activeStateOf(runner)).toMatchObject({ standing: 'following', lamps: 'speaking' });
  });
});

describe('using rights of way', () => {
  test('the green, the amber and the red clearance all fit within the right-of-way lease', () => {
    const runner = following([2_000, 20_000]);
    const green = 20_000 - TAIL_MS;
    expect(lastTimelineOfN(runner)).toEqual([
      'red 2000',
      `green ${green}`,
      `amber ${green + 3_000}`,
      'red 23000',
    ]);
  });

  test('a sequence is resent only if its times have shifted significantly', () => {
    const runner = following([2_000, 20_000]);
    expect(shows(runner.send(synced(1, { offsetMs: 10 })))).toEqual([]);
    expect(shows(runner.send(synced(1, { offsetMs: 30 })))).toHaveLength(1);
    expect(lastTimelineOfN(runner)?.[0]).toBe('red 1970');
  });

  test('a node sends nothing while its lamp driver is disconnected, and the full sequence when it connects', () => {
    const runner = startNode({ settled: 'g' });
    runner.send(synced());
    runner.send(formed);
    runner.send(restored(replicatedState({ intervals: [interval(2_000, 20_000)] })));
    expect(lastTimelineOfN(runner)).toBeUndefined();
    expect(shows(runner.send(ready))).toHaveLength(1);
    runner.send({ type: 'lamps.lost', reason: 'gone' });
    expect(shows(runner.send(synced(1, { offsetMs: 100 })))).toEqual([]);
    expect(shows(runner.send(ready))).toHaveLength(1);
  });

  test('a node does not use a right-of-way lease until its estimate of the lamp driver’s clock is accurate enough', () => {
    const runner = startNode({ settled: 'g' });
    runner.send(synced());
    runner.send({ ...ready, boundMs: 232 });
    runner.send(formed);
    runner.send(restored(replicatedState({ intervals: [interval(2_000, 20_000)] })));
    expect(lastTimelineOfN(runner)).toBeUndefined();
    runner.send({ ...ready, boundMs: 12 });
    expect(lastTimelineOfN(runner)?.[0]).toBe('red 2000');
    runner.send(synced());
    expect(shows(runner.emitted.map(({ event }) => event))).toHaveLength(1);
  });

  test('a node needs neither a leader nor a majority to use its rights of way', () => {
    const runner = following([2_000, 20_000], [30_000, 40_000]);
    const before = lastTimelineOfN(runner);
    runner.send({ type: 'election.elected', leader: 'n1e', term: 9 });
    runner.pass(15_000);
    expect(lastTimelineOfN(runner)).toEqual(before);
    expect(before).toContain('red 30000');
  });

  test('a rejected sequence is resent', () => {
    const runner = following([2_000, 20_000]);
    expect(runner.send(refused)).toMatchObject([{ type: 'clock.wake', id: 'holder:again' }]);
    expect(shows(runner.pass(timing.retryMs))).toHaveLength(1);
    expect(shows(runner.pass(timing.retryMs))).toEqual([]);
  });

  test('after a restart, a node uses the clock offset bound that a later leader recorded', () => {
    const runner = startNode({ settled: 'g' });
    runner.send(synced(2, { offsetMs: 0 }));
    runner.send(ready);
    runner.send(formed);
    const timescales = [timescale(1), timescale(2, 900, [{ term: 1, boundMs: 5 }])];
    runner.send(restored(replicatedState({ timescales, intervals: [interval(2_000, 20_000)] })));
    expect(lastTimelineOfN(runner)?.[0]).toBe('red 2000');
  });

  test('a green is not cut short by repeated leader changes', () => {
    const runner = following([500, 40_000]);
    runner.send(accepted(1));
    runner.pass(2_000);
    for (let term = 2; term <= 12; term += 1) runner.send(synced(term));
    runner.pass(5_000);
    expect(lastTimelineOfN(runner)).toContain(`green ${40_000 - TAIL_MS}`);
  });

  test('a stopping node leaves the current sequence running and sends no further sequences', () => {
    const runner = following([2_000, 20_000]);
    expect(runner.send({ type: 'node.stopping' })).toMatchObject([{ type: 'lamps.leave' }]);
    expect(shows(runner.send(synced(1, { offsetMs: 500 })))).toEqual([]);
    expect(activeStateOf(runner).lamps).toBe('left');
  });

  test('the context is plain JSON', () => {
    const runner = following([2_000, 20_000]);
    runner.send(accepted(1));
    expect(isPlain((runner.snapshot as { context: object }).context)).toBe(true);
  });
});

describe('when cluster time is lost', () => {
  test('when a node loses clock synchronisation, a signal group whose green has not started stays red', () => {
    const runner = following([5_000, 20_000]);
    runner.send(accepted(1));
    runner.send(voided);
    expect(lastTimelineOfN(runner)).toHaveLength(1);
    expect(lastTimelineOfN(runner)?.[0]).toMatch(/^red/);
  });

  test('when a node loses clock synchronisation, its green ends immediately and is followed by amber', () => {
    const runner = following([2_000, 30_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    runner.send(voided);
    expect(lastTimelineOfN(runner)?.slice(0, 3)).toEqual([
      'red 2000',
      'green 10000',
      'amber 13000',
    ]);
  });

  test('when a node loses clock synchronisation, a green that has just started still lasts for its minimum time', () => {
    const runner = following([2_000, 30_000]);
    runner.send(accepted(1));
    runner.pass(2_000);
    runner.send(voided);
    expect(lastTimelineOfN(runner)?.slice(0, 3)).toEqual(['red 2000', 'green 6000', 'amber 9000']);
  });

  test('when a node loses clock synchronisation, it resends the shortened lamp sequence until the driver accepts it', () => {
    const runner = following([2_000, 30_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    runner.send(voided);
    runner.send(refused);
    expect(shows(runner.pass(timing.retryMs))).toHaveLength(1);
    expect(lastTimelineOfN(runner)?.[2]).toBe(`amber ${13_000 + timing.retryMs}`);
  });

  test('an interrupted green resumes only after its amber has ended, even if the clock is synchronised again', () => {
    const runner = following([2_000, 40_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    runner.send(voided);
    runner.send(accepted(2));
    runner.pass(100);
    runner.send(synced());
    expect(lastTimelineOfN(runner)).toEqual([
      'amber 13000',
      'red 14000',
      `green ${40_000 - TAIL_MS}`,
      `amber ${43_000 - TAIL_MS}`,
      'red 43000',
    ]);
  });
});

describe('releasing a right of way', () => {
  const call = committed({
    kind: 'preempt.call',
    id: 'fire',
    intersection: 'x1',
    group: 'E',
    forS: 30,
  });

  test('a node proposes to release a lease only after the lamp driver has accepted the shortened green', () => {
    const runner = following([500, 40_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    const emitted = runner.send(call);
    expect(only(emitted, 'replica.request')).toEqual([]);
    const untilMs = 10_000 + 300 + TAIL_MS;
    expect(lastTimelineOfN(runner)?.slice(0, 3)).toEqual(['red 500', 'green 10300', 'amber 13300']);
    expect(runner.send(accepted(1))).toEqual([]);
    expect(only(runner.send(accepted(2)), 'replica.request')).toMatchObject([
      {
        command: { kind: 'right.release', node: 'n1n', group: 'N', term: 1, fromMs: 500, untilMs },
      },
    ]);
  });

  test('a node retries the command that releases a lease until the command is committed', () => {
    const runner = following([500, 40_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    runner.send(call);
    runner.send(accepted(2));
    expect(shows(runner.pass(timing.retryMs))).toHaveLength(1);
    const [request] = only(runner.send(accepted(3)), 'replica.request');
    if (!request) throw new Error('expected a release request');
    runner.send(committed(request.command));
    runner.pass(5 * timing.retryMs);
    expect(only(runner.send(accepted(4)), 'replica.request')).toEqual([]);
  });

  test('a released lease still covers the minimum green and the clearance of a green that started late', () => {
    const runner = following([500, 40_000]);
    runner.send(accepted(1));
    runner.pass(2_000);
    runner.send(call);
    expect(lastTimelineOfN(runner)).toContain('green 4750');
    // The start-up all-red delayed the green, so the lamp driver rejects a command to end the green
    // this early.
    while (runner.nowMs < 7_000) {
      runner.send(refused);
      runner.pass(timing.retryMs);
    }
    const [last] = shows(runner.emitted.map(({ event }) => event)).slice(-1);
    const darkMs = last?.timelines['N']?.findLast(({ lamp }) => lamp === 'amber')?.untilMs ?? 0;
    expect(darkMs).toBeGreaterThan(runner.nowMs);
    const [released] = only(runner.send(accepted(last?.ticket ?? 0)), 'replica.request');
    // The right-of-way lease covers the amber, one second of red clearance, and a margin for late
    // lamp changes.
    expect(released).toMatchObject({ command: { group: 'N', untilMs: darkMs + 1_250 } });
  });

  test('a node does not release a right-of-way lease while cluster time is unknown', () => {
    const runner = following([500, 40_000]);
    runner.send(accepted(1));
    runner.pass(9_000);
    runner.send(call);
    runner.send(voided);
    const { ticket = 0 } = shows(runner.emitted.map(({ event }) => event)).at(-1) ?? {};
    expect(only(runner.send(accepted(ticket)), 'replica.request')).toEqual([]);
    runner.send(synced());
    runner.pass(timing.retryMs);
    const { ticket: next = 0 } = shows(runner.emitted.map(({ event }) => event)).at(-1) ?? {};
    expect(next).toBeGreaterThan(ticket);
    expect(only(runner.send(accepted(next)), 'replica.request')).toHaveLength(1);
  });
});
