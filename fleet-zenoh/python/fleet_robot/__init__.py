"""A robot of a fleet, written in Python. `fleet` has the same names. Needs Python 3.8, and only its standard library."""

from .commands import Charge, Command, Drive, Enter, Settings, Stopped, Welcome, Work
from .program import ProgramError
from .robot import Robot

__all__ = ["Charge", "Command", "Drive", "Enter", "ProgramError", "Robot", "Settings", "Stopped", "Welcome", "Work"]
