// Counts the traffic inside a cluster.
import { execFileSync } from "node:child_process";

/// The bytes that the nodes have sent each other, as TCP counts them. Both ends
/// of each socket are on this machine, and each counts what it sends.
export function linkBytes(cluster) {
  const filter = cluster.nodes
    .map(({ args }) => {
      const port = args[args.indexOf("--cluster-listen") + 1].split(":")[1];
      return `sport = :${port} or dport = :${port}`;
    })
    .join(" or ");
  const text = execFileSync("ss", ["-tinH", "state", "established", `( ${filter} )`], { encoding: "utf8" });
  return [...text.matchAll(/\bbytes_sent:(\d+)/g)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
}
