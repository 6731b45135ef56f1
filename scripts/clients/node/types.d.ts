// What ledger.js takes and returns. Only the type checker reads this file.

export type Effect = {
  /** The event's id in the archive. */
  eventId: string;
  kind: string;
  /** What the handler of replays returns for this effect, as JSON. */
  content: unknown;
  /** Tells several effects of one kind and event apart. */
  part?: string | undefined;
  /**
   * After an ambiguous failure: ask a person (default), retry because the provider deduplicates, or look the key up.
   * The last three are the same as the database stores them.
   */
  onFailure?: 'review' | 'retry' | 'look-up' | 'manter' | 'liberar' | 'consultar' | undefined;
  /** Of the call; 10 seconds. */
  timeoutMs?: number | undefined;
  /** How long the provider deduplicates; 24 hours. */
  dedupWindowMs?: number | undefined;
  /** That may have left; 5. */
  maxAttempts?: number | undefined;
  /** After it a reservation counts as abandoned; 5 minutes. */
  leaseMs?: number | undefined;
  /** How long a request may still act; the lease. */
  quarantineMs?: number | undefined;
};

export type Attempt = {
  /** The provider's idempotency key. */
  key: string;
  /** Aborts at the deadline: pass it to the request. */
  signal: AbortSignal;
  /** Attempts that may have left, with this one. */
  number: number;
  /** An earlier attempt may still act. */
  overlaps: boolean;
  /** The provider refused this key once. */
  refusedBefore: boolean;
};

export type Outcome = {
  state: 'applied' | 'already-done' | 'refused' | 'uncertain' | 'needs-review';
  /** How an effect ended that was already done. */
  ending?: 'applied' | 'refused' | 'confirmed' | 'discarded' | null | undefined;
  /** A short code for the cause of a failure. */
  why?: string | null | undefined;
  key: string;
  /** The call's, or the stored one. */
  answer?: unknown;
  /** What the call threw. */
  error?: unknown;
  /** `state` as the database stores it. */
  status: 'aplicado' | 'ja-registrado' | 'recusado' | 'incerto' | 'a-revisar';
  /** `ending` as the database stores it. */
  result?: 'aplicado' | 'recusado' | 'confirmado' | 'descartado' | null | undefined;
  /** `why` as the database stores it. */
  reason?: string | null | undefined;
};

export type Event = {
  id: string;
  type: string;
  /** The order, or whatever the event is about. */
  key: string;
  payload: unknown;
  /** Now. */
  occurredAt?: Date | Temporal.Instant | undefined;
  /** The key's last one and 1. */
  version?: number | bigint | string | undefined;
  /** The archive's last one and 1. */
  position?: number | bigint | string | undefined;
  metadata?: object | undefined;
  /** Keeps "reprise live" from processing it. */
  history?: boolean | undefined;
};
