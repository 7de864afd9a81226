/**
 * Runs `greenwave conform` against real nodes over real sockets. The Greenwave node and the Python
 * node meet every requirement. When a one-line bug is injected into the Python node, the matching
 * requirement fails.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { realClock } from '../../actors/bus/clock.ts';
import type { Contract } from '../../protocol/cluster/timing.ts';
import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import {
  type ConformanceReport,
  runConformanceTest,
} from '../../simulation/conformance/conformance-run.ts';
import type { RequirementId } from '../../simulation/conformance/requirements.ts';
import { udpTcp } from '../../transport/sockets/udp-tcp.ts';
import { nextPort } from '../ports.ts';
import { crossroads, relaxedTiming } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';

const HOST = '127.0.0.1';
const python = fileURLToPath(new URL('../interop/node.py', import.meta.url));
const sandbox = new Sandbox();
const key = sandbox.path('town.key');
const children: ChildProcess[] = [];

/** A timeout that is long enough even on a heavily loaded test host. */
const WAIT_MS = 100_000;

/**
 * Creates a single-node district with its own TCP ports, because all test districts share one
 * network and must not receive each other's messages.
 */
const createTestDistrict = async (name: string) => {
  const [tcpPort, port] = [nextPort(), nextPort()];
  const plain = crossroads(1, discoveryPort(0), name);
  const contract: Contract = {
    timing: { ...lan(), ...relaxedTiming },
    discovery: { ...discoveryDefault, ...plain.discovery, tcpPort },
  };
  const file = sandbox.file(`${name}.json`, { ...plain, ...contract });
  return { name, contract, file, port, target: { host: HOST, port: tcpPort } };
};

const startPython = (program: string, file: string): ChildProcess => {
  const child = spawn('python3', [program, file, 'py'], { stdio: 'ignore' });
  children.push(child);
  return child;
};

beforeAll(async () => {
  expect(await sandbox.start('key', key, '--no-operator').ended()).toBe(0);
});
afterAll(async () => {
  for (const child of children) child.kill('SIGKILL');
  await sandbox.clear();
});

describe('greenwave conform', () => {
  /**
   * Starts `greenwave conform` and then the node, and stops the node when the command prompts for
   * it.
   */
  const conform = async (
    name: string,
    start: (file: string) => { kill(): void },
    ...more: readonly string[]
  ): Promise<ConformanceReport> => {
    const { file, port, target } = await createTestDistrict(name);
    const address = `${target.host}:${target.port}`;
    const options = ['--json', '--leave', '--steps', '30', '--port', `${port}`, ...more];
    const command = sandbox.start('conform', address, file, ...options);
    await command.until('the command to be ready', () =>
      command.stderr.includes('waiting for a node at'),
    );
    const node = start(file);
    const shouldStopNode = () =>
      command.stderr.includes('stop the node now') || command.code !== undefined;
    await command.until('the prompt to stop the node', shouldStopNode, WAIT_MS);
    node.kill();
    const code = await command.ended(WAIT_MS);
    const findings = JSON.parse(command.stdout) as ConformanceReport;
    const { verdicts, pauseMs } = findings;
    const wrong = verdicts.filter(({ verdict }) => verdict !== 'passed');
    expect(wrong, JSON.stringify({ name, pauseMs })).toEqual([]);
    expect(code).toBe(0);
    return findings;
  };
  const greenwaveNode = (...more: readonly string[]) => {
    return (file: string) => {
      const node = sandbox.start('node', file, 'n1', '--no-data', '--json', ...more);
      return { kill: () => node.signal('SIGTERM') };
    };
  };

  test('passes the Greenwave node, with and without keys, and the Python node', async () => {
    const found = await Promise.all([
      conform('plain', greenwaveNode()),
      conform('keyed', greenwaveNode('--key-file', key), '--key-file', key),
      conform('snake', (file) => {
        const child = startPython(python, file);
        return { kill: () => child.kill('SIGTERM') };
      }),
    ]);
    expect(found.map(({ node }) => node)).toEqual(['n1', 'n1', 'py']);
  });

  test('reports which nodes were detected if none has the target address, and exits with code 2', async () => {
    const { file, port, target } = await createTestDistrict('nobody');
    const options = ['--wait', '1', '--port', `${port}`];
    const command = sandbox.start('conform', `${HOST}:${target.port}`, file, ...options);
    expect(await command.ended()).toBe(2);
    expect(command.stderr).toMatch(
      /no node announced this address within 1 s; no other node was detected/,
    );
    const wrong = sandbox.start('conform', 'localhost', file);
    expect(await wrong.ended()).toBe(2);
    expect(wrong.stderr).toMatch(/It must be an IPv4 address and a TCP port/);
  });

  test('refuses the key of a holder, which cannot speak for the emulated members', async () => {
    const { file, target } = await createTestDistrict('holder');
    const directory = sandbox.path('holder-keys');
    expect(await sandbox.start('key', 'init', file, '--out', directory).ended()).toBe(0);
    const address = `${HOST}:${target.port}`;
    const command = sandbox.start('conform', address, file, '--key-file', `${directory}/admin.key`);
    expect(await command.ended()).toBe(2);
    expect(command.stderr).toMatch(
      /is the key of admin, which cannot speak for the emulated members/,
    );
  });
});

interface InjectedBug {
  readonly bug: string;
  readonly line: string;
  readonly replacement: string;
  readonly found: RequirementId;
}

const injectedBugs: readonly InjectedBug[] = [
  {
    bug: 'votes twice in one term',
    line: "if said['term'] == self.term and self.voted_for is None and self.is_up_to_date(said):",
    replacement: "if said['term'] == self.term and self.is_up_to_date(said):",
    found: 'once',
  },
  {
    bug: 'acknowledges its whole log instead of the matched prefix',
    line: '                     index=self.matched)',
    replacement: '                     index=self.end()[1])',
    found: 'honest',
  },
  {
    bug: 'does not increment its counter for heartbeats',
    line: '        self.counter += 1\n',
    replacement: "        self.counter += kind != 'detector.beat'\n",
    found: 'counter',
  },
  {
    bug: 'votes for a candidate with an outdated log',
    line: "return (said['lastTerm'], said['lastIndex']) >= self.end()",
    replacement: 'return True',
    found: 'votes',
  },
  {
    bug: 'accepts entries after a gap',
    line: "if skipped == 0 and self.term_at(previous) != said['prevTerm']:",
    replacement: "if skipped == 0 and self.term_at(previous) not in (said['prevTerm'], None):",
    found: 'gap',
  },
  {
    bug: 'accepts duplicate messages',
    line: 'if counter in seen or counter <= highest - WINDOW:',
    replacement: 'if counter <= highest - WINDOW:',
    found: 'repeated',
  },
  {
    bug: 'handles vote requests while it has a leader',
    line: "if self.leader and not said['transfer'] and not is_repeated:",
    replacement: 'if False:',
    found: 'heeds',
  },
  {
    bug: 'accepts entries from an older term',
    line: '        if term < self.term:\n',
    replacement: '        if False:\n',
    found: 'stale',
  },
  {
    bug: 'omits a feature from its admission request',
    line: "'features': FEATURES}",
    replacement: "'features': FEATURES[1:]}",
    found: 'features',
  },
];

test('detects each bug that is injected into the Python node', async () => {
  const source = readFileSync(python, 'utf8');
  const results = await Promise.all(
    injectedBugs.map(async ({ line, replacement, bug }, k) => {
      expect(
        source.split(line),
        `node.py must contain this line exactly once: ${line}`,
      ).toHaveLength(2);
      const program = sandbox.file(
        `planted-${k}.py`,
        source.replace(line, () => replacement),
      );
      const { name, contract, file, port, target } = await createTestDistrict(`planted-${k}`);
      const transport = () => udpTcp({ discovery: contract.discovery, tcpPort: port });
      const trial = runConformanceTest({
        transports: [transport(), transport()],
        clock: realClock,
        wall: Date.now,
        district: { name, contract },
        target,
        randomMessages: { seed: 1, steps: 0 },
        waitMs: 20_000,
      });
      startPython(program, file);
      const { verdicts } = await trial;
      const failed = verdicts.flatMap(({ id, verdict }) => (verdict === 'failed' ? [id] : []));
      return { bug, failed };
    }),
  );
  for (const [k, { found, bug }] of injectedBugs.entries()) {
    expect(results[k]?.bug).toBe(bug);
    expect(results[k]?.failed, bug).toContain(found);
  }
});
