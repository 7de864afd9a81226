/** The link of an operator command to a district. It asks the nodes for their reports every second. */
import { realClock } from '../../../actors/bus/clock.ts';
import { hasFallbackCycle } from '../../../protocol/cabinet/fallback-notice.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatLogCommand } from '../../../protocol/district/log/command-traits.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import { OperatorError, UnknownOutcomeError } from '../../files/operator-error.ts';
import { type Link, type OperatorCommand, POLL_INTERVAL_MS, runCommand } from './command-runner.ts';
import type { Committed, DistrictClient } from './district-client.ts';
import type { DistrictReports } from './district-reports.ts';
import { type JoinOptions, type Observer, withObserver } from './observer.ts';
import { type Evidence, findObstacles, isStartUpWait, tolerate } from './obstacles.ts';

const REQUEST_INTERVAL_MS = 1_000;
/** A request waits for a gap of this length in the responses to the last one, up to the limit. */
const RESPONSE_GAP_MS = 600;
const REQUEST_INTERVAL_MS_MAX = 2_500;
const SUBSCRIPTION_MS = 5_000;
/** A node or a district counts as silent after this time, which covers several requests. */
const SILENCE_MS = 4_000;
/** A command that needs no leader waits this long for one, which covers an election. */
const LEADER_WAIT_MS = 3_000;
/** Limits the extra wait for a report that is still on its way. */
export const LATE_REPORT_MS_MAX = 30_000;

export interface SessionOptions {
  /** The operator's district file, which also lists the intersections whose nodes are stopped. */
  readonly district: Pick<District, 'name' | 'intersections' | 'plans' | 'fallbackCycle'>;
  /** What the command needs in order to begin. By default, that is the state from a leader. */
  readonly needs?: 'leader' | 'state' | 'peer' | undefined;
}

interface ObstacleOptions {
  /** The kinds of obstacle that do not affect the command. A wait at start-up affects every command. */
  readonly ignores?: readonly Obstacle['kind'][];
  readonly ownCall?: string;
  /** The nodes that matter. By default, those are all nodes of the intersection. */
  readonly nodes?: readonly string[];
}

export class DistrictSession<C extends DistrictClient = DistrictClient> implements Link {
  readonly client: C;
  readonly reports: DistrictReports;
  readonly district: SessionOptions['district'];
  readonly #needs: SessionOptions['needs'];
  readonly #startMs = realClock.now();
  #joinedMs = Infinity;
  #requestedMs = -Infinity;
  #timer: unknown;
  #isClosed = false;
  #descriptions: { members: State['members']; byId: Map<string, Intersection> } | undefined;

  constructor(client: C, { district, needs = 'leader' }: SessionOptions) {
    this.client = client;
    this.reports = client.reports;
    this.district = district;
    this.#needs = needs;
  }

  /** Runs `action` with a session on a client that stays open. */
  static async use<C extends DistrictClient>(
    client: C,
    options: SessionOptions,
    action: (session: DistrictSession<C>) => Promise<void>,
  ): Promise<void> {
    const session = new DistrictSession(client, options);
    try {
      await action(session);
    } finally {
      session.#isClosed = true;
      realClock.clearTimeout(session.#timer);
    }
  }

  async join(): Promise<void> {
    const { client, reports } = this;
    const hasAnswer = () =>
      this.#needs === 'state' ? reports.supplied !== undefined : reports.byNode.size > 0;
    this.#survey();
    const answered = this.waitUntil(() => this.#doesWithoutLeader() && hasAnswer(), Infinity);
    await Promise.race([client.joined, answered]);
    this.#joinedMs = realClock.now();
    this.#survey();
  }

  /** Returns the replicated state. Without a leader, that is the state of one node. */
  state(): State {
    const state = this.client.state();
    return state.voters.length > 0 ? state : (this.reports.supplied?.state ?? state);
  }

  /** Returns whose state `state` returns, if it may be old because no leader confirms it. */
  async findStaleSource(): Promise<string | undefined> {
    const { client, reports } = this;
    if (client.state().voters.length === 0) return reports.supplied?.node;
    if (!client.isRelayed) return undefined;
    // A gateway keeps its state, and its last leader, when the majority is lost.
    const hasReport = await this.waitUntil(() => reports.byNode.size > 0, SILENCE_MS);
    return !hasReport || this.findObstacle() ? 'the gateway' : undefined;
  }

  /** Returns all intersections by id. A registered description takes precedence over the file. */
  intersections(): ReadonlyMap<string, Intersection> {
    const state = this.state();
    if (this.#descriptions?.members !== state.members) {
      const all = [...this.district.intersections, ...intersectionsOf(state)];
      const byId = new Map(all.map((one) => [one.id, one]));
      this.#descriptions = { members: state.members, byId };
    }
    return this.#descriptions.byId;
  }

  nodesAt(id: string): string[] {
    const description = this.intersections().get(id);
    return description ? nodesOf(description) : [];
  }

  /** Returns the node that controls a signal group. */
  nodeOfGroup(id: string, group: string): string | undefined {
    const description = this.intersections().get(id);
    return description?.node ?? description?.nodes?.[group];
  }

  /** Returns the first obstacle at an intersection, or that of the whole district. */
  findObstacle(id?: string, options: ObstacleOptions = {}): Obstacle | undefined {
    const { ignores = [], ownCall, nodes = this.nodesAt(id ?? '') } = options;
    if (id === undefined) return findObstacles(this.#collectEvidence())[0];
    const description = this.intersections().get(id);
    const site = {
      id,
      nodes,
      hasFallbackCycle: description !== undefined && hasFallbackCycle(this.district, description),
      servedCall: nodes.flatMap((node) => this.#findPreemptionAt(node)?.id ?? [])[0],
      ownCall,
    };
    return findObstacles(this.#collectEvidence(), site).find(
      (one) => !ignores.includes(one.kind) || isStartUpWait(one),
    );
  }

  /** Like `findObstacle`, except for the stage order or the preemption that gives `group` its green. */
  findObstacleToGreen(id: string, group: string, ownCall?: string): Obstacle | undefined {
    const { stages = [], nodes: owners } = this.intersections().get(id) ?? {};
    const stage = this.state().orders?.find(
      (one) => one.intersection === id && one.order === 'stage',
    );
    const isOrdered = stages.some((one) => one.id === stage?.of && one.green.includes(group));
    const obstacle = this.findObstacle(id, {
      ...(ownCall && { ownCall }),
      ignores: isOrdered ? ['order'] : [],
    });
    // A shared intersection serves a group without its other nodes, once their leases have expired.
    const owner = owners?.[group];
    const isBypassed =
      owner !== undefined && !this.findObstacle(id, { nodes: [owner] })?.needsPerson;
    return isBypassed ? tolerate(obstacle) : obstacle;
  }

  /**
   * True if the first report of one of these members may still be on its way, as on a narrow link.
   * No command may conclude anything from the absence of that report, whatever its own timeout.
   */
  awaitsReport(nodes: readonly string[]): boolean {
    const { byNode, arrivals } = this.reports;
    const isMissing = (node: string) => !byNode.has(node) && this.#isMember(node);
    return nodes.some(isMissing) && arrivals.isUnderWay();
  }

  /** Waits for the reports of an intersection, unless it is known to have lost a node. */
  async waitAt(id: string, condition: () => boolean, limitMs: number): Promise<void> {
    const isOver = () => condition() || this.findObstacle(id)?.kind === 'nodeLost';
    await this.#waitForReports([id], isOver, limitMs);
  }

  /** Waits briefly for the reports of some intersections, and returns their obstacles. */
  async surveyObstacles(ids: readonly string[], options?: ObstacleOptions): Promise<Obstacle[]> {
    const isKnown = (id: string) =>
      this.findObstacle(id) !== undefined ||
      this.nodesAt(id).every((node) => this.reports.byNode.has(node));
    await this.#waitForReports(ids, () => ids.every(isKnown), REQUEST_INTERVAL_MS * 1.5);
    return ids.flatMap((id) => this.findObstacle(id, options) ?? []);
  }

  /** True if a node of the intersection last reported that it serves this preemption. */
  isServing(id: string, call: string): boolean {
    return this.nodesAt(id).some((node) => this.#findPreemptionAt(node)?.id === call);
  }

  /** True if a preemption or a stage order holds a signal group in green. */
  isHeldGreen(id: string, group: string): boolean {
    const { stages = [] } = this.intersections().get(id) ?? {};
    return this.nodesAt(id).some((node) => {
      const { stage } = this.reports.stages.get(node) ?? {};
      const { lamps, orders = [], control } = this.reports.byNode.get(node) ?? {};
      const { green = [] } = stages.find((one) => one.id === stage) ?? {};
      const call = this.#findPreemptionAt(node);
      const isOrdered = orders.some(({ order, of }) => order === 'stage' && of === stage);
      const isHeld = call ? green.includes(call.group) : isOrdered && control?.mode !== 'preempted';
      return isHeld && green.includes(group) && lamps?.[group] === 'green';
    });
  }

  /**
   * Commits independent commands. Throws a plain `OperatorError` only if none takes effect. If only
   * some are refused, throws an `UnknownOutcomeError` that names the others.
   */
  async #commitEach(commands: readonly Command[]): Promise<Committed[]> {
    for (const command of commands) this.client.assertAllowed?.(command);
    const results = await Promise.allSettled(commands.map((one) => this.client.commit(one)));
    const errors = results.flatMap((one) =>
      one.status === 'rejected' ? [one.reason as Error] : [],
    );
    const error = errors.find((one) => one instanceof UnknownOutcomeError) ?? errors[0];
    if (!error) return results.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    const committed = commands.filter((_, k) => results[k]?.status === 'fulfilled');
    if (committed.length === 0) throw error;
    const list = committed.map((command) => `  ${formatLogCommand(command)}`).join('\n');
    throw new UnknownOutcomeError(`${error.message}\nThese parts were committed:\n${list}`);
  }

  /** Returns a `send` that commits some entries, and a function that reads the commit of each. */
  prepareEntries(...commands: Command[]) {
    let committed: Committed[] = [];
    const send = async () => {
      committed = await this.#commitEach(commands);
    };
    const readCommit = (k = 0) => {
      const { index = 0, term = 0, ms: commitMs = 0 } = committed[k] ?? {};
      return { index, term, commitMs };
    };
    return { send, readCommit };
  }

  /** Resolves to false on timeout. Rejects once the command has ended, so that nothing follows. */
  async waitUntil(condition: () => boolean, limitMs: number): Promise<boolean> {
    const endMs = realClock.now() + limitMs;
    while (!this.#isClosed) {
      if (condition()) return true;
      if (realClock.now() >= endMs) return false;
      await new Promise<void>((resolve) => realClock.setTimeout(resolve, POLL_INTERVAL_MS));
    }
    throw new OperatorError('the command has ended');
  }

  async #waitForReports(ids: readonly string[], condition: () => boolean, limitMs: number) {
    const isAwaited = (id: string) => this.awaitsReport(this.nodesAt(id));
    await this.waitUntil(condition, limitMs);
    await this.waitUntil(() => condition() || !ids.some(isAwaited), LATE_REPORT_MS_MAX);
  }

  #isMember(node: string): boolean {
    return this.state().members.some((member) => member.node === node);
  }

  #doesWithoutLeader(): boolean {
    const isLate = realClock.now() - this.#startMs >= LEADER_WAIT_MS;
    const isLeaderless = this.client.leader() === null && this.#joinedMs === Infinity;
    return this.#needs !== 'leader' && isLate && isLeaderless;
  }

  /** A round of reports takes about a quarter as long as joining, which shows how slow the link is. */
  #requestIntervalMs(): number {
    const joiningMs = this.#joinedMs === Infinity ? 0 : this.#joinedMs - this.#startMs;
    return Math.min(Math.max(joiningMs / 4, REQUEST_INTERVAL_MS), REQUEST_INTERVAL_MS_MAX);
  }

  /** On a narrow link, another request would only queue more responses behind those under way. */
  #surveyAgain = (): void => {
    const { byNode, arrivals } = this.reports;
    const receivedMs = Math.max(arrivals.latestAtMs, ...[...byNode.values()].map(({ at }) => at));
    const dueMs = Math.min(
      receivedMs + RESPONSE_GAP_MS,
      this.#requestedMs + REQUEST_INTERVAL_MS_MAX,
    );
    const isDue = realClock.now() >= dueMs && !this.#isJoiningUnhindered();
    if (isDue || this.client.isRelayed) this.#survey();
    else this.#timer = realClock.setTimeout(this.#surveyAgain, POLL_INTERVAL_MS);
  };

  /** Reports explain why the state does not arrive. Until that is in doubt, they would delay it. */
  #isJoiningUnhindered(): boolean {
    if (this.#joinedMs < Infinity) return false;
    const { peers, arrivals } = this.reports;
    const hasLeader = [...peers.values()].some(({ leader }) => leader !== undefined);
    return peers.size === 0 || (hasLeader && arrivals.isUnderWay(REQUEST_INTERVAL_MS_MAX));
  }

  #survey = (): void => {
    realClock.clearTimeout(this.#timer);
    if (this.#isClosed) return;
    this.#requestedMs = realClock.now();
    this.#timer = realClock.setTimeout(this.#surveyAgain, this.#requestIntervalMs());
    const needsState = this.#needs === 'state' && this.#doesWithoutLeader();
    const responding = [...this.reports.byNode.keys()].filter((node) => !this.#isSilent(node));
    // The nodes take turns, because a node of another implementation may supply no state.
    const turn = Math.floor(realClock.now() / REQUEST_INTERVAL_MS) % responding.length;
    this.client.survey(SUBSCRIPTION_MS, needsState ? responding[turn] : undefined);
  };

  /** A gateway relays only changes, so there an old report is no sign of silence. */
  #isSilent = (node: string): boolean => {
    const ageMs = this.reports.ageMs(node);
    const silenceMs = (SILENCE_MS * this.#requestIntervalMs()) / REQUEST_INTERVAL_MS;
    if (ageMs < Infinity) return ageMs > silenceMs && !this.client.isRelayed;
    if (this.awaitsReport([node])) return false;
    const limitMs = this.#isMember(node) ? silenceMs : REQUEST_INTERVAL_MS;
    return realClock.now() - this.#joinedMs >= limitMs;
  };

  #findPreemptionAt(node: string): { id: string; group: string } | undefined {
    const { call } = this.reports.stages.get(node) ?? {};
    const { preemption } = this.reports.byNode.get(node) ?? {};
    return preemption ?? this.state().preemptions?.find(({ id }) => id === call);
  }

  #collectEvidence(): Evidence {
    const nowMs = realClock.now();
    const isLate = nowMs - this.#startMs >= SILENCE_MS && !this.reports.arrivals.isUnderWay();
    const isSearching = this.#joinedMs === Infinity && isLate;
    return {
      nowMs,
      reports: this.reports.byNode,
      leader: this.client.leader(),
      isSilent: this.#isSilent,
      intersections: this.district.intersections,
      ...(isSearching && { search: this.client.describeSearch?.() }),
    };
  }
}

/** Returns the `connect` of a command that joins the district's own network as an observer. */
export const connectDirectly =
  (district: District, { needs, ...options }: JoinOptions & Pick<SessionOptions, 'needs'>) =>
  (use: (session: DistrictSession<Observer>) => Promise<void>): Promise<void> =>
    // The session receives the error through `joined`.
    withObserver(district, { ...options, onJoinError: () => {} }, (observer) =>
      DistrictSession.use(observer, { district, needs }, use),
    );

/** Runs a command through a client that stays open, and returns its result. */
export const runWithClient = async <R>(
  client: DistrictClient,
  district: SessionOptions['district'],
  prepare: OperatorCommand<DistrictSession, R>['prepare'],
): Promise<R> =>
  (await runCommand({ connect: (use) => DistrictSession.use(client, { district }, use), prepare }))
    .result;
