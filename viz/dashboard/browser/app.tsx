import { type ReactNode, useEffect, useState } from "react";
import type { Identity, Overview } from "../../../core/dashboard/index.js";
import { pathOf, token } from "./client.js";
import { Frame } from "./frame.js";
import { Field, textIn } from "./parts/fields.js";
import { Notice } from "./parts/layout.js";
import { useAnswer, usePolled } from "./polling.js";

/** The page. It first tries the stored token, or none, because a proxy may identify the user. */
export function App(): ReactNode {
  const [refusal, setRefusal] = useState<string | null>(null);
  if (refusal === null) return <Connected onRefused={setRefusal} />;
  const signIn = (form: FormData) => {
    token.set(textIn(form, "token"));
    setRefusal(null);
  };
  return (
    <Door>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          signIn(new FormData(event.currentTarget));
        }}
      >
        {token.get() !== "" && <Notice tone="bad">{refusal}</Notice>}
        <Field
          label="Token"
          name="token"
          type="password"
          autoComplete="current-password"
          pattern="\s*[!-~]+\s*"
          required
          autoFocus
          hint="Orrery printed an admin token when it first started. This browser keeps the token until you sign out."
        />
        <button type="submit" className="primary">
          Sign in
        </button>
      </form>
    </Door>
  );
}

function Connected({ onRefused }: { onRefused: (message: string) => void }): ReactNode {
  const { value: overview, error } = usePolled<Overview>(pathOf("overview"));
  const isLive = overview !== null && error === null;
  const identity = useAnswer<Identity>(isLive ? pathOf("identity") : null, null, token.get());
  useEffect(() => {
    if (error?.status === 401) onRefused(error.message);
  }, [error, onRefused]);
  if (overview !== null && identity.value !== null) {
    return <Frame overview={overview} identity={identity.value} lost={error?.message ?? null} />;
  }
  return (
    <Door>
      <p role="status">{(error ?? identity.error)?.message ?? "Connecting…"}</p>
    </Door>
  );
}

function Door({ children }: { children: ReactNode }): ReactNode {
  return (
    <main className="door">
      <h1>
        <img src="icon.svg" alt="" width={32} height={32} /> Orrery
      </h1>
      {children}
    </main>
  );
}
