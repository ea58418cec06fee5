// The guard trusts the CAs that its holder trusts by default. Node's own are named by their position, which keeps the message small.
import { getCACertificates, rootCertificates, setDefaultCACertificates } from "node:tls";

const described = new WeakMap<string[], Trust>();
let applied: string | undefined;

export type Trust = (string | number)[];

/** Node cannot list the CAs of OpenSSL, so the guard gets the same flag. */
export function findTrustFlags(): string[] {
  return `${process.env.NODE_OPTIONS} ${process.execArgv.join(" ")}`.match(/(?<!\S)--use-openssl-ca(?!\S)/) ?? [];
}

export function describeTrust(): Trust | undefined {
  const authorities = getCACertificates("default");
  if (!described.has(authorities)) {
    const positions = new Map(rootCertificates.map((one, index) => [one.replaceAll(/\s/g, ""), index]));
    described.set(authorities, authorities.map((one) => positions.get(one.replaceAll(/\s/g, "")) ?? one));
  }

  return findTrustFlags().length > 0 ? undefined : described.get(authorities);
}

export function applyTrust(trust: Trust | undefined): void {
  if (trust && `${trust}` !== applied) {
    setDefaultCACertificates(trust.flatMap((one) => (typeof one === "number" ? rootCertificates[one] ?? [] : one)));
    applied = `${trust}`;
  }
}
