/**
 * Clients of real etcd members, and the formats that clients and servers share: the types of protobuf, the v2 API in
 * HTTP, and snapshot files.
 *
 *     const etcd = new EtcdV3Client({ endpoints: ["http://127.0.0.1:2379"] });
 *     const { kvs } = await etcd.range({ key: Buffer.from("greeting") });
 *     console.log(kvs[0]?.value.toString());
 *     etcd.close();
 *
 * `EtcdV2Client` is a client of the v2 API.
 */

export { writeSnapshotFile } from "./bbolt.js";
export { etcdMethods, etcdPackage, methodTypes, type TypeJson, typeNamed } from "./proto.js";
export { isZero, withoutZeros } from "./proto-zero.js";
export { EtcdV2Client, type V2Call } from "./v2-client.js";
export {
  type Credentials,
  EtcdCallError,
  EtcdV3Client,
  isUnreachable,
  type TlsFiles,
  type WatchStream,
} from "./v3-client.js";
export type {
  Int64,
  KeyValue,
  WatchEvent,
  WatchResponse,
} from "./v3-types.js";
