/**
 * The web worker that runs the simulation. It handles messages in order, and advances virtual time
 * only on request.
 */

import type { CityPlan, FromCity, ToCity } from './city-messages.ts';
import { CityRun } from './city-run.ts';
import { districtNamed } from './districts.ts';

/** Virtual time between progress reports while fast-forwarding to the time in a link. */
const PIECE_MS = 1000;

const tell = (word: FromCity) => postMessage(word);

let run: CityRun | undefined;

const ran = (now: CityRun): FromCity => {
  const { violation } = now;
  const common = { kind: 'ran' as const, nowMs: now.nowMs, lines: now.take() };
  return violation === undefined ? common : { ...common, violation };
};

const begin = async (plan: CityPlan): Promise<void> => {
  run = new CityRun({ seed: plan.seed, district: districtNamed(plan.district) });
  tell({ kind: 'began', opening: run.opening });
  for (const { atMs, deed } of plan.done) {
    await passTo(run, atMs);
    run.act(deed);
  }
  // Journal timestamps are whole milliseconds, so run to the end of the target millisecond.
  await passTo(run, plan.untilMs > 0 ? Math.floor(plan.untilMs) + 1 : 0);
  tell(ran(run));
};

const passTo = async (now: CityRun, untilMs: number): Promise<void> => {
  while (now.nowMs + PIECE_MS < untilMs && now.violation === undefined) {
    await now.run(now.nowMs + PIECE_MS);
    tell({ kind: 'ran', nowMs: now.nowMs, lines: now.take() });
  }
  await now.run(untilMs);
};

const hear = async (word: ToCity): Promise<void> => {
  if (word.kind === 'begin') return begin(word.plan);
  if (!run) return;
  if (word.kind === 'run') {
    await run.run(run.nowMs + word.ms);
    tell(ran(run));
    return;
  }
  if (word.kind === 'look') {
    const { ticket, node, machine } = word;
    tell({ kind: 'looked', ticket, context: run.contextOf(node, machine) });
    return;
  }
  if (word.kind === 'forecast') {
    tell({ kind: 'looked', ticket: word.ticket, context: run.forecastOf(word.node) });
    return;
  }
  if (word.kind === 'read') {
    tell({ kind: 'looked', ticket: word.ticket, context: run.contentsOf(word.key) });
    return;
  }
  if (word.kind === 'readAll') {
    tell({ kind: 'looked', ticket: word.ticket, context: run.allContents() });
    return;
  }
  const { ticket, action } = word;
  const acted = { kind: 'acted' as const, ticket, atMs: run.nowMs };
  try {
    run.act(action);
    tell(acted);
  } catch (error) {
    tell({ ...acted, problem: (error as Error).message });
  }
};

// Handle messages sequentially, because the simulation must not be modified during a step.
let last = Promise.resolve();
addEventListener('message', ({ data }: MessageEvent<ToCity>) => {
  last = last.then(() => hear(data));
});
