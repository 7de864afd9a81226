/**
 * Runs a succession of incidents in one district. Unlike overlapping faults, each incident ends
 * before the next begins, so the rule checker can state exactly what the district must show.
 */
import type { District } from '../../protocol/district/resolved-district.ts';
import { createRandom } from '../district/random.ts';
import { placeCall } from './call-incident.ts';
import { clockErrorsOf } from './fault-schedule.ts';
import { Field, ViolationError } from './incident-field.ts';
import { type Founding, foundDistrict } from './incident-founding.ts';
import type { KeyScheme } from './incident-keys.ts';
import { improvise } from './incident-scene.ts';
import { settle } from './incident-settlement.ts';
import { type IncidentKind, incidents } from './incidents.ts';
import type { OperatorTools } from './operator-tools.ts';
import type { SimulateOptions } from './simulate-options.ts';

export interface Incident {
  readonly kind: IncidentKind;
  /** The position in the full schedule, which names the incident's random stream. */
  readonly index: number;
  /** True if a preemption is placed just before the incident. */
  readonly hasCall?: boolean;
}

interface IncidentRunOptions extends SimulateOptions {
  readonly district: District;
  readonly tools: OperatorTools;
  /** These replace what the seed selects, so that a regression test outlasts changes to the mix. */
  readonly keys?: KeyScheme;
  readonly schedule?: readonly Incident[];
}

/** The typical length of an incident, from which their number is derived. */
const INCIDENT_MS = 45_000;
const KEY_SCHEMES: readonly KeyScheme[] = ['holders', 'holders', 'shared', 'none'];
/** Aging takes about as much processor time as the incidents. */
const FOUNDINGS: readonly Founding[] = ['together', 'together', 'grown', 'grown', 'aged'];
/** The incidents that merge clusters are the most frequent. */
const KINDS: readonly IncidentKind[] = [
  ...(['recover', 'recover', 'recover', 'bootApart', 'bootApart', 'bootApart'] as const),
  ...(['replaceBoards', 'replaceBoards', 'installFromBench', 'installFromBench'] as const),
  ...(['reviveRetired', 'restoreImage', 'fillDisk', 'outliveNodes', 'submitInvalid'] as const),
  ...(['damageStores', 'damageStores', 'damageAllStores', 'lockOut', 'bootWithoutLink'] as const),
  ...(['missOrder', 'retireCutOff', 'revokeBoard', 'revokeOperator'] as const),
  ...(['freeDisk', 'freeDisk'] as const),
];
/** The shares of incidents that are `missCall`, and that begin during a preemption. */
const MISSED_CALL_RATIO = 0.15;
const CALL_RATIO = 0.3;
/** Poor, but good enough that every command of a healthy majority must be confirmed. */
const POOR_NETWORK = { lossRatio: 0.02, duplicationRatio: 0.05, latencyMsMax: 20 };
const POOR_NETWORK_RATIOS = { none: 0, light: 0.2, heavy: 0.5 };

export const generateIncidents = ({ seed, durationMs, only }: SimulateOptions): Incident[] => {
  const rng = createRandom(seed, 'incidents');
  const length = Math.ceil(durationMs / INCIDENT_MS);
  const callers = createRandom(seed, 'incident calls');
  const schedule = Array.from({ length }, (_, index): Incident => {
    const kind = rng.pick(KINDS);
    const isMissedCall = callers.chance(MISSED_CALL_RATIO);
    return { kind: isMissedCall ? 'missCall' : kind, index, hasCall: callers.chance(CALL_RATIO) };
  });
  return schedule.filter(({ index }) => !only || only.includes(index));
};

/** Runs one incident with the commands that precede it. Returns the time to convergence. */
export const runIncident = async (
  field: Field,
  { kind, index, hasCall }: Incident,
): Promise<number> => {
  const rng = field.simulation.random(`incident ${index}`);
  const scene = { field, rng, focus: rng.pick(field.nodes) };
  field.takeImage(rng.pick(field.nodes));
  await improvise(scene, field.nodes, 3);
  field.common = field.rule.ledger.heldBy(field.nodes);
  if (hasCall) {
    placeCall(scene);
    await field.wait(rng.between(500, 3_000));
  }
  await incidents[kind](scene);
  return settle(field);
};

export const runIncidents = async (options: IncidentRunOptions) => {
  const { seed, district, tools, faults: level, reference, journal, progress } = options;
  const rng = createRandom(seed, 'founding');
  const [scheme, founding] = [rng.pick(KEY_SCHEMES), rng.pick(FOUNDINGS)];
  const { keys = scheme, schedule = generateIncidents(options) } = options;
  const clocks = clockErrorsOf(level);
  const field = new Field({
    seed,
    district,
    tools,
    keys,
    reference,
    seedPeers: options.seedPeers,
    ...(clocks && { clocks }),
    ...(journal && { journal }),
  });
  const { simulation } = field;
  let stage = 'the founding';
  let settledMs: number | null = 0;
  try {
    await foundDistrict(field, founding, rng);
    if (rng.chance(POOR_NETWORK_RATIOS[level])) simulation.weather(POOR_NETWORK);
    for (const [count, incident] of schedule.entries()) {
      stage = `incident ${incident.index}, ${incident.kind}`;
      journal?.({ t: Math.floor(simulation.now()), node: 'city', kind: 'error', message: stage });
      settledMs = Math.max(settledMs, Math.round(await runIncident(field, incident)));
      progress?.((count + 1) * INCIDENT_MS, schedule.length * INCIDENT_MS);
    }
  } catch (error) {
    if (!(error instanceof ViolationError)) throw error;
    settledMs = null;
    const context = `${stage}; founded ${founding}, keys: ${keys}`;
    for (const [k, violation] of simulation.violations.entries()) {
      simulation.violations[k] = { ...violation, message: `${violation.message} [${context}]` };
    }
  }
  return { simulation, faults: schedule.length, settledMs };
};
