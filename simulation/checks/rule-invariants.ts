/**
 * Judges a district by one rule: what an operator has set is replaced only by an operator's command
 * that has seen it, and a file is never a command. The checker compares the ledger of commands with
 * what people can see: the lamps, the alarms, and the description and plan that a node reports.
 */

import type { Alarm } from '../../protocol/alarms.ts';
import type { LampObservation } from '../../protocol/cabinet/lamp-safety-checker.ts';
import { isUrgent } from '../../protocol/district/status/alarm-rows.ts';
import { CommandLedger, type Holdings, type LedgerEntry, listCurrent } from './command-ledger.ts';
import { DRIFT_RATIO_MAX } from './order-invariants.ts';

export const ruleInvariants = {
  'orders hold':
    'a board that holds a flash or dark order, or waits for a district that does, starts no green until a command that has seen the order ends it',
  'lost orders hold':
    'a board that knows that it may have lost an order starts no green while its district holds a flash or dark order for it',
  'intact cabinets start':
    'a board with an intact store follows its orders or starts a green soon after it boots, whoever it can reach',
  'ended orders are skipped':
    'an order that was given and ended while a node was away does not reach its lamp driver',
  'settings follow the rule':
    'after an incident, the lamps, descriptions and plan are those of the commands that nothing has replaced',
  'conflicts raise an alarm':
    'an urgent alarm stands while concurrent commands or files differ, or an unsigned command is held back',
  'files are not commands':
    'a board that waits for its district starts no green with a wrong file, and an intersection whose files differ at a merge starts none until it is changed',
  'unsigned commands are held back':
    'with keys, an unsigned order from another cluster stops no other intersection',
  'retired nodes show no green':
    'a retired node starts no green once it has been in reach of its district, also if its key is revoked',
  'retired nodes accept no commands': 'a node that knows of its retirement commits no command',
  'revoked keys are refused': 'nodes that have stored a revocation commit no command of that key',
  'revocations spread': 'a revocation reaches every node that the administrator can reach',
  'commands are confirmed':
    'a valid command is confirmed if a majority of the voters is healthy, or if a healthy node could have replaced a faulty voter',
} as const;

export type RuleInvariant = keyof typeof ruleInvariants;

export interface Finding {
  readonly invariant: RuleInvariant;
  readonly node: string;
  readonly message: string;
}

/** What a node shows to an operator. */
export interface NodeReport {
  /** The digest of the description that the node runs. */
  readonly description: string;
  readonly plan: string | undefined;
  readonly alarms: readonly Pick<Alarm, 'alarm'>[];
}

export interface RuleCheckerOptions {
  /** The node and the digest of the approved file of each intersection, by intersection id. */
  readonly cabinets: ReadonlyMap<string, { readonly node: string; readonly file: string }>;
  readonly now: () => number;
  readonly readReport: (node: string) => NodeReport;
  readonly violate: (finding: Finding) => void;
}

type Display = 'dark' | 'flash' | 'green' | 'other';

/** The simulated lamp driver outlives its board, and may start a green that the old one had sent. */
const LAST_SEQUENCE_MS = 8_000;

const classifyLamps = ({ lamps, byOrder }: LampObservation): Display => {
  const states = Object.values(lamps);
  if (states.some((lamp) => lamp === 'green' || lamp === 'greenPermissive')) return 'green';
  if (states.every((lamp) => lamp === 'dark')) return 'dark';
  return byOrder && states.some((lamp) => lamp.startsWith('flashing')) ? 'flash' : 'other';
};

const durationOf = (entry: LedgerEntry): number =>
  (entry.kind === 'lamps' && entry.forMs) || Number.POSITIVE_INFINITY;

const describe = ({ value, atMs }: LedgerEntry): string =>
  `${value} (given at ${(atMs / 1000).toFixed(1)} s)`;

export class RuleChecker {
  readonly ledger = new CommandLedger();
  /** For each board that waits for its district, what the district held when it was installed. */
  readonly waiting = new Map<string, Holdings>();
  /** For each board that knows that it may have lost an order, what the district held before. */
  readonly lost = new Map<string, Holdings>();
  /** When each board was last replaced. */
  readonly installedMs = new Map<string, number>();
  /** The nodes that have had time to learn of their retirement. */
  readonly retired = new Set<string>();
  /** The nodes whose file differs from the district's, where no operator has set a description. */
  readonly disputed = new Set<string>();
  readonly #options: RuleCheckerOptions;
  readonly #displays = new Map<string, Display>();
  readonly #lastGreenMs = new Map<string, number>();
  /** The orders that the lamps have shown. Until then, a green that was queued may still start. */
  readonly #shown = new Set<LedgerEntry>();
  /** The timed orders whose end the lamps have shown. */
  readonly #expired = new Set<LedgerEntry>();

  constructor(options: RuleCheckerOptions) {
    this.#options = options;
  }

  /** Checks a change of the lamps. */
  onLamps(observation: LampObservation): void {
    const { intersection } = observation;
    const node = this.#options.cabinets.get(intersection)?.node ?? '';
    const [before, display] = [this.#displays.get(intersection), classifyLamps(observation)];
    this.#displays.set(intersection, display);
    const missing = this.lost.get(node) ?? this.waiting.get(node) ?? [];
    const isOwnOrder = (entry: LedgerEntry) =>
      entry.kind === 'lamps' && entry.intersection === intersection;
    const orders = [...this.ledger.heldBy([node]), ...missing].filter(isOwnOrder);
    // The lamps may follow an order before its operator has seen the confirmation.
    for (const order of [...orders, ...this.ledger.listSubmitted(node).filter(isOwnOrder)])
      if (order.value === display) this.#shown.add(order);
    if (display !== 'green' || before === 'green') return;
    this.#lastGreenMs.set(intersection, this.#options.now());
    for (const order of orders) if (this.#isDue(order)) this.#expired.add(order);
    const finding = this.#checkGreen(intersection, node, orders);
    if (finding) this.#options.violate(finding);
  }

  /** Returns a finding if a node that booted at `sinceMs` shows neither its order nor a green. */
  findDelayedStart(node: string, sinceMs: number): Finding | undefined {
    const holdings = this.ledger.heldBy([node]);
    for (const [intersection, cabinet] of this.#options.cabinets) {
      if (cabinet.node !== node) continue;
      const finding = this.#findWrongLamps({ holdings, intersection, node, sinceMs });
      if (finding) return { ...finding, invariant: 'intact cabinets start' };
    }
    return undefined;
  }

  /** Returns the first difference between the ledger and nodes that have converged at `sinceMs`. */
  findDifference(nodes: readonly string[], sinceMs: number): Finding | undefined {
    const holdings = this.ledger.heldBy(nodes);
    for (const [intersection, { node }] of this.#options.cabinets) {
      if (!nodes.includes(node)) continue;
      const finding = this.disputed.has(node)
        ? this.#findUndisputed(intersection, node, sinceMs)
        : (this.#findWrongLamps({ holdings, intersection, node, sinceMs }) ??
          this.#findWrongDescription(holdings, intersection, node));
      if (finding) return finding;
    }
    const conflict = this.#describeConflict(holdings);
    return this.#findWrongPlan(holdings, nodes) ?? this.findMissingAlarm(nodes, conflict);
  }

  /** Returns a finding if there is a `cause` for an urgent alarm, but none of the nodes has one. */
  findMissingAlarm(nodes: readonly string[], cause: string | undefined): Finding | undefined {
    const alarms = nodes.flatMap((node) => this.#options.readReport(node).alarms);
    if (cause === undefined || alarms.some(({ alarm }) => isUrgent(alarm))) return;
    const message = `${cause}, but no urgent alarm stands`;
    return { invariant: 'conflicts raise an alarm', node: 'city', message };
  }

  /** Returns a finding if one of these nodes follows an order that none of them may hold. */
  findForeignOrder(nodes: readonly string[]): Finding | undefined {
    const holdings = this.ledger.heldBy(nodes);
    for (const [intersection, { node }] of this.#options.cabinets) {
      const display = this.#displays.get(intersection);
      if (!nodes.includes(node) || (display !== 'dark' && display !== 'flash')) continue;
      if (this.#listAllowed(holdings, intersection).includes(display)) continue;
      const message = `${intersection} shows ${display} by an unsigned order`;
      return { invariant: 'unsigned commands are held back', node, message };
    }
    return undefined;
  }

  #checkGreen(id: string, node: string, orders: readonly LedgerEntry[]): Finding | undefined {
    if (this.retired.has(node)) {
      return { invariant: 'retired nodes show no green', node, message: `${id} shows green` };
    }
    const order = orders.find(
      (one) =>
        this.#shown.has(one) &&
        [one, ...this.ledger.listSuccessors(one)].every((entry) => this.#isStopping(entry)),
    );
    if (order && this.lost.has(node)) {
      const message = `${id} shows green although it may have lost the order ${describe(order)}`;
      return { invariant: 'lost orders hold', node, message };
    }
    if (order) {
      const board = this.waiting.has(node) ? ' with a board that waits for its district' : '';
      const message = `${id} shows green${board} during the order ${describe(order)}`;
      return { invariant: 'orders hold', node, message };
    }
    const ageMs = this.#options.now() - (this.installedMs.get(node) ?? Number.NEGATIVE_INFINITY);
    if (!this.waiting.has(node) || ageMs < LAST_SEQUENCE_MS) return undefined;
    const { description } = this.#options.readReport(node);
    const isApproved = description === this.#options.cabinets.get(id)?.file;
    if (isApproved || this.ledger.hasValue(description)) return undefined;
    const message = `${id} shows green with the wrong file of a board that waits for its district`;
    return { invariant: 'files are not commands', node, message };
  }

  #isDue(order: LedgerEntry): boolean {
    return this.#options.now() - order.atMs >= durationOf(order) * (1 - DRIFT_RATIO_MAX);
  }

  #isStopping(order: LedgerEntry): boolean {
    return order.value !== 'normal' && !this.#isDue(order);
  }

  /** A countdown may pause while nodes are down, so an order that is due may still be in force. */
  #listAllowed(holdings: Holdings, intersection: string): Display[] {
    const orders = listCurrent(holdings, { kind: 'lamps', intersection });
    const allowed: Display[] = [];
    for (const display of ['dark', 'flash'] as const) {
      const own = orders.filter((order) => order.value === display && !this.#expired.has(order));
      if (own.length > 0) allowed.push(display);
      if (own.some((order) => this.#isStopping(order))) return allowed;
    }
    return [...allowed, 'green'];
  }

  #findWrongLamps(cabinet: {
    holdings: Holdings;
    intersection: string;
    node: string;
    sinceMs: number;
  }): Finding | undefined {
    const { holdings, intersection, node, sinceMs } = cabinet;
    const allowed = this.#listAllowed(holdings, intersection);
    const display = this.#readDisplay(intersection, sinceMs);
    if (allowed.includes(display)) return undefined;
    const orders = listCurrent(holdings, { kind: 'lamps', intersection }).map(describe);
    const message = `${intersection} shows ${display === 'other' ? 'no green' : display} instead of ${allowed.join(' or ')}; its orders: ${orders.join(', ') || 'none'}`;
    return { invariant: 'settings follow the rule', node, message };
  }

  /** Signals count as green if they have started one since `sinceMs`, and follow no order. */
  #readDisplay(intersection: string, sinceMs: number): Display {
    const display = this.#displays.get(intersection);
    if (display === 'dark' || display === 'flash') return display;
    return (this.#lastGreenMs.get(intersection) ?? -1) >= sinceMs ? 'green' : 'other';
  }

  #findUndisputed(intersection: string, node: string, sinceMs: number): Finding | undefined {
    if (this.#readDisplay(intersection, sinceMs) !== 'green') return undefined;
    const message = `${intersection} shows green although two clusters had different files for it`;
    return { invariant: 'files are not commands', node, message };
  }

  #findWrongDescription(holdings: Holdings, id: string, node: string): Finding | undefined {
    const changes = listCurrent(holdings, { kind: 'description', intersection: id });
    const allowed = changes.map(({ value }) => value);
    if (allowed.length === 0) allowed.push(this.#options.cabinets.get(id)?.file ?? '');
    const { description } = this.#options.readReport(node);
    if (allowed.includes(description)) return undefined;
    const message = `${id} runs the description ${description} instead of ${changes.map(describe).join(' or ') || 'the approved file'}`;
    return { invariant: 'settings follow the rule', node, message };
  }

  #findWrongPlan(holdings: Holdings, nodes: readonly string[]): Finding | undefined {
    const plans = listCurrent(holdings, { kind: 'plan' });
    for (const node of plans.length > 0 ? nodes : []) {
      const { plan } = this.#options.readReport(node);
      if (plans.some(({ value }) => value === plan)) continue;
      const message = `the plan is ${plan} instead of ${plans.map(describe).join(' or ')}`;
      return { invariant: 'settings follow the rule', node, message };
    }
    return undefined;
  }

  /** A conflict with a timed order may end by itself, so it needs no alarm here. */
  #describeConflict(holdings: Holdings): string | undefined {
    for (const node of this.disputed) return `two clusters had different files for ${node}`;
    for (const subject of holdings) {
      const lasting = listCurrent(holdings, subject).filter(
        (entry) => !Number.isFinite(durationOf(entry)),
      );
      if (new Set(lasting.map(({ value }) => value)).size < 2) continue;
      return `${subject.intersection ?? 'the district'} has the concurrent values ${lasting.map(describe).join(' and ')}`;
    }
    return undefined;
  }
}
