// Test files as {name, mimeType, buffer}, and helpers that attach them in the web client.

export const LOADED = 'img[data-state="loaded"]';
export const SECRET = "48.8584N,2.2945E";

/** Runs in the browser. Returns a landscape as JPEG in base64. */
function paint([width, height, hue]) {
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d");
  for (const [color, x, y, radius] of [
    [`hsl(${hue} 70% 70%)`, 0, 0, 9],
    ["gold", 0.75, 0.25, 0.1],
    ["seagreen", 0.2, 1.4, 0.8],
    ["darkgreen", 0.9, 1.5, 0.8],
  ]) {
    context.fillStyle = color;
    context.beginPath();
    context.arc(x * width, y * height, radius * height, 0, 7);
    context.fill();
  }
  return canvas.toDataURL("image/jpeg").split(",")[1];
}

/** Creates a JPEG whose EXIF block contains SECRET. `orientation` 6 rotates the image to portrait. */
export async function makePhoto(page, name = "hills.jpg", { hue = 200, orientation = 1, size = [900, 600] } = {}) {
  const jpeg = Buffer.from(await page.evaluate(paint, [...size, hue]), "base64");
  const exif = Buffer.concat([
    Buffer.from("Exif\0\0MM\0*"),
    Buffer.from(`0000000800010112000300000001000${orientation}000000000000`, "hex"),
    Buffer.from(SECRET),
  ]);
  return {
    name,
    mimeType: "image/jpeg",
    buffer: Buffer.concat([jpeg.subarray(0, 2), Buffer.from([0xff, 0xe1, 0, exif.length + 2]), exif, jpeg.subarray(2)]),
  };
}

/** Runs in the browser. Returns the bytes of a short video of 320 by 180 pixels. */
async function record() {
  const canvas = Object.assign(document.createElement("canvas"), { width: 320, height: 180 });
  const context = Object.assign(canvas.getContext("2d"), { fillStyle: "teal" });
  const timer = setInterval(() => context.fillRect(0, 0, 320, 180), 30);
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm" });
  const parts = [];
  recorder.ondataavailable = ({ data }) => data.size > 0 && parts.push(data) === 4 && recorder.stop();
  recorder.start(50);
  await new Promise(resolve => {
    recorder.onstop = resolve;
  });
  clearInterval(timer);
  return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
}

export async function makeVideo(page) {
  return { name: "film.webm", mimeType: "video/webm", buffer: Buffer.from(await page.evaluate(record)) };
}

/** A minute of silence: 8,000 samples of one byte per second. */
export function makeSound() {
  const buffer = Buffer.alloc(44 + 60 * 8000, 128);
  buffer.write("RIFF....WAVEfmt ");
  buffer.writeUInt32LE(buffer.length - 8, 4);
  buffer.write("1000000001000100401f0000401f000001000800", 16, "hex");
  buffer.write("data", 36);
  buffer.writeUInt32LE(buffer.length - 44, 40);
  return { name: "silence.wav", mimeType: "audio/wav", buffer };
}

export async function chooseFiles(page, files, name = "Attach files") {
  const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.getByRole("button", { name }).click()]);
  await chooser.setFiles(files);
}

/** Pastes or drops a file on `target`. `how` is "paste" or "drop". */
export function giveFile(target, how, { buffer, ...file }) {
  return target.evaluate(
    (element, { how, name, mimeType, base64 }) => {
      const data = new DataTransfer();
      data.items.add(new File([Uint8Array.from(atob(base64), char => char.charCodeAt(0))], name, { type: mimeType }));
      element.dispatchEvent(
        new (how === "paste" ? ClipboardEvent : DragEvent)(how, {
          bubbles: true,
          cancelable: true,
          clipboardData: data,
          dataTransfer: data,
        }),
      );
    },
    { ...file, how, base64: buffer.toString("base64") },
  );
}
