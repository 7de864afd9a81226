/**
 * Runs one signal on the test bench with random traffic and push buttons, and disturbs it at seeded
 * moments. The lamp checker, which knows no code of the controller, looks for yellow traps.
 */
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Intersection, NumberedIntersection } from '../../../../protocol/district/district.ts';
import { stripIntersectionLabels } from '../../../../protocol/district/numbers.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { createRandom } from '../../../../simulation/district/random.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';

export const CONTROLS = ['fixed', 'coordinated', 'actuated', 'adaptive'] as const;
const DISTURBANCES = 8;

interface Run {
  readonly signal: NumberedIntersection;
  readonly control: NonNullable<Intersection['control']>;
  readonly seed: number;
  /** A plan that contains the signal. Changes of plan move its offset. */
  readonly plan?: Plan | undefined;
}

/** Returns the bench, the disturbances, and every unsafe lamp and refused or altered command. */
export const runDisturbed = ({ signal, control, seed, plan: filed }: Run) => {
  const random = createRandom(seed, `${signal.id} ${control}`);
  const intersection = { ...stripIntersectionLabels(signal), node: 'n1', control };
  const bench = new TestBench(intersection);
  const notes: { atMs: number; text: string }[] = [];
  type Event = Parameters<TestBench['send']>[0];
  const shiftPlan = (id: string, share: number): Plan | null => {
    if (!filed) return null;
    const parts = filed.intersections.filter((one) => one.id === signal.id);
    const intersections = parts.map((one) => {
      const cycleS = one.cycleS ?? filed.cycleS;
      return { ...one, offsetS: Math.floor(one.offsetS + share * cycleS) % cycleS };
    });
    return { ...filed, id, intersections };
  };
  let plan = shiftPlan('filed', 0);
  let orders: object[] = [];
  const setOrders = (next: object[]) => {
    orders = next;
    bench.send({ type: 'orders.changed', orders } as Event);
  };
  const commit = (command: object) =>
    bench.send({ type: 'replica.committed', index: 1, term: 1, command } as Event);
  const start = () => {
    bench.startNode({ plan, hasFallback: true });
    bench.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 1, term: 1, isOwn: false });
    setOrders(orders);
    bench.connect();
  };
  start();

  const vehicles = intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const buttons = intersection.groups.filter(({ onCall }) => onCall);
  const hasSensors = control !== 'fixed' && (control !== 'coordinated' || random.chance(0.7));
  const lanes = vehicles.map(({ id, movements }) => ({
    id,
    lane: movements?.[0]?.from ?? `${id}_0`,
    vehicles: 0,
    rate: random.pick([0, 0.01, 0.05, 0.2]),
  }));
  const sense = () => {
    const lamps = bench.driver.lamps();
    const readings = lanes.map((one) => {
      const isMoving = isGreen(lamps[one.id]);
      if (random.chance(one.rate)) one.vehicles = Math.min(8, one.vehicles + 1);
      if (isMoving && one.vehicles > 0 && random.chance(0.5)) one.vehicles -= 1;
      const place = {
        kind: 'lane' as const,
        nearM: 0,
        farM: 60,
        lanes: [one.lane],
        groups: [one.id],
      };
      return { ...place, vehicles: one.vehicles, queue: isMoving ? 0 : one.vehicles };
    });
    if (hasSensors) bench.send({ type: 'sensors.read', sensing: 'lanes', stepS: 1, readings });
    if (buttons.length > 0 && random.chance(0.02))
      bench.send({
        type: 'lamps.input',
        input: 'call',
        group: random.pick(buttons).id,
        active: true,
      });
    bench.clock.setTimeout(sense, 1000);
  };
  sense();

  const preempt = () => {
    const input = {
      type: 'lamps.input',
      input: 'preempt',
      group: random.pick(vehicles).id,
    } as const;
    bench.send({ ...input, active: true });
    return () => bench.send({ ...input, active: false });
  };
  const order = (name: string) => () => {
    const of = name === 'stage' ? { of: random.pick(intersection.stages).id } : {};
    setOrders([{ intersection: signal.id, order: name, ...of }]);
    return () => setOrders([]);
  };
  /** Each begins a disturbance, and returns the function that ends it. */
  const disturbances: Record<string, () => (() => void) | undefined> = {
    preemption: preempt,
    'second preemption': preempt,
    'overlapping preemptions': () => {
      const endFirst = preempt();
      bench.advance(random.between(0, 15_000));
      const endSecond = preempt();
      return () => {
        endFirst();
        endSecond();
      };
    },
    'stage order': order('stage'),
    'second stage order': order('stage'),
    'flash order': order('flash'),
    'dark order': order('dark'),
    'fixed-time order': order('fixed'),
    crash: () => {
      bench.crashNode();
      return start;
    },
    'clean stop': () => {
      bench.stopNode();
      return start;
    },
    hang: () => {
      bench.stallNode();
      return () => bench.resumeNode();
    },
    'plan change': () => {
      plan = shiftPlan(`p${notes.length}`, random.next());
      if (plan) commit({ kind: 'plan.adopt', plan });
      return undefined;
    },
    'bus call': () => {
      const call = { id: `b${notes.length}`, intersection: signal.id, forS: 30 };
      commit({ kind: 'priority.call', ...call, group: random.pick(vehicles).id });
      return undefined;
    },
  };
  for (let k = 0; k < DISTURBANCES; k += 1) {
    bench.advance(Math.round(random.between(5000, 60_000)));
    const [text, begin] = random.pick(Object.entries(disturbances));
    notes.push({ atMs: bench.clock.now(), text });
    const end = begin();
    if (!end) continue;
    bench.advance(Math.round(random.between(2000, random.pick([37_000, 74_000]))));
    notes.push({ atMs: bench.clock.now(), text: `end of the ${text}` });
    end();
  }
  bench.advance(Math.round(random.between(20_000, 80_000)));

  // The driver ends the last greens by itself, and then refuses the node's commands.
  const faults = [...bench.faults];
  random.pick([
    () => bench.driver.latchAfterGreens('road works'),
    () => bench.driver.stop(() => {}),
  ])();
  bench.advance(60_000);
  const checker = createSafetyChecker([signal]);
  for (const { atMs, lamps } of bench.changes)
    checker.see({ t: atMs, intersection: signal.id, lamps });
  const traps = checker.verdict().unsafe.filter(({ message }) => message.includes('yellow trap'));
  const others = bench.checker
    .verdict()
    .unsafe.filter(({ message }) => !message.includes('yellow trap'));
  const unsafe = [...traps, ...others].map(({ t, message }) => `${message} at ${t / 1000} s`);
  const findings = [...unsafe, ...faults].map(
    (text) => `${signal.id}, ${control}, seed ${seed}: ${text}`,
  );
  return { bench, notes, findings };
};
