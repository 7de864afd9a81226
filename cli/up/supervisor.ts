/**
 * Process supervisor for `greenwave up`. Starts the district's processes, reads and displays their
 * journals, restarts crashed nodes, and finally stops all processes, the lamp driver last.
 */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { stopMsMaxOf } from '../../cabinet/conflict-table.ts';
import { metricsEndpoints } from '../../integrations/prometheus/endpoints.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { journalNotice, livePrinter } from '../../runtime/io/live-output.ts';
import { onStopSignal, startGreenwave } from '../../runtime/io/process-io.ts';
import { releaseChild } from '../../runtime/io/supervised.ts';
import { newToken, offerPage } from '../../visualizer/server/page-server.ts';
import { PageStream } from '../../visualizer/server/page-stream.ts';
import {
  childEnvironment,
  type Ended,
  lampsArguments,
  type NodeOptions,
  nodeArguments,
  stderrOf,
  stopChild,
  stopWithParent,
} from './child-process.ts';
import { FaultController } from './fault-controller.ts';
import { PROCESS_ACTIONS, processActions } from './page-actions.ts';
import { hostTimers, type RestartAfter, RestartPolicy } from './restart-policy.ts';
import { type GatewayOptions, RsmpGateway } from './rsmp-gateway.ts';
import { summaryLine, TerminalState } from './terminal-state.ts';
import { createTerminalView } from './terminal-view.ts';
import type { TrafficListener, TrafficSource } from './traffic-source.ts';

/** Time that a node has to shut down before it is killed. */
const NODE_STOP_MS_MAX = 4000;
/**
 * Time that the lamp driver has to shut down before it is killed, in addition to the time needed to
 * end its greens.
 */
const LAMPS_STOP_LATE_MS_MAX = 15_000;

/**
 * Maximum number of nodes that start concurrently with the lamp driver. With more, the CPU load
 * would make the driver miss its deadlines.
 */
const EARLY_NODES_MAX = 3 * availableParallelism();

export interface UpOptions extends NodeOptions {
  readonly for?: number;
  readonly data?: string;
  readonly restart?: RestartAfter;
  /** Address of an RSMP supervisor to connect to. */
  readonly supervisor?: GatewayOptions['supervisor'];
}

/** The district to run, with its file path and a factory for its traffic source. */
export interface DistrictSetup {
  readonly file: string;
  readonly district: District;
  readonly traffic: (heard: TrafficListener) => TrafficSource | undefined;
}

export class Supervisor {
  readonly #file: string;
  readonly #district: District;
  readonly #options: UpOptions;
  readonly #state: TerminalState;
  readonly #print: (line: string) => void;
  readonly #screen: ReturnType<typeof createTerminalView>;
  readonly #data: string;
  readonly #children = new Map<string, ChildProcess>();
  readonly #token = newToken();
  readonly #stream: PageStream;
  readonly #traffic: TrafficSource | undefined;
  readonly #network: FaultController;
  readonly #revival: RestartPolicy;
  #hasLamps = false;
  #isStopping = false;
  #failure: string | undefined;
  #stop: () => void = () => {};

  constructor({ file, district, traffic }: DistrictSetup, options: UpOptions) {
    this.#file = file;
    this.#district = district;
    this.#options = options;
    this.#print = livePrinter(options.json && journalNotice(() => 'up'));
    this.#state = new TerminalState(district);
    this.#screen = createTerminalView(this.#state, {
      isQuiet: options.json === true,
      print: this.#print,
    });
    const tell = (line: JournalLine) => {
      if (options.json) this.#print(JSON.stringify(line));
      this.#see(line);
    };
    this.#traffic = traffic({ tell, over: (why) => this.#over(why) });
    const nodes = district.intersections.flatMap(nodesOf);
    this.#network = new FaultController({
      nodes,
      running: (node) => this.#children.get(node),
      tell,
    });
    const start = (node: string) => this.#startNode(node);
    this.#revival = new RestartPolicy({ after: options.restart, start, ...hostTimers });
    const act = processActions({
      nodes: new Set(nodes),
      running: (node) => this.#children.get(node),
      start,
      say: (node, standing) => this.#say(node, { standing }),
      preempt: async (route, forS) => {
        // Imported on demand, because the preemption module loads all of a node's machines.
        const { preemptRoute } = await import('../../runtime/operator/preemption.ts');
        return preemptRoute(district, options, { route, forS });
      },
      network: this.#network,
      demand: this.#traffic?.demand,
    });
    const can = this.#traffic?.demand ? [...PROCESS_ACTIONS, 'demand' as const] : PROCESS_ACTIONS;
    this.#stream = new PageStream(district, { token: this.#token, can, act });
    this.#data = options.data ?? mkdtempSync(join(tmpdir(), 'greenwave-'));
  }

  /**
   * Runs the district and resolves with the exit code: 0 only if lamps were lit and no safety
   * violation occurred.
   */
  async run(): Promise<number> {
    const stopped = new Promise<void>((resolve) => {
      this.#stop = resolve;
    });
    onStopSignal(this.#stop);
    stopWithParent(this.#children);
    const nodes = this.#district.intersections.flatMap(nodesOf);
    const beside = metricsEndpoints(this.#district, nodes);
    const wanted = { ...this.#options, token: this.#token, print: this.#print, beside };
    const server = await offerPage(this.#stream, wanted);
    try {
      await this.#traffic?.open();
    } catch (error) {
      // Close the web UI server, which would otherwise keep this process alive.
      server?.close();
      throw error;
    }
    this.#start('lamps', lampsArguments(this.#place(), this.#options));
    for (const node of nodes.slice(0, EARLY_NODES_MAX)) this.#startNode(node);
    const { for: limitS, supervisor } = this.#options;
    const gateway =
      supervisor === undefined
        ? undefined
        : new RsmpGateway(this.#place(), { ...this.#options, supervisor }, (message) =>
            this.#complain('rsmp', message),
          );
    const limit = limitS === undefined ? undefined : setTimeout(this.#stop, limitS * 1000);
    await stopped;
    clearTimeout(limit);
    await Promise.all([gateway?.stop(), this.#traffic?.end(), this.#stopAll()]);
    await this.#screen.close();
    server?.close();
    if (this.#options.data === undefined) rmSync(this.#data, { recursive: true, force: true });
    return this.#report();
  }

  #startNode(node: string): void {
    if (this.#children.has(node)) return;
    this.#start(node, nodeArguments(node, this.#place(), this.#options));
    if (this.#hasLamps) releaseChild(this.#children.get(node));
    this.#network.started(node);
    this.#revival.started(node);
  }

  #place = () => ({ file: this.#file, district: this.#district, data: this.#data });

  #start(name: string, args: readonly string[]): void {
    const child = startGreenwave(args, {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env: childEnvironment(this.#options),
    });
    this.#children.set(name, child);
    if (name !== 'lamps') {
      this.#say(name, { standing: 'started', ...(child.pid !== undefined && { pid: child.pid }) });
    }
    if (child.stdout) {
      createInterface({ input: child.stdout }).on('line', (text) => this.#hear(text));
    }
    const complaints = stderrOf(child);
    child.on('close', (code, signal) => this.#ended({ name, code, signal, complaints }));
  }

  /** Records a status change of a node's process in the journal. */
  #say(node: string, what: Pick<ProcessLine, 'standing' | 'pid' | 'how'>): void {
    const line: JournalLine = { t: Date.now(), node, kind: 'process', ...what };
    if (this.#options.json) this.#print(JSON.stringify(line));
    this.#see(line);
  }

  #hear(text: string): void {
    if (this.#options.json) this.#print(text);
    let line: JournalLine;
    try {
      line = JSON.parse(text) as JournalLine;
    } catch {
      return; // The process died in the middle of the line.
    }
    this.#see(line);
    this.#traffic?.hear(line);
    this.#network.hear(line);
    // Nodes load in parallel with the lamp driver, but are held until it is ready. Otherwise they
    // would report a lost connection to the driver.
    if (line.kind === 'lamps' && !this.#hasLamps) {
      this.#hasLamps = true;
      this.#traffic?.begin();
      for (const [name, child] of this.#children) if (name !== 'lamps') releaseChild(child);
      const late = this.#district.intersections.flatMap(nodesOf).slice(EARLY_NODES_MAX);
      if (!this.#isStopping) for (const node of late) this.#startNode(node);
    }
  }

  #see(line: JournalLine): void {
    this.#state.applyLine(line);
    this.#screen.tell(line);
    this.#stream.tell(line);
  }

  #ended(end: Ended): void {
    const { name, code, signal, complaints } = end;
    this.#children.delete(name);
    if (this.#isStopping) return;
    const how = signal ? `was terminated by ${signal}` : `exited with code ${code}`;
    const again = name === 'lamps' ? undefined : this.#revival.ended(end);
    const what = again === undefined ? how : `${how}; ${again}`;
    const message = [`${name} ${what}`, ...complaints].join('\n  ');
    this.#complain(name, message);
    if (name !== 'lamps') return void this.#say(name, { standing: 'ended', how: what });
    // End the run: a district cannot operate without its lamp driver, and only an operator can fix
    // the failure.
    this.#over(message);
  }

  #complain(name: string, message: string): void {
    const line: JournalLine = { t: Date.now(), node: name, kind: 'error', message };
    if (this.#options.json) this.#print(JSON.stringify(line));
    // A lamp driver failure ends the run and is printed then, so do not show it twice.
    if (name !== 'lamps') this.#screen.tell(line);
    this.#stream.tell(line);
  }

  /** Ends the run. If `failure` is given, the run fails with that message. */
  #over(failure?: string): void {
    if (this.#isStopping) return;
    this.#failure ??= failure;
    this.#stop();
  }

  async #stopAll(): Promise<void> {
    this.#isStopping = true;
    this.#revival.stop();
    const nodes = [...this.#children.keys()].filter((name) => name !== 'lamps');
    await Promise.all(nodes.map((name) => stopChild(this.#children.get(name), NODE_STOP_MS_MAX)));
    if (this.#children.has('lamps')) this.#screen.note('waiting for the last lamps to turn red …');
    const greensMs = Math.max(...this.#district.intersections.map(stopMsMaxOf));
    await stopChild(this.#children.get('lamps'), greensMs + LAMPS_STOP_LATE_MS_MAX);
  }

  #report(): number {
    if (this.#failure !== undefined) throw new OperatorError(this.#failure);
    const traffic = this.#traffic?.summary();
    const summary = { ...this.#state.summary(), ...(traffic && { traffic }) };
    this.#print(this.#options.json ? summaryLine(summary) : this.#screen.summary(summary));
    return summary.unsafe.length === 0 && summary.lampLines > 0 ? 0 : 1;
  }
}

type ProcessLine = Extract<JournalLine, { kind: 'process' }>;
