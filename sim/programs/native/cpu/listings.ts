/** The forms in which the files of each CPU list its code and its system calls. */

const hexOf = (listing: string): string[] => listing.match(/(?<=^ *)[\da-f]+/gm) ?? [];

/** Each line has the bytes of an instruction, and then its meaning. */
export const assembled = (listing: string): Buffer => Buffer.from(hexOf(listing).join(""), "hex");

/** The same where each instruction is a number of 32 bits, as a disassembler prints it. */
export const assembledWords = (listing: string): Buffer => assembled(listing).swap32();

/** From 424 on, all CPUs have the same numbers. */
const COMMON_CALLS = `pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount fspick
  pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr quotactl_fd
  landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease futex_waitv
  set_mempolicy_home_node cachestat fchmodat2`;

/** @param runs - names of calls in a row, by the number of the first */
export const numbered = (runs: Readonly<Record<number, string>>): Map<number, string> =>
  new Map(
    Object.entries({ ...runs, 424: COMMON_CALLS }).flatMap(([first, names]) =>
      names.split(/\s+/).map((name, i) => [Number(first) + i, name] as const),
    ),
  );
