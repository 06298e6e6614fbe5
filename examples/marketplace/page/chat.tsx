// One conversation. It shows only the controls that the user's rights allow.

import type { Message, Right, UploadedFile } from "caucus-chat";
import { useConversation, useProfile } from "caucus-chat/react";
import { useActionState, useEffect, useState } from "react";

import { base, client, me, type ShopBody } from "./client";

export function Chat({ conv }: { conv: string }) {
  const chat = useConversation<ShopBody>(conv);
  const newest = chat?.messages.at(-1)?.seq;
  useEffect(() => {
    if (newest)
      client.markRead(conv, newest);
  }, [conv, newest]);
  if (!chat)
    return null;
  return <>
    <h2>{chat.title}</h2>
    <div role="log" aria-label="Messages" tabIndex={0}>
      <ol>
        {chat.messages.map(message =>
          <Bubble key={message.seq} message={message} mayStop={chat.rights.includes("cancel")} />)}
        {chat.unsent.map(({ cid, body, error }) =>
          <li key={cid} className="own">
            <p>{body.text}</p>
            {error ? <small role="alert">{error.message}</small> : <small>Sending…</small>}
            {error && <button onClick={() => client.discard(cid)}>Discard</button>}
          </li>)}
      </ol>
      {chat.hasOlder && <button onClick={() => client.loadOlder(conv)}>Older messages</button>}
    </div>
    {chat.rights.includes("send") && <Composer conv={conv} rights={chat.rights} />}
  </>;
}

function Bubble({ message, mayStop }: { message: Message<ShopBody>; mayStop: boolean }) {
  const { conv, seq, from, body, files, stream } = message;
  const author = useProfile(from);
  // A type does not check what others send, and React throws if it gets an object.
  return <li className={from === me ? "own" : ""}>
    <b>{author.name}</b>
    <p>{body ? typeof body.text === "string" && body.text : "Deleted"}</p>
    {typeof body?.price === "number" && <strong>Offer: {body.price} €</strong>}
    {files?.map(file => <Picture key={file.id} file={file} />)}
    {stream === "open" && mayStop &&
      <button onClick={() => client.closeMessage(conv, seq, "cancelled")}>Stop</button>}
    {stream === "cancelled" && <small>Stopped</small>}
    {stream === "failed" && <small>The answer broke off</small>}
  </li>;
}

function Picture({ file }: { file: UploadedFile }) {
  const [url, setUrl] = useState<string>();
  useEffect(() => {
    client.fileLinks([file.id])
      .then(({ links: [link] }) => setUrl(link && base + link.path), console.warn);
  }, [file.id]);
  return <img src={url} alt={file.name} />;
}

/** Sends what is in the form. Returns why the upload has failed, or "". */
async function sendForm(conv: string, form: FormData) {
  const text = String(form.get("text")).trim();
  const price = Number(form.get("price"));
  const picture = form.get("picture") as File | null;
  try {
    const files = picture?.size ? [await client.upload(conv, picture)] : [];
    if (text || price || files.length > 0) // a refused message stays in `unsent`
      client.send(conv, price ? { text, price } : { text }, undefined, { files }).catch(() => {});
    return "";
  } catch (error) {
    return (error as Error).message;
  }
}

function Composer({ conv, rights }: { conv: string; rights: readonly Right[] }) {
  const [problem, send, isUploading] = useActionState(
    (_: string, form: FormData) => sendForm(conv, form), "");
  return <form action={send}>
    <input name="text" aria-label="Your message" placeholder="Your message" autoComplete="off" />
    <button disabled={isUploading}>Send</button>
    {rights.includes("upload") &&
      <label>Picture <input name="picture" type="file" accept="image/*" /></label>}
    {rights.includes("custom") &&
      <label>Offer in € <input name="price" type="number" min="1" /></label>}
    {problem && <p role="alert">{problem}</p>}
  </form>;
}
