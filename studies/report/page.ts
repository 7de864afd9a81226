/** The frame of every report: one HTML page without scripts or references to other resources. */

import type { PlannedFile } from '../../runtime/files/output-file.ts';
import { quoteForShell } from '../../runtime/io/child-processes.ts';
import { VERSION } from '../../runtime/version.ts';
import { html, type Markup, trusted } from './html.ts';
import { removeDirectories, toPublicCommand } from './public-command.ts';
import { REPORT_STYLE } from './report-style.ts';

interface Page {
  readonly title: string;
  /** Such as `Simulation study`. */
  readonly kind: string;
  /** A sentence that says where the figures come from. */
  readonly byline: string;
  /** What belongs on one page with the title, and the style rules that only this report needs. */
  readonly firstPage?: Markup;
  readonly style?: string;
  readonly body: Markup;
  /** The arguments of `greenwave` that repeat the study, and what else must be the same. */
  readonly command: readonly string[];
  readonly programs: string;
}

/** Matches the start of what `renderPage` returns. */
const PAGE_START = /^<!doctype html>.*<p class="byline">[^<]*\. Greenwave \d/s;

/** Declares an output as a page, which may replace an earlier one. */
export const planPage = (path: string): PlannedFile => ({
  path,
  kind: 'report',
  isEarlierReport: (head) => PAGE_START.test(head),
});

export const renderPage = (page: Page): string => {
  const { title, kind, byline, firstPage, style = '', body, command, programs } = page;
  const date = new Date().toLocaleDateString('en-GB', { dateStyle: 'long' });
  const { markup } = html`<!doctype html>
<html lang="en-GB">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${trusted(REPORT_STYLE + style)}</style>
</head>
<body>
<main>
<header>
<h1>${title}</h1>
<p class="byline">${kind}, ${date}. Greenwave ${VERSION}. ${byline}</p>
${firstPage}
</header>
${body}
<h2>Repeat this study</h2>
<p class="lead">Run this command in a directory that has the same files, with the same ${programs}.</p>
<pre>${['greenwave', ...toPublicCommand(command)].map((word, k) => html`${k > 0 && ' '}<span>${quoteForShell(word)}</span>`)}</pre>
</main>
</body>
</html>
`;
  return removeDirectories(markup, command);
};
