import type { Code } from "../cpu.js";
import { assembled } from "../listings.js";

const INJECTED = `
  0f05                syscall
  ffe3                jmp rbx`;

const STOP = `
  4889c7              mov rdi, rax
  b800000000          mov eax, SYS_read
  0f05                syscall`;

/** The flags and the offset of the mapping are already in their places. */
const MAP_AND_CLOSE = `
  85c0                test eax, eax
  0f88fcfeffff        js STOP
  4989c0              mov r8, rax
  4c89e7              mov rdi, r12
  4c89ee              mov rsi, r13
  4c89f2              mov rdx, r14
  b809000000          mov eax, SYS_mmap
  488d1d05000000      lea rbx, [mapped]
  e9dbfeffff          jmp INJECTED
  4989c4              mapped: mov r12, rax
  4c89c7              mov rdi, r8
  b803000000          mov eax, SYS_close
  488d1d05000000      lea rbx, [closed]
  e9c4feffff          jmp INJECTED
  4c89e0              closed: mov rax, r12
  e9c0feffff          jmp STOP`;

/** Returns seconds in rax and ns in rdx: of the wall clock if edx is set. */
const READ_CLOCK = `
  488b042518100070    mov rax, [readingNs]
  4803042500100070    add rax, [now]
  4889042500100070    mov [now], rax
  85d2                test edx, edx
  7408                jz +8
  4803042508100070    add rax, [wall]
  31d2                xor edx, edx
  b900ca9a3b          mov ecx, 1000000000
  48f7f1              div rcx
  c3                  ret`;

const CLOCK_GETTIME = `
  b8e4000000          mov eax, SYS_clock_gettime
  ff0c2510100070      dec dword [readings]
  782b                js slow
  83ff07              cmp edi, CLOCK_BOOTTIME
  7726                ja slow
  b90c000000          mov ecx, the bits of the clocks of CPU time
  0fa3f9              bt ecx, edi
  721c                jc slow
  b921000000          mov ecx, the bits of the wall clocks
  31d2                xor edx, edx
  0fa3f9              bt ecx, edi
  0f92c2              setc dl
  e8a1ffffff          call READ_CLOCK
  488906              mov [rsi], rax
  48895608            mov [rsi + 8], rdx
  31c0                zero: xor eax, eax
  c3                  ret
  0f05                slow: syscall
  c3                  ret`;

const GETTIMEOFDAY = `
  b860000000          mov eax, SYS_gettimeofday
  ff0c2510100070      dec dword [readings]
  78eb                js slow
  4885ff              test rdi, rdi
  74e6                jz slow
  4885f6              test rsi, rsi
  75e1                jnz slow
  b201                mov dl, 1
  e871ffffff          call READ_CLOCK
  488907              mov [rdi], rax
  89d0                mov eax, edx
  31d2                xor edx, edx
  b9e8030000          mov ecx, 1000
  f7f1                div ecx
  48894708            mov [rdi + 8], rax
  31c0                xor eax, eax
  c3                  ret`;

const TIME = `
  b8c9000000          mov eax, SYS_time
  ff0c2510100070      dec dword [readings]
  78ab                js slow
  b201                mov dl, 1
  e83bffffff          call READ_CLOCK
  4885ff              test rdi, rdi
  7403                jz +3
  488907              mov [rdi], rax
  c3                  ret`;

/** How syscall(2) of glibc begins. The instruction `syscall` follows. */
const MOVES_OF_SYSCALL = assembled(`
  4889f8              mov rax, rdi
  4889f7              mov rdi, rsi
  4889d6              mov rsi, rdx
  4889ca              mov rdx, rcx
  4d89c2              mov r10, r8
  4d89c8              mov r8, r9
  4c8b4c2408          mov r9, [rsp + 8]`);

/** Takes their place, and is as long. */
const MOVES_OR_THREAD_ID = assembled(`
  b880050070          mov eax, MOVE_ARGUMENTS
  ffd0                call rax
  7410                jz behind the syscall
  0f1f8000000000      nop
  0f1f8000000000      nop`);

/** Sets the zero flag if it has answered. */
const MOVE_ARGUMENTS = `
  4889f8              mov rax, rdi
  4889f7              mov rdi, rsi
  4889d6              mov rsi, rdx
  4889ca              mov rdx, rcx
  4d89c2              mov r10, r8
  4d89c8              mov r8, r9
  4c8b4c2410          mov r9, [rsp + 16]
  3dba000000          cmp eax, SYS_gettid
  7507                jne +7
  8b042520100070      mov eax, [threadId]
  c3                  ret`;

const BOOT = assembled(`
  31ff                xor edi, edi, which is PTRACE_TRACEME
  b865000000          mov eax, SYS_ptrace
  0f05                syscall
  85c0                test eax, eax
  7407                jz +7
  b83c000000          mov eax, SYS_exit
  0f05                syscall
  cc                  int3`);

const MAP_AND_STOP = assembled(`
  b009                mov al, SYS_mmap
  0f05                syscall
  31c0                xor eax, eax, which is SYS_read as in STOP
  0f05                syscall`);

const RANDOM_INT = assembled(`
  6a00                push 0
  4889e7              mov rdi, rsp
  be04000000          mov esi, 4
  31d2                xor edx, edx
  b83e010000          mov eax, 318
  0f05                syscall
  58                  pop rax
  c3                  ret`);

const sequels = { stop: 0x4, mapAndClose: 0x100 } as const;

export const CODE: Code = {
  callBytes: 2,
  alignment: 1,
  boot: BOOT,
  routines: [
    { offset: 0, code: assembled(INJECTED) },
    { offset: sequels.stop, code: assembled(STOP) },
    { offset: 0x10, code: assembled(READ_CLOCK) },
    { offset: 0x40, code: assembled(CLOCK_GETTIME), symbol: "__vdso_clock_gettime" },
    { offset: 0x80, code: assembled(GETTIMEOFDAY), symbol: "__vdso_gettimeofday" },
    { offset: 0xc0, code: assembled(TIME), symbol: "__vdso_time" },
    { offset: sequels.mapAndClose, code: assembled(MAP_AND_CLOSE) },
    { offset: 0x180, code: assembled(MOVE_ARGUMENTS) },
  ],
  sequels,
  mapAndStop: MAP_AND_STOP,
  vdsoVersion: { name: "LINUX_2.6", hash: 0x3ae75f6 },
  pauses: [assembled("f390  pause")],
  operationBytes: (length) => (length > 2 ? [0, 1] : [0]),
  trap: { code: assembled("cc90  int3, and a nop"), stopsAt: 1, resumesAt: 1 },
  threadId: { original: MOVES_OF_SYSCALL, replacement: MOVES_OR_THREAD_ID },
  randomInt: RANDOM_INT,
};
