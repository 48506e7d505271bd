/**
 * The keys of the simulated API. They are the same in each run, so that runs repeat, and protect nothing: the server's key is the
 * SHA-256 of its name. The key of the authority was dropped after it had signed these two certificates, which last from 1970 to 2999.
 */
import { createECDH, createHash, createPrivateKey } from "node:crypto";
import type { WorkloadSpec } from "../../scenario/index.js";

export const AUTHORITY = `-----BEGIN CERTIFICATE-----
MIIBbzCCARWgAwIBAgIBATAKBggqhkjOPQQDAjAeMRwwGgYDVQQDDBNvcnJlcnkt
c2ltdWxhdGVkLWNhMCAXDTcwMDEwMTAwMDAwMFoYDzI5OTkwMTAxMDAwMDAwWjAe
MRwwGgYDVQQDDBNvcnJlcnktc2ltdWxhdGVkLWNhMFkwEwYHKoZIzj0CAQYIKoZI
zj0DAQcDQgAEFeDYPJfDhxVpJ1qIWTSI7ynfbMuku2/M0DqGulhOwtI2oBA6iuIx
8Nd2fL+7NZYF4nQ+jSic3jCLOFjH2MtXLqNCMEAwDwYDVR0TAQH/BAUwAwEB/zAO
BgNVHQ8BAf8EBAMCAoQwHQYDVR0OBBYEFBLA49xgTPWpi76FaG3I7oLmVkOpMAoG
CCqGSM49BAMCA0gAMEUCIQDxTlYMstyq0trujDoQOtJR8rQLl8hShshRCRbOfezW
cQIgZty4tBv9CjqBTl+UUaiwUmwl+EXKSVh6L2/w/9fb+Gc=
-----END CERTIFICATE-----
`;

/** For `kubernetes.default.svc` and its shorter names, for the address of that Service, and for 127.0.0.1. */
export const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIICEzCCAbqgAwIBAgIBAjAKBggqhkjOPQQDAjAeMRwwGgYDVQQDDBNvcnJlcnkt
c2ltdWxhdGVkLWNhMCAXDTcwMDEwMTAwMDAwMFoYDzI5OTkwMTAxMDAwMDAwWjAZ
MRcwFQYDVQQDDA5rdWJlLWFwaXNlcnZlcjBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABALVutzw2s/eyR3VEcbO617lgtZHP/2NucQmlBKF81YIHjZWveWV7bKuB5fp
u1at5PKACFF6qc97o81/vlIchcSjgeswgegwDAYDVR0TAQH/BAIwADAOBgNVHQ8B
Af8EBAMCB4AwHQYDVR0OBBYEFBbm5X12PaYAlpEDNwkHLm+v/baGMB8GA1UdIwQY
MBaAFBLA49xgTPWpi76FaG3I7oLmVkOpMBMGA1UdJQQMMAoGCCsGAQUFBwMBMHMG
A1UdEQRsMGqCCmt1YmVybmV0ZXOCEmt1YmVybmV0ZXMuZGVmYXVsdIIWa3ViZXJu
ZXRlcy5kZWZhdWx0LnN2Y4Ika3ViZXJuZXRlcy5kZWZhdWx0LnN2Yy5jbHVzdGVy
LmxvY2FshwQKYAABhwR/AAABMAoGCCqGSM49BAMCA0cAMEQCIHKApN+ZHIMjq+5t
a1gZ5gz4iAC7ds6RTKlqcYUQWxDSAiAhtc1HlcE9VIt+eYtnokLjQmeSdoPW8oIa
AATKhgNjEQ==
-----END CERTIFICATE-----
`;

/** As PEM. It also signs the tokens that a program asks for. */
export function serverKey(): string {
  const secret = createHash("sha256").update("kube-apiserver").digest();
  const pair = createECDH("prime256v1");
  pair.setPrivateKey(secret);
  const point = pair.getPublicKey();
  const [d, x, y] = [secret, point.subarray(1, 33), point.subarray(33)].map((bytes) =>
    bytes.toString("base64url"),
  );
  const key = createPrivateKey({
    format: "jwk",
    key: Object({ kty: "EC", crv: "P-256", d, x, y }),
  });
  return key.export({ format: "pem", type: "sec1" }).toString();
}

/** The user as which the pods of a workload are known. Its name is also their token. */
export const userOf = ({ namespace, serviceAccount = "default" }: WorkloadSpec): string =>
  `system:serviceaccount:${namespace}:${serviceAccount}`;

export const tokenOf = (workload: WorkloadSpec): string => userOf(workload).replaceAll(":", ".");
