/** A real terminal of 80 × 24 that runs one command in the checkout. Needs tmux. */
import { execFileSync, spawnSync } from 'node:child_process';
import { expect, onTestFinished, vi } from 'vitest';
import { ROOT } from '../source-text.ts';
import type { Sandbox } from './processes.ts';

export const hasTmux = spawnSync('tmux', ['-V']).status === 0;

const COLUMNS = 80;
const ROWS = 24;
const WAIT = { timeout: 180_000, interval: 250 };
let terminalCount = 0;

export class Terminal {
  readonly #socket: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(sandbox: Sandbox, command: string, env: NodeJS.ProcessEnv) {
    terminalCount += 1;
    this.#socket = sandbox.path(`tmux-${terminalCount}`);
    this.#env = { ...process.env, XDG_STATE_HOME: sandbox.path('state'), ...env };
    // The shell survives Ctrl-C, and prints the exit code in the row that a prompt would take.
    const script = `trap : INT\n${command}\nprintf '[exit %s]' $?; read line`;
    const size = ['-x', `${COLUMNS}`, '-y', `${ROWS}`];
    this.#tmux('new-session', '-d', ...size, '-c', ROOT, 'sh', '-c', script);
    onTestFinished(() => void this.#tmux('kill-server'));
  }

  #tmux(...args: string[]): string {
    const options = ['-u', '-f', '/dev/null', '-S', this.#socket];
    return execFileSync('tmux', [...options, ...args], { env: this.#env, encoding: 'utf8' });
  }

  get screen(): string {
    return this.#tmux('capture-pane', '-p');
  }

  /** All output, including what has scrolled away. Lines that the terminal broke are joined. */
  get output(): string {
    return this.#tmux('capture-pane', '-p', '-J', '-S', '-');
  }

  /** Waits until the screen matches, and returns the captured groups. */
  waitFor(pattern: RegExp): Promise<string[]> {
    return vi.waitFor(() => {
      const { screen } = this;
      const match = pattern.exec(screen);
      if (!match) throw new Error(`${pattern} is not on the screen:\n${screen}`);
      return match.slice(1);
    }, WAIT);
  }

  /** Waits for the command to end, checks that all its lines fitted, and returns its exit code. */
  async ended(): Promise<number> {
    const [code] = await this.waitFor(/\[exit (\d+)\]/);
    expect(this.output.split('\n').filter((line) => line.trimEnd().length > COLUMNS)).toEqual([]);
    return Number(code);
  }

  pressCtrlC(): Promise<number> {
    this.#tmux('send-keys', 'C-c');
    return this.ended();
  }
}
