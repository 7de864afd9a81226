/**
 * Builds the previous release. `.ci/run` does this before the tests, because a build would disturb
 * the tests that run in real time.
 */
import { buildRevision, findCommit, PREVIOUS_RELEASE } from './previous-release.ts';

const { version, commit } = PREVIOUS_RELEASE;
const result = findCommit(commit) ? buildRevision(commit) : 'not in the Git history';
process.stdout.write(`release ${version}: ${result}\n`);
