/**
 * The HTML page of the local inspector server. It embeds the hosted Stately inspector in an iframe
 * and forwards the server's stream to it. The hosted inspector cannot send requests to this host,
 * and receives only the data that it displays.
 */
import { createHash } from 'node:crypto';

const style =
  'html, body, iframe { margin: 0; width: 100%; height: 100%; border: 0; display: block } ' +
  'p { position: fixed; inset: 0 0 auto; margin: 0; padding: 1em; background: #fff3cd; font: 16px system-ui }';

/**
 * Builds the inline script. The script reopens the stream whenever the inspector reports that it is
 * ready, and relies on the server's replay instead of buffering. It accepts messages only from the
 * iframe, after checking their origin.
 */
const buildScript = (origin: string): string => `
const inspector = document.querySelector('iframe');
const origin = ${JSON.stringify(origin)};
let stream;
const open = () => {
  const opened = new WebSocket('ws://' + location.host);
  const former = stream;
  stream = opened;
  former?.close();
  opened.onmessage = ({ data }) => inspector.contentWindow.postMessage(JSON.parse(data), origin);
  opened.onclose = () => { if (stream === opened) setTimeout(open, 1000); };
};
addEventListener('message', (event) => {
  if (event.source !== inspector.contentWindow || event.origin !== origin) return;
  if (event.data?.type !== '@statelyai.connected') return;
  document.querySelector('p').hidden = true;
  open();
});
`;

const cspHash = (text: string): string =>
  `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

const escapeHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('"', '&quot;').replaceAll('<', '&lt;');

export interface InspectorPage {
  readonly html: string;
  readonly headers: Readonly<Record<string, string>>;
}

export const buildInspectorPage = (inspector: URL, statecharts?: URL): InspectorPage => {
  const fallback = statecharts
    ? `<a href="${escapeHtml(statecharts.href)}">the statecharts of the web UI</a>`
    : 'the Statecharts view of the web UI, whose address <code>greenwave watch</code> prints';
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
<title>Greenwave in the Stately inspector</title>
<style>${style}</style>
<body>
<p>Waiting for the inspector from ${escapeHtml(inspector.host)}. Without internet, open ${fallback}.</p>
<iframe src="${escapeHtml(inspector.href)}" title="Stately inspector" referrerpolicy="no-referrer"></iframe>
<script>${script}</script>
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
