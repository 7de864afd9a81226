/**
 * Streams the journal of a live district to web UI clients. `greenwave up` already reads the nodes'
 * journals from their standard output, so a client adds no load to the nodes. A bounded history is
 * retained for clients that connect later. Lines are sent in batches, and slow clients are
 * disconnected.
 *
 * Rejected alternatives: a port on each node, which every node would have to secure; and enabling
 * the journals only when a client connects, which would omit all earlier history.
 */

import { setImmediate } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import { AUDIT_REASON_CHARS_MAX } from '../../protocol/cluster/audit.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { parseValidJson } from '../../protocol/json.ts';
import { Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { feedSocket } from '../../runtime/district/live-feed/feed-address.ts';
import { isValidToken } from '../../runtime/http/local-user.ts';
import { CLOSE_POLICY_VIOLATION, WebSocketClients } from '../../runtime/http/websocket-clients.ts';
import { type Action, type ActionKind, actionSchema } from '../model/actions.ts';
import { extractStreets } from '../model/district-view.ts';
import { History, RETENTION_MS } from '../model/history.ts';
import {
  type CommandLabel,
  commandLabelSchema,
  hasEnded,
  type ListedOutcome,
  type Operation,
  type OperationOptions,
  type Operator,
  OUTCOMES_MAX,
  type Outcome,
  operationSchema,
} from '../model/operations.ts';
import { type Query, querySchema } from '../model/queries.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import {
  type ActionRequest,
  type ClientMessage,
  type ContextRequest,
  type DefinitionsRequest,
  OMITS_BACKLOG,
  OPEN_QUERIES_MAX,
  type OperationRequest,
  type QueryRequest,
  type ServerMessage,
} from '../model/stream-messages.ts';
import { MachineReader, type SocketLookup } from './machine-reader.ts';

/** Minimum interval between two batches of journal lines sent to clients. */
const BATCH_INTERVAL_MS = 40;
/** Maximum number of journal lines per message. */
const BATCH_LINES = 2_000;
/** Maximum number of requests that a client may send per second, not counting queries. */
const ACTIONS_PER_SECOND_MAX = 10;
/** Maximum number of unfinished operations of all clients. */
const OPEN_OPERATIONS_MAX = 32;

const NO_SERVICE = 'this command has no connection to the district';
const INVALID_TOKEN = 'missing or invalid token: open the URL that the command printed';
const OUTDATED_TOKEN = 'the token of this tab is not valid; open the URL that the command printed';

export interface ActionControl {
  readonly token: string;
  /** Only the supervisor of a demonstration has these. A real district takes no injected fault. */
  readonly actions?: {
    readonly can: readonly ActionKind[];
    /** Performs an action. Throws an error with the reason if the action fails. */
    readonly act: (action: Action) => void | Promise<void>;
  };
  /** Returns the holder of the key, whose permissions can change. */
  readonly readOperator: () => Operator;
}

/** The connection to the district, for queries and operations. */
export interface DistrictService {
  query(query: Query, signal: AbortSignal): Promise<unknown>;
  operate(operation: Operation, options: OperationOptions): Promise<Outcome>;
}

const isPageMessage = schemaCheck(
  Type.Unsafe<ClientMessage>(
    Type.Union([
      Type.Object(
        {
          kind: Type.Literal('readContext'),
          ticket: Type.Integer({ minimum: 0 }),
          node: Type.String({ maxLength: 200 }),
          machine: Type.String({ maxLength: 200 }),
        },
        { additionalProperties: false },
      ),
      Type.Object(
        {
          kind: Type.Literal('readDefinitions'),
          ticket: Type.Integer({ minimum: 0 }),
          node: Type.String({ maxLength: 200 }),
        },
        { additionalProperties: false },
      ),
      Type.Object(
        {
          kind: Type.Literal('act'),
          ticket: Type.Integer({ minimum: 0 }),
          token: Type.String({ maxLength: 200 }),
          action: actionSchema,
        },
        { additionalProperties: false },
      ),
      Type.Object(
        { kind: Type.Literal('query'), ticket: Type.Integer({ minimum: 0 }), query: querySchema },
        { additionalProperties: false },
      ),
      Type.Object(
        {
          kind: Type.Literal('operate'),
          ticket: Type.Integer({ minimum: 0 }),
          token: Type.String({ maxLength: 200 }),
          operation: operationSchema,
          reason: Type.String({ maxLength: AUDIT_REASON_CHARS_MAX }),
          label: Type.Optional(commandLabelSchema),
        },
        { additionalProperties: false },
      ),
    ]),
  ),
);

export interface StreamSource {
  readonly history: History;
  readonly machines: MachineReader;
}

export const createStreamSource = (
  opening: JournalSnapshot,
  socketOf: SocketLookup,
): StreamSource => ({
  history: new History(opening, { retentionMs: RETENTION_MS }),
  machines: new MachineReader(socketOf),
});

const createDistrictSource = (district: District): StreamSource => {
  const { name, timing } = district;
  const opening = { name, streets: extractStreets(district), timing };
  return createStreamSource(opening, (node) => feedSocket(district, node));
};

export class PageStream {
  #source: StreamSource;
  readonly #control: ActionControl | string;
  readonly #loadService: (() => Promise<DistrictService>) | undefined;
  #openOperations = 0;
  /** By id, in the order in which the commands were given. */
  readonly #outcomes = new Map<string, ListedOutcome>();
  readonly #pages = new WebSocketClients();
  /** The clients that have presented a wrong token, such as that of an earlier run. */
  readonly #outdatedPages = new WeakSet<WebSocket>();
  #pendingLines: JournalLine[] = [];
  #timer: NodeJS.Timeout | undefined;
  #contactProblem: string | undefined;

  /**
   * The `control` parameter specifies which actions clients may perform, or why the stream is
   * read-only. `loadService` is called for each query and operation.
   */
  constructor(
    source: District | StreamSource,
    control: ActionControl | string,
    loadService?: () => Promise<DistrictService>,
  ) {
    this.#source = 'history' in source ? source : createDistrictSource(source);
    this.#control = control;
    this.#loadService = loadService;
  }

  /** Number of connected clients. */
  get pages(): number {
    return this.#pages.size;
  }

  /** Returns the ids of the nodes that the web UI shows. */
  listNodes(): string[] {
    const { history } = this.#source;
    return [...history.at(history.lastMs).nodes.keys()];
  }

  append(line: JournalLine): void {
    this.#source.history.append([line]);
    if (this.#pages.size === 0) return;
    this.#pendingLines.push(line);
    this.#timer ??= setTimeout(this.#flush, BATCH_INTERVAL_MS);
  }

  /** Tells all clients why the journal is not current, or that it is again. */
  setContactProblem(problem: string | undefined): void {
    this.#contactProblem = problem;
    this.#pages.sendAll(JSON.stringify({ kind: 'contact', problem } satisfies ServerMessage));
  }

  /** Adds a client. Sends it the retained history, and then every new line. */
  join(page: WebSocket, url = ''): void {
    if (!this.#pages.admit(page)) return;
    // Flush queued lines before adding the client. The history already includes them, so the client
    // would otherwise receive them twice.
    this.#flush();
    this.#pages.add(page);
    const parameters = new URLSearchParams(url.split('?')[1]);
    const [token, control] = [parameters.get('token'), this.#control];
    if (token !== null && typeof control !== 'string' && !isValidToken(token, control.token))
      this.#outdatedPages.add(page);
    const omitsBacklog = parameters.has(OMITS_BACKLOG);
    void this.#sendHistory(page, { omitsBacklog });
    for (const outcome of this.#outcomes.values()) this.#send(page, { kind: 'listed', outcome });
    let actions = 0;
    let second = 0;
    let openQueries = 0;
    const closed = new AbortController();
    page.on('close', () => closed.abort());
    page.on('message', async (data, isBinary) => {
      const message = isBinary ? undefined : parseValidJson(String(data), isPageMessage.isValid);
      if (!message) return page.close(CLOSE_POLICY_VIOLATION, 'not a valid action');
      if (message.kind === 'query') {
        if (++openQueries > OPEN_QUERIES_MAX)
          return page.close(CLOSE_POLICY_VIOLATION, 'too many queries');
        const result = await this.#answer(message, closed.signal);
        openQueries -= 1;
        return this.#send(page, { kind: 'answer', ticket: message.ticket, ...result });
      }
      const now = Math.floor(performance.now() / 1000);
      actions = now === second ? actions + 1 : 1;
      second = now;
      if (actions > ACTIONS_PER_SECOND_MAX) page.close(CLOSE_POLICY_VIOLATION, 'too many messages');
      else await this.#handleMessage(page, message);
    });
  }

  /** Makes all clients start again with the history of another source. */
  replaceSource(source: StreamSource): void {
    this.#flush();
    this.#source = source;
    for (const page of this.#pages) void this.#sendHistory(page);
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#pages.close();
  }

  #flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const lines = this.#pendingLines;
    this.#pendingLines = [];
    for (const message of batchLines('lines', lines)) this.#pages.sendAll(JSON.stringify(message));
  };

  /**
   * Sends each batch only after the previous one is written. The whole history can be larger than
   * what may be buffered for a client.
   */
  async #sendHistory(page: WebSocket, { omitsBacklog = false } = {}): Promise<void> {
    const source = this.#source;
    const { lines: retained = [], ...opening } = source.history.toSnapshot();
    const lines = omitsBacklog ? [] : retained;
    const control = this.#outdatedPages.has(page) ? OUTDATED_TOKEN : this.#control;
    const permissions =
      typeof control === 'string'
        ? { can: [], readOnly: control }
        : { can: control.actions?.can ?? [], operator: control.readOperator() };
    const service = this.#loadService && ({ hasService: true } as const);
    this.#send(page, {
      kind: 'began',
      opening,
      backlogCount: lines.length,
      ...permissions,
      ...service,
    });
    const problem = this.#contactProblem;
    if (problem !== undefined) this.#send(page, { kind: 'contact', problem });
    for (const message of batchLines('backlog', lines)) {
      if (this.#source !== source || page.readyState !== page.OPEN) return;
      await new Promise((resolve) => page.send(JSON.stringify(message), resolve));
      // A write can complete at once, so let the nodes' lines be read between two batches.
      await setImmediate();
    }
  }

  #send(page: WebSocket, message: ServerMessage): void {
    this.#pages.send(page, JSON.stringify(message));
  }

  async #handleMessage(
    page: WebSocket,
    message: Exclude<ClientMessage, QueryRequest>,
  ): Promise<void> {
    const { ticket } = message;
    if (message.kind === 'operate') {
      const report = (outcome: Outcome) => this.#send(page, { kind: 'outcome', ticket, outcome });
      return report(await this.#operate(message, report));
    }
    if (message.kind !== 'act') {
      const kind = message.kind === 'readContext' ? 'context' : 'definitions';
      this.#send(page, { kind, ticket, ...(await this.#readMachines(message)) });
      return;
    }
    const problem = await this.#performAction(message);
    this.#send(page, { kind: 'acted', ticket, ...(problem !== undefined && { problem }) });
  }

  async #answer({ query }: QueryRequest, signal: AbortSignal) {
    try {
      const service = await this.#loadService?.();
      if (!service) return { problem: NO_SERVICE };
      return { answer: await service.query(query, signal) };
    } catch (error) {
      return { problem: (error as Error).message };
    }
  }

  async #operate(
    { token, operation, reason, label }: OperationRequest,
    onProgress: OperationOptions['onProgress'],
  ): Promise<Outcome> {
    const refuse = (text: string): Outcome => ({ status: 'refused', text, obstacles: [] });
    const control = this.#control;
    if (typeof control === 'string') return refuse(control);
    if (!isValidToken(token, control.token)) return refuse(INVALID_TOKEN);
    if (!this.#loadService) return refuse(NO_SERVICE);
    if (this.#openOperations >= OPEN_OPERATIONS_MAX)
      return refuse(`${OPEN_OPERATIONS_MAX} commands are unfinished; wait until one has ended`);
    this.#openOperations += 1;
    this.#list(label, { status: 'sending', text: '', obstacles: [] });
    const report = (progress: Outcome) => {
      this.#list(label, progress);
      onProgress(progress);
    };
    const outcome = await this.#loadService().then(
      (service) => service.operate(operation, { reason, onProgress: report }),
      (error: Error) => refuse(error.message),
    );
    this.#openOperations -= 1;
    this.#list(label, outcome);
    return outcome;
  }

  /** Sends an outcome to all clients, and retains it for those that connect later. */
  #list(label: CommandLabel | undefined, progress: Outcome): void {
    if (!label) return;
    const outcome = { ...progress, ...label, atMs: Date.now() };
    this.#outcomes.set(label.id, outcome);
    const oldest = this.#outcomes.values().find(hasEnded);
    if (oldest && this.#outcomes.size > OUTCOMES_MAX) this.#outcomes.delete(oldest.id);
    for (const page of this.#pages) this.#send(page, { kind: 'listed', outcome });
  }

  /** Like the journal, a machine holds no secret, so reading it needs no token. */
  async #readMachines(request: ContextRequest | DefinitionsRequest) {
    if (!this.listNodes().includes(request.node))
      return { problem: 'the district has no such node' };
    try {
      const machines = await this.#source.machines.read(request.node);
      if (request.kind === 'readContext')
        return { context: machines.get(request.machine)?.context };
      const entries = [...machines].map(([name, { definition }]) => [name, definition] as const);
      return { definitions: Object.fromEntries(entries) };
    } catch (error) {
      return { problem: (error as Error).message };
    }
  }

  /**
   * Performs the action that a client requested. Returns an error message if it was not performed.
   */
  async #performAction({ token, action }: ActionRequest): Promise<string | undefined> {
    const control = this.#control;
    if (typeof control === 'string') return control;
    if (!isValidToken(token, control.token)) return INVALID_TOKEN;
    if (!control.actions?.can.includes(action.kind))
      return `${action.kind} is not supported for real processes`;
    try {
      await control.actions.act(action);
      return undefined;
    } catch (error) {
      return (error as Error).message;
    }
  }
}

const batchLines = (kind: 'backlog' | 'lines', lines: readonly JournalLine[]): ServerMessage[] =>
  Array.from({ length: Math.ceil(lines.length / BATCH_LINES) }, (_, k) => ({
    kind,
    lines: lines.slice(k * BATCH_LINES, (k + 1) * BATCH_LINES),
  }));
