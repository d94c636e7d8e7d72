"""Ports that are kept for a test in Python, so that nobody takes one before its program listens there, or while that is down."""

import atexit
import socket
import sys


def free_port() -> int:
    """A port of 127.0.0.1 on which nobody listens.

    A socket stays bound to it until this program ends, and never listens. Linux then gives the port to nobody who asks for any
    port, but a program that names it and sets SO_REUSEADDR can listen there. Other systems would refuse that program, so there
    the port is let go.
    """
    kept = socket.socket()
    kept.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    kept.bind(("127.0.0.1", 0))
    port = int(kept.getsockname()[1])
    if sys.platform == "linux":
        atexit.register(kept.close)
    else:
        kept.close()
    return port
