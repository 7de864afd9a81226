/**
 * Builds the previous release, and with `--all` also the older ones. `.ci/run` does this before the
 * tests, because a build would disturb the tests that run in real time.
 */
import { buildRevision, findCommit, PREVIOUS_RELEASE, RELEASES } from './releases.ts';

for (const [release, commit] of Object.entries(RELEASES)) {
  if (release !== PREVIOUS_RELEASE && !process.argv.includes('--all')) continue;
  const result = findCommit(commit) ? buildRevision(commit) : 'not in the Git history';
  process.stdout.write(`release ${release}: ${result}\n`);
}
