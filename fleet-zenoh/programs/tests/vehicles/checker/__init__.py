"""Checks the orders and instant actions of VDA 5050 2.0.0, 2.1.0 and 3.0.0, as fleet control publishes them.

It is written from the standard alone. Keep it apart from the library's VDA code, or both will have the same mistakes.
"""

from .messages import Checker

__all__ = ["Checker"]
