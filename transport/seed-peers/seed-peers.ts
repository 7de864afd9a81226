/**
 * Parses seed peers and resolves their DNS names. Names are resolved again at intervals, because a
 * seed may move, and DNS may be unavailable when a host boots. Sending never waits for DNS, and a
 * name that no longer resolves keeps its last addresses.
 */
import { lookup } from 'node:dns/promises';
import { isIPv4 } from 'node:net';
import type { Address } from '../transport.ts';

/** Maximum number of seeds, and of the addresses that are used from one DNS name. */
export const SEEDS_MAX = 64;
/** Interval between DNS lookups, and the shorter interval after a failure or without any peer. */
const RESOLVE_INTERVAL_MS = 30_000;
const RESOLVE_RETRY_MS = 3_000;

const HOST_NAME = /^(?=.{1,253}$)\w[\w-]{0,62}(\.\w[\w-]{0,62})*\.?$/;

export interface Seed {
  /** An IPv4 address or a DNS name. */
  readonly host: string;
  readonly port: number | undefined;
}

/** Parses `HOST` or `HOST:PORT`. Throws an error with a message for the user if it is invalid. */
export const parseSeed = (text: string): Seed => {
  const [, host, digits] = /^([^:]+)(?::(\d+))?$/.exec(text) ?? [];
  if (host === undefined || !(/^[\d.]+$/.test(host) ? isIPv4(host) : HOST_NAME.test(host))) {
    throw new Error(`"${text}" is not an IPv4 address or a DNS name with an optional :PORT`);
  }
  const firstOctet = Number.parseInt(host, 10);
  if (isIPv4(host) && (firstOctet === 0 || firstOctet >= 224)) {
    throw new Error(`"${text}" is not the address of a single host`);
  }
  const port = digits === undefined ? undefined : Number(digits);
  if (port !== undefined && (port < 1 || port > 65_535)) {
    throw new Error(`the port of "${text}" must be between 1 and 65535`);
  }
  return { host, port };
};

/** Parses a list of seeds. Throws if one is invalid or if there are too many. */
export const parseSeeds = (texts: readonly string[]): Seed[] => {
  if (texts.length > SEEDS_MAX) {
    throw new Error(
      `${texts.length} seed peers exceed the limit of ${SEEDS_MAX}; a few are enough`,
    );
  }
  return texts.map(parseSeed);
};

export interface SeedResolverOptions {
  readonly seeds: readonly Seed[];
  readonly defaultPort: number;
  /** Called when a name resolves to other addresses than before. */
  onChange(): void;
  /** Called once when a name fails to resolve, and once when it resolves again. */
  report(message: string): void;
  /** Returns the IPv4 addresses of a name. Defaults to the host's resolver. */
  readonly resolve?: (name: string) => Promise<readonly string[]>;
}

interface ResolvedSeed extends Seed {
  hosts: readonly string[];
  resolvedAtMs: number;
  isResolving: boolean;
  hasFailed: boolean;
}

const resolveOnHost = async (name: string): Promise<string[]> =>
  (await lookup(name, { family: 4, all: true })).map(({ address }) => address);

export class SeedResolver {
  readonly #options: SeedResolverOptions;
  readonly #seeds: readonly ResolvedSeed[];

  constructor(options: SeedResolverOptions) {
    this.#options = options;
    this.#seeds = options.seeds.map((seed) => ({
      ...seed,
      hosts: isIPv4(seed.host) ? [seed.host] : [],
      resolvedAtMs: Number.NEGATIVE_INFINITY,
      isResolving: false,
      hasFailed: false,
    }));
  }

  /** Returns the addresses of the seeds, as far as they are known. */
  addresses(): Address[] {
    const { defaultPort } = this.#options;
    return this.#seeds.flatMap(({ hosts, port = defaultPort }) =>
      hosts.map((host) => ({ host, port })),
    );
  }

  /** Starts the lookups that are due. At most one lookup per name is in progress. */
  refresh(nowMs: number, { hasPeers }: { readonly hasPeers: boolean }): void {
    for (const seed of this.#seeds) {
      const intervalMs = hasPeers && !seed.hasFailed ? RESOLVE_INTERVAL_MS : RESOLVE_RETRY_MS;
      if (isIPv4(seed.host) || seed.isResolving || nowMs - seed.resolvedAtMs < intervalMs) continue;
      seed.resolvedAtMs = nowMs;
      void this.#resolve(seed);
    }
  }

  async #resolve(seed: ResolvedSeed): Promise<void> {
    const { resolve = resolveOnHost, onChange, report } = this.#options;
    const previous = seed.hosts.join();
    seed.isResolving = true;
    try {
      seed.hosts = (await resolve(seed.host)).toSorted().slice(0, SEEDS_MAX);
      if (seed.hasFailed) report(`the seed peer ${seed.host} now resolves to ${seed.hosts[0]}`);
      seed.hasFailed = false;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (!seed.hasFailed) {
        report(
          `cannot resolve the seed peer ${seed.host} (${code ?? message}); check the name and ` +
            `the host's DNS settings; retrying every ${RESOLVE_RETRY_MS / 1000} s`,
        );
      }
      seed.hasFailed = true;
    }
    seed.isResolving = false;
    if (seed.hosts.join() !== previous) onChange();
  }
}
