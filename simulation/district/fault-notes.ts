/**
 * The journal messages for injected faults, which are recorded under the node name `city`. The
 * simulation and the supervisor of real processes write the same messages, and the web UI parses
 * them.
 *
 * These messages are protocol constants: do not reword them. They are stored in recordings, and
 * every release of `visualizer/model/fault-notes.ts` must parse them.
 */
import type { Faults } from '../../transport/simulated/memory.ts';

export const faultNotes = {
  kill: (id: string) => `kill ${id}`,
  killHost: (id: string) => `kill ${id}, host and all`,
  start: (id: string) => `start ${id}`,
  startWiped: (id: string) => `start ${id} with an empty disk`,
  stop: (id: string) => `stop ${id}`,
  stall: (id: string, ms: number) => `stall ${id} for ${ms} ms`,
  suspend: (id: string, ms: number) => `suspend the host of ${id} for ${ms} ms`,
  cut: (from: string, to: string) => `cut ${from} → ${to}`,
  mend: (from: string, to: string) => `mend ${from} → ${to}`,
  slow: (from: string, to: string, ms: number) => `slow ${from} → ${to} by ${ms} ms`,
  partition: (sides: readonly (readonly string[])[]) =>
    `partition ${sides.map((side) => side.join('+')).join(' | ')}`,
  reunite: () => 'reunite',
  heal: () => 'heal',
  drift: (id: string, ppm: number) => `clock of ${id} drifts by ${ppm} ppm`,
  weather: (faults: Partial<Faults>) => `network ${JSON.stringify(faults)}`,
  // The web UI does not parse this message, so it may be reworded.
  demand: (perHour: number) => `demand set to ${Math.round(perHour)} vehicles per hour`,
};
