"""Tests that HTTP requests fail over from a node that is down or hangs."""

import asyncio
import unittest
from unittest import mock

import httpx

from caucus_chat import CaucusError, CaucusServer


class SeveralNodes(unittest.IsolatedAsyncioTestCase):
    def server_at(self, *hosts: str) -> CaucusServer:
        """Returns a client for fake nodes, whose host names select their behaviour."""
        self.asked: list[str] = []
        self.probes = asyncio.Semaphore(0)
        self.enterContext(mock.patch("caucus_chat.node_list._PROBE_INTERVAL_S", 0.001))
        server = CaucusServer([f"http://{host}" for host in hosts], "ck_1", transport=httpx.MockTransport(self.respond))
        self.addAsyncCleanup(server.close)
        return server

    async def respond(self, request: httpx.Request) -> httpx.Response:
        host, is_probe = request.url.host, request.url.path == "/readyz"
        if is_probe:
            self.probes.release()
        else:
            self.asked.append(host)
        match host, is_probe:
            case ("dead", _) | ("dies", False) | ("hangs", True):
                raise httpx.ReadError("lost")
            case "hangs", False:
                await asyncio.Future()
            case "slow", False:
                for _ in range(3):
                    await self.probes.acquire()
        return httpx.Response(503 if host == "cut-off" else 200, json={"ok": {}})

    async def test_it_stays_with_the_node_that_works(self) -> None:
        server = self.server_at("dead", "cut-off", "hangs", "works")
        await server.as_user("ann").send("a:1", {})
        await server.put_user("bob")
        self.assertEqual(self.asked, ["dead", "cut-off", "hangs", "works", "works"])

    async def test_an_unsafe_request_goes_once_to_a_ready_node(self) -> None:
        with self.assertRaises(CaucusError):
            await self.server_at("hangs", "cut-off", "dies", "works").command("invite.create")
        self.assertEqual(self.asked, ["dies"])

    async def test_it_waits_for_a_slow_node_that_is_ready(self) -> None:
        await self.server_at("slow", "works").put_user("bob")
        self.assertEqual(self.asked, ["slow"])

    async def test_an_empty_list_is_rejected(self) -> None:
        self.assertRaises(ValueError, self.server_at)
