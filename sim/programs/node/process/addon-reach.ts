/**
 * Tells from its binary whether an addon plainly only computes. A doubt counts against the addon, because it only costs a slower
 * engine. This guards against ordinary drivers and stores, and not against code that hides its calls.
 */

import { Elf, Reader } from "../../native/index.js";

const anyOf = (patterns: string): string => `(?:${patterns.trim().split(/\s+/).join("|")})`;

/** The runtimes of C and C++, and Node itself. Any other library makes calls that the addon's own names do not show. */
const RUNTIME =
  /^(?:ld-|lib(?:c|m|dl|rt|pthread|gcc_s|atomic|stdc\+\+|c\+\+(?:abi)?|System|node)\.)/;

/** What an addon may import. The calls of stdio need a stream, and without `fopen` there are only the standard ones. */
const COMPUTES = new RegExp(
  `^(?:__(?:isoc\\d+_)?)?${anyOf(String.raw`
    napi_\w+ node_api_\w+ node_module_register
    uv_(?:async|mutex|cond|sem|rwlock|once|key|thread|queue_work|default_loop|close|ref|unref|hrtime)\w*
    _Z\w+ _Unwind_\w+ _ITM_\w+ _Jv_\w+ cxa_\w+ gxx_personality_v0 gcc_personality_v0 gmon_start__ dynamic_cast once_proxy
    (?:de)?register_frame\w* stack_chk_\w+ tls_get_addr errno_location libc_single_threaded ctype_\w+ \w+[dt][if][234]
    pthread_\w+ sched_yield sysconf getauxval getpagesize getenv getrandom getentropy s?rand(?:om)?
    time clock clock_gettime gettimeofday assert_fail abort _?(?:set|long)jmp
    [mc]alloc realloc free posix_memalign aligned_alloc malloc_usable_size mmap(?:64)? munmap mprotect madvise m(?:un)?lock
    w?mem(?:r?chr|cmp|p?cpy|move|set|mem|align) st[rp][a-z_]+ wcs\w+ bcmp (?:explicit_)?bzero ato[fil]+ qsort bsearch
    is[a-z]+ tow?(?:upper|lower) l*abs
    (?:a?(?:sin|cos|tan)h?|sincos|atan2|exp(?:2|m1)?|log(?:2|10|1p)?|pow|sqrt|cbrt|hypot|fabs|fm(?:od|ax|in|a))[fl]?
    (?:floor|ceil|trunc|l*round|l*rint|ldexp|frexp|modf)[fl]?
    v?(?:f|sn?|as)?printf v?sscanf f?puts f?putc putchar fwrite fflush perror stdout stderr
  `)}(?:_chk)?$`,
);

/** The parts of the C++ library that use files. */
const FILES_OF_CPP = /basic_(?:file|[io]?fstream)|10filesystem/;

/** `svc 0` of arm64. On amd64, the bytes of `syscall` also occur in offsets, where 0 or 255 follows them. */
const SYSTEM_CALL = new RegExp(
  process.arch === "arm64" ? String.raw`\x01\0\0\xd4` : String.raw`\x0f\x05[^\0\xff]`,
);

/** In a binary of macOS, whose imports cannot be told from its other names here. */
const REACHES = new RegExp(
  `\\0[@_]*(${anyOf(String.raw`
    (?:f|fre|p|dl|shm_)?open(?:at)? creat mk(?:dir|o?stemp)\w* (?:rename|unlink|link|symlink)(?:at)? rmdir truncate [fm]sync
    socket connectx? sendto sendmsg getaddrinfo system v?fork exec[lv]p?e? posix_spawnp? syscall
    uv_(?:fs|tcp|udp|pipe|spawn|dlopen)\w* sqlite3_open\w*
  `)})[\\0$]`,
);
const LIBRARY_OF_MACOS = /\/([\w+.-]{1,99}\.(?:dylib(?=\0)|framework(?=\/)))/g;

/** Returns a library or a call with which an addon could reach the real machine, or null if it has none. */
export function reachOf(binary: Buffer): string | null {
  if (binary.toString("latin1", 1, 4) !== "ELF") return reachByNames(binary.toString("latin1"));
  try {
    return reachOfElf(new Elf(Reader.of(binary)));
  } catch {
    return "unknown calls";
  }
}

function reachOfElf(elf: Elf): string | null {
  if (!elf.has(".dynsym")) return "unknown calls";
  const library = [...elf.libraries()].find((name) => !RUNTIME.test(name));
  if (library !== undefined) return library;
  const imports = [...elf.imports()];
  const calls = imports.filter((name) => !COMPUTES.test(name));
  const call = calls.find((name) => /open|connect/.test(name)) ?? calls[0];
  if (call !== undefined) return `${call}()`;
  if (imports.some((name) => FILES_OF_CPP.test(name))) return "the files of C++";
  const code = elf.section(".text");
  return SYSTEM_CALL.test(code.bytes(code.size).toString("latin1")) ? "system calls" : null;
}

function reachByNames(names: string): string | null {
  for (const [, library = ""] of names.matchAll(LIBRARY_OF_MACOS))
    if (!RUNTIME.test(library)) return library;
  const call = REACHES.exec(names)?.[1];
  if (call !== undefined) return `${call}()`;
  return FILES_OF_CPP.test(names) ? "the files of C++" : null;
}
