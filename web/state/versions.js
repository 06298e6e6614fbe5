// Hides the features that a cluster gets only when its upgrade has finished.

/** Whether the server has email, guests and group direct messages, which came with release 1.2. */
export function hasVersion5({ hello }) {
  return hello.cluster_version >= 5;
}
