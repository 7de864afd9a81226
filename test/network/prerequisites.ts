/**
 * Detects the prerequisites of the network tests. If one is missing, the tests in this directory
 * are skipped with installation instructions. CI has all prerequisites.
 */
import { execFileSync } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';

/** Prefers the system Python, because the first one on PATH may be a slow version manager shim. */
export const python = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3';

const canRun = (command: string, ...args: string[]): boolean => {
  try {
    execFileSync(command, args, { stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
};

const canAccess = (device: string): boolean => {
  try {
    accessSync(device, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
};

/**
 * Returns true if network namespaces can be created. In a container, even root may lack the
 * capability.
 */
const canCreateNamespaces = (): boolean => {
  const name = `gwtest${process.pid}-trial`;
  const isCreated = canRun('ip', 'netns', 'add', name);
  if (isCreated) canRun('ip', 'netns', 'del', name);
  return isCreated;
};

const hasPython = canRun(python, '-c', 'import fcntl');

/**
 * Command prefix that gives a lamp driver real-time priority, because in a cabinet it has a
 * dedicated CPU. Without it, load on the test machine would delay lamp changes.
 */
export const realTimePriority: readonly string[] = canRun('chrt', '-r', '1', 'true')
  ? ['chrt', '-r', '1']
  : [];

const findMissing = (): string[] => {
  if (process.platform !== 'linux') return ['Linux'];
  const missing: string[] = [];
  if (process.getuid?.() !== 0) missing.push('root (run the tests as root)');
  const hasIp = canRun('ip', '-V');
  if (!hasIp) missing.push('ip (apt-get install iproute2)');
  if (!canRun('nft', '--version')) missing.push('nft (apt-get install nftables)');
  if (!hasPython) missing.push('python3 (apt-get install python3)');
  if (!canAccess('/dev/net/tun')) missing.push('/dev/net/tun (modprobe tun)');
  if (missing.length > 0) return missing;
  if (!canCreateNamespaces())
    missing.push('permission to create network namespaces (ip netns add)');
  if (!canRun('unshare', '--time', '--monotonic', '1', 'true')) {
    missing.push('time namespaces (unshare --time; Linux 5.6 and util-linux 2.36)');
  }
  return missing;
};

/** Missing prerequisites for the tests of `recorder.py`. */
export const missingForRecorder: readonly string[] = hasPython
  ? []
  : ['python3 (apt-get install python3)'];

/** Missing prerequisites for creating virtual hosts. */
export const missingForHosts: readonly string[] = findMissing();

/** Returns true if any prerequisite is missing, and then logs which tests are skipped and why. */
export const isSkipped = (what: string, missing: readonly string[]): boolean => {
  if (missing.length > 0) console.log(`skipped: ${what}; missing: ${missing.join(', ')}`);
  return missing.length > 0;
};
