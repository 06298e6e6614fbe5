// Generates the images in docs/screenshots, in Chromium with a real node. Runs only with
// CAUCUS_SCREENSHOTS=1. Install fonts-inter and fonts-noto-color-emoji first.

import { after, before, describe, it } from "node:test";

import { Node } from "../../process/lib/node.mjs";
import { GroupScene } from "../support/group_scene.mjs";
import { launchBrowser, PHONE } from "../support/user.mjs";

const { CAUCUS_SCREENSHOTS } = process.env;
const LIMIT_MS = 600_000;
const ON_PHONE = { viewport: PHONE, deviceScaleFactor: 2, isMobile: true, hasTouch: true };
const DARK = { colorScheme: "dark" };

/** Each item has the author, the text, and optionally the index of the message that it replies to. */
const DIRECT = [
  ["ben", "Hi Anna, did you get the tickets?"],
  ["anna", "Yes! Two seats, row 14. The booking code is `QX7-14B`"],
  ["ben", "You are the best 🎉"],
  [
    "ben",
    "The plan for **Friday**:\n- 9:14, train from platform 3\n" +
      "- 12:30, lunch at the market\n- ~~13:00~~ 15:00, check-in",
  ],
  ["ben", "Should I ask the hotel to keep our bags until then?"],
  ["ben", "The rest is at www.example.org/lisbon"],
  ["anna", "Yes please. I want my hands free for the camera", 4],
  ["anna", "And coffee"],
];

const GROUP = [
  [
    "clara",
    "I found a place for **Saturday**:\n- Rua da Esperança 100\n" +
      "- 20:30, a table for four\n\nThe menu: www.example.org/tasca",
  ],
  ["dmitri", "I land at 18:05. Is it far?", 0],
  ["ben", "@anna the door code is `4711#`"],
  ["clara", "Twenty minutes by taxi 🚕", 1],
  ["anna", "Take it! I am *already* hungry", 0],
];

let node;
let browser;
let club;

/** Sends the messages and returns their seqs. */
async function talk(conv, lines) {
  const seqs = [];
  for (const [name, text, original] of lines)
    seqs.push(
      await club.say(name, text, {
        conv,
        reply_to: seqs[original],
        mentions: text.match(/(?<=@)\w+/g) ?? [],
      }),
    );
  return seqs;
}

async function talkDirectly(user, lines) {
  const { conv } = await club.clients.anna.ask("conv.create", { kind: "direct", members: [user] });
  await club.clients.anna.ask("contact.add", { user });
  await club.ask(user, "mark.read", { conv, seq: (await talk(conv, lines)).at(-1) });
}

async function prepareClub() {
  club = await GroupScene.found({ node, browser, name: name => name }, "Lisbon trip");
  await club.register("dmitri", "Dmitri Volkov");
  await club.ask("anna", "conv.add", { members: ["dmitri"] });
  await talkDirectly("dmitri", [["dmitri", "Thanks for the help yesterday"]]);
  await talkDirectly("ben", DIRECT);
  await talkDirectly("clara", [["clara", "The draft is in the shared folder"]]);
  await talk(await club.createGroup("Book club"), [["ben", "@anna your pick?"]]);
  const seqs = await talk(club.conv, GROUP);
  for (const name of ["anna", "ben"]) await club.ask(name, "msg.react", { seq: seqs[0], reaction: "❤️", on: true });
  for (const name of ["ben", "clara", "dmitri"]) await club.ask(name, "mark.read", { seq: seqs.at(-1) });
}

/** Opens the group chat as Anna on an additional device. */
async function onDevice(options, look) {
  const anna = await club.arrive(options);
  await anna.page.locator(".author", { hasText: "Dmitri Volkov" }).waitFor();
  await look(anna, anna.page);
  await anna.leave();
}

async function lookAtDirect(anna, picture) {
  await anna.page.locator(".row-name", { hasText: "Ben Okafor" }).click();
  await anna.seesTick("And coffee", "read");
  await anna.picture(picture);
}

describe("screenshots", {
  skip: CAUCUS_SCREENSHOTS === "1" ? false : "set CAUCUS_SCREENSHOTS=1",
  timeout: LIMIT_MS,
}, () => {
  before(async () => {
    node = await Node.start();
    browser = await launchBrowser();
    await prepareClub();
  });
  after(async () => {
    await browser?.close();
    await node?.remove();
  });

  it("of the login", async () => {
    const anna = await club.arrive({ loggedIn: false });
    await anna.page.getByLabel("Username").waitFor();
    await anna.picture("login_desk_light");
    await anna.leave();
  });

  it("on a desktop", async () => {
    await onDevice(DARK, async (anna, page) => {
      await page.getByRole("button", { name: "3 replies" }).click();
      await page.locator(".thread .own").waitFor();
      await anna.picture("group_desk_dark");
    });
    await onDevice({}, async anna => {
      await anna.openGroup();
      await anna.picture("group_dialog_desk_light");
      await anna.closeGroup();
      await lookAtDirect(anna, "direct_desk_light");
    });
  });

  it("on a phone", async () => {
    await onDevice({ ...ON_PHONE, ...DARK }, anna => anna.picture("group_phone_dark"));
    await onDevice(ON_PHONE, async (anna, page) => {
      await page.getByRole("button", { name: "Back to the list" }).click();
      await anna.row("Book club").waitFor();
      await anna.picture("list_phone_light");
      await page.getByRole("button", { name: "Contacts", exact: true }).click();
      await page.locator('.contacts-dialog [data-user="dmitri"]').waitFor();
      await anna.picture("contacts_phone_light");
      await page.keyboard.press("Escape");
      await lookAtDirect(anna, "direct_phone_light");
    });
  });
});
