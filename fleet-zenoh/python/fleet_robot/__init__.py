"""A robot of a fleet, written in Python. `fleet` has the same names. Needs Python 3.8, and only its standard library."""

from .commands import Blocked, Charge, Command, Drive, Enter, NotDone, Settings, Stopped, Welcome, Work
from .program import ProgramError
from .robot import Robot
from .way import Point

__all__ = [
    "Blocked",
    "Charge",
    "Command",
    "Drive",
    "Enter",
    "NotDone",
    "Point",
    "ProgramError",
    "Robot",
    "Settings",
    "Stopped",
    "Welcome",
    "Work",
]
