"""A service with a registration, a lock, a leader and discovery. Run it with: PORT=9092 python3 fastapi_app.py"""

import asyncio
import os

import uvicorn
from coordination import AsyncClient, AsyncLock
from fastapi import FastAPI

PORT = int(os.environ.get("PORT", 9092))
client = AsyncClient(os.environ.get("COORDINATION_ENDPOINTS", "http://127.0.0.1:2379"))
app = FastAPI()


@app.post("/pay/{order}")
async def pay(order: str) -> dict[str, str]:
    async with client.lock(f"payments/{order}") as lock:
        return {"token": str(lock.fencing_token)}


@app.get("/peer")
async def peer() -> dict[str, int]:
    return {"port": (await client.discover("payments")).pick().port}


async def settle(leadership: AsyncLock) -> None:
    while not leadership.is_lost:
        print("Settling payments", flush=True)
        await leadership.wait_lost(10)


class Server(uvicorn.Server):
    """Registers while the port is open. A lifespan handler would register before that, and drain after it."""

    async def main_loop(self) -> None:
        async with client.register("payments", address="127.0.0.1", port=PORT) as registration:
            leading = asyncio.create_task(client.run_as_leader("payments", settle, registration=registration))
            await super().main_loop()
        await leading


if __name__ == "__main__":
    Server(uvicorn.Config(app, port=PORT)).run()
