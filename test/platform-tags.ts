/** Vitest tags for tests that need a certain operating system. Elsewhere they are skipped. */

const needs = (name: string, isMet: boolean, description: string) => ({
  name,
  description,
  ...(!isMet && { skip: true }),
});

export const platformTags = [
  needs(
    'linux',
    process.platform === 'linux',
    'need Linux (pins, /proc or several loopback addresses)',
  ),
  needs(
    'posix',
    process.platform !== 'win32',
    'need Linux or macOS (sh, signals, POSIX paths, symbolic links or file modes)',
  ),
];
