/** Complete nodes in virtual time, as a system for the district model. */
import { expect } from 'vitest';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Command } from '../../protocol/district/log/log-commands.ts';
import { createDistrict } from '../../simulation/district/generated-district.ts';
import { createSimulation } from '../../simulation/district/simulation.ts';
import { crossroad } from '../e2e/crossroads.ts';
import { intersectionOf, type System } from './driver.ts';

const STOP_MS = 8_000;

export const simulateDistrict = (seed: number, create = createSimulation): System => {
  const journals = new Map<string, JournalLine[]>();
  const shown = new Map<string, Lamps>();
  const simulation = create({
    seed,
    district: { ...createDistrict(3), intersections: [1, 2, 3].map(crossroad), links: [] },
    journal: (line) => line.kind === 'fact' && journals.get(line.node)?.push(line),
    shown: ({ intersection, lamps }) => shown.set(intersection, lamps),
  });
  const pass = async (ms: number) => {
    await simulation.run(simulation.now() + ms);
    if (simulation.violations.length > 0) expect.fail(JSON.stringify(simulation.violations));
  };
  const submit = (node: string, command: Command) =>
    simulation.node(node).submit(command, () => {});
  return {
    start: (node) => {
      journals.set(node, []);
      simulation.restart(node);
    },
    stop: async (node) => {
      simulation.stop(node);
      await pass(STOP_MS);
      expect(simulation.node(node).standing).toBe('down');
    },
    kill: (node) => simulation.kill(node),
    order: (node, mode) =>
      submit(node, {
        kind: mode === 'flash' ? 'order.give' : 'order.end',
        intersection: intersectionOf(node),
        order: 'flash',
      }),
    preempt: (node, group, forMs) =>
      submit(node, {
        kind: 'preempt.call',
        id: 'engine',
        intersection: intersectionOf(node),
        group,
        forS: forMs / 1000,
      }),
    journalOf: (node) => journals.get(node) ?? [],
    lampsOf: (node) => shown.get(intersectionOf(node)) ?? {},
    now: simulation.now,
    pass,
  };
};
