"""Tests CaucusServer: retries, the event feed and webhooks."""

import asyncio
import inspect
import json
import unittest
from typing import Any
from unittest import mock

import httpx

from caucus_chat import CaucusClient, CaucusError, CaucusServer, sign_webhook, verify_webhook
from caucus_chat.types import ImportedMessage

LOST = None


async def call_method(method: Any, **chosen: Any) -> None:
    """Calls a method with well-formed values for its other required arguments."""
    samples = {"users": ["x"], "members": [], "ids": [], "since": {}, "content": b"", "source": mock.MagicMock()}
    result = method(
        **{
            name: samples.get(name, "x")
            for name, parameter in inspect.signature(method).parameters.items()
            if parameter.default is parameter.empty
        }
        | chosen
    )
    await (anext(result) if inspect.isasyncgen(result) else result)


def methods_of(sender: object) -> list[Any]:
    return [
        method
        for name, method in inspect.getmembers(sender, inspect.ismethod)
        if not name.startswith("_") and name not in ("as_user", "close", "command")
    ]


def rejection(status: int, code: str) -> httpx.Response:
    return httpx.Response(status, json={"code": code, "detail": "no"})


class Server(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.asked: list[httpx.Request] = []
        self.responses: list[Any] = []
        self.caucus = CaucusServer("http://node", "ck_1", transport=httpx.MockTransport(self.respond))
        self.addAsyncCleanup(self.caucus.close)
        self.waits = self.enterContext(mock.patch("caucus_chat.server.asyncio.sleep", mock.AsyncMock()))

    def respond(self, request: httpx.Request) -> httpx.Response:
        self.asked.append(request)
        response = self.responses.pop(0)
        if response is LOST:
            raise httpx.ReadError("lost")
        return response if isinstance(response, httpx.Response) else (httpx.Response(200, json=response))

    async def test_an_upload_continues_or_begins_again(self) -> None:
        def tus(name: str, value: str) -> httpx.Response:
            return httpx.Response(200, headers={name: value})

        self.responses = [
            tus("Location", "uploads/a"),
            LOST,
            httpx.Response(404),
            tus("Location", "uploads/b"),
            LOST,
            tus("Upload-Offset", "1"),
            tus("Upload-Offset", "3"),
        ]
        self.assertEqual(await self.caucus.upload("a:1", b"tea", name="x"), "b")
        self.assertEqual([one.content for one in self.asked if one.method == "PATCH"], [b"tea", b"tea", b"ea"])

    async def test_a_gap_reports_the_length_of_the_stream(self) -> None:
        self.responses = [httpx.Response(409, json={"code": "gap", "err": {"code": "gap", "length": 3}})]
        with self.assertRaises(CaucusError) as caught:
            await self.caucus.append("a:1", 1, 9, "x")
        self.assertEqual(caught.exception.length, 3)

    async def test_names_the_key_the_user_and_the_ids(self) -> None:
        self.responses = [{"ok": {"seq": 1}}, {"ok": {"user": "a+b@c.d"}}]
        await self.caucus.as_user("ann").send("a:order|1", {"text": "hi"}, cid="c")
        await self.caucus.put_user("a+b@c.d", name="A")
        send, put = self.asked
        self.assertEqual(send.url.raw_path, b"/api/v1/commands")
        self.assertEqual(send.headers["Authorization"], "Bearer ck_1")
        self.assertEqual(send.headers["Caucus-User"], "ann")
        self.assertEqual(
            json.loads(send.content), {"op": "msg.send", "conv": "a:order|1", "cid": "c", "body": {"text": "hi"}}
        )
        self.assertNotIn("Caucus-User", put.headers)
        self.assertEqual(json.loads(put.content), {"op": "user.put", "user": "a+b@c.d", "name": "A"})

    async def test_repeats_a_message_with_the_same_cid(self) -> None:
        self.responses = [LOST, rejection(503, "unavailable"), {"ok": {"seq": 1}}]
        self.assertEqual(await self.caucus.send("a:1", {}), {"seq": 1})
        self.assertEqual(len({json.loads(one.content)["cid"] for one in self.asked}), 1)

    async def test_repeats_an_invite_with_the_same_cid(self) -> None:
        self.responses = [LOST, {"ok": {"code": "c"}}]
        await self.caucus.create_invite()
        self.assertEqual(len({json.loads(one.content)["cid"] for one in self.asked}), 1)

    async def test_a_list_goes_on_after_an_empty_page(self) -> None:
        self.responses = [{"ok": {"groups": [], "next": "n"}}, {"ok": {"groups": [{}]}}]
        self.assertEqual([group async for group in self.caucus.groups()], [{}])
        self.assertEqual(json.loads(self.asked[1].content)["after"], "n")

    async def test_gets_the_messages_that_did_not_fit_into_a_page(self) -> None:
        self.responses = [
            {"ok": {"messages": [{"seq": 4}], "more": True}},
            {"ok": {"messages": [{"seq": 2}], "more": False}},
        ]
        self.assertEqual(len(await self.caucus.get_messages("a:1", [9, 4, 2])), 2)
        self.assertEqual(json.loads(self.asked[1].content)["seqs"], [2])

    async def test_imports_messages_until_there_is_a_response(self) -> None:
        self.responses = [LOST, {"ok": {"conv": "a:1", "added": 1}}]
        old = ImportedMessage({"from": "ann", "ts": 1, "cid": "c", "body": {}})
        self.assertEqual(await self.caucus.import_messages("a:1", [old]), 1)
        self.assertEqual(json.loads(self.asked[1].content), {"op": "msg.import", "conv": "a:1", "messages": [old]})

    async def test_reports_a_rejection_at_once(self) -> None:
        for status, code in ((403, "forbidden"), (429, "quota_exceeded")):
            self.responses = [rejection(status, code)]
            with self.assertRaises(CaucusError) as raised:
                await self.caucus.token("ann")
            self.assertEqual((raised.exception.code, raised.exception.text), (code, "no"))

    async def test_a_repeated_deletion_may_find_nothing(self) -> None:
        self.responses = [LOST, rejection(404, "conv_not_found"), rejection(404, "conv_not_found")]
        await self.caucus.delete_conversation("a:1")
        with self.assertRaises(CaucusError):
            await self.caucus.delete_conversation("a:1")

    async def test_a_superseded_cid_logs_a_warning(self) -> None:
        self.responses = [{"ok": {"superseded": True}}]
        with self.assertLogs("caucus_chat"):
            self.assertEqual(await self.caucus.send("a:1", {"text": "no"}, cid="c"), {"superseded": True})

    async def test_an_unknown_option_is_an_error(self) -> None:
        for method in methods_of(self.caucus) + methods_of(CaucusClient("ws://node", "t")):
            with self.assertRaisesRegex(TypeError, "ttl", msg=method):
                await call_method(method, ttl=60)

    async def test_a_wrong_id_is_an_error_in_each_place(self) -> None:
        tried = 0
        for method in (*methods_of(self.caucus), self.caucus.as_user):
            for name in inspect.signature(method).parameters.keys() & {"user", "conv"}:
                tried += 1
                for bad in ("", ".", "..", "a/b", "%2e%2e", "a?b", "ann\n", None, 7):
                    if bad is None and method == self.caucus.upload:
                        continue  # None is valid here and uploads an avatar
                    with self.assertRaises((TypeError, ValueError), msg=method):
                        await call_method(method, **{name: bad})
        self.assertGreaterEqual(tried, 14)
        self.assertEqual(self.asked, [])

    async def test_other_wrong_arguments_are_errors(self) -> None:
        caucus = self.caucus
        for call in (
            caucus.put_conversation("a:1", members="ann"),
            caucus.send("a:1", {}, mentions="ann"),
            caucus.send("a:1", {"n": float("nan")}),
            caucus.send("a:1", {"n": b"bytes"}),
            anext(caucus.events(types="message")),
            caucus.command("conv.info", op="conv.delete"),
            caucus.command("conv.info", **{"as": None}),
            caucus.as_user("ann").command("conv.info", **{"as": "bob"}),
        ):
            with self.assertRaises((TypeError, ValueError)):
                await call
        self.assertEqual(self.asked, [])
        for url, key in (
            ("http://node", "ck_1\n"),
            ("http://node", ""),
            ("localhost:8080", "ck_1"),
            ("http://node/?x", "ck_1"),
        ):
            with self.assertRaises(ValueError):
                CaucusServer(url, key)

    async def test_tls_to_a_plain_port_is_an_error_at_once(self) -> None:
        async def reject(reader: Any, writer: Any) -> None:
            await reader.read(4096)
            writer.write(b"HTTP/1.1 400 Bad Request\r\n\r\n")
            writer.close()

        server = await self.enterAsyncContext(await asyncio.start_server(reject, "127.0.0.1", 0))
        port = server.sockets[0].getsockname()[1]
        async with CaucusServer(f"https://127.0.0.1:{port}", "ck_1") as caucus:
            with self.assertRaisesRegex(CaucusError, "does not use TLS") as raised:
                await caucus.user("ann")
        self.assertFalse(raised.exception.retry)

    async def test_reads_all_pages_of_users(self) -> None:
        self.responses = [{"ok": {"users": [{"user": "1"}], "next": "1"}}, {"ok": {"users": [{"user": "2"}]}}]
        self.assertEqual([user["user"] async for user in self.caucus.users()], ["1", "2"])

    async def test_the_feed_saves_each_cursor_after_its_event(self) -> None:
        self.responses = [
            {"events": [], "next": "c0"},
            LOST,
            rejection(503, "shutting_down"),
            {"events": [{"seq": 1, "cursor": "c1"}, {"seq": 2, "cursor": "c2"}], "next": "c3"},
            {"events": [{"seq": 3, "cursor": "c4"}], "next": "c4"},
        ]
        done: list[Any] = []
        async for event in self.caucus.events(save=done.append, types=["message"]):
            done.append(event["seq"])
            if event["seq"] == 3:
                break
        self.assertEqual(done, ["c0", 1, "c1", 2, "c2", "c3", 3])
        self.assertEqual([one.url.params.get("after") for one in self.asked], [None, "c0", "c0", "c0", "c3"])

    async def test_the_feed_asks_for_large_pages_only_while_it_is_behind(self) -> None:
        self.responses = [{"events": [{"cursor": "c"}] * count, "next": "c"} for count in (100, 500, 7, 1)]
        events = self.caucus.events(after="old")
        for _ in range(608):
            await anext(events)
        self.assertEqual([one.url.params.get("limit") for one in self.asked], [None, "500", "500", None])

    async def test_the_feed_reports_an_old_cursor(self) -> None:
        self.responses = [rejection(410, "cursor_expired")]
        with self.assertRaises(CaucusError) as raised:
            async for _ in self.caucus.events(after="old"):
                pass
        self.assertEqual(raised.exception.code, "cursor_expired")


class Webhook(unittest.TestCase):
    # The example that the Standard Webhooks libraries are tested with.
    SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
    BODY = '{"test": 2432232314}'
    AT = 1614265330
    HEADERS = {
        "Webhook-Id": "msg_p5jXN8AQM9LWM0D4loKWxJek",
        "Webhook-Timestamp": str(AT),
        "Webhook-Signature": "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
    }

    def verify(self, body: str = BODY, now: int = AT, **change: str) -> Any:
        headers = self.HEADERS | {f"Webhook-{name}": value for name, value in change.items()}
        return verify_webhook(self.SECRET, headers, body, now=now)

    def test_is_signed_as_the_standard_says(self) -> None:
        self.assertEqual(
            sign_webhook(self.SECRET, self.HEADERS["Webhook-Id"], self.AT, self.BODY), self.HEADERS["Webhook-Signature"]
        )
        self.assertEqual(self.verify(), {"test": 2432232314})
        self.verify(Signature=f"v1,AAAA {self.HEADERS['Webhook-Signature']}")

    def test_cannot_be_checked_with_an_empty_or_a_short_secret(self) -> None:
        for secret in ("", "whsec_", "whsec_!!!!", "whsec_AAAA", None):
            with self.assertRaisesRegex(ValueError, "secret"):
                verify_webhook(
                    secret,
                    self.HEADERS,
                    self.BODY,  # type: ignore[arg-type]
                    now=self.AT,
                )

    def test_is_rejected_if_anything_is_wrong_with_it(self) -> None:
        for wrong in (
            {"body": "{}"},
            {"now": self.AT + 301},
            {"now": self.AT - 301},
            {"Id": "msg_1"},
            {"Timestamp": ""},
            {"Timestamp": "x"},
            {"Timestamp": "9" * 5000},
            {"Signature": ""},
            {"Signature": "v1,é"},
        ):
            with self.subTest(wrong), self.assertRaises(CaucusError):
                self.verify(**wrong)  # type: ignore[arg-type]


if __name__ == "__main__":
    unittest.main()
