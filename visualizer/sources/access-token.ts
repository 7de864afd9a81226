/** Keeps the token of the printed address. */
import { TOKEN_KEY } from '../model/inspector-paths.ts';
import { readFragment, writeFragment } from './page-address.ts';

/**
 * Returns the access token from the URL fragment or from `sessionStorage`. Browsers never send the
 * fragment to a server, but the token is still removed from the URL so that users do not share it
 * by accident.
 */
export const loadToken = (): string | undefined => {
  const urlToken = readFragment('token');
  if (urlToken !== undefined) {
    sessionStorage.setItem(TOKEN_KEY, urlToken);
    writeFragment({ token: undefined });
  }
  return urlToken ?? sessionStorage.getItem(TOKEN_KEY) ?? undefined;
};
