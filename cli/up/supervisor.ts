/**
 * Process supervisor for `greenwave up`. Starts the district's processes, displays their journals
 * and restarts crashed nodes. On shutdown, it stops the nodes first and the lamp driver last.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { computeMaxShutdownMs } from '../../cabinet/rules/timing-rules.ts';
import { createMetricsHandler } from '../../gateways/prometheus/endpoints.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { generateToken } from '../../runtime/http/local-user.ts';
import { HAS_SIGNALS, WITHOUT_CTRL_C } from '../../runtime/io/child-processes.ts';
import { createLivePrinter, journalNotice } from '../../runtime/io/live-output.ts';
import { onStopSignal, startGreenwave } from '../../runtime/io/process-io.ts';
import { releaseChild } from '../../runtime/io/supervision.ts';
import { loadKeyring } from '../../runtime/keys/keyring.ts';
import { describeOperator } from '../../visualizer/server/operator-identity.ts';
import { startWebUi } from '../../visualizer/server/page-server.ts';
import { type DistrictService, PageStream } from '../../visualizer/server/page-stream.ts';
import {
  type ChildExit,
  captureStderr,
  childEnvironment,
  lampsArguments,
  type NodeOptions,
  nodeArguments,
  stopChild,
  stopWithParent,
} from './child-process.ts';
import { FaultController } from './fault-controller.ts';
import { createActionHandler, PROCESS_ACTIONS } from './page-actions.ts';
import { hostTimers, type RestartAfter, RestartPolicy } from './restart-policy.ts';
import { type GatewayOptions, RsmpGateway } from './rsmp-gateway.ts';
import { RunHistory } from './run-history.ts';
import { formatSummary } from './summary-text.ts';
import { formatSummaryLine, TerminalState } from './terminal-state.ts';
import { createTerminalView } from './terminal-view.ts';
import type { TrafficListener, TrafficSource } from './traffic-source.ts';

/**
 * Time that a node has to shut down before it is killed. Without signals, a node must finish loading
 * before it sees the request.
 */
const NODE_STOP_TIMEOUT_MS = HAS_SIGNALS ? 4000 : 20_000;
/**
 * Grace period before the lamp driver is killed at shutdown. The time that the driver needs to end
 * all greens safely is added to it.
 */
const LAMPS_STOP_GRACE_MS = 15_000;

/**
 * Maximum number of nodes that start concurrently with the lamp driver. Starting more would raise
 * the CPU load enough for the driver to miss its deadlines.
 */
const EARLY_NODES_MAX = 3 * availableParallelism();

export interface UpOptions extends NodeOptions {
  readonly for?: number;
  readonly data?: string;
  readonly restart?: RestartAfter;
  /** Address of an RSMP supervisor to connect to. */
  readonly supervisor?: GatewayOptions['supervisor'];
}

/** The district to run, the path of its file, and a factory for its traffic simulator. */
export interface DistrictSetup {
  readonly file: string;
  readonly district: District;
  readonly traffic: (listener: TrafficListener) => TrafficSource | undefined;
  /** Called before the nodes start. */
  readonly onListening?: (print: (line: string) => void) => void;
}

export class Supervisor {
  readonly #file: string;
  readonly #district: District;
  readonly #options: UpOptions;
  readonly #onListening: DistrictSetup['onListening'];
  readonly #state: TerminalState;
  readonly #history: RunHistory;
  readonly #print: (line: string) => void;
  readonly #screen: ReturnType<typeof createTerminalView>;
  readonly #data: string;
  readonly #children = new Map<string, ChildProcess>();
  readonly #token = generateToken();
  readonly #stream: PageStream;
  readonly #traffic: TrafficSource | undefined;
  readonly #network: FaultController;
  readonly #restartPolicy: RestartPolicy;
  /** The intersections whose lamp driver has reported its lamps, and so accepts connections. */
  readonly #lit = new Set<string>();
  #hasLamps = false;
  #isStopping = false;
  #isForced = false;
  #failure: string | undefined;
  readonly #stop = Promise.withResolvers<void>();

  constructor({ file, district, traffic, onListening }: DistrictSetup, options: UpOptions) {
    this.#file = file;
    this.#district = district;
    this.#options = options;
    this.#onListening = onListening;
    this.#print = createLivePrinter(options.json && journalNotice(() => 'up'));
    this.#state = new TerminalState(district);
    this.#history = new RunHistory(district);
    this.#screen = createTerminalView(this.#state, {
      isQuiet: options.json === true,
      print: this.#print,
    });
    const onJournalLine = (line: JournalLine) => {
      if (options.json) this.#print(JSON.stringify(line));
      this.#display(line);
    };
    this.#traffic = traffic({ onJournalLine, onEnd: (reason) => this.#endRun(reason) });
    const nodes = district.intersections.flatMap(nodesOf);
    this.#network = new FaultController({
      nodes,
      running: (node) => this.#children.get(node),
      onJournalLine,
    });
    const start = (node: string) => this.#startNode(node);
    this.#restartPolicy = new RestartPolicy({ after: options.restart, start, ...hostTimers });
    const user = 'web UI';
    const act = createActionHandler({
      nodes: new Set(nodes),
      running: (node) => this.#children.get(node),
      start,
      reportStatus: (node, status) => this.#reportProcessStatus(node, { standing: status }),
      preempt: async (route, forS) => {
        // Imported on demand, because the preemption module loads every state machine of a node.
        const { preemptRoute } = await import('../../runtime/district/operator/preemption.ts');
        return preemptRoute(district, { ...options, user }, { route, forS });
      },
      network: this.#network,
      demand: this.#traffic?.demand,
    });
    const can = this.#traffic?.demand ? [...PROCESS_ACTIONS, 'demand' as const] : PROCESS_ACTIONS;
    const keyring = loadKeyring(district.name, options.interface, options);
    const readOperator = () => describeOperator(user, keyring);
    let service: Promise<DistrictService> | undefined;
    const loadService = () => {
      service ??= import('./page-service.ts').then(({ openPageService }) =>
        openPageService(district, { ...options, keyring, user }, this.#stop.promise),
      );
      return service;
    };
    const control = { token: this.#token, actions: { can, act }, readOperator };
    this.#stream = new PageStream(district, control, loadService);
    this.#data = options.data ?? mkdtempSync(join(tmpdir(), 'greenwave-'));
  }

  /**
   * Runs the district and resolves with the exit code: 0 only if lamps were lit and no safety
   * violation occurred.
   */
  async run(): Promise<number> {
    const { promise: stopped, resolve: stop } = this.#stop;
    onStopSignal(stop, { onRepeat: () => this.#killNodes() });
    stopWithParent(this.#children);
    const nodes = this.#district.intersections.flatMap(nodesOf);
    const beside = createMetricsHandler(this.#district, nodes);
    const pin = (text: string) => this.#screen.pin(text);
    const pageOptions = { ...this.#options, token: this.#token, print: pin, beside };
    const server = await startWebUi(this.#stream, pageOptions);
    this.#onListening?.(pin);
    try {
      await this.#traffic?.open();
    } catch (error) {
      // Close the web UI server, which would otherwise keep this process alive.
      server?.close();
      this.#screen.close();
      throw error;
    }
    this.#start('lamps', lampsArguments(this.#files(), this.#options));
    for (const node of nodes.slice(0, EARLY_NODES_MAX)) this.#startNode(node);
    const { for: limitS, supervisor } = this.#options;
    const gateway =
      supervisor === undefined
        ? undefined
        : new RsmpGateway(this.#files(), { ...this.#options, supervisor }, (message) =>
            this.#history.applyLine(this.#reportError('rsmp', message)),
          );
    const limit = limitS === undefined ? undefined : setTimeout(stop, limitS * 1000);
    await stopped;
    clearTimeout(limit);
    await Promise.all([gateway?.stop(), this.#traffic?.end(), this.#stopAll()]);
    this.#screen.close();
    server?.close();
    if (this.#options.data === undefined) rmSync(this.#data, { recursive: true, force: true });
    return this.#report();
  }

  #startNode(node: string): void {
    if (this.#children.has(node)) return;
    this.#start(node, nodeArguments(node, this.#files(), this.#options));
    if (this.#hasLamps) releaseChild(this.#children.get(node));
    this.#network.onNodeStarted(node);
    this.#restartPolicy.onNodeStarted(node);
  }

  #files = () => ({ file: this.#file, district: this.#district, data: this.#data });

  #start(name: string, args: readonly string[]): void {
    const child = startGreenwave(args, {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: childEnvironment(this.#options),
      // The lamp driver stops after the nodes, so the terminal's signals must not reach it.
      ...(name === 'lamps' && WITHOUT_CTRL_C),
    });
    this.#children.set(name, child);
    if (name !== 'lamps') {
      this.#reportProcessStatus(name, {
        standing: 'started',
        ...(child.pid !== undefined && { pid: child.pid }),
      });
    }
    if (child.stdout) {
      createInterface({ input: child.stdout }).on('line', (text) => this.#handleChildOutput(text));
    }
    const stderrLines = captureStderr(child);
    child.on('close', (code, signal) => this.#handleChildExit({ name, code, signal, stderrLines }));
  }

  /** Records a status change of a node's process in the journal. */
  #reportProcessStatus(node: string, fields: Pick<ProcessLine, 'standing' | 'pid' | 'how'>): void {
    const line: JournalLine = { t: Date.now(), node, kind: 'process', ...fields };
    if (this.#options.json) this.#print(JSON.stringify(line));
    this.#display(line);
  }

  #handleChildOutput(text: string): void {
    if (this.#options.json) this.#print(text);
    let line: JournalLine;
    try {
      line = JSON.parse(text) as JournalLine;
    } catch {
      return; // Ignore a truncated line from a process that died while writing.
    }
    this.#display(line);
    this.#traffic?.handleJournalLine(line);
    this.#network.handleJournalLine(line);
    // Traffic that began during the shutdown would never end.
    if (this.#isStopping) return;
    // Node processes load their code in parallel with the lamp driver, but start only once the
    // driver has opened every socket. Otherwise they would report a lost connection to the driver.
    if (line.kind === 'lamps') this.#lit.add(line.intersection);
    if (!this.#hasLamps && this.#lit.size === this.#district.intersections.length) {
      this.#hasLamps = true;
      this.#traffic?.begin();
      for (const [name, child] of this.#children) if (name !== 'lamps') releaseChild(child);
      const late = this.#district.intersections.flatMap(nodesOf).slice(EARLY_NODES_MAX);
      for (const node of late) this.#startNode(node);
    }
  }

  #display(line: JournalLine): void {
    this.#state.applyLine(line);
    this.#history.applyLine(line);
    this.#screen.handleJournalLine(line);
    this.#stream.append(line);
  }

  #handleChildExit(exit: ChildExit): void {
    const { name, code, signal, stderrLines } = exit;
    this.#children.delete(name);
    this.#state.recordExit(exit);
    this.#history.recordExit(name === 'lamps' ? 'the lamp driver' : name, exit);
    if (this.#isStopping) return;
    const how = signal ? `was terminated by ${signal}` : `exited with code ${code}`;
    const restartNote = name === 'lamps' ? undefined : this.#restartPolicy.onNodeExited(exit);
    const description = restartNote === undefined ? how : `${how}; ${restartNote}`;
    const message = [`${name} ${description}`, ...stderrLines].join('\n  ');
    this.#reportError(name, message);
    if (name !== 'lamps')
      return void this.#reportProcessStatus(name, { standing: 'ended', how: description });
    // End the run: a district cannot operate without its lamp driver, and only an operator can fix
    // the failure.
    const failure = `the district has stopped, because its lamp driver ${how}`;
    this.#endRun([failure, ...stderrLines].join('\n  '));
  }

  #reportError(name: string, message: string): JournalLine {
    const line: JournalLine = { t: Date.now(), node: name, kind: 'error', message };
    if (this.#options.json) this.#print(JSON.stringify(line));
    // A lamp driver failure is printed when the run ends, so do not print it here as well.
    if (name !== 'lamps') this.#screen.handleJournalLine(line);
    this.#stream.append(line);
    return line;
  }

  /** Ends the run. If `failure` is given, the run fails with that message. */
  #endRun(failure?: string): void {
    if (this.#isStopping) return;
    this.#failure ??= failure;
    this.#stop.resolve();
  }

  async #stopAll(): Promise<void> {
    this.#isStopping = true;
    this.#state.beginShutdown();
    this.#history.beginShutdown();
    this.#restartPolicy.stop();
    const nodes = [...this.#children.keys()].filter((name) => name !== 'lamps');
    await Promise.all(
      nodes.map((name) => stopChild(this.#children.get(name), NODE_STOP_TIMEOUT_MS)),
    );
    if (this.#children.has('lamps')) this.#screen.note('waiting for the last lamps to turn red …');
    const greensMs = Math.max(...this.#district.intersections.map(computeMaxShutdownMs));
    await stopChild(this.#children.get('lamps'), greensMs + LAMPS_STOP_GRACE_MS);
  }

  /** Shortens the shutdown. The lamp driver is still awaited, so that its last lamps are checked. */
  #killNodes(): void {
    this.#isForced = true;
    for (const [name, child] of this.#children) if (name !== 'lamps') child.kill('SIGKILL');
  }

  #report(): number {
    this.#state.checkLastLamps();
    const traffic = this.#traffic?.summary();
    const summary = { ...this.#state.summary(), ...(traffic && { traffic }) };
    const isSafe = summary.unsafe.length === 0;
    if (this.#failure === undefined || !isSafe)
      this.#print(
        this.#options.json
          ? formatSummaryLine(summary)
          : formatSummary(summary, this.#history.summary()),
      );
    if (this.#failure !== undefined) throw new OperatorError(this.#failure);
    return isSafe && summary.lampLines > 0 && !this.#isForced ? 0 : 1;
  }
}

type ProcessLine = Extract<JournalLine, { kind: 'process' }>;
