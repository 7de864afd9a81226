/** A simulated district in which a test gives orders and watches lamps and alarms. */
import type { CommandOutcome } from '../../../actors/district/node/command-submitter.ts';
import { initialState } from '../../../machines/district/replicated-state/apply-command.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import { applyAlarmChange, type DistrictAlarm } from '../../../protocol/alarms.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createSimulation } from '../../../simulation/district/simulation.ts';
import { leaderOf } from '../../../simulation/scenarios/workload.ts';

export const HOUR_MS = 3_600_000;

/** Starts a district whose clocks all show the same time, and runs it until it has settled. */
export const startDistrict = async (district: District | number, startMs = 1000 * HOUR_MS) => {
  const greensMs = new Map<string, number[]>();
  const inputs: boolean[] = [];
  let alarms: readonly DistrictAlarm[] = [];
  const city = createSimulation({
    seed: 5,
    district,
    journal: (line) => {
      if (line.kind === 'alarm') alarms = applyAlarmChange(alarms, line, line.t);
      if (line.kind === 'fact' && line.event.type === 'lamps.input') inputs.push(line.event.active);
    },
    shown: ({ intersection, lamps }) => {
      if (!Object.values(lamps).includes('green')) return;
      greensMs.set(intersection, [...(greensMs.get(intersection) ?? []), city.now()]);
    },
  });
  for (const id of city.ids) city.setWall(id, startMs);
  city.start();
  const pass = (ms: number) => city.run(city.now() + ms);
  await pass(15_000);
  const leader = () => leaderOf(city) ?? '';
  const state = (node = leader()) =>
    (city.node(node).getSnapshot('replica')?.context as Replica | undefined)?.state ??
    initialState([]);
  return {
    city,
    pass,
    leader,
    state,
    inputs,
    follower: () => city.ids.find((id) => id !== leader()) ?? '',
    intersectionOf: (node: string) =>
      city.district.intersections.find((one) => one.node === node)?.id ?? '',
    /** Sets a host's clock ahead of the true time, or behind it. */
    misadjust: (node: string, byMs: number) => city.setWall(node, startMs + byMs),
    timed: (forMs: number) => ({ forMs, untilMs: startMs + Math.round(city.now()) + forMs }),
    /** Returns the time of the first green that starts after `sinceMs`. */
    firstGreenMs: (intersection: string, sinceMs: number) =>
      greensMs.get(intersection)?.find((ms) => ms > sinceMs),
    alarms: () => [...new Set(alarms.map(({ alarm, about }) => `${alarm} ${about}`))].sort(),
    /** Cuts the power of some hosts, and restores it after `forMs`. */
    cutPower: async (nodes: readonly string[], forMs: number, meanwhile = () => {}) => {
      for (const node of nodes) city.kill(node, { silent: true });
      alarms = alarms.filter(({ node }) => !nodes.includes(node));
      await pass(forMs);
      meanwhile();
      for (const node of nodes) city.restart(node);
    },
    /** Submits a command, and advances time until its outcome is known. */
    submit: async (command: Command, node = leader()): Promise<CommandOutcome | undefined> => {
      const outcomes: CommandOutcome[] = [];
      city.node(node).submit(command, (outcome) => outcomes.push(outcome));
      for (let k = 0; k < 250 && outcomes.length === 0; k += 1) await pass(100);
      return outcomes[0];
    },
  };
};
