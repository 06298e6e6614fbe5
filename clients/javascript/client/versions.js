// Detects the server's features from its cluster version, the feature level that all nodes support.

/** Whether the cluster supports the fields that release 1.1 added. False until `upgrade finish`. */
export const hasVersion11 = ({ hello }) => hello.cluster_version >= 4;
