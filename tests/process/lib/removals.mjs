// Waits for an account deletion to complete.
import { until } from "./wait.mjs";

/// Waits until the account of `user` is fully deleted. `admin` is a client with the role admin or
/// service. Returns the user's record.
export const removalEnds = (admin, user) =>
  until(
    `the removal of ${user}`,
    async () => {
      const row = await admin.ask("user.info", { user });
      return row.removal.done === row.removal.total && row;
    },
    { pause: 200 },
  );
