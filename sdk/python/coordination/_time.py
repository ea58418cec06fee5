import math
import random
import sys
import time

TTL_MAX = 30 * 24 * 3600


def now() -> float:
    """Returns the seconds of a monotonic clock. On Linux it includes the time in which the machine is suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    return time.monotonic()


def backoff(failures: int) -> float:
    """Returns the pause before a retry. It is random, so that clients do not return together."""
    return min(0.025 * 2.0 ** min(failures, 6), 1.0) * random.uniform(0.5, 1.0)


def duration(seconds: float) -> str:
    """Formats a time for the API."""
    return f"{max(0.0, seconds):.3f}s"


def check_seconds(name: str, value: float, least: float = 0, most: float = math.inf) -> float:
    if not isinstance(value, (int, float)) or not least <= value <= most:
        raise ValueError(f"{name} is {value!r}; give a number of seconds from {least} to {most}")
    return value
