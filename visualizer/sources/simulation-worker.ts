/**
 * The web worker that runs the simulation. It handles messages in order, and advances virtual time
 * only on request.
 */

import { createDemoDistrict } from './districts.ts';
import type { SimulationSpec, WorkerRequest, WorkerResponse } from './simulation-messages.ts';
import { SimulationRun } from './simulation-run.ts';

/**
 * Virtual time between progress reports while the simulation fast-forwards to the time in a shared
 * link.
 */
const PROGRESS_INTERVAL_MS = 1000;

/** Virtual time between two checks of a request's real-time budget. */
const SLICE_MS = 2;

const send = (message: WorkerResponse) => postMessage(message);

let run: SimulationRun | undefined;

const createProgressReport = (simulation: SimulationRun): WorkerResponse => {
  const hasStopped = simulation.violation !== undefined;
  return { kind: 'ran', nowMs: simulation.nowMs, lines: simulation.takeLines(), hasStopped };
};

const start = async (spec: SimulationSpec): Promise<void> => {
  run = new SimulationRun({ seed: spec.seed, district: createDemoDistrict(spec.district) });
  send({ kind: 'began', opening: run.snapshot });
  for (const { atMs, deed: action } of spec.done) {
    await fastForward(run, atMs);
    if (run.violation === undefined) run.act(action);
  }
  // Journal timestamps are whole milliseconds, so advance the simulation to the end of the
  // requested millisecond.
  await fastForward(run, spec.untilMs > 0 ? Math.floor(spec.untilMs) + 1 : 0);
  send(createProgressReport(run));
};

const fastForward = async (simulation: SimulationRun, untilMs: number): Promise<void> => {
  while (simulation.nowMs + PROGRESS_INTERVAL_MS < untilMs && simulation.violation === undefined) {
    await simulation.run(simulation.nowMs + PROGRESS_INTERVAL_MS);
    send({ kind: 'ran', nowMs: simulation.nowMs, lines: simulation.takeLines() });
  }
  await simulation.run(untilMs);
};

const runWithinBudget = async (
  simulation: SimulationRun,
  { ms, budgetMs = Number.POSITIVE_INFINITY }: { ms: number; budgetMs?: number },
): Promise<void> => {
  const [untilMs, deadlineMs] = [simulation.nowMs + ms, performance.now() + budgetMs];
  do await simulation.run(Math.min(untilMs, simulation.nowMs + SLICE_MS));
  while (
    simulation.nowMs < untilMs &&
    simulation.violation === undefined &&
    performance.now() < deadlineMs
  );
};

const handleMessage = async (message: WorkerRequest): Promise<void> => {
  if (message.kind === 'begin') return start(message.plan);
  if (!run) return;
  if (message.kind === 'run') {
    await runWithinBudget(run, message);
    send(createProgressReport(run));
    return;
  }
  if (message.kind === 'look') {
    const { ticket, node, machine } = message;
    send({ kind: 'queryResult', ticket, context: run.contextOf(node, machine) });
    return;
  }
  if (message.kind === 'forecast') {
    send({ kind: 'queryResult', ticket: message.ticket, context: run.forecastOf(message.node) });
    return;
  }
  if (message.kind === 'read') {
    send({ kind: 'queryResult', ticket: message.ticket, context: run.contentsOf(message.key) });
    return;
  }
  if (message.kind === 'readAll') {
    send({ kind: 'queryResult', ticket: message.ticket, context: run.allContents() });
    return;
  }
  const { ticket, action } = message;
  const response = { kind: 'acted' as const, ticket, atMs: run.nowMs };
  try {
    run.act(action);
    send(response);
  } catch (error) {
    send({ ...response, problem: (error as Error).message });
  }
};

// Handle messages sequentially, because the simulation must not be modified during a step.
let queue = Promise.resolve();
addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  // A rejected promise does not reach the main thread, but a reported error does.
  queue = queue.then(() => handleMessage(data)).catch(reportError);
});
