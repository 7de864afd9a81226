/** Stately's inspector is a hosted web application, so it needs an internet connection. */

export const HOSTED_INSPECTOR = new URL('https://stately.ai/inspect');

/** A firewall that drops packets delays the start by this long. */
const CHECK_TIMEOUT_MS = 2_000;

/** Sends one HEAD request. Any response counts, because a server may serve only browsers. */
export const isReachable = (url: URL, timeoutMs = CHECK_TIMEOUT_MS): Promise<boolean> =>
  fetch(url, { method: 'HEAD', redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) }).then(
    () => true,
    () => false,
  );
