export type Effect = import('./types.js').Effect;
export type Attempt = import('./types.js').Attempt;
export type Outcome = import('./types.js').Outcome;
export type Event = import('./types.js').Event;
declare class Failure extends Error {
    answer: unknown;
    retryAfterMs: number | undefined;
    /**
     * @param {string} reason A short code, by which reviewers filter.
     * @param {{cause?: unknown, answer?: unknown, retryAfterMs?: number}} [options]
     */
    constructor(reason: string, options?: {
        cause?: unknown;
        answer?: unknown;
        retryAfterMs?: number;
    });
}
/** A call throws it if nothing of the request left. */
export declare class NotSent extends Failure {
}
/** A call throws it if the provider did not act, and never will for this content. */
export declare class Refused extends Failure {
}
/** The provider may have acted. Every other error of a call means the same. */
export declare class Ambiguous extends Failure {
}
/** The effect is not settled: process the event again later. */
export declare class Pending extends Error {
    key: string;
    reason: string;
    /** @type {string} The reason in English. */
    why: string;
    /** @param {string} key @param {string} reason @param {unknown} [cause] */
    constructor(key: string, reason: string, cause?: unknown);
}
/** A rollback would forget the reservation of an effect that was sent. */
export declare class InTransaction extends Error {
    name: string;
}
export declare class Ledger {
    #private;
    /**
     * @param {import('pg').Pool} pool
     * @param {{environment?: string, execution?: string, schema?: string}} [options] schema is that of Reprise's
     *   tables, if the pool's search_path does not lead there.
     */
    constructor(pool: import('pg').Pool, { environment, execution, schema, ...unknown }?: {
        environment?: string;
        execution?: string;
        schema?: string;
    });
    /**
     * Reserves the effect, calls, and records the outcome. If it returns, the effect needs nothing more from the caller.
     * If it throws, process the event again.
     * @param {Effect} effect
     * @param {(attempt: Attempt) => unknown} call Makes at most one request, and throws unless the provider acted.
     * @returns {Promise<Outcome>}
     */
    once(effect: Effect, call: (attempt: Attempt) => unknown): Promise<Outcome>;
    /**
     * Archives an event, unless it is there. Use the returned id for its effects.
     * @param {Event} event
     * @returns {Promise<{id: string, position: string, version: string, added: boolean}>}
     */
    append({ id, type, key, payload, occurredAt, version, position, metadata, history, ...unknown }: Event): Promise<{
        id: string;
        position: string;
        version: string;
        added: boolean;
    }>;
}
export {};
