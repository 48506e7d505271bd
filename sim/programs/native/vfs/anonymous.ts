import { S } from "../abi/index.js";
import { attached, type Description, type Kernel, type Named } from "../kernel/index.js";

/** `netstat -p` ignores an inode of one digit. */
const SOCKET_INODE_MIN = 10_000;

const filesOf = attached((kernel: Kernel) =>
  attached((description: Description): Named => {
    const node = kernel.disk.overlay.create(description.mode);
    if ((node.mode & S.IFMT) === S.IFSOCK) node.ino += SOCKET_INODE_MIN;
    return { node, path: "/dev/fd" };
  }),
);

/** The file behind a pipe, a socket or another description without a name. Each line has its own inode for it. */
export const anonymousFileOf = (kernel: Kernel, description: Description): Named =>
  filesOf(kernel)(description);
