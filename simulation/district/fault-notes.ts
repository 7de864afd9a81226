/**
 * The journal lines for injected faults, which are recorded under the node name `city`. The simulation
 * and the supervisor of real processes write the same lines, and the web UI reads their `fault`.
 */
import type { InjectedFault } from '../../protocol/district/journal/injected-fault.ts';
import type { Faults } from '../../transport/simulated/memory.ts';

export interface FaultLine {
  readonly message: string;
  readonly fault?: InjectedFault;
}

const note = (message: string, fault: InjectedFault): FaultLine => ({ message, fault });

export const faultNotes = {
  kill: (node: string) => note(`kill ${node}`, { code: 'kill', node }),
  killHost: (node: string) => note(`kill ${node}, host and all`, { code: 'kill', node }),
  start: (node: string) => note(`start ${node}`, { code: 'start', node }),
  startWiped: (node: string) => note(`start ${node} with an empty disk`, { code: 'start', node }),
  stop: (node: string) => note(`stop ${node}`, { code: 'stop', node }),
  stall: (node: string, durationMs: number) =>
    note(`stall ${node} for ${durationMs} ms`, { code: 'stall', node, durationMs }),
  suspend: (node: string, durationMs: number) =>
    note(`suspend the host of ${node} for ${durationMs} ms`, { code: 'stall', node, durationMs }),
  cut: (from: string, to: string) => note(`cut ${from} → ${to}`, { code: 'cut', from, to }),
  mend: (from: string, to: string) => note(`mend ${from} → ${to}`, { code: 'mend', from, to }),
  slow: (from: string, to: string, durationMs: number) =>
    note(`slow ${from} → ${to} by ${durationMs} ms`, { code: 'slow', from, to, durationMs }),
  partition: (sides: readonly (readonly string[])[]) =>
    note(`partition ${sides.map((side) => side.join('+')).join(' | ')}`, {
      code: 'partition',
      sides: sides.map((side) => [...side]),
    }),
  reunite: () => note('reunite', { code: 'partition', sides: [] }),
  heal: () => note('heal', { code: 'heal' }),
  drift: (node: string, ppm: number) =>
    note(`clock of ${node} drifts by ${ppm} ppm`, { code: 'drift', node, ppm }),
  weather: (faults: Partial<Faults>) => {
    const { lossRatio, latencyMsMax } = faults;
    return note(`network ${JSON.stringify(faults)}`, {
      code: 'weather',
      ...(lossRatio !== undefined && { lossRatio }),
      ...(latencyMsMax !== undefined && { latencyMsMax }),
    });
  },
  // No program parses these messages, so they may be reworded.
  slowDisk: (node: string, times: number) => `disk of ${node} is slowed by a factor of ${times}`,
  demand: (perHour: number) => `demand set to ${Math.round(perHour)} vehicles per hour`,
};
