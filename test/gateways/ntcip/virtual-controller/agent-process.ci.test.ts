/** Checks the agent with Debian's `snmp` tools, which share no code with net-snmp for Node.js. */
import { execFile, spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import snmp from 'net-snmp';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startAgent } from '../../../../gateways/ntcip/virtual-controller/agent.ts';
import { VirtualController } from '../../../../gateways/ntcip/virtual-controller/controller.ts';
import { defaultDatabase } from '../../../../gateways/ntcip/virtual-controller/database.ts';
import type { Quirks } from '../../../../gateways/ntcip/virtual-controller/quirks.ts';

const ASC = '1.3.6.1.4.1.1206.4.2.1';
const V1 = '-v1 -c public';
const V2C = '-v2c -c public';
const V3 = '-v3 -u tester -l authPriv -a SHA -A password1 -x AES -X password2';
const NO_ANSWER = '-t 0.3';

const start = async (quirks: Quirks = {}) => {
  const controller = new VirtualController(defaultDatabase());
  controller.step();
  const user = {
    name: 'tester',
    level: snmp.SecurityLevel.authPriv,
    authProtocol: snmp.AuthProtocols.sha,
    authKey: 'password1',
    privProtocol: snmp.PrivProtocols.aes,
    privKey: 'password2',
  };
  const agent = await startAgent(controller, { port: 0, user, quirks });
  onTestFinished(agent.close);
  /** Runs a tool. In `operands` and in the output, `asc` stands for the OID prefix. */
  const run = (tool: string, options: string, operands: string) =>
    new Promise<string>((resolve) => {
      const line = `-On -r 0 -t 20 ${options} 127.0.0.1:${agent.port} ${operands}`;
      const env = { ...process.env, MIBS: '' };
      execFile(tool, line.replaceAll('asc', ASC).split(' '), { env }, (_, stdout, stderr) =>
        resolve((stdout + stderr).replaceAll(`.${ASC}`, 'asc')),
      );
    });
  return { controller, agent, run };
};

describe.skipIf(spawnSync('snmpget', ['-V']).error)('the agent (needs the package snmp)', () => {
  it.each([V1, V2C, V3])('reads and writes with %s', async (version) => {
    const { controller, run } = await start();
    const output = await run('snmpget', `${version} -Ox`, 'asc.1.4.1.4.1 asc.7.3.1.3.1.2');
    expect(output).toContain('asc.1.4.1.4.1 = INTEGER: 34');
    expect(output).toContain('Hex-STRING: 05 06 07 08');
    expect(await run('snmpset', version, 'asc.1.5.1.4.1 i 34')).toContain('INTEGER: 34');
    expect(controller.get(`${ASC}.1.5.1.4.1`)).toBe(34);
  });

  it.each([
    ['snmpwalk', V1],
    ['snmpbulkwalk', V2C],
  ])('lists every object in order for %s', async (tool, version) => {
    const { controller, run } = await start();
    const oids = (await run(tool, version, 'asc')).match(/^asc\S+(?= = (?!No more))/gm);
    expect(oids).toEqual(controller.oids().map((oid) => oid.replace(ASC, 'asc')));
  });

  it('answers noSuchName in version 1, and an exception in version 2c', async () => {
    const { run } = await start();
    const operands = 'asc.1.1.0 asc.1.2.1.4.17';
    expect(await run('snmpget', V1, operands)).toMatch(
      /noSuchName.*\nFailed object: asc.1.2.1.4.17/,
    );
    expect(await run('snmpget', V2C, operands)).toContain('No Such Instance');
  });

  it.each([
    [V1, 'asc.1.5.1.2.1 i 256', 'badValue'],
    [V1, 'asc.1.5.1.2.7 i 1', 'noSuchName'],
    [V2C, 'asc.1.2.1.4.2 i 1', 'notWritable'],
  ])('rejects a whole write with %s %s', async (version, operands, reason) => {
    const { controller, run } = await start();
    expect(await run('snmpset', version, `asc.1.5.1.4.1 i 2 ${operands}`)).toContain(reason);
    expect(controller.get(`${ASC}.1.5.1.4.1`)).toBe(0);
  });

  it.each<[Quirks, string, string, string]>([
    [{ maxVarbinds: 1 }, V1, 'asc.1.1.0 asc.1.3.0', 'tooBig'],
    [{ maxVarbinds: 1 }, V1, 'asc.1.1.0', 'INTEGER: 16'],
    [{ ignoreV2c: true }, `${V2C} ${NO_ANSWER}`, 'asc.1.1.0', 'Timeout'],
    [{ ignoreV2c: true }, V1, 'asc.1.1.0', 'INTEGER: 16'],
    [{ scalarInstance: '1' }, V1, 'asc.3.3.1', 'asc.3.3.1 = INTEGER: 5'],
    [{ scalarInstance: 'none' }, V1, 'asc.3.3', 'asc.3.3 = INTEGER: 5'],
    [{ scalarInstance: 'none' }, V1, 'asc.3.3.0', 'noSuchName'],
    [{ withoutV3Objects: true }, V1, 'asc.3.19.0', 'noSuchName'],
    [{ lossRate: 1 }, `${V1} ${NO_ANSWER}`, 'asc.1.1.0', 'Timeout'],
    [{ delayMs: 5000 }, `${V1} ${NO_ANSWER}`, 'asc.1.1.0', 'Timeout'],
    [{ delayMs: 50 }, V1, 'asc.1.1.0', 'INTEGER: 16'],
    [{}, `-v1 -c wrong ${NO_ANSWER}`, 'asc.1.1.0', 'Timeout'],
  ])('with %o answers %s %s with %s', async (quirks, options, operands, expected) => {
    const { run } = await start(quirks);
    expect(await run('snmpget', options, operands)).toContain(expected);
  });

  it('keeps answering after malformed datagrams', async () => {
    const { agent, run } = await start();
    const socket = createSocket('udp4');
    onTestFinished(() => void socket.close());
    for (const hex of ['', '30', '3084ffffffff', '30050201000400', '3080020100']) {
      socket.send(Buffer.from(hex, 'hex'), agent.port, '127.0.0.1');
    }
    expect(await run('snmpget', V1, 'asc.1.1.0')).toContain('INTEGER: 16');
  });
});
