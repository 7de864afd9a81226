/**
 * Measures the heap of a simulated district over days of virtual time. It samples the heap after a
 * garbage collection every virtual hour, and estimates the growth rate and its standard error by
 * linear regression.
 */
import Table from 'cli-table3';
import { Keyring } from '../../runtime/keys/authentication/keyring.ts';
import { SECRET_BYTES } from '../../runtime/keys/shared/shared-keyring.ts';
import { startSoakSimulation } from '../../simulation/scenarios/soak-workload.ts';

const HOUR_MS = 3_600_000;
const MIB = 1024 * 1024;
const NODES = 6;
/** Interval at which the soak test proposes a new signal plan. */
const PLAN_INTERVAL_MS = 5_000;
/**
 * Warm-up period in hours. It is excluded from the measurement, because logs, histories and
 * compiled code are still growing to their steady-state size.
 */
const WARM_UP_HOURS = 2;
/** Maximum heap growth per month that is not considered a leak. */
const MIB_PER_MONTH_MAX = 64;

/**
 * Creates a keyring with an all-zero key, which is safe because the messages never leave the
 * simulation.
 */
const createKeyring = () =>
  new Keyring('soak', { district: [{ secret: new Uint8Array(SECRET_BYTES), isSealing: true }] });

/**
 * Runs a simulation with authenticated messages. Returns true if the heap growth is below the limit
 * by at least two standard errors. A run that is too short to be conclusive fails.
 */
export const soakHeap = async (hours: number, seed: number): Promise<boolean> => {
  const { gc } = globalThis;
  if (!gc) throw new Error('measuring the heap requires node --expose-gc');
  const simulation = startSoakSimulation(seed, NODES, PLAN_INTERVAL_MS, createKeyring());
  const heaps: { readonly hour: number; readonly mib: number }[] = [];
  for (let hour = 1; hour <= WARM_UP_HOURS + hours; hour += 1) {
    await simulation.run(hour * HOUR_MS);
    if (simulation.violations.length > 0) throw new Error(JSON.stringify(simulation.violations[0]));
    gc();
    const mib = process.memoryUsage().heapUsed / MIB;
    process.stderr.write(`hour ${hour}: ${mib.toFixed(2)} MiB\n`);
    if (hour > WARM_UP_HOURS) heaps.push({ hour, mib });
  }
  const { slope, error } = fitLine(heaps);
  const [mibPerMonth, margin] = [slope * 24 * 30, 2 * error * 24 * 30];
  const mibs = heaps.map(({ mib }) => mib);
  const table = new Table({
    head: ['nodes', 'hours', 'min MiB', 'max MiB', 'MiB/month', '± 2 SE', 'crashes'],
    style: { head: [], border: [], compact: true },
  });
  table.push([
    NODES,
    hours,
    Math.min(...mibs).toFixed(2),
    Math.max(...mibs).toFixed(2),
    mibPerMonth.toFixed(1),
    margin.toFixed(1),
    simulation.counts.crashes,
  ]);
  process.stdout.write(`${table}\n`);
  if (mibPerMonth + margin < MIB_PER_MONTH_MAX) return true;
  process.stdout.write(
    mibPerMonth - margin < MIB_PER_MONTH_MAX
      ? 'The run was too short to determine whether the heap grows; increase --heap-hours.\n'
      : `The heap grows by more than ${MIB_PER_MONTH_MAX} MiB per month.\n`,
  );
  return false;
};

/** Fits a least-squares line to the points. Returns the slope and its standard error. */
const fitLine = (points: readonly { readonly hour: number; readonly mib: number }[]) => {
  const count = points.length;
  const mean = (select: (point: (typeof points)[number]) => number) =>
    points.reduce((sum, point) => sum + select(point), 0) / count;
  const [hourMean, mibMean] = [mean(({ hour }) => hour), mean(({ mib }) => mib)];
  const sumOfSquares = mean(({ hour }) => (hour - hourMean) ** 2) * count;
  const slope =
    (mean(({ hour, mib }) => (hour - hourMean) * (mib - mibMean)) * count) / sumOfSquares;
  const squaredResidual = ({ hour, mib }: (typeof points)[number]) =>
    (mib - mibMean - slope * (hour - hourMean)) ** 2;
  const error = Math.sqrt((mean(squaredResidual) * count) / Math.max(1, count - 2) / sumOfSquares);
  return { slope, error };
};
