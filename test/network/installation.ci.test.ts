/**
 * Follows the manual's installation, reboot and upgrade under systemd. The commands are those of
 * the manual's code blocks. The container has no npm, and no network but its own.
 */
import { execFile } from 'node:child_process';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, type TestContext, test, vi } from 'vitest';
import { blocksOf } from '../docs/blocks.ts';
import { hasPreviousRelease, locatePrevious } from '../e2e/previous-release.ts';
import { removeFolder } from '../remove-folder.ts';
import { ROOT } from '../source-text.ts';
import { Container, findMissingForContainer, WAIT } from './container.ts';
import { isSkipped } from './prerequisites.ts';

const MANUAL = 'docs/operate/installation.md';
const UPGRADE = 'docs/operate/upgrade.md';
const TUTORIAL = 'docs/start/first-crossing.md';
const LINES = { roadGreen: 22, walkGreen: 24, button: 5 };
const STATUS = 'greenwave status /etc/greenwave/town.json --key-file admin.key';
const EVENT_LOG =
  'sudo -u greenwave greenwave event-log x1 /etc/greenwave/town.json --event-log /var/lib/greenwave/event-log';

const execute = promisify(execFile);

/** Returns the only shell block of a page that contains the text. */
const findBlock = (page: string, text: string, root = ROOT): string => {
  const blocks = blocksOf(page, 'sh', root).filter((block) => block.includes(text));
  expect(blocks, `blocks of ${page} with "${text}"`).toHaveLength(1);
  return blocks[0] ?? '';
};

let downloads: string;

const startCabinet = async ({ onTestFailed, onTestFinished }: TestContext): Promise<Container> => {
  const cabinet = new Container();
  let journal = '';
  onTestFailed(() => console.log(journal));
  onTestFinished(async () => {
    journal = await cabinet.run("journalctl -u 'greenwave-*' -n 150 | cut -c1-300").catch(String);
    await cabinet.remove();
  });
  await cabinet.create();
  await cabinet.boot({ hasChip: true });
  return cabinet;
};

const installArchive = async (cabinet: Container) => {
  const [archive = ''] = readdirSync(downloads).filter((name) => name.includes('cabinet'));
  copyFileSync(join(downloads, archive), join(cabinet.root, 'root', archive));
  await cabinet.run(findBlock(MANUAL, 'tar -x'));
};

/** Follows the tutorial of a checkout, without the steps that only try the crossing out. */
const followTutorial = async (cabinet: Container, root = ROOT) => {
  const blocks = [
    'greenwave new',
    'unreviewed',
    'cat > pins.sh',
    'cat > wiring',
    'key init',
    'systemctl enable',
  ].map((text) => findBlock(TUTORIAL, text, root));
  for (const block of blocks) {
    // Without real-time priority, a busy host would trip the watchdog, which is optional.
    await cabinet.run(block.replace(/^pin 25 .*\n/m, ''));
  }
};

const readProperty = (cabinet: Container, service: string, property: string) =>
  cabinet.run(`systemctl show --value -p ${property} greenwave-${service}@x1`);

/** Returns an id for each service, which changes at every start. */
const readInvocations = (cabinet: Container) =>
  Promise.all(
    ['node', 'lamps', 'inputs', 'pins'].map((service) =>
      readProperty(cabinet, service, 'InvocationID'),
    ),
  );

const waitForPin = (cabinet: Container, line: number) =>
  vi.waitFor(() => expect(cabinet.isHigh(line), `line ${line}`).toBe(true), WAIT);

/** Waits for the road's green, presses the button, and waits for the pedestrians' green. */
const expectService = async (cabinet: Container) => {
  await waitForPin(cabinet, LINES.roadGreen);
  const countPresses = async () =>
    (await cabinet.run(EVENT_LOG)).split('\n').filter((line) => line.split(',')[2] === '90').length;
  const before = await countPresses();
  cabinet.setPin(LINES.button, 0);
  await vi.waitFor(async () => expect(await countPresses()).toBeGreaterThan(before), WAIT);
  cabinet.setPin(LINES.button, 1);
  await waitForPin(cabinet, LINES.walkGreen);
  // The exit code is 0 only without an alarm.
  await vi.waitFor(() => cabinet.run(STATUS), WAIT);
};

const expectRecoveryFromLateChip = async (cabinet: Container) => {
  await cabinet.reboot({ hasChip: false });
  // By default, systemd would give up after five starts.
  await vi.waitFor(
    async () => expect(Number(await readProperty(cabinet, 'pins', 'NRestarts'))).toBeGreaterThan(5),
    WAIT,
  );
  expect(await cabinet.run('systemctl is-active multi-user.target')).toBe('active');
  await vi.waitFor(
    async () => expect(await cabinet.run(`${STATUS} --json || true`)).toMatch(/lampsLost/),
    WAIT,
  );
  cabinet.addChip();
  await expectService(cabinet);
};

describe.skipIf(isSkipped('the installation under systemd', findMissingForContainer()))(
  'under systemd',
  () => {
    beforeAll(async () => {
      downloads = mkdtempSync(join(tmpdir(), 'greenwave-downloads-'));
      await execute(process.execPath, [join(ROOT, 'tools/releases/pack-cabinet.ts'), downloads]);
    });
    afterAll(() => removeFolder(downloads));

    test('a cabinet is installed with the tested dependencies, and boots without a link', async (context) => {
      const cabinet = await startCabinet(context);
      await installArchive(cabinet);
      const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8'));
      const locked = Object.entries<{ version: string; dev?: boolean }>(packages).filter(
        ([, { dev }]) => !dev,
      );
      const installed = await cabinet.run(
        `cd /opt/greenwave; node -p 'process.argv.slice(1).map((path) => JSON.parse(fs.readFileSync(path)).version).join()' ` +
          locked.map(([path]) => join(path, 'package.json')).join(' '),
      );
      expect(installed).toBe(locked.map(([, { version }]) => version).join());

      // `eth0` has a carrier while the other end of its cable, `switch`, is up.
      cabinet.write(
        'etc/systemd/network/eth0.netdev',
        '[NetDev]\nName=eth0\nKind=veth\n[Peer]\nName=switch\n',
      );
      cabinet.write(
        'etc/systemd/network/eth0.network',
        '[Match]\nName=eth0\n[Network]\nAddress=10.0.0.1/24\n',
      );
      const hasAddress = async () => (await cabinet.run('ip address')).includes('10.0.0.1');
      const connect = async () => {
        await vi.waitFor(() => cabinet.run('ip link set switch up'), WAIT);
        await vi.waitUntil(hasAddress, WAIT);
      };
      await cabinet.run('systemctl enable --now systemd-networkd');
      await connect();

      await cabinet.run(findBlock(TUTORIAL, 'greenwave new').replace('crossing.json', 'town.json'));
      await cabinet.run(findBlock(TUTORIAL, 'unreviewed').replace('crossing.json', 'town.json'));
      await cabinet.run(findBlock('docs/operate/security.md', 'key init'));
      await cabinet.run(
        'mkdir /etc/greenwave; cp town.json /etc/greenwave; mv n1.key /etc/greenwave/town.key',
      );
      await cabinet.run(findBlock(MANUAL, 'useradd'));
      const waitForGreen = async () => {
        await vi.waitFor(
          () => cabinet.run('grep 1 /var/lib/greenwave/bulbs/x1/road/green/value'),
          WAIT,
        );
      };
      const status = `${STATUS} --interface 10.0.0.1`;
      await waitForGreen();
      await vi.waitFor(() => cabinet.run(status), WAIT);

      // Any other service of the host may wait for the network, here without a limit.
      cabinet.write(
        'etc/systemd/system/systemd-networkd-wait-online.service.d/patient.conf',
        '[Service]\nExecStart=\nExecStart=/lib/systemd/systemd-networkd-wait-online --timeout=0\n',
      );
      await cabinet.run('systemctl add-wants multi-user.target network-online.target');
      await cabinet.reboot({ hasChip: true });
      await waitForGreen();
      expect(await hasAddress()).toBe(false);
      expect(await cabinet.run('systemctl is-active network-online.target || true')).toBe(
        'inactive',
      );
      await connect();
      await vi.waitFor(() => cabinet.run(status), WAIT);
      expect(await readProperty(cabinet, 'node', 'NRestarts')).toBe('0');
    });

    test('the tutorial’s crossing starts at boot, also if its GPIO chip is late', async (context) => {
      const cabinet = await startCabinet(context);
      await installArchive(cabinet);
      await followTutorial(cabinet);
      await waitForPin(cabinet, LINES.roadGreen);
      await expectRecoveryFromLateChip(cabinet);

      // The pin script switches the bulbs, and so must never run beside the driver.
      const readTime = async (service: string, property: string) =>
        Number(await readProperty(cabinet, service, `${property}TimestampMonotonic`));
      const started = await readTime('lamps', 'ActiveEnter');
      await cabinet.run('systemctl restart greenwave-pins@x1');
      await vi.waitFor(
        async () => expect(await readTime('lamps', 'ActiveEnter')).toBeGreaterThan(started),
        WAIT,
      );
      const times = await Promise.all([
        readTime('lamps', 'InactiveEnter'),
        readTime('pins', 'InactiveExit'),
        readTime('pins', 'ActiveEnter'),
        readTime('lamps', 'InactiveExit'),
      ]);
      expect([started, ...times]).toEqual([started, ...times].toSorted((a, b) => a - b));
      await waitForPin(cabinet, LINES.roadGreen);

      // Neither the node nor the pins start a driver that a technician has stopped.
      await cabinet.run('systemctl stop greenwave-lamps@x1; systemctl restart greenwave-pins@x1');
      await cabinet.run('systemctl kill -s KILL --kill-whom=main greenwave-node@x1');
      await vi.waitFor(
        async () => expect(await readProperty(cabinet, 'node', 'NRestarts')).toBe('1'),
        WAIT,
      );
      expect(await readProperty(cabinet, 'lamps', 'ActiveState')).toBe('inactive');
    });

    test.skipIf(!hasPreviousRelease())(
      'an upgrade from the previous release installs the new units, and stops the node only to restart it',
      async (context) => {
        const cabinet = await startCabinet(context);
        const previous = locatePrevious('.');
        const pack = join(previous, 'tools/releases/pack-cabinet.ts');
        await execute(process.execPath, [pack, join(cabinet.root, 'root')]);
        // Until the version is raised, both releases would take the same directory.
        await cabinet.run(
          findBlock(MANUAL, 'tar -x', previous).replaceAll(
            /\/opt\/greenwave-\S+/g,
            '/opt/previous',
          ),
        );
        await followTutorial(cabinet, previous);
        await waitForPin(cabinet, LINES.roadGreen);

        const before = await readInvocations(cabinet);
        await installArchive(cabinet);
        await cabinet.run(findBlock(UPGRADE, 'systemctl reenable'));
        expect(await readInvocations(cabinet)).toEqual(before);
        for (const unit of readdirSync(join(ROOT, 'systemd')))
          expect(await cabinet.run(`cat /etc/systemd/system/${unit}`)).toBe(
            readFileSync(join(ROOT, 'systemd', unit), 'utf8').trim(),
          );
        expect(await readProperty(cabinet, 'node', 'After')).not.toContain('network');

        const listRestarted = async () =>
          (await readInvocations(cabinet)).map((id, index) => id !== before[index]);
        await cabinet.run(findBlock(UPGRADE, 'try-restart greenwave-node'));
        await vi.waitFor(() => cabinet.run(STATUS), WAIT);
        expect(await listRestarted()).toEqual([true, false, false, false]);
        await cabinet.run(findBlock(UPGRADE, 'try-restart greenwave-lamps'));
        expect(await listRestarted()).toEqual([true, true, true, false]);

        // Nothing may depend on the previous release any more.
        await cabinet.run('rm -r /opt/previous');
        await expectService(cabinet);
        await expectRecoveryFromLateChip(cabinet);
      },
    );
  },
);
