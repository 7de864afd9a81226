/**
 * Runs `up` of the `greenwave.js` given as the argument, kills the leader, and checks that the
 * district continues and then stops cleanly. `check-package.ts` runs this under Wine.
 */
import { spawn, spawnSync } from 'node:child_process';
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { requestStop } from '../../runtime/io/child-processes.ts';

const NODES = 6;
const STEP_TIMEOUT_MS = 90_000;
const POLL_INTERVAL_MS = 200;

/** Under Wine, `process.stdout` cannot be opened on a Linux file descriptor. */
const print = (text: string) => writeSync(1, `${text}\n`);

const program = process.argv[2] ?? '';
const up = spawn(process.execPath, [program, 'up', '--json', '--no-restart'], {
  stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
});
const pids = new Map<string, number>();
const leaders = new Map<string, string>();
const lampsByIntersection = new Map<string, Readonly<Record<string, string>>>();
const turnedGreen = new Set<string>();
let plannedCount = 0;
let hasEnded = false;

const record = (line: JournalLine): void => {
  if (line.kind === 'error') print(`${line.node}: ${line.message}`);
  if (line.kind === 'process' && line.pid) pids.set(line.node, line.pid);
  if (line.kind === 'lamps') {
    const before = lampsByIntersection.get(line.intersection);
    for (const [group, lamp] of Object.entries(line.lamps))
      if (lamp === 'green' && before?.[group] !== lamp) turnedGreen.add(line.intersection);
    lampsByIntersection.set(line.intersection, line.lamps);
  }
  if (line.kind !== 'fact') return;
  const { node, event } = line;
  if (event.type === 'election.elected') leaders.set(node, event.leader);
  if (event.type === 'replica.committed' && event.command.kind === 'plan.adopt')
    plannedCount = event.command.plan.intersections.length;
};

if (up.stdout) createInterface({ input: up.stdout }).on('line', (text) => record(JSON.parse(text)));
up.stderr?.on('data', print);
up.on('close', () => {
  hasEnded = true;
});

const waitUntil = async (claim: string, holds: () => boolean): Promise<void> => {
  const deadlineMs = performance.now() + STEP_TIMEOUT_MS;
  while (!holds()) {
    if (hasEnded || performance.now() > deadlineMs) {
      print(`not ok: ${claim}; leaders: ${JSON.stringify([...leaders])}`);
      up.kill();
      process.exit(1);
    }
    await sleep(POLL_INTERVAL_MS);
  }
  print(`ok: ${claim}`);
};

const haveOneLeader = (count: number) =>
  leaders.size === count && new Set(leaders.values()).size === 1;

await waitUntil('every intersection shows a green', () => turnedGreen.size === NODES);
await waitUntil(
  'all nodes agree on a leader and a plan',
  () => plannedCount === NODES && haveOneLeader(NODES),
);
const [leader = ''] = leaders.values();
leaders.clear();
process.kill(pids.get(leader) ?? Number.NaN, 'SIGKILL');
await waitUntil(`the others replace the killed leader ${leader}`, () => haveOneLeader(NODES - 1));
turnedGreen.clear();
await waitUntil('their signals keep cycling', () => turnedGreen.size >= NODES - 1);
requestStop(up);
await waitUntil('up stops with exit code 0', () => hasEnded && up.exitCode === 0);
await waitUntil('the lamp driver has ended every green', () =>
  [...lampsByIntersection.values()].every((lamps) => !Object.values(lamps).includes('green')),
);
const early = spawnSync(process.execPath, [program, 'up', '--for', '0.1'], {
  timeout: STEP_TIMEOUT_MS,
});
await waitUntil('up also stops while its processes are still starting', () => early.status === 0);
