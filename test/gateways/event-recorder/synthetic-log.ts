/** Writes the log files of a cabinet that has run for a long time, without running it. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import * as codes from '../../../formats/event-log/event-codes.ts';
import { cabinetFile } from '../../../formats/event-log/files/cabinet-files.ts';
import type { CabinetEvent } from '../../../formats/event-log/recording/cabinet-event.ts';
import { formatRecord } from '../../../formats/event-log/recording/records.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import type { TimeRange } from '../../../simulation/traffic/lamp-strip.ts';

const RECORD_MS = 2_000;

/** Formats events as one run of a process writes them: a record for each 2 s that has events. */
export const formatRun = (events: readonly CabinetEvent[], run = 'a1'): string => {
  const sorted = events.toSorted((a, b) => a.at - b.at);
  return [...Map.groupBy(sorted, ({ at }) => Math.floor(at / RECORD_MS)).values()]
    .map((batch, k) => `\n${formatRecord({ run, counter: k + 1, events: batch })}\n`)
    .join('');
};

/** @param texts The content of each process's file, such as `lamps` or `node-n1`. */
export const writeLogFiles = (folder: string, id: string, texts: Record<string, string>): void => {
  for (const [writer, text] of Object.entries(texts)) {
    const file = cabinetFile(folder, id, writer);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
};

export interface CycleOptions extends TimeRange {
  /** A phase that gets no green in this period, although it is called. */
  readonly skipped?: TimeRange & { readonly phase: number };
  /** The number of detectors. Each sees about 300 vehicles an hour. */
  readonly channels?: number;
}

const STAGE_MS = 20_000;

/** Serves the stages in turn. Each phase is called 12 s before its green. */
export const generateCycles = (
  district: District,
  intersection: Intersection,
  { fromMs, toMs, skipped, channels = 0 }: CycleOptions,
): { lamps: CabinetEvent[]; node: CabinetEvent[] } => {
  const random = createRandom(1, 'log');
  const numbers = numbersOf(district).intersections.get(intersection.id)?.groups;
  const { stages, groups } = intersection;
  const lamps: CabinetEvent[] = [];
  const node: CabinetEvent[] = [];
  const waiting = new Set<number>();
  for (let k = 0, startMs = fromMs; startMs + STAGE_MS <= toMs; k += 1, startMs += STAGE_MS) {
    const add = (list: CabinetEvent[], parameter: number, afterMs: number, ...all: number[]) =>
      list.push(...all.map((code) => ({ at: startMs + afterMs, code, parameter })));
    for (const { id, kind } of groups) {
      const phase = numbers?.get(id) ?? 0;
      if (!stages[k % stages.length]?.green.includes(id)) continue;
      if (kind === 'pedestrian') {
        add(lamps, phase, 0, codes.WALK);
        add(lamps, phase, 6_000, codes.PEDESTRIAN_CLEARANCE);
        add(lamps, phase, 14_000, codes.DONT_WALK);
        continue;
      }
      if (!waiting.has(phase)) add(node, phase, -12_000, codes.PHASE_CALL);
      waiting.add(phase);
      if (phase === skipped?.phase && startMs >= skipped.fromMs && startMs < skipped.toMs) continue;
      waiting.delete(phase);
      add(node, phase, 0, codes.PHASE_CALL_END);
      add(node, phase, 14_000, random.next() < 0.7 ? codes.GAP_OUT : codes.FORCE_OFF);
      add(lamps, phase, 0, codes.PHASE_ON, codes.GREEN);
      add(lamps, phase, 14_000, codes.GREEN_END, codes.YELLOW);
      add(lamps, phase, 18_000, codes.YELLOW_END, codes.RED);
      add(lamps, phase, 19_000, codes.RED_CLEARANCE_END, codes.PHASE_OFF);
    }
    for (let channel = 1; channel <= channels; channel += 1) {
      for (let afterMs = 0; afterMs < STAGE_MS; afterMs += RECORD_MS) {
        if (!random.chance(1 / 6)) continue;
        const onMs = afterMs + 100 * Math.floor(random.next() * 10);
        add(node, channel, onMs, codes.DETECTOR_ON);
        add(node, channel, onMs + 100 * Math.ceil(random.next() * 9), codes.DETECTOR_OFF);
      }
    }
  }
  return { lamps, node };
};
