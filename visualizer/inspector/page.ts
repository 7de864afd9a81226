/**
 * The page that the user opens to use Stately's hosted inspector. It embeds that in an iframe
 * and forwards the server's stream to it. The hosted inspector cannot send requests to this host,
 * and receives only the data that it displays. If it does not load, the page goes on to the
 * Statecharts view of the web UI, which says so. The query holds that view's selection, and is not
 * passed to the iframe.
 */

import { createHash } from 'node:crypto';
import { escapeXml } from '../../runtime/xml-text.ts';
import { FRAME_FAILED, STATECHARTS_PATH, TOKEN_KEY } from '../model/inspector-paths.ts';

const HOSTED_INSPECTOR = new URL('https://stately.ai/inspect');

/** Returns the inspector to embed, and whether the user has asked to open it at once. */
export const selectFrame = ({
  stately,
  frame,
}: {
  readonly stately?: true;
  readonly frame?: URL;
}) => ({
  frame: frame ?? HOSTED_INSPECTOR,
  opensFrame: stately === true || frame !== undefined,
});

/**
 * How long the inspector has to report that it is ready, after its frame's `load` event and in all.
 * A page cannot see why a frame has failed: that event also fires for the browser's error page, and
 * not at all while a firewall drops the packets.
 */
const READY_TIMEOUT_MS = 4_000;
const LOAD_TIMEOUT_MS = 15_000;
/** The actors of running nodes arrive within this time after the stream opens. */
const FIRST_ACTOR_MS = 1_000;

const style = `
body { margin: 0; height: 100vh; display: flex; flex-direction: column; font: 14px/24px system-ui }
header { display: flex; flex-wrap: wrap; gap: 4px 16px; padding: 6px 12px }
h1, p { margin: 0; font-size: inherit }
button { font: inherit; padding-block: 0 }
code { white-space: nowrap }
main { flex: 1; display: flex; border-top: 1px solid #ccc }
iframe { flex: 1; min-width: 0; border: 0 }
`;

/**
 * Builds the inline script. The script reopens the stream whenever the inspector reports that it is
 * ready, and relies on the server's replay instead of buffering. It accepts messages only from the
 * iframe, after checking their origin. It precedes the iframe, so that it misses no event.
 */
const buildScript = (origin: string): string => `
const find = (selector) => document.querySelector(selector);
const origin = ${JSON.stringify(origin)};
const printed = new URLSearchParams(location.hash.slice(1)).get('token');
if (printed) sessionStorage.setItem('${TOKEN_KEY}', printed);
const token = sessionStorage.getItem('${TOKEN_KEY}') ?? '';
let stream;
let mayLeave = true;
if (find('a')) find('a').search = location.search;
const fallBack = () => {
  if (mayLeave && find('a')) location.replace(find('a').href + '#${FRAME_FAILED}');
  else find('#failed').hidden = false;
};
setTimeout(fallBack, ${LOAD_TIMEOUT_MS});
document.addEventListener('load', ({ target }) => {
  if (target === find('iframe')) setTimeout(fallBack, ${READY_TIMEOUT_MS});
}, true);
find('button')?.addEventListener('click', () => {
  mayLeave = false;
  find('#fallback').hidden = true;
});
const running = new Set();
const updateHint = () => { find('#no-node').hidden = running.size > 0; };
const open = () => {
  const opened = new WebSocket('ws://' + location.host + '/?' + new URLSearchParams({ token }));
  const former = stream;
  stream = opened;
  former?.close();
  running.clear();
  opened.onopen = () => setTimeout(updateHint, ${FIRST_ACTOR_MS});
  opened.onmessage = ({ data }) => {
    const message = JSON.parse(data);
    find('iframe').contentWindow.postMessage(message, origin);
    if (!message.snapshot) return;
    if (message.snapshot.status === 'active') running.add(message.sessionId);
    else running.delete(message.sessionId);
    updateHint();
  };
  opened.onclose = () => { if (stream === opened) setTimeout(open, 1000); };
};
addEventListener('message', (event) => {
  if (event.source !== find('iframe')?.contentWindow || event.origin !== origin) return;
  if (event.data?.type !== '@statelyai.connected') return;
  mayLeave = false;
  find('#waiting').hidden = true;
  open();
});
`;

const cspHash = (text: string): string =>
  `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

interface InspectorPage {
  readonly html: string;
  readonly headers: Readonly<Record<string, string>>;
}

export const buildInspectorPage = (
  inspector: URL,
  {
    hasStatecharts,
    acceptsApplications,
  }: { readonly hasStatecharts: boolean; readonly acceptsApplications: boolean },
): InspectorPage => {
  const link = `<a href="${STATECHARTS_PATH}">Statecharts view</a>`;
  const fallback =
    '<span id="fallback">If it does not load, the Statecharts view opens. <button>Keep waiting</button></span>';
  const hint = acceptsApplications
    ? 'No program has sent an actor. Give <code>createActor</code> the option <code>inspect: createInspector()</code>, from <code>greenwave/inspect</code>.'
    : 'No node is running. Start one with <code>npx greenwave node</code> in another terminal, and it appears here.';
  const script = buildScript(inspector.origin);
  const policy = [
    "default-src 'none'",
    `script-src ${cspHash(script)}`,
    `style-src ${cspHash(style)}`,
    `frame-src ${inspector.origin}`,
    'connect-src ws://127.0.0.1:* ws://localhost:*',
    "frame-ancestors 'none'",
    "base-uri 'none'",
    "form-action 'none'",
  ];
  return {
    html: `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Greenwave in the Stately inspector</title>
<style>${style}</style>
<body>
<header>
<h1>Greenwave</h1>
${hasStatecharts ? link : ''}
<div role="status">
<p id="waiting">Waiting for the inspector from ${escapeXml(inspector.host)}. <strong id="failed" hidden>It has not loaded.</strong> ${hasStatecharts ? fallback : ''}</p>
<p id="no-node" hidden>${hint}</p>
</div>
</header>
<script>${script}</script>
<main><iframe src="${escapeXml(inspector.href)}" title="Stately inspector" referrerpolicy="no-referrer"></iframe></main>
</body>
</html>
`,
    headers: {
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': policy.join('; '),
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cache-control': 'no-store',
    },
  };
};
