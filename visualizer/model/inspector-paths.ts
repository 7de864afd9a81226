/** The pages of an inspector. `/` shows the first, unless the user has asked for the second. */
export const STATECHARTS_PATH = '/statecharts';
export const STATELY_PATH = '/stately';
/** The first page has this parameter in its fragment after the second has failed to load. */
export const FRAME_FAILED = 'frame-failed';

/** Key of the access token in `sessionStorage`, which limits the token to one browser tab. */
export const TOKEN_KEY = 'greenwave-token';
