/**
 * Records what went wrong during a run of `greenwave up`, for its last lines. The journal gives the
 * kind `error` to injected faults and to the start of a fallback cycle too. Here those are incidents,
 * like the end of a process, and only the other lines of that kind are errors.
 */
import { describeFallbackStart } from '../../cabinet/fallback-report.ts';
import type { InjectedFault } from '../../protocol/district/journal/injected-fault.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { type ChildExit, isGracefulExit } from './child-process.ts';

/** Maximum number of different errors that are kept. Further ones are only counted. */
const ERRORS_MAX = 5;

type ErrorLine = Extract<JournalLine, { kind: 'error' }>;

/** What happened, as the predicate for one subject and for several. */
type Predicate = readonly [singular: string, plural: string];

export interface Incident {
  readonly subject: string;
  readonly predicate: Predicate;
  readonly count: number;
}

interface RepeatedError {
  /** The first line with this node and message. */
  readonly line: ErrorLine;
  readonly count: number;
}

export interface HistorySummary {
  /** In the order of their first occurrence. */
  readonly incidents: readonly Incident[];
  readonly errors: readonly RepeatedError[];
  readonly omittedErrorCount: number;
}

const passive = (participle: string): Predicate => [`was ${participle}`, `were ${participle}`];
const active = (verb: string): Predicate => [verb, verb];

const describeExit = (exit: ChildExit, when = ''): Predicate => {
  if (isGracefulExit(exit)) return passive(`stopped${when}`);
  if (exit.signal === 'SIGKILL') return passive(`killed${when}`);
  return exit.signal
    ? passive(`terminated by ${exit.signal}${when}`)
    : active(`exited with code ${exit.code}${when}`);
};

/** Returns nothing for a line that ends a fault, or that repeats a link in its other direction. */
const describeFault = (fault: InjectedFault): readonly [string, Predicate] | undefined => {
  const { code, node, from = '', to = '', sides = [], durationMs, ppm } = fault;
  const link = `the link between ${from} and ${to}`;
  if (from > to) return undefined;
  if (code === 'cut') return [link, passive('cut')];
  if (code === 'slow' && durationMs) return [link, passive('slowed')];
  if (code === 'partition' && sides.length > 0) return ['the network', passive('partitioned')];
  if (code === 'weather' && (fault.lossRatio || (fault.latencyMsMax ?? 0) > 1))
    return ['the network', active('lost or delayed messages')];
  return code === 'drift' && ppm ? [`the clock of ${node}`, active('drifted')] : undefined;
};

export class RunHistory {
  readonly #intersectionByFallbackMessage: ReadonlyMap<string, string>;
  readonly #incidents = new Map<string, Incident>();
  readonly #errors = new Map<string, RepeatedError>();
  readonly #startedNodes = new Set<string>();
  #omittedErrorCount = 0;
  #isStopping = false;

  constructor({ intersections }: District) {
    this.#intersectionByFallbackMessage = new Map(
      intersections.map(({ id }) => [describeFallbackStart(id), id]),
    );
  }

  applyLine(line: JournalLine): void {
    if (line.kind === 'error') this.#applyError(line);
    if (line.kind !== 'process') return;
    if (line.standing === 'stopped') this.#record(line.node, passive('paused'));
    if (line.standing !== 'started') return;
    if (this.#startedNodes.has(line.node)) this.#record(line.node, passive('restarted'));
    this.#startedNodes.add(line.node);
  }

  /** @param subject The node, or another name for the process. */
  recordExit(subject: string, exit: ChildExit): void {
    if (!this.#isStopping) this.#record(subject, describeExit(exit));
    else if (!isGracefulExit(exit))
      this.#record(subject, describeExit(exit, ' during the shutdown'));
  }

  /** From now on, processes are expected to stop, and fallback cycles may start because of that. */
  beginShutdown(): void {
    this.#isStopping = true;
  }

  summary(): HistorySummary {
    return {
      incidents: [...this.#incidents.values()],
      errors: [...this.#errors.values()],
      omittedErrorCount: this.#omittedErrorCount,
    };
  }

  #applyError(line: ErrorLine): void {
    const intersection = this.#intersectionByFallbackMessage.get(line.message);
    if (line.node === 'city') {
      const incident = line.fault && describeFault(line.fault);
      if (incident) this.#record(...incident);
    } else if (intersection === undefined) this.#recordError(line);
    else if (!this.#isStopping)
      this.#record(intersection, ['ran its fallback cycle', 'ran their fallback cycles']);
  }

  #record(subject: string, predicate: Predicate): void {
    const key = `${subject} ${predicate[0]}`;
    const count = (this.#incidents.get(key)?.count ?? 0) + 1;
    this.#incidents.set(key, { subject, predicate, count });
  }

  #recordError(line: ErrorLine): void {
    const key = `${line.node} ${line.message}`;
    const known = this.#errors.get(key);
    if (known) this.#errors.set(key, { ...known, count: known.count + 1 });
    else if (this.#errors.size < ERRORS_MAX) this.#errors.set(key, { line, count: 1 });
    else this.#omittedErrorCount += 1;
  }
}
