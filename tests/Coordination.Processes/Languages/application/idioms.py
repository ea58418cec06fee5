"""The ways in which Python programs use the client. The arguments are the name of a case and the endpoints."""

import asyncio
import sys

from cases import basics, closing, endings, event_loops, forks, jobs, threads
from cases.common import client, other

topics = (basics, closing, endings, event_loops, forks, jobs, threads)
(case,) = filter(None, (getattr(topic, f"case_{sys.argv[1]}", None) for topic in topics))
with client, other:
    if coroutine := case():
        asyncio.run(coroutine)
