"""Tests that meeting links are random, and that no other link passes for one."""

import unittest

from caucus_chat import CaucusClient


class Meetings(unittest.TestCase):
    def test_only_a_room_at_the_call_url_is_a_meeting(self) -> None:
        client = CaucusClient("http://node", "token")
        self.assertIsNone(client.new_meeting_url())
        client.hello = {"call_url": "https://meet.test/?room={room}"}
        url = client.new_meeting_url()
        self.assertRegex(url, r"^https://meet\.test/\?room=[0-9a-f]{32}$")
        self.assertNotEqual(client.new_meeting_url(), url)
        self.assertEqual(client.meeting_url_of({"body": {"text": f"Join: {url}\nat noon"}}), url)
        for text in (f"{url}&x", f"https://other.test/{url}", url.replace(".", "x"), url[:-1], 1):
            self.assertIsNone(client.meeting_url_of({"body": {"text": text}}), text)
