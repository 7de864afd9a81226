/**
 * The journal's texts for faults that were injected from outside, under the node name `city`. The
 * simulated city and the supervisor of real processes write the same texts, and the page parses
 * them.
 *
 * These texts are protocol constants: do not reword them. They are stored in recordings, and
 * `visualizer/model/fault-notes.ts` parses them in every release.
 */
import type { Faults } from '../../transport/memory.ts';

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
  // Not parsed, so the wording of this note is free.
  demand: (perHour: number) => `demand of ${Math.round(perHour)} vehicles an hour`,
};
