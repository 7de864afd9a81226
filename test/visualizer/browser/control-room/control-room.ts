/**
 * A district as an agency runs it. Each cabinet and the control room have their own network namespace
 * and directory, and hold only their own keys. The lamps are files. Chromium runs in the control room.
 */
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { afterAll, afterEach, beforeAll, expect, vi } from 'vitest';
import { findChromium, launchBrowser } from '../../../../tools/bench/browser.ts';
import { type Process, Sandbox } from '../../../e2e/processes.ts';
import { Network } from '../../../network/network.ts';
import { type OpenedPage, open } from '../chromium.ts';
import { CABINETS, town } from './town.ts';

export const OFFICE = 'office';
export const POLLING = { timeout: 90_000, interval: 100 };

/** The people, with the options of `greenwave key add`. */
const PEOPLE = {
  ann: '--commands all',
  tom: '--commands order,preempt --intersection x2',
} as const;
type Person = keyof typeof PEOPLE;
/** A name is text, even if it looks like markup. */
const USER_NAMES = { ann: 'ann', tom: '<b>tom</b>' } as const;

interface Watch {
  readonly watch: Process;
  /** The address that it has printed. */
  readonly url: string;
}

export class ControlRoom {
  readonly nodes = new Map<number, Process>();
  readonly drivers = new Map<number, Process>();
  readonly #watches = new Map<string, Promise<Watch>>();
  #sandbox: Sandbox | undefined;
  #network: Network | undefined;
  #browser: Browser | undefined;

  /** Starts the district once for all tests of the calling suite. */
  constructor() {
    beforeAll(() => this.#start());
    afterEach(async () => {
      await Promise.all(this.browser.contexts().map((context) => context.close()));
    });
    afterAll(async () => {
      await this.#browser?.close();
      for (const one of this.sandbox.processes) one.signal('SIGKILL');
      await this.sandbox.clear();
      await this.#network?.close();
    });
  }

  get sandbox(): Sandbox {
    this.#sandbox ??= new Sandbox();
    return this.#sandbox;
  }

  get network(): Network {
    if (!this.#network) throw new Error('the network is only available while tests run');
    return this.#network;
  }

  get browser(): Browser {
    if (!this.#browser) throw new Error('the browser is only available while tests run');
    return this.#browser;
  }

  /** Returns the command prefix that runs a program on a host, in that host's directory. */
  enter(host: string): string[] {
    const inside = this.network.enter(host, { monotonicAheadS: 0 });
    return [...inside, 'env', `--chdir=${this.sandbox.path(host)}`];
  }

  /** Starts `greenwave` on a host (`n1` or `office`). `HERE` stands for the host's address. */
  launch(host: string, words: string): Process {
    const home = this.sandbox.path(host);
    return this.sandbox.launch(words.replace('HERE', this.network.addressOf(host)).split(' '), {
      via: this.enter(host),
      env: { XDG_STATE_HOME: home, XDG_RUNTIME_DIR: home, TMPDIR: home },
    });
  }

  /** Runs a command in the control room with the administrator's key, and returns its JSON. */
  async administer(words: string) {
    const options = 'town.json --interface HERE --key-file admin.key --json';
    const command = this.launch(OFFICE, `${words} ${options}`);
    await command.ended(POLLING.timeout);
    return JSON.parse(command.stdout);
  }

  startDriver(k: number): void {
    const options = `--driver files:bulbs --key-file n${k}.key --json`;
    this.drivers.set(k, this.launch(`n${k}`, `lamps town.json x${k} ${options}`));
  }

  startNode(k: number): void {
    const options = `--interface HERE --key-file n${k}.key --data store --lamps own --json`;
    this.nodes.set(k, this.launch(`n${k}`, `node town.json n${k} ${options}`));
  }

  /** Returns the bulbs that are lit at a cabinet, such as `['EW/green', 'NS/red']`. */
  readBulbs(k: number): string[] {
    const folder = this.sandbox.path(`n${k}/bulbs/x${k}`);
    return readdirSync(folder, { recursive: true, encoding: 'utf8' })
      .filter((file) => /^[^/]+\/[^/]+\/value$/.test(file))
      .filter((file) => readFileSync(`${folder}/${file}`, 'utf8').startsWith('1'))
      .map((file) => file.replace('/value', ''))
      .sort();
  }

  /** Returns a person's `greenwave watch`, which the tests share. */
  watchOf(person: Person, { operates = true } = {}): Promise<Watch> {
    const flags = operates ? ` --operate --by ${USER_NAMES[person]}` : '';
    const words = `watch town.json --interface HERE --key-file ${person}.key --json${flags}`;
    return this.#watches.getOrInsertComputed(words, async () => {
      const watch = this.launch(OFFICE, words);
      const findUrl = () => /Web UI: (\S+)/.exec(watch.stderr)?.[1];
      return { watch, url: await watch.until('the address', findUrl, POLLING.timeout) };
    });
  }

  /** Opens a person's page at 1280 × 800, and waits until it shows all nodes. It closes after the test. */
  async open(person: Person = 'ann', options: { operates?: boolean } = {}): Promise<OpenedPage> {
    const opened = await open(this.browser, (await this.watchOf(person, options)).url);
    await opened.page.getByText(`${CABINETS.length} of ${CABINETS.length} nodes`).waitFor();
    return opened;
  }

  async #start(): Promise<void> {
    const { sandbox } = this;
    const hosts = [...CABINETS.map((k) => `n${k}`), OFFICE];
    this.#network = await Network.open(hosts, sandbox.folder, 1);
    for (const host of hosts) {
      mkdirSync(sandbox.path(host), { mode: 0o700 });
      sandbox.file(`${host}/town.json`, town);
    }
    const run = async (words: string) => {
      const command = this.launch(OFFICE, words);
      expect(await command.ended(POLLING.timeout), command.stderr).toBe(0);
    };
    const addKey = (words: string) =>
      run(`key add town.json ${words} --offline --key-file admin.key`);
    await run('key init town.json');
    await addKey('--all-boards');
    for (const k of CABINETS) {
      renameSync(sandbox.path(`${OFFICE}/n${k}.key`), sandbox.path(`n${k}/n${k}.key`));
      this.startDriver(k);
      this.startNode(k);
    }
    for (const [name, permissions] of Object.entries(PEOPLE))
      await addKey(`--person ${name} ${permissions}`);
    const quoted = [...this.enter(OFFICE), findChromium()].map((word) => `'${word}'`);
    const chromium = sandbox.file('chromium', `#!/bin/sh\nexec ${quoted.join(' ')} "$@"\n`);
    chmodSync(chromium, 0o700);
    this.#browser = await launchBrowser(chromium);
    await this.watchOf('ann');
    const isGreen = (k: number) => this.readBulbs(k).some((bulb) => bulb.endsWith('green'));
    for (const k of CABINETS) await vi.waitFor(() => expect(isGreen(k)).toBe(true), POLLING);
  }
}
