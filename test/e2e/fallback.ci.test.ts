/**
 * Kills every node in turn, suspends one, kills all at once, and judges the lamp driver's journal.
 * The small size has a cycle of a few seconds. The full size runs the bundled district instead, with
 * all nodes dead for five minutes.
 */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isFlashing, isGreen } from '../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../protocol/cabinet/lamp-safety-checker.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { listAllReds } from '../../simulation/timing-check/rules-oracle.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { sized } from '../size.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const IS_FULL_SIZE = sized(false, true);
const OUTAGE_MS = sized(15_000, 300_000);
const WAIT_MS = 120_000;

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const createQuickDistrict = (): DistrictFile => {
  const intersections = [1, 2, 3].map((k) => ({ ...quickCrossing(), id: `x${k}`, node: `n${k}` }));
  const splits = ['main', 'side'].map((stage) => ({ stage, splitS: 2.5 }));
  const planned = intersections.map(({ id }, k) => ({ id, offsetS: 1.5 * k, splits }));
  const plans = [{ id: 'wave', cycleS: 5, intersections: planned }];
  return { name: 'quick', expect: 3, fallbackCycle: true, intersections, plans };
};

const findPlan = ({ lines }: Process): Plan | undefined =>
  lines
    .flatMap((line) =>
      line.kind === 'fact' && line.event.type === 'replica.committed' ? [line.event.command] : [],
    )
    .findLast((command) => command.kind === 'plan.adopt')?.plan;

const listLamps = ({ lines }: Process, id: string) =>
  lines.flatMap((line) => (line.kind === 'lamps' && line.intersection === id ? [line] : []));

const listGreenStartsMs = (lamps: Process, id: string, group: string): number[] =>
  listLamps(lamps, id)
    .filter((line, k, all) => isGreen(line.lamps[group]) && !isGreen(all[k - 1]?.lamps[group]))
    .map(({ t }) => t);

const waitForFallbackGreen = async (lamps: Process, { id, groups }: Intersection) => {
  const from = lamps.lines.length;
  const { t } = await lamps.until(
    `the fallback cycle of ${id}`,
    () =>
      lamps.lines
        .slice(from)
        .find((line) => line.kind === 'error' && line.message.includes(`cannot reach ${id}`)),
    WAIT_MS,
  );
  const hasGreen = () =>
    groups.some((group) => listGreenStartsMs(lamps, id, group.id).some((ms) => ms >= t));
  await lamps.until(`a green at ${id}`, hasGreen, WAIT_MS);
};

/** Returns how far apart the cycle starts after `fromMs` are, once the planned offsets are removed. */
const measureOffsetSpreadMs = (
  lamps: Process,
  district: DistrictFile,
  plan: Plan,
  fromMs: number,
) => {
  const originsMs = plan.intersections.flatMap(({ id, offsetS, splits }) => {
    const { stages = [] } = district.intersections.find((one) => one.id === id) ?? {};
    const [group = ''] = stages.find((stage) => stage.id === splits[0]?.stage)?.green ?? [];
    const startsMs = listGreenStartsMs(lamps, id, group).filter((ms) => ms >= fromMs);
    expect(startsMs, id).not.toEqual([]);
    return startsMs.map((ms) => ms - offsetS * 1000);
  });
  const cycles = originsMs.map((ms) => (ms - (originsMs[0] ?? 0)) / (plan.cycleS * 1000));
  const errorsMs = cycles.map((count) => (count - Math.round(count)) * plan.cycleS * 1000);
  return Math.max(...errorsMs) - Math.min(...errorsMs);
};

test(
  'signals keep their cycle and offsets without nodes, until a technician makes them flash',
  async () => {
    const district: DistrictFile = {
      ...(IS_FULL_SIZE
        ? JSON.parse(readFileSync('districts/arterial.json', 'utf8'))
        : createQuickDistrict()),
      name: `fallback-${process.pid}`,
      discovery: { port: discoveryPort(7) },
    };
    const { intersections } = district;
    const file = sandbox.file('district.json', district);
    const lamps = sandbox.start('lamps', file, '--json');
    const start = (node: string) =>
      sandbox.start('node', file, node, '--lamps', 'own', '--json', '--data', sandbox.path(node));
    const nodes = new Map(intersections.map(({ node = '' }) => [node, start(node)]));
    const waitForControl = (node: Process) =>
      node.until('a green', () => node.findFact('phases.changed'), WAIT_MS);
    await Promise.all([...nodes.values()].map(waitForControl));
    for (const node of nodes.values()) {
      await node.until(
        'a plan',
        () => findPlan(node)?.intersections.length === nodes.size,
        WAIT_MS,
      );
    }
    const startedMs = Date.now();

    const restarted: Process[] = [];
    for (const intersection of intersections) {
      const { node = '' } = intersection;
      nodes.get(node)?.signal('SIGKILL');
      await waitForFallbackGreen(lamps, intersection);
      const next = start(node);
      restarted.push(next);
      await waitForControl(next);
    }
    const hung = restarted[0] as Process;
    hung.signal('SIGSTOP');
    await waitForFallbackGreen(lamps, intersections[0] as Intersection);
    const from = hung.lines.length;
    hung.signal('SIGCONT');
    const hasResumed = () => {
      const lines = hung.lines.slice(from);
      const asked = lines.findIndex((line) => JSON.stringify(line).includes('"asking"'));
      const isGreenStart = (line: (typeof lines)[number]) =>
        line.kind === 'fact' && line.event.type === 'phases.changed';
      return asked >= 0 && lines.slice(asked).some(isGreenStart);
    };
    await hung.until('a green from the driver’s schedule', hasResumed, WAIT_MS);
    const plan = findPlan(hung);
    if (!plan) throw new Error('the district has no plan');

    const killedMs = Date.now();
    for (const node of restarted) node.signal('SIGKILL');
    const isOver = () => Date.now() > killedMs + OUTAGE_MS;
    await lamps.until('the end of the outage', isOver, OUTAGE_MS + WAIT_MS);
    const thirdCycleMs = killedMs + 2 * plan.cycleS * 1000;
    const spreadMs = measureOffsetSpreadMs(lamps, district, plan, thirdCycleMs);
    if (IS_FULL_SIZE) console.log(`the offsets are within ${Math.round(spreadMs)} ms of the plan`);
    expect(spreadMs).toBeLessThan(1000);
    for (const intersection of intersections) {
      const { id, groups } = intersection;
      const shown = listLamps(lamps, id).filter(({ t }) => t > startedMs);
      expect(shown.filter((line) => Object.values(line.lamps).some(isFlashing))).toEqual([]);
      const changes = shown.map(({ t, lamps }) => ({ atMs: t, lamps }));
      const excessesMs = listAllReds(intersection, changes).map(({ excessMs }) => excessMs);
      if (IS_FULL_SIZE)
        console.log(`${id}: all-red is at most ${Math.max(...excessesMs)} ms too long`);
      expect(Math.max(...excessesMs)).toBeLessThan(5_000);
      for (const group of groups)
        expect(listGreenStartsMs(lamps, id, group.id).at(-1)).toBeGreaterThan(thirdCycleMs);
    }

    const { id } = intersections[0] as Intersection;
    expect(await sandbox.start('flash', id, file).ended(WAIT_MS)).toBe(0);
    await lamps.until('flashing', () =>
      Object.values(listLamps(lamps, id).at(-1)?.lamps ?? {}).some(isFlashing),
    );
    const checker = createSafetyChecker(intersections);
    for (const line of lamps.lines) if (line.kind === 'lamps') checker.see(line);
    expect(checker.verdict().unsafe).toEqual([]);
  },
  OUTAGE_MS + 8 * WAIT_MS,
);
