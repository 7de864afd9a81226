/**
 * Replaces `node:stream` in the browser. The XML parser `sax` loads that module for a streaming
 * interface that Greenwave does not use, and works without it.
 */
export const Stream = undefined;
