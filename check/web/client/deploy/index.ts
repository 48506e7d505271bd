/**
 * The drills of an upgrade: the client replaces the servers' version, and judges what still works.
 *
 * The old version takes some writes. Then its workers stop, and three more writes fill their queue. Up to 200 recorded reads are
 * repeated after each change. A request that gets 500 while old and new pods overlap fails the drill, because the manifest asks
 * for that overlap. A failure names the first refused statement, which needs PostgreSQL or MariaDB without TLS.
 *
 * - Procfiles: each version runs in its own checkout, with its `.venv/bin` first in the PATH, and the files that the servers have
 *   written move along. The check cannot tell if both share their packages although their lock files differ. An entry keeps its
 *   port. If an entry is added or removed, no seed runs.
 * - Compose: both files are one project. Containers whose image or settings differ are replaced in the order of `depends_on`, and
 *   keep their anonymous volumes. With `depends_on` and `restart: true`, a container is replaced too, where Compose only restarts
 *   it.
 * - Manifests: `minReadySeconds` and the limits of Jobs count only with `--api`. With `OnDelete`, the drill deletes each pod, but
 *   not with `--api`. A changed Secret or ConfigMap reaches a pod only when that is replaced. A larger claim needs its
 *   StorageClass, or the check cannot tell. A changed Ingress, a removed Service or claim, or a paused Deployment leaves
 *   `upgrades` open. The migration of pods is not killed.
 */
export { Deploy } from "./run.js";
