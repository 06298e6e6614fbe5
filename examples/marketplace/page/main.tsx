// The page: the inbox, and the conversation that is chosen in it.

import { CaucusProvider, useInbox, useUnreadTotal } from "caucus-chat/react";
import { StrictMode, useState } from "react";
import { createRoot } from "react-dom/client";

import { Chat } from "./chat";
import { client, me } from "./client";

const PEOPLE = { ann: "Ann", cyd: "Cyd", sam: "Sam (seller)" };

function Shop() {
  const inbox = useInbox();
  const unreadTotal = useUnreadTotal();
  const [chosen, choose] = useState(location.hash.slice(1));
  return <>
    <header>
      <h1>Marketplace</h1>
      <output>{unreadTotal} unread</output>
      {Object.entries(PEOPLE).map(([user, label]) =>
        <a key={user} href={`?user=${user}`} aria-current={user === me}>{label}</a>)}
    </header>
    <nav>
      {inbox.map(({ conv, title, unread }) =>
        <a key={conv} href={`#${conv}`} aria-current={conv === chosen}
           onClick={() => choose(conv)}>
          {title} {unread > 0 && <b>{unread}</b>}
        </a>)}
    </nav>
    <main>{chosen ? <Chat key={chosen} conv={chosen} /> : <p>Choose a conversation.</p>}</main>
  </>;
}

createRoot(document.querySelector("#shop")!).render(
  <StrictMode><CaucusProvider client={client}><Shop /></CaucusProvider></StrictMode>);
