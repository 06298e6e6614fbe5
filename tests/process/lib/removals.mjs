// Waits for the removal of a person.
import { until } from "./wait.mjs";

/// `admin`: the client of an admin or a service. Returns the user's row.
export const removalEnds = (admin, user) =>
  until(
    `the removal of ${user}`,
    async () => {
      const row = await admin.ask("user.info", { user });
      return row.removal.done === row.removal.total && row;
    },
    { pause: 200 },
  );
