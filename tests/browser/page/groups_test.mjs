// Groups and their members, in Chromium with a real node.

import assert from "node:assert/strict";
import { it } from "node:test";

import { LIMIT_MS, withNode } from "../support/with_node.mjs";

/** Waits for a toast with `text`. A toast is visible for only 6 s, so a hidden toast also counts. */
function wasTold({ page }, text) {
  return page.locator(".toast", { hasText: text }).waitFor({ state: "attached" });
}

/** Creates a group that Anna and Ben both have open. `outsiders` are additional users who are not
 * members. */
async function groupOfTwo(scene, ...outsiders) {
  const users = await scene.users("anna", "ben", ...outsiders);
  const [anna, ben] = users;
  await anna.startConversation([ben.name], "Lunch");
  await anna.write("Where?");
  await ben.open("Lunch");
  await ben.sees("Where?");
  return users;
}

withNode("a group", scene => {
  it("can have new members, who can read the earlier messages", { timeout: LIMIT_MS }, async () => {
    const [anna, ben, clara] = await groupOfTwo(scene, "clara");
    await (await anna.openGroup()).getByLabel("Add people").fill(clara.name);
    await anna.page.getByRole("button", { name: "Add", exact: true }).click();
    await anna.member(clara.name).waitFor();
    await anna.closeGroup();
    await anna.seesNotice(`You added ${clara.name}`);
    await ben.seesNotice(`${anna.name} added ${clara.name}`);
    await clara.row("Lunch").waitFor();
    assert.equal(await clara.row("Lunch").locator(".badge").count(), 0);
    await clara.open("Lunch");
    await clara.seesExactly(["Where?"]);
    await clara.write("Hi all");
    await ben.sees("Hi all");
    await anna.seesStatus("3 members");
    await anna.seesTick("Where?", "read");
    await scene.leave(anna, ben, clara);
  });

  it("can remove members, who then see nothing of it", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await groupOfTwo(scene);
    const dialog = await anna.openGroup();
    await anna.manageMember(ben.name, "Remove from group");
    await anna.confirm("Remove");
    await anna.member(ben.name).waitFor({ state: "detached" });
    await dialog.getByRole("tab", { name: "Banned" }).click();
    await dialog.getByText("Removed by an admin").waitFor();
    await anna.closeGroup();
    await wasTold(ben, "You are no longer in “Lunch”.");
    await ben.row("Lunch").waitFor({ state: "detached" });
    await ben.page.getByText("To join it again, ask to be added.").waitFor();
    assert.equal(await ben.page.getByRole("button", { name: "Join", exact: true }).count(), 0);
    await anna.seesNotice(`You removed ${ben.name}`);
    await anna.write("Only me here");
    await anna.seesTick("Only me here", "sent");
    await ben.page.reload();
    await ben.connected();
    assert.equal(await ben.row("Lunch").count(), 0);
    await ben.page.getByText("You are not in this conversation").waitFor();
    await ben.page.getByRole("button", { name: "Join" }).filter({ visible: true }).click();
    await wasTold(ben, /\w/);
    await scene.leave(anna, ben);
  });

  it("needs an owner, who can appoint another owner and leave", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await groupOfTwo(scene);
    const dialog = await anna.openGroup();
    const leaveGroup = async () => {
      await dialog.getByRole("button", { name: "Leave group" }).click();
      await anna.confirm("Leave");
    };
    await leaveGroup();
    await dialog.getByText("A group needs an owner").waitFor();
    await anna.manageMember(ben.name, "Owner");
    await ben.seesNotice(`${anna.name} made you an owner`);
    await leaveGroup();
    await dialog.waitFor({ state: "hidden" });
    await anna.row("Lunch").waitFor({ state: "detached" });
    await ben.seesNotice(`${anna.name} left`);
    await ben.seesStatus("1 member");
    await ben.openGroup("Settings");
    await ben.page.getByLabel("Title", { exact: true }).fill("Dinner");
    await ben.page.getByRole("button", { name: "Save title" }).click();
    await ben.closeGroup();
    await ben.row("Dinner").waitFor();
    await scene.leave(anna, ben);
  });

  it("lets an admin do what the role allows", { timeout: LIMIT_MS }, async () => {
    const [anna, ben, clara] = await groupOfTwo(scene, "clara");
    await ben.openGroup();
    assert.equal(await ben.page.getByLabel("Add people").filter({ visible: true }).count(), 0);
    await anna.openGroup();
    await anna.manageMember(ben.name, "Admin");
    await ben.page.getByLabel("Add people").fill(clara.name);
    await ben.page.getByRole("button", { name: "Add", exact: true }).click();
    await ben.member(clara.name).waitFor();
    await anna.member(clara.name).waitFor();
    assert.equal(await ben.page.getByLabel(`Manage ${anna.name}`).count(), 0);
    await ben.closeGroup();
    await anna.closeGroup();
    await anna.seesNotice(`You made ${ben.name} an admin`);
    await anna.write("not for long");
    await ben.sees("not for long");
    await ben.delete("not for long");
    await anna.sees("Message deleted");
    await scene.leave(anna, ben, clara);
  });

  it("can be joined by its link if it is public, and can get a new title", { timeout: LIMIT_MS }, async () => {
    const [anna, ben, clara] = await groupOfTwo(scene, "clara");
    const link = anna.page.url();
    await clara.page.goto(link);
    const join = clara.page.getByRole("button", { name: "Join" }).filter({ visible: true });
    await join.click();
    await wasTold(clara, /\w/);
    const dialog = await anna.openGroup("Settings");
    await dialog.getByLabel("can find and join").check();
    await ben.seesNotice(`${anna.name} changed the group: “Lunch”, public`);
    await join.click();
    await clara.sees("Where?");
    await ben.seesNotice(`${clara.name} joined`);
    await dialog.getByLabel("Title", { exact: true }).fill("Picnic");
    await dialog.getByRole("button", { name: "Save title" }).click();
    for (const user of [ben, clara]) {
      await user.seesNotice(`${anna.name} named the group “Picnic”`);
      await user.row("Picnic").waitFor();
      await user.page.locator(".chat-title", { hasText: "Picnic" }).waitFor();
    }
    await clara.page.locator("#new-conversation").click();
    await clara.page.getByLabel("Or join a public group").fill(link);
    await clara.page.keyboard.press("Enter");
    await clara.page.locator("#new-dialog").waitFor({ state: "hidden" });
    await clara.sees("Where?");
    await scene.leave(anna, ben, clara);
  });

  it("shows the status that each member has chosen", { timeout: LIMIT_MS }, async () => {
    const [anna, ben] = await groupOfTwo(scene);
    await anna.seesStatus("2 members, 2 online");
    await ben.chooseStatus("Do not disturb");
    await anna.seesStatus("2 members, 1 online");
    await anna.openGroup();
    await anna.member(ben.name).getByText("Do not disturb").waitFor();
    await ben.chooseStatus("Invisible");
    await anna
      .member(ben.name)
      .getByText(/Last seen|Offline/)
      .waitFor();
    await scene.leave(anna, ben);
  });
});
