// Measures one large group on three nodes. scripts/bench/large_group.sh runs it.
//
// Usage: node large_group.mjs RESULTS MEMBERS ONLINE
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runLargeGroup } from "../tests/process/lib/traffic/large_group.mjs";

const [results, members, online] = process.argv.slice(2);
const figures = await runLargeGroup(Number(members), Number(online));
console.log(figures);
writeFileSync(join(results, `group-${members}.json`), JSON.stringify(figures));
