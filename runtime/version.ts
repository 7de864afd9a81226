/** The version of Greenwave. */
export const VERSION = '0.3.0';
