/**
 * Judges the SPaT of a random intersection with random traffic, push buttons and changes of plan.
 * None of these releases the sender from its promise.
 */
import { lampIn } from '../../../machines/signals/intersection-model/green-times.ts';
import type { Context } from '../../../machines/signals/signal-control/phases.ts';
import { withoutUncalled } from '../../../machines/signals/signal-control/stages/stage-change.ts';
import type { Control, Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { TestBench } from '../../../simulation/timing-check/test-bench.ts';
import { pick } from '../../machines/any-intersection.ts';
import { configure } from '../../machines/signals/signal-control/random-run.ts';
import { RandomTraffic } from '../../machines/signals/signal-control/random-traffic.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { createSimulatedSender } from './simulated-sender.ts';

/** The lamps flash, and sensors and cluster time arrive, before this time. */
const START_UP_S = 5;
const PLAN_CHANGES_PER_S = 0.01;

export interface RandomOptions {
  readonly seed: number;
  readonly control: Control;
  readonly lengthS: number;
  /** A preemption is active during this period. */
  readonly preemptedS?: readonly [from: number, until: number];
  /** Default: a random intersection. */
  readonly layout?: Intersection;
}

/** A group that nobody has called is not served, and a green that ends only for it does not end. */
const findCallDependentGroups = (intersection: Intersection): string[] => {
  const { groups, stages } = intersection;
  if (!groups.some(({ onCall }) => onCall)) return [];
  const cycle = stages.flatMap((one) => withoutUncalled({ intersection, walks: [] }, one) ?? []);
  const isSteady = (id: string) => new Set(cycle.map((stage) => lampIn(stage, id))).size === 1;
  return groups.flatMap(({ id, onCall }) => (onCall || isSteady(id) ? id : []));
};

export const judgeRandomRun = ({ seed, control, lengthS, preemptedS, layout }: RandomOptions) => {
  const random = seeded(seed);
  const { intersection, plans } = configure(random, control, layout);
  const cabinet = new TestBench(intersection, () => 20 * random() ** 3);
  const { clock } = cabinet;
  const traffic = new RandomTraffic(random, intersection);
  const hasSensors = random() < 0.75;
  const offsetMs = Math.round(random() * 1e6);
  const adopt = (plan: Plan | undefined) => {
    const entry = { type: 'replica.committed', index: 1, term: 1 } as const;
    if (plan) cabinet.send({ ...entry, command: { kind: 'plan.adopt', plan } });
  };
  cabinet.startNode();
  adopt(plans[0]);
  cabinet.connect();
  const coordination = { value: 'idle', context: { filed: plans } };
  const stateOf = (concern: string) =>
    concern === 'coordination' ? coordination : concern === 'phases' ? cabinet.phases() : undefined;
  const sender = createSimulatedSender(intersection, [{ stateOf, now: clock.now }], clock.now);
  const preemption = {
    type: 'lamps.input',
    input: 'preempt',
    group: pick(random, intersection.groups).id,
  } as const;
  const [fromS, untilS] = preemptedS ?? [Infinity, Infinity];
  const dependent = findCallDependentGroups(intersection);
  const isBlind = () =>
    (cabinet.phases()?.context as Context | undefined)?.mode.report.reason === 'noDetections';
  let shown = 0;
  for (let second = 0; second < lengthS; second += 1) {
    const { frame, pressed } = traffic.step(cabinet.driver.lamps());
    const wasBlind = isBlind();
    if (hasSensors) cabinet.send({ type: 'sensors.read', ...frame });
    for (const group of pressed)
      cabinet.send({ type: 'lamps.input', input: 'call', group, active: true });
    const estimate = { offsetMs: offsetMs + 4 * random(), boundMs: 2, term: 1, isOwn: false };
    if (second % 5 === 0) cabinet.send({ type: 'timekeeper.synced', ...estimate });
    if (random() < PLAN_CHANGES_PER_S) adopt(pick(random, plans));
    if (second === fromS || second === untilS)
      cabinet.send({ ...preemption, active: second === fromS });
    const isExcused = second < START_UP_S || (second >= fromS && second <= untilS);
    for (let tenth = 0; tenth < 10; tenth += 1) {
      clock.run(second * 1000 + tenth * 100 + 37);
      // The first detection after a silence is a return of the sensors, which releases the sender.
      if (isExcused || (wasBlind && !isBlind())) sender.judge.excuse();
      for (const { atMs, lamps } of cabinet.changes.slice(shown)) sender.show(atMs, lamps);
      shown = cabinet.changes.length;
      const isFixed = control === 'fixed' && !isExcused;
      sender.send(({ id }) => isFixed && !dependent.includes(id));
    }
    clock.run((second + 1) * 1000);
  }
  return { intersection, plans, hasSensors, cabinet, ...sender.judge };
};
