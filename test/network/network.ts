/**
 * A virtual network of isolated hosts, connected by a switch with fault injection. Each host is a
 * network namespace with one veth link to the switch. The switch is also a namespace, so no traffic
 * reaches the test machine's own network. A separate cleanup process removes the namespaces when
 * this process exits, even after a crash.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { python } from './prerequisites.ts';

const execute = promisify(execFile);
const script = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** Constant offsets of a host's clocks. */
export interface Clocks {
  /** Offset of the wall clock. */
  readonly wallAheadMs: number;
  /** Offset of the monotonic clock, which simulates a longer uptime. */
  readonly monotonicAheadS: number;
}

/** Network impairments, applied independently to each copy of a forwarded frame. */
export interface Impairments {
  readonly delayMs: number;
  readonly jitterMs: number;
  readonly loss: number;
  readonly duplicate: number;
}

const PREFIX = `gwtest${process.pid}-`;
let networkCount = 0;

export class Network {
  readonly hosts: readonly string[];
  readonly #prefix: string;
  readonly #guard: ChildProcess;
  readonly #seed: number;
  #slow: ChildProcess | undefined;

  /** Creates a network with the given hosts. `folder` is deleted when the network is closed. */
  static async open(hosts: readonly string[], folder: string, seed: number): Promise<Network> {
    await execute(python, [script('guard.py')]);
    const network = new Network(hosts, folder, seed);
    try {
      await network.#waitForGuard();
      await network.#build();
    } catch (error) {
      await network.close();
      throw error;
    }
    return network;
  }

  private constructor(hosts: readonly string[], folder: string, seed: number) {
    networkCount += 1;
    this.hosts = hosts;
    this.#seed = seed;
    this.#prefix = `${PREFIX}${networkCount}-`;
    // Run the cleanup process in a separate session, so that Ctrl-C does not terminate it.
    this.#guard = spawn(python, [script('guard.py'), this.#prefix, folder], {
      detached: true,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
  }

  /** Waits until the cleanup process is ready. No namespace may be created before then. */
  async #waitForGuard(): Promise<void> {
    if (this.#guard.stdout) await once(this.#guard.stdout, 'data');
  }

  /** Returns the command prefix that runs a process in the host's network and time namespaces. */
  enter(host: string, { monotonicAheadS }: Pick<Clocks, 'monotonicAheadS'>): string[] {
    const ahead = ['--monotonic', `${monotonicAheadS}`, '--boottime', `${monotonicAheadS}`];
    return ['ip', 'netns', 'exec', this.#prefix + host, 'unshare', '--time', ...ahead];
  }

  addressOf(host: string): string {
    return `10.77.0.${this.#hostNumber(host)}`;
  }

  /** Partitions the network by blocking all frames between hosts on different sides. */
  async partition(...sides: (readonly string[])[]): Promise<void> {
    for (const side of sides) {
      const others = sides.filter((other) => other !== side).flat();
      await this.block(side, others);
    }
  }

  /** Blocks frames in one direction only. */
  async block(from: readonly string[], to: readonly string[]): Promise<void> {
    const ports = (hosts: readonly string[]) =>
      `{ ${hosts.map((host) => `"p${this.#hostNumber(host)}"`).join(', ')} }`;
    await this.#nft(`add rule bridge f faults iifname ${ports(from)} oifname ${ports(to)} drop`);
  }

  async unplug(host: string): Promise<void> {
    await this.#ip(`link set p${this.#hostNumber(host)} down`);
  }

  async plug(host: string): Promise<void> {
    await this.#ip(`link set p${this.#hostNumber(host)} up`);
  }

  /** Limits a host's link in both directions, with a queue of 1 s. Undefined removes the limit. */
  async limit(host: string, kbitPerS: number | undefined): Promise<void> {
    const queue = kbitPerS ? `tbf rate ${kbitPerS}kbit burst 1600 latency 1s` : 'pfifo';
    const ends = { [host]: 'eth0', switch: `p${this.#hostNumber(host)}` };
    for (const [owner, device] of Object.entries(ends)) {
      const command = `qdisc replace dev ${device} root ${queue}`;
      await execute('tc', ['-n', this.#name(owner), ...command.split(' ')]);
    }
  }

  /** Drops all multicast for as long as the network exists. */
  async dropMulticast(): Promise<void> {
    await this.#nft('add chain bridge f unicast { type filter hook forward priority 1; }');
    await this.#nft('add rule bridge f unicast ip daddr 224.0.0.0/4 drop');
  }

  /** Routes all links through a user-space switch that delays, drops and duplicates frames. */
  async impair(impairments: Impairments): Promise<void> {
    const taps = this.hosts.map((host) => `t${this.#hostNumber(host)}`);
    const enter = ['netns', 'exec', this.#name('switch'), python, script('switch.py')];
    const slow = spawn('ip', [...enter, `${this.#seed}`, ...taps], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    this.#slow = slow;
    await once(slow.stdout, 'data');
    slow.stdin.write(`${JSON.stringify(impairments)}\n`);
    await once(slow.stdout, 'data');
    for (const tap of taps) {
      const hostNumber = tap.slice(1);
      await this.#ip(
        `link set ${tap} master b${hostNumber}`,
        `link set ${tap} up`,
        `link set p${hostNumber} master b${hostNumber}`,
      );
    }
  }

  /** Clears all injected faults. */
  async heal(): Promise<void> {
    await this.#nft('flush chain bridge f faults');
    await this.#ip(
      ...this.hosts.flatMap((host) => {
        const port = `p${this.#hostNumber(host)}`;
        return [`link set ${port} master br0`, `link set ${port} up`];
      }),
    );
    const slow = this.#slow;
    this.#slow = undefined;
    if (!slow) return;
    slow.stdin?.end();
    if (slow.exitCode === null) await once(slow, 'exit');
  }

  /** Removes all hosts and kills every process that is still running on them. */
  async close(): Promise<void> {
    this.#guard.stdin?.end();
    if (this.#guard.exitCode === null) await once(this.#guard, 'exit');
  }

  #hostNumber(host: string): number {
    return this.hosts.indexOf(host) + 1;
  }

  #name(host: string): string {
    return this.#prefix + host;
  }

  async #build(): Promise<void> {
    const bridge = 'type bridge mcast_snooping 0 stp_state 0 forward_delay 0';
    for (const host of ['switch', ...this.hosts]) {
      await execute('ip', ['netns', 'add', this.#name(host)]);
    }
    await this.#ip(`link add br0 ${bridge}`, 'link set br0 up');
    for (const host of this.hosts) {
      const hostNumber = this.#hostNumber(host);
      await this.#ip(
        `link add b${hostNumber} ${bridge}`,
        `link set b${hostNumber} up`,
        `link add p${hostNumber} type veth peer name eth0 netns ${this.#name(host)}`,
        `link set p${hostNumber} master br0 up`,
      );
      await this.#ipAt(
        host,
        'link set lo up',
        `addr add ${this.addressOf(host)}/16 dev eth0`,
        'link set eth0 up',
        'route add 239.0.0.0/8 dev eth0',
      );
    }
    await this.#nft('add table bridge f');
    await this.#nft(
      'add chain bridge f faults { type filter hook forward priority 0; policy accept; }',
    );
  }

  #ip(...commands: string[]): Promise<void> {
    return this.#ipAt('switch', ...commands);
  }

  async #ipAt(host: string, ...commands: string[]): Promise<void> {
    for (const command of commands) {
      await execute('ip', ['-n', this.#name(host), ...command.split(' ')]);
    }
  }

  async #nft(command: string): Promise<void> {
    await execute('ip', ['netns', 'exec', this.#name('switch'), 'nft', command]);
  }
}
