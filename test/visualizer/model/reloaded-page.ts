/**
 * Compares a page that has been open from the start with one that has just been loaded, on a seeded
 * run with random faults. Both must show the same.
 */
import { expect } from 'vitest';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { type DistrictView, leaderOf } from '../../../visualizer/model/district-view.ts';
import { planFireEngine, planPartition } from '../../../visualizer/model/guide/guided-actions.ts';
import { History, RETENTION_MS } from '../../../visualizer/model/history.ts';
import { findApproaches } from '../../../visualizer/model/measures/approaches.ts';
import { listEpisodes, readReplay } from '../../../visualizer/model/replay/replay.ts';
import { createStreamSource } from '../../../visualizer/server/page-stream.ts';
import { SimulationRun } from '../../../visualizer/sources/simulation-run.ts';
import {
  findCoveredSpan,
  MeasuresReader,
} from '../../../visualizer/views/measures/measures-reader.ts';

const MINUTE_MS = 60_000;
const RUN_MS = 18 * MINUTE_MS;
const RELOADS_MS = [10 * MINUTE_MS, RUN_MS];
const STEP_MS = 10_000;
/** Three nodes are cheap to simulate. These lines give their journal the volume of `npm start`. */
const FILLER_LINES_PER_STEP = 1200;

/** Repairs the last fault, or else chooses another. */
const chooseAction = (district: DistrictView, draw: number) => {
  const down = [...district.nodes.values()].find(({ standing }) => standing === 'down');
  if (down) return { kind: 'restart', node: down.node } as const;
  if (district.network.sides.length > 0) return { kind: 'heal' } as const;
  const node = leaderOf(district)?.node ?? 'n1';
  return [
    { kind: 'kill', node } as const,
    { kind: 'stall', node, forS: 5 } as const,
    planPartition(district),
    planFireEngine(district, undefined),
  ][Math.floor(draw * 4)];
};

const openPage = (history: History) => {
  const views = [5, 15].map((minutes) => ({ minutes, reader: new MeasuresReader() }));
  const { streets, traffic } = history.at(history.lastMs);
  const [intersection] = streets.intersections;
  if (!intersection) throw new Error('no intersection');
  const approaches = findApproaches(streets, traffic?.roads, intersection);
  const readMeasures = () =>
    views.map(({ minutes, reader }) => {
      const span = findCoveredSpan(history, history.lastMs, minutes);
      return { span, cards: reader.read(history, { intersection, approaches, span }) };
    });
  const readAll = () => {
    const episodes = listEpisodes(history);
    return {
      firstMs: history.firstMs,
      measures: readMeasures(),
      districts: [0, 4, 14].map((minutes) => history.at(history.lastMs - minutes * MINUTE_MS)),
      episodes,
      oldestReplay: episodes
        .slice(0, 1)
        .flatMap((one) => readReplay(history, one).steps.map(({ text }) => text)),
    };
  };
  return { readMeasures, readAll };
};

/** The server's snapshot is JSON, which has no undefined fields. */
const toJson = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, field) => (field instanceof Map ? [...field] : field)));

export const expectSameAfterReload = async (seed: number): Promise<void> => {
  const random = createRandom(seed, 'faults');
  const run = new SimulationRun({ seed, district: createDistrict(3) });
  const server = createStreamSource(run.snapshot, () => undefined).history;
  const history = new History(run.snapshot, { retentionMs: RETENTION_MS });
  let live: ReturnType<typeof openPage> | undefined;
  for (let t = STEP_MS; t <= RUN_MS; t += STEP_MS) {
    await run.run(t);
    const filler: JournalLine = { t, node: 'n1', kind: 'refused', reason: '' };
    const lines = [...run.takeLines(), ...Array<JournalLine>(FILLER_LINES_PER_STEP).fill(filler)];
    for (const line of lines) server.append([line]);
    history.append(lines);
    live ??= openPage(history);
    live.readMeasures();
    if (RELOADS_MS.includes(t)) {
      const snapshot = JSON.parse(JSON.stringify(server.toSnapshot()));
      const shown = live.readAll();
      const reloaded = openPage(new History(snapshot, { retentionMs: RETENTION_MS })).readAll();
      expect(reloaded.firstMs).toBe(shown.firstMs);
      expect(toJson(reloaded)).toEqual(toJson(shown));
      expect(shown.episodes.length).toBeGreaterThan(0);
      expect(shown.measures[0]?.cards[0]?.measures.meanDelayS).toBeGreaterThan(0);
    }
    const action = random.next() < 0.2 && chooseAction(history.at(t), random.next());
    if (action) run.act(action);
  }
  // The server has dropped what is older than the retention time, and nothing else.
  expect(server.lastMs - server.firstMs).toBeGreaterThanOrEqual(RETENTION_MS);
  expect(server.lastMs - server.firstMs).toBeLessThan(RETENTION_MS + MINUTE_MS);
};
