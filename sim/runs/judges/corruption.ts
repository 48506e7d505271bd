/**
 * How allocators, sanitizers and the checks of compilers report a corruption of memory. The patterns follow their exact words, because
 * a program that aborts on purpose may also speak of a corrupted file or of `malloc()`. A lack of memory is no corruption.
 * Most patterns may begin anywhere in a line, because the program's own last line may be unfinished.
 */

/** This sanitizer ends its process with an exit code, unless it is told to abort. */
export const ADDRESS_SANITIZER: RegExp =
  /(?:ERROR|SUMMARY): (?:HW)?AddressSanitizer: (?!out.of.memory|allocator is out|requested allocation|allocation-size|rss-limit|specified RSS|\d+ byte)/;

const REPORTS: readonly RegExp[] = [
  // glibc: the callers of `malloc_printerr` in malloc/malloc.c, and the assertions of that file.
  /(?:free|[mc]alloc|realloc|memalign|malloc_consolidate|m(?:un|re)map_chunk|tcache_\w+|int_mallinfo|malloc_info) ?\(\): (?:invalid (?:pointer|(?:next |old |chunk )?size|fastbin)|double free|corrupted |memory corruption|unaligned |mismatching next|too many chunks|\w+ double linked list corrupted|chunks in smallbin)/,
  /double free or corruption \((?:fasttop|top|out|!prev)\)|invalid fastbin entry \(free\)/,
  /corrupted (?:size vs\. prev_size|double-linked list(?: \(not small\))?(?:$|: 0x))/,
  /break adjusted to free malloc space|malloc: top chunk is corrupt|malloc_check_get_size: memory corruption/,
  /Fatal glibc error: (?:malloc|arena)|\bmalloc\.c:\d+: \w+: Assertion/,
  // glibc: mcheck, and the check of a FILE's table of functions.
  /memory clobbered (?:before|past end of) allocated block|^block freed twice$|glibc detected an invalid stdio handle/,
  // The stack protector and _FORTIFY_SOURCE.
  /\*\*\* (?:stack smashing detected|buffer overflow detected|longjmp causes uninitialized stack frame|bit out of range.*|%n in writable segments? detected|invalid %N\$ use detected) \*\*\*/,
  // The checks of bounds in libstdc++ and libc++.
  /\/c\+\+\/.*[Aa]ssertion .*(?:size\(\)|empty\(\)).* failed/,
  /<jemalloc>:.*(?:failed assertion|unreachable code|size mismatch|invalid deallocation|double.free|corrupt|overflow|after.free)/i,
  // tcmalloc, as gperftools and Google have it.
  /Attempt to (?:free|realloc|get the size of an) invalid pointer|Circular loop in list detected|memory stomping bug|memory allocation(?: bug|\/deallocation mismatch)/,
  /(?:tcmalloc|\.(?:cc|h):\d+\] ).*(?:double.free detected|memory corruption|corrupted pointer|size check failed|mismatched.size|detected a memory error)/i,
  /mimalloc: (?:assertion failed|error: .*(?:double free|corrupt|buffer overflow|invalid.* pointer|valid heap|after free))/,
  /Scudo ERROR: (?:corrupted|invalid chunk|race on|misaligned|allocation type|invalid sized)|fatal allocator error: /,
  ADDRESS_SANITIZER,
  /(?:ERROR|WARNING|SUMMARY): (?:Memory|Thread|UndefinedBehavior)Sanitizer: (?!out.of.memory|allocator is out|thread leak)/,
  /\S:\d+:\d+: runtime error: /,
];

/** Whether a trimmed line of a program's output is such a report. */
export const reportsCorruption = (line: string): boolean =>
  REPORTS.some((report) => report.test(line));
