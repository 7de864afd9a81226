/** Generates self-signed certificates for `localhost`, for TLS tests. */
import { execFileSync } from 'node:child_process';
import type { Sandbox } from '../processes.ts';

/** Returns true if `openssl` is installed. Otherwise logs which tests are skipped. */
export const hasOpenssl = (description: string): boolean => {
  try {
    execFileSync('openssl', ['version'], { stdio: 'ignore' });
    return true;
  } catch {
    console.log(`skipping ${description}: openssl is not installed`);
    return false;
  }
};

/** Creates a self-signed certificate, and returns the paths of the certificate and its key. */
export const createCertificate = (sandbox: Sandbox, name: string) => {
  const [cert, key] = [sandbox.path(`${name}.pem`), sandbox.path(`${name}.key`)];
  const names = 'subjectAltName=DNS:localhost,IP:127.0.0.1';
  const kind = ['-x509', '-nodes', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256'];
  const about = ['-subj', '/CN=localhost', '-addext', names, '-keyout', key, '-out', cert];
  execFileSync('openssl', ['req', ...kind, ...about], { stdio: 'ignore' });
  return { cert, key };
};
