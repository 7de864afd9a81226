/** Tests an application's members as `greenwave simulate` tests a district: seed by seed, with faults. */
import { messageOf } from '../../protocol/error-message.ts';
import { type FaultLevel, faultLevels, generateSchedule } from '../scenarios/fault-schedule.ts';
import { type Fault, injectHostFaults } from '../scenarios/faults.ts';
import type { CreateRootActor, RootActor } from './application-host.ts';
import { ClusterRun, type SimulatedCluster } from './simulated-cluster.ts';

/** The time that the default script leaves the cluster after the last fault. */
const RECOVERY_MS = 30_000;
const HISTORY_LINES_MAX = 12;

/** Options for {@link simulateCluster}. */
export interface SimulateClusterOptions<Root> {
  /** Creates the root actor of a process at each start: `createActor(logic, { clock, input })`. */
  readonly create: CreateRootActor<Root>;
  /** The ids of the processes. Defaults to `a`, `b` and `c`. */
  readonly ids?: readonly string[];
  /** A list of seeds, or a number `n` for the seeds 1 to `n`. Defaults to 20. */
  readonly seeds?: number | readonly number[];
  /** The intensity of the faults. Defaults to `heavy`. */
  readonly faults?: FaultLevel;
  /** The virtual time by which all faults have ended. Defaults to one minute. */
  readonly faultsUntilMs?: number;
  /** Called after every timer, message and write. It fails the seed by throwing or returning false. */
  readonly invariant?: (cluster: SimulatedCluster<Root>) => unknown;
  /**
   * Drives one run, whose processes have just started: it sends events, advances time, and throws if
   * the result is wrong. By default, time advances until 30 s after `faultsUntilMs`.
   */
  readonly run?: (cluster: SimulatedCluster<Root>) => Promise<void>;
}

/** The failure of one seed of {@link simulateCluster}. `cause` is the error that was thrown. */
export class SeedError extends Error {
  override readonly name = 'SeedError';
  readonly seed: number;
  /** Private, so that a printed error stays short. */
  readonly #history: readonly string[];

  /** All faults and warnings of the run. The message has only the last ones. */
  get history(): readonly string[] {
    return this.#history;
  }

  constructor(run: Pick<ClusterRun<RootActor>, 'seed' | 'now' | 'history'>, cause: unknown) {
    const { seed, history } = run;
    const lines = [
      `seed ${seed} failed after ${(run.now() / 1000).toFixed(3)} s: ${messageOf(cause)}`,
      `Replay it with \`seeds: [${seed}]\`. The last faults and warnings were:`,
      ...history.slice(-HISTORY_LINES_MAX).map((line) => `  ${line}`),
    ];
    super(lines.join('\n'), { cause });
    this.seed = seed;
    this.#history = history;
  }
}

/** No cluster survives any number of lost disks, and a suspended process looks like a stalled one. */
const toHostFault = (fault: Fault): Fault => {
  if (fault.kind === 'wipe') return { ...fault, kind: 'crash', silent: true, lost: 1_000 };
  return fault.kind === 'suspend' ? { ...fault, kind: 'stall' } : fault;
};

const listSeeds = (seeds: number | readonly number[]): readonly number[] => {
  const list = typeof seeds === 'number' ? Array.from({ length: seeds }, (_, k) => k + 1) : seeds;
  if (Array.isArray(list) && list.length > 0 && list.every(Number.isInteger)) return list;
  throw new RangeError(
    `seeds must be a count or a list of integers, but is ${JSON.stringify(seeds)}`,
  );
};

/**
 * Runs an application's processes in virtual time, once for each seed, while they crash, stop and
 * stall, their disks slow down, and their network is partitioned and loses packets. Each
 * `clusterMember` and replicated actor in them gets a simulated disk and network.
 *
 * @throws `SeedError` for the first seed in which a root actor, `invariant` or `run` fails.
 * @example
 * ```ts
 * await simulateCluster({
 *   create: (id, clock) => createActor(worker, { clock, input: { id } }),
 *   invariant: ({ actors }) => [...actors.values()].every(isConsistent),
 * });
 * ```
 */
export const simulateCluster = async <Root extends RootActor>({
  ids = ['a', 'b', 'c'],
  seeds = 20,
  faults: level = 'heavy',
  faultsUntilMs: untilMs = 60_000,
  run = async (cluster) => void (await cluster.runFor(untilMs + RECOVERY_MS)),
  create,
  invariant,
}: SimulateClusterOptions<Root>): Promise<void> => {
  if (!faultLevels.includes(level))
    throw new RangeError(`faults must be one of ${faultLevels.join(', ')}, but is ${level}`);
  if (!Number.isFinite(untilMs))
    throw new RangeError(`faultsUntilMs must be a number, but is ${untilMs}`);
  if (ids.length === 0) throw new RangeError('ids must name at least one process');
  for (const seed of listSeeds(seeds)) {
    const cluster = new ClusterRun({ seed, ids, create, invariant });
    try {
      injectHostFaults(
        cluster,
        generateSchedule({ seed, nodes: ids, level, untilMs }).map(toHostFault),
      );
      for (const id of ids) cluster.restart(id);
      await run(cluster);
      // An actor may have failed on the script's last event.
      await cluster.runFor(0);
    } catch (error) {
      throw new SeedError(cluster, error);
    }
  }
};
