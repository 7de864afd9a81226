"""Runs a program under the system call filter of a systemd unit, without systemd.

Usage: system-call-filter.py FAMILY,... CALL,... PROGRAM [ARGUMENT...]

A disallowed system call or socket address family terminates the program with SIGSYS. Python has
no seccomp module, so this script calls libseccomp, the library that systemd uses.
"""

import ctypes
import os
import socket
import sys

KILL_PROCESS = 0x80000000
ALLOW = 0x7FFF0000
EQUAL = 4


class Comparison(ctypes.Structure):
    _fields_ = [
        ("argument", ctypes.c_uint),
        ("operator", ctypes.c_int),
        ("value", ctypes.c_uint64),
        ("unused", ctypes.c_uint64),
    ]


def main() -> None:
    families, calls, *program = sys.argv[1:]
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    context = ctypes.c_void_p(library.seccomp_init(ctypes.c_uint32(KILL_PROCESS)))

    def allow(name: str, *comparisons: Comparison) -> None:
        number = library.seccomp_syscall_resolve_name(name.encode())
        # Skip system calls that do not exist on this architecture.
        if number < 0:
            return
        array = (Comparison * len(comparisons))(*comparisons)
        action = ctypes.c_uint32(ALLOW)
        if library.seccomp_rule_add_array(context, action, number, len(comparisons), array):
            sys.exit(f"cannot add a filter rule for {name}")

    for name in calls.split(","):
        if name != "socket":
            allow(name)
    for family in families.split(","):
        allow("socket", Comparison(0, EQUAL, int(getattr(socket, family)), 0))
    if library.seccomp_load(context):
        sys.exit("the filter could not be loaded")
    os.execvp(program[0], program)


main()
