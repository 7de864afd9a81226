/** Tests pedestrian calls at one intersection, and the status reports that operators receive. */
import { describe, expect, test } from 'vitest';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { sent } from '../../machine-runner.ts';
import { button, call, inGreenOf, lastShow, pass } from './preemption-events.ts';
import {
  adopt,
  type ControllerRunner,
  crossroads,
  greensOf,
  plan,
} from './two-stage-intersection.ts';

describe('an on-call crossing', () => {
  const walk = { ...crossroads.groups[0], id: 'p', kind: 'pedestrian', onCall: true } as never;
  const crossing: Intersection = {
    ...crossroads,
    groups: [...crossroads.groups, walk],
    conflicts: [...crossroads.conflicts, ['p', 'a'], ['p', 'b']],
    stages: [...crossroads.stages, { id: 'P', green: ['p'] }],
  };
  const beside: Intersection = {
    ...crossing,
    conflicts: [...crossroads.conflicts, ['p', 'b']],
    stages: [
      { id: 'A', green: ['a', 'p'] },
      { id: 'B', green: ['b'] },
    ],
  };
  const stagesOf = (runner: ControllerRunner, sinceMs = 0) =>
    greensOf(runner, sinceMs).map(({ stage }) => stage);

  test('with an exclusive stage is skipped unless called, and is served once per call', () => {
    const { runner } = inGreenOf('A', crossing);
    pass(runner, 80_000);
    expect(stagesOf(runner)).not.toContain('P');
    const sinceMs = runner.nowMs;
    runner.send(button('p'));
    pass(runner, 160_000);
    expect(stagesOf(runner, sinceMs).filter((stage) => stage === 'P')).toHaveLength(1);
  });

  test('that shares a stage with vehicles stays red unless called, and then gets walk and clearance', () => {
    const { runner } = inGreenOf('A', beside);
    expect(lastShow(runner)?.timelines['p']).toMatchObject([{ lamp: 'red' }]);
    runner.send(button('p'));
    while (greensOf(runner).length < 3) pass(runner, 1000);
    const lamps = lastShow(runner)?.timelines['p']?.map(({ lamp }) => lamp);
    expect(lamps).toEqual(['red', 'green', 'amber', 'red']);
    pass(runner, 60_000);
    expect(lastShow(runner)?.timelines['p']).toMatchObject([{ lamp: 'red' }]);
  });

  test('stays red under a plan until it is called', () => {
    const planned = inGreenOf('A', beside).runner;
    planned.send(adopt(plan(25, 30)));
    pass(planned, 60_000);
    const lamps = () => lastShow(planned)?.timelines['p']?.map(({ lamp }) => lamp);
    while (greensOf(planned).at(-1)?.stage !== 'A') pass(planned, 500);
    expect(lamps()).toEqual(['red']);
    while (greensOf(planned).at(-1)?.stage !== 'B') pass(planned, 500);
    planned.send(button('p'));
    while (greensOf(planned).at(-1)?.stage !== 'A') pass(planned, 500);
    expect(lamps()).toContain('green');
  });

  test('is served in every cycle if `onCall` is not set in the district file', () => {
    const groups = crossing.groups.map(({ onCall: _, ...group }) => group);
    const { runner } = inGreenOf('A', { ...crossing, groups });
    pass(runner, 80_000);
    expect(stagesOf(runner)).toContain('P');
  });

  test('leaves the only other stage resting in green until it is called', () => {
    const alone: Intersection = {
      ...crossing,
      groups: [crossroads.groups[0], walk] as never,
      conflicts: [['p', 'a']],
      stages: [
        { id: 'A', green: ['a'] },
        { id: 'P', green: ['p'] },
      ],
    };
    const { runner } = inGreenOf('A', alone);
    for (let k = 0; k < 600; k += 1) {
      pass(runner, 100);
      expect(runner.snapshot.context.shown?.['a']).toBe('green');
    }
    runner.send(button('p'));
    pass(runner, 30_000);
    expect(stagesOf(runner)).toContain('P');
  });
});

describe('a subscribed operator', () => {
  const reply = { host: '127.0.0.1', port: 7000 };
  const subscribe = (forMs: number) =>
    ({
      type: 'phases.ask',
      reply,
      forMs,
      from: 'o',
      group: 'g',
      incarnation: 1,
      bytes: 9,
    }) as const;

  test('receives the current stage, a confirmation of each command, and the resulting green', () => {
    const { runner } = inGreenOf('A');
    expect(sent(runner.send(subscribe(60_000)))).toMatchObject([
      { to: reply, message: { moment: 'asked', intersection: 'x', mode: 'free', stage: 'A' } },
    ]);
    expect(sent(runner.send(adopt(plan(25, 30))))).toMatchObject([
      { message: { moment: 'asked', mode: 'fixed', reason: 'noSensors' } },
      { message: { moment: 'taken', plan: 'p' } },
    ]);
    const mark = runner.emitted.length;
    pass(runner, 30_000);
    const planReports = sent(runner.emitted.slice(mark).map(({ event }) => event));
    expect(planReports).toMatchObject([{ message: { moment: 'lit', stage: 'B', plan: 'p' } }]);
    runner.send(call('b'));
    pass(runner, 1000);
    const allReports = sent(runner.emitted.map(({ event }) => event));
    expect(allReports.at(-1)).toMatchObject({ message: { moment: 'lit', stage: 'B', call: 'cb' } });
  });

  test('receives nothing after the subscription expires', () => {
    const { runner } = inGreenOf('A');
    runner.send(subscribe(1000));
    pass(runner, 1100);
    const mark = runner.emitted.length;
    runner.send(adopt(plan(25, 30)));
    pass(runner, 30_000);
    expect(sent(runner.emitted.slice(mark).map(({ event }) => event))).toEqual([]);
  });
});
