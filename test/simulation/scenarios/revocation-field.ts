/**
 * A simulated district with a key for each board and person. During every incident, the key of the
 * last operator is revoked at one node, while a thief keeps using it at others.
 */
import { listSignedCommands } from '../../../actors/district/wire/command-signature.ts';
import { operatorTools } from '../../../cli/options/simulated-operator-tools.ts';
import type { MessageAuthenticator } from '../../../protocol/cluster/message-authentication.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import { Keyring } from '../../../runtime/keys/authentication/keyring.ts';
import { commandDigest, hashText } from '../../../runtime/keys/holders/key-pair.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import type { Random } from '../../../simulation/district/random.ts';
import type { SimulatedNode } from '../../../simulation/district/simulated-node.ts';
import { Field } from '../../../simulation/scenarios/incident-field.ts';
import { foundDistrict } from '../../../simulation/scenarios/incident-founding.ts';
import { runIncident } from '../../../simulation/scenarios/incident-run.ts';
import type { IncidentKind } from '../../../simulation/scenarios/incidents.ts';
import { type GrantFields, TestRoot } from '../../runtime/keys/test-root.ts';

const OPERATOR: GrantFields = { role: 'administrator' };
const THEFT_INTERVAL_MS = 6_000;
/** The time within which a revocation must reach every node. */
const SPREAD_MS = 5_000;

export interface RevocationRun {
  readonly seed: number;
  readonly nodes: number;
  readonly kinds: readonly IncidentKind[];
  /** Replaces the keyring of boards, to show that the invariant can fail. */
  readonly BoardKeyring?: typeof SeededKeyring;
}

/** A keyring whose nonces are the same in every run. */
export class SeededKeyring extends Keyring {
  salt = '';
  #count = 0;

  override nonce(): string {
    this.#count += 1;
    return hashText(`${this.salt} ${this.#count}`);
  }
}

class RevocationField extends Field {
  readonly violations: string[] = [];
  /** How often a thief was obeyed by a node that did not know yet, and refused by one that did. */
  readonly counts = { obeyed: 0, refused: 0 };
  readonly #run: RevocationRun;
  readonly #root: TestRoot;
  #generation = 0;
  /** The orders that each board has followed. */
  readonly #followed = new WeakMap<Keyring, Set<string>>();

  constructor(run: RevocationRun) {
    const district = createDistrict(run.nodes);
    // The simulation writes its first lines before this object exists.
    let check = (_: JournalLine) => {};
    const journal = (line: JournalLine) => check(line);
    super({ seed: run.seed, district, keys: 'shared', tools: operatorTools, journal });
    check = (line) => this.#check(line);
    this.#run = run;
    this.#root = new TestRoot(district.name);
  }

  override installKey(id: string): void {
    const keyring = this.#createKeyring(id, { role: 'board' }, this.#run.BoardKeyring);
    this.simulation.node(id).seal = keyring;
  }

  override startObserver(beside: string, seal: MessageAuthenticator | undefined): SimulatedNode {
    if (seal === this.keys?.operator)
      return super.startObserver(
        beside,
        this.#createKeyring(`operator-${this.#generation}`, OPERATOR),
      );
    const isReader = seal === this.keys?.reader;
    return super.startObserver(
      beside,
      isReader ? this.#createKeyring('reader', { role: 'person' }) : seal,
    );
  }

  /** Runs an incident, during which the previous operator's key is stolen and revoked. */
  async withTheft(rng: Random, incident: () => Promise<unknown>): Promise<void> {
    const { simulation } = this;
    const name = `operator-${this.#generation}`;
    this.#generation += 1;
    const state = simulation.node(this.nodes[0] ?? '').observed.replica()?.state;
    const signed = state ? listSignedCommands(state, this.#root.pairOf(name).public) : [];
    const revocation = this.#root.revoke(
      name,
      signed.map((one) => commandDigest(one.signedText)),
    );
    const laptops: SimulatedNode[] = [];
    let isOver = false;
    const repeat = (delayMs: number, visit: () => SimulatedNode | undefined) =>
      simulation.at(simulation.now() + delayMs, () => {
        const laptop = isOver ? undefined : visit();
        if (!laptop) return;
        laptops.push(laptop);
        simulation.at(simulation.now() + THEFT_INTERVAL_MS, () => laptop.kill());
        repeat(THEFT_INTERVAL_MS, visit);
      });
    const listInformed = () => this.nodes.filter((id) => this.#knowsRevoked(id, name));
    const revoke = () => {
      const keyring = this.#createKeyring('administrator');
      keyring.registry.add([this.#root.grant(name, OPERATOR), revocation]);
      return this.startObserver(rng.pick(this.nodes), keyring);
    };
    repeat(rng.between(0, 30_000), () => (listInformed().length === 0 ? revoke() : undefined));
    repeat(rng.between(0, THEFT_INTERVAL_MS), () => this.#steal(name, rng));
    await incident();
    isOver = true;
    // The only boards that knew may have been replaced.
    if (listInformed().length === 0) laptops.push(revoke());
    await this.wait(SPREAD_MS);
    for (const laptop of laptops) laptop.kill();
    for (const id of this.nodes.filter((one) => !listInformed().includes(one)))
      this.violations.push(`${id} has not learned that ${name} is revoked`);
  }

  /** Gives an order that changes no signal, so that the checks of the incident stay exact. */
  #steal(name: string, rng: Random): SimulatedNode {
    const laptop = this.startObserver(rng.pick(this.nodes), this.#createKeyring(name, OPERATOR));
    this.#thieves.set(laptop.id, name);
    const { id: intersection } = this.intersectionOf(rng.pick(this.nodes));
    const order = { intersection, order: 'sensitivity', of: 'loop', value: 1 } as const;
    laptop.submit({ kind: 'order.give', ...order, requestId: laptop.id }, () => {});
    return laptop;
  }

  /** The stolen key that each laptop uses. */
  readonly #thieves = new Map<string, string>();

  /** The invariant: a revoked key never works again at a node that has learned of it. */
  #check(line: JournalLine): void {
    const board = this.simulation.ids.includes(line.node) && this.#keyringOf(line.node);
    if (!board) return;
    const fail = (laptop: string, what: string) => {
      const name = this.#thieves.get(laptop);
      if (name !== undefined && this.#knowsRevoked(line.node, name))
        this.violations.push(`${line.node} ${what} of the revoked ${name} at ${line.t} ms`);
    };
    if (line.kind === 'heard') fail(line.peer, `accepted a ${line.type}`);
    if (line.kind !== 'fact') return;
    if (line.event.type === 'wire.revokedKeyUsed') this.counts.refused += 1;
    if (line.event.type !== 'orders.changed') return;
    const followed = this.#followed.get(board) ?? new Set();
    this.#followed.set(board, followed);
    for (const { requestId = '' } of line.event.orders) {
      if (followed.has(requestId) || !this.#thieves.has(requestId)) continue;
      followed.add(requestId);
      this.counts.obeyed += 1;
      fail(requestId, 'began to follow an order');
    }
  }

  #keyringOf(id: string): Keyring | undefined {
    const { seal } = this.simulation.node(id);
    return seal instanceof Keyring ? seal : undefined;
  }

  #knowsRevoked(id: string, name: string): boolean {
    return this.#keyringOf(id)?.registry.find(this.#root.pairOf(name).public)?.isRevoked === true;
  }

  #createKeyring(name: string, fields?: GrantFields, Kind = SeededKeyring): Keyring {
    const keyring = new Kind(this.#root.district, this.#root.createFile(name, fields));
    keyring.salt = this.createId(name);
    return keyring;
  }
}

export const runRevocations = async (run: RevocationRun) => {
  const field = new RevocationField(run);
  const { simulation } = field;
  const incidents = run.kinds.map((kind, index) => ({ kind, index }));
  try {
    await foundDistrict(field, 'together', simulation.random('founding'));
    for (const incident of incidents) {
      const rng = simulation.random(`theft ${incident.index}`);
      await field.withTheft(rng, () => runIncident(field, incident));
    }
  } catch (error) {
    if (simulation.violations.length === 0) throw error;
  }
  const violations = simulation.violations.map(
    ({ invariant, message }) => `${invariant}: ${message}`,
  );
  return {
    violations: [...field.violations, ...violations],
    counts: { ...field.counts, merges: simulation.counts.yields },
  };
};
