/**
 * Runs an external controller as a child process that exchanges JSON lines on its standard input
 * and output. The simulation waits for each answer, so a run is repeatable unless an answer is late.
 *
 * After a few timeouts in a row, steps are still sent but barely awaited, because a controller that
 * hangs would otherwise cost a timeout for every simulated second. Any line restores the timeout.
 */
import type { ChildProcess } from 'node:child_process';
import type { Writable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import { assert } from '../../protocol/assert.ts';
import { isRecord, tryParseJson } from '../../protocol/json.ts';
import { killShellCommand, startShellCommand } from '../../runtime/io/child-processes.ts';
import {
  type Answer,
  type ControllerConnection,
  type ControllerFailure,
  type ControllerLayout,
  type ControllerStep,
  quoteExcerpt,
} from './controller-protocol.ts';
import { LineReader } from './line-reader.ts';

const ANSWER_BYTES_MAX = 1_000_000;
/** No step is sent while the controller has more than this left to read. */
const UNREAD_BYTES_MAX = 4_000_000;
/** Minimum timeout of the first answer, which includes the start of the program. */
const START_MS = 10_000;
const TIMEOUTS_IN_A_ROW_MAX = 3;
/** The time for which an answer is awaited after `TIMEOUTS_IN_A_ROW_MAX` timeouts. */
const POLL_MS = 2;
/** The time that a controller gets to exit after its input has been closed, before it is killed. */
const EXIT_MS = 2000;

export class ControllerProcess implements ControllerConnection {
  readonly #child: ChildProcess;
  readonly #input: Writable;
  readonly #lines: LineReader;
  readonly #timeoutMs: number;
  /** Resolves with a description of how the process ended. */
  readonly #exited: Promise<string>;
  #exit: ControllerFailure | undefined;
  #timeoutsInARow = 0;
  #lastAnsweredStep = 0;

  constructor(command: string, layout: ControllerLayout, timeoutMs: number) {
    const child = startShellCommand(command);
    const { stdin, stdout } = child;
    this.#exited = new Promise((resolve) => {
      child.once('error', ({ message }) => resolve(`could not be started: ${message}`));
      child.once('exit', (code, signal) =>
        resolve(signal ? `was terminated by ${signal}` : `exited with code ${code}`),
      );
    });
    assert(stdin && stdout, 'the controller has no pipes');
    // A controller that has closed its input is detected by its missing answers.
    stdin.on('error', () => {});
    this.#child = child;
    this.#input = stdin;
    this.#lines = new LineReader(stdout, ANSWER_BYTES_MAX);
    this.#timeoutMs = timeoutMs;
    this.#send(layout);
  }

  async ask(message: ControllerStep): Promise<Answer> {
    if (this.#exit) return this.#exit;
    this.#send(message);
    const timeoutMs = message.step === 1 ? Math.max(START_MS, this.#timeoutMs) : this.#timeoutMs;
    const startMs = performance.now();
    for (;;) {
      const isAwaited = this.#timeoutsInARow < TIMEOUTS_IN_A_ROW_MAX;
      const result = await this.#lines.read(startMs + (isAwaited ? timeoutMs : POLL_MS));
      if (result === 'ended') return this.#recordExit();
      if (result === 'timeout') {
        this.#timeoutsInARow += 1;
        const hint = message.step === 1 ? '; does it flush its output after each line?' : '';
        return { reason: 'late', message: `did not answer within ${timeoutMs / 1000} s${hint}` };
      }
      this.#timeoutsInARow = 0;
      if (result === 'tooLong') {
        return { reason: 'invalid', message: `wrote a line of over ${ANSWER_BYTES_MAX} bytes` };
      }
      const answer = this.#parseAnswer(result.line, message.step);
      if (answer) return answer;
    }
  }

  async close(): Promise<void> {
    this.#input.end();
    await Promise.race([this.#exited, wait(EXIT_MS, undefined, { ref: false })]);
    killShellCommand(this.#child);
    for (const pipe of this.#child.stdio) pipe?.destroy();
    await this.#exited;
  }

  #send(message: ControllerLayout | ControllerStep): void {
    if (this.#input.writable && this.#input.writableLength <= UNREAD_BYTES_MAX) {
      this.#input.write(`${JSON.stringify(message)}\n`);
    }
  }

  /** Returns undefined for the delayed answer to an earlier step. */
  #parseAnswer(line: string, step: number): Answer | undefined {
    const answer = tryParseJson(line);
    if (!isRecord(answer)) {
      const message = `wrote ${quoteExcerpt(line)}, which is not a JSON object; write logs to standard error`;
      return { reason: 'invalid', message };
    }
    const { step: answered, stages } = answer;
    const isInteger = typeof answered === 'number' && Number.isInteger(answered);
    if (!isInteger || answered <= this.#lastAnsweredStep || answered > step) {
      return { reason: 'invalid', message: `did not repeat "step": ${step} in its answer` };
    }
    this.#lastAnsweredStep = answered;
    return answered === step ? { stages } : undefined;
  }

  async #recordExit(): Promise<ControllerFailure> {
    const closed = wait(EXIT_MS, 'closed its output', { ref: false });
    this.#exit = { reason: 'exited', message: await Promise.race([this.#exited, closed]) };
    return this.#exit;
  }
}
