/**
 * Shows that every right-of-way rule is necessary. Each test breaks one rule in a copy of the
 * source, and expects two conflicting signal groups to be green or amber together in a simulation
 * that is safe with the original rules.
 */
import { describe, expect, test } from 'vitest';
import { copyOf, type Sabotage } from '../../../simulation/model-checker/sabotaged-copy.ts';
import { RightsSimulation, type Rules, STEPS } from './rights-simulation.ts';

interface Case extends Omit<Sabotage, 'file'> {
  /** Where the search starts, for a bug that few seeds expose. It still tries every seed. */
  readonly firstSeed?: number;
}

const file = 'machines/district/commands/right-of-way.ts';
const cases: Record<string, Case> = {
  'conflicting greens appear if right-of-way leases are separated by the maximum clock error instead of twice that error':
    {
      replace: 'const boundsMs = newest.clockBoundMs + timescale.clockBoundMs;',
      by: 'const boundsMs = newest.clockBoundMs;',
    },
  'conflicting greens appear if rights on the same timescale are separated by one clock bound instead of two':
    {
      replace: 'const gapMs = 2 * (newestTimescaleOf(state)?.clockBoundMs ?? 0);',
      by: 'const gapMs = newestTimescaleOf(state)?.clockBoundMs ?? 0;',
    },
  'conflicting greens appear if rights in the same grant are separated by one clock bound instead of two':
    {
      replace: '!areSeparated(a, b, 2 * newest.clockBoundMs)',
      by: '!areSeparated(a, b, newest.clockBoundMs)',
    },
  'conflicting greens appear if drift between timescales after the newest was opened is ignored': {
    replace: 'startMs + (clearMs - startMs) / (1 - (2 * driftPpm) / 1e6)',
    by: 'clearMs',
  },
  'conflicting greens appear if the clock drift before the latest leader change is ignored': {
    replace: 'to.boundMs + before.boundMs + accumulatedDriftMs',
    by: 'to.boundMs + before.boundMs',
    firstSeed: 633,
  },
  'conflicting greens appear if the error bound of the new leader is omitted from a chain of timescales':
    {
      replace: 'to.boundMs + before.boundMs + accumulatedDriftMs',
      by: 'before.boundMs + accumulatedDriftMs',
    },
  'conflicting greens appear if the sum of the clock offset bounds omits the bound of an earlier leader':
    {
      replace: 'to.boundMs + before.boundMs + accumulatedDriftMs',
      by: 'to.boundMs + accumulatedDriftMs',
    },
  'conflicting greens appear if the offset between timescales is assumed to be exact': {
    replace: 'interval.untilMs + boundsMs + relation.boundMs',
    by: 'interval.untilMs + boundsMs',
  },
  'conflicting greens appear if a new leader does not wait when its clock offset from the previous leader is unknown':
    {
      replace: 'startMs + maxElapsedMs(timescale.horizonMs, driftPpm) + boundsMs',
      by: 'startMs',
    },
  'conflicting greens appear if a right-of-way lease may end more than `rightHorizonMs` ahead': {
    replace: 'if (endMs > latestEndMs)',
    by: 'if (endMs > Number.POSITIVE_INFINITY)',
  },
  'conflicting greens appear if the horizon is measured from the grant instead of the last known presence':
    {
      replace: 'computeMajorityPresenceMs(state, command, nodes) + newest.horizonMs',
      by: 'nowMs + newest.horizonMs',
    },
  'conflicting greens appear if half of the nodes count as a majority': {
    replace: 'Math.floor(nodes.length / 2)',
    by: 'Math.floor((nodes.length - 1) / 2)',
  },
  'conflicting greens appear if a node counts as present as soon as it joins another cluster': {
    replace:
      'maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, timing.clockDriftPpmMax)',
    by: '0 * maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, timing.clockDriftPpmMax)',
  },
  'conflicting greens appear if the waiting period of a joining node omits the maximum clock error':
    {
      replace: 'maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, ',
      by: 'maxElapsedMs(timing.rightHorizonMs, ',
      firstSeed: 1967,
    },
  'conflicting greens appear if the waiting period of a joining node omits the clock drift': {
    replace:
      'maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, timing.clockDriftPpmMax)',
    by: 'maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, 0 * timing.clockDriftPpmMax)',
    firstSeed: 1636,
  },
  'conflicting greens appear if a released lease can be extended': {
    replace: 'if (extended.released)',
    by: 'if (false)',
    firstSeed: 812,
  },
  'conflicting greens appear if any incarnation of a node may release the node’s lease': {
    replace: 'if (registeredIncarnation !== incarnation)',
    by: 'if (false)',
    firstSeed: 1817,
  },
  'conflicting greens appear if a right-of-way lease is pruned as soon as it ends': {
    replace: 'isRetained(state, interval, command) &&',
    by: 'interval.untilMs > command.nowMs &&',
  },
  'conflicting greens appear if a permissive green can be extended as a protected green': {
    replace: 'if (grant.permissive !== extended.permissive)',
    by: 'if (false)',
  },
  'conflicting greens appear if the conflict check treats every green as permissive': {
    replace: 'table.allows(a.group, a.permissive, b.group, b.permissive)',
    by: 'table.allows(a.group, true, b.group, true)',
  },
};

/**
 * Maximum number of simulations per test. Every injected bug is detected before this limit is
 * reached.
 */
const SIMULATIONS_MAX = 4000;

const loadSabotagedRules = async (sabotage: Omit<Sabotage, 'file'>): Promise<Rules> => {
  const copy = copyOf({ file, ...sabotage });
  return {
    state: (await copy.load(
      'machines/district/replicated-state/apply-command.ts',
    )) as Rules['state'],
    rights: (await copy.load('machines/district/commands/right-of-way.ts')) as Rules['rights'],
  };
};

describe('mutations of the right-of-way rules', () => {
  test.each(Object.entries(cases))('%s', async (_, { firstSeed = 1, ...sabotage }) => {
    const rules = await loadSabotagedRules(sabotage);
    let violation: string | undefined;
    for (let k = 0; violation === undefined && k < SIMULATIONS_MAX; k += 1) {
      const seed = ((firstSeed - 1 + k) % SIMULATIONS_MAX) + 1;
      violation = new RightsSimulation(rules, seed).run(STEPS);
    }
    expect(violation).toMatch(/^n\d\.\d+ by .* and n\d\.\d+ by .* for [\d.e-]+ ms$/);
  });
});
