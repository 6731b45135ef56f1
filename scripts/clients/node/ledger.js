// Reprise's ledger for a consumer in Node. The database's functions decide; this file keeps the deadline, and repeats
// statements, never calls.
import { createHash, randomUUID } from 'node:crypto';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { inspect, types } from 'node:util';

/** @typedef {import('./types.js').Effect} Effect */
/** @typedef {import('./types.js').Attempt} Attempt */
/** @typedef {import('./types.js').Outcome} Outcome */
/** @typedef {import('./types.js').Event} Event */

// The database stores Portuguese words. These are their English names.
const ENGLISH = new Map(Object.entries({
  aplicado: 'applied', 'ja-registrado': 'already-done', recusado: 'refused', incerto: 'uncertain',
  'a-revisar': 'needs-review', confirmado: 'confirmed', descartado: 'discarded',
  'em-andamento': 'in-progress', 'resposta-tardia': 'late-answer', 'sem-resposta': 'no-answer',
  'nao-enviado': 'not-sent', 'aguarda-tentativa': 'waits-for-retry', 'anterior-em-curso': 'still-in-progress',
  abandonada: 'abandoned', 'conteudo-difere': 'content-differs', 'erro-desconhecido': 'unknown-error',
  'janela-encerrada': 'window-over', 'recusa-apos-duvida': 'retry-refused', 'tentativas-esgotadas': 'attempts-used-up',
  restaurado: 'database-restored', 'sem-registro': 'in-no-source',
}));
const STORED_POLICIES = new Map(Object.entries({ review: 'manter', retry: 'liberar', 'look-up': 'consultar' }));

class Failure extends Error {
  /**
   * @param {string} reason A short code, by which reviewers filter.
   * @param {{cause?: unknown, answer?: unknown, retryAfterMs?: number}} [options]
   */
  constructor(reason, options = {}) {
    super(reason, options);
    this.name = new.target.name;
    this.answer = options.answer;
    this.retryAfterMs = options.retryAfterMs;
  }
}

/** A call throws it if nothing of the request left. */
export class NotSent extends Failure {}
/** A call throws it if the provider did not act, and never will for this content. */
export class Refused extends Failure {}
/** The provider may have acted. Every other error of a call means the same. */
export class Ambiguous extends Failure {}

/** The effect is not settled: process the event again later. */
export class Pending extends Error {
  /** @param {string} key @param {string} reason @param {unknown} [cause] */
  constructor(key, reason, cause) {
    super(`effect ${key} is not settled (${reason}): process its event again`, { cause });
    this.name = 'Pending';
    this.key = key;
    this.reason = reason;
    /** @type {string} The reason in English. */
    this.why = english(reason);
  }
}

/** A rollback would forget the reservation of an effect that was sent. */
export class InTransaction extends Error {
  name = 'InTransaction';
}

const STATEMENT_MS = 30_000;
// The server ends each wait for a lock: a statement that only this side gives up would keep its connection there. An
// append may wait behind a whole import, so it gives its connection back each second, and asks again.
const [LOCK_MS, APPEND_LOCK_MS, LOCK_TIMEOUT] = [STATEMENT_MS - 5000, 1000, '55P03'];
// Everybody locks rows in the order of their keys. {schema} stands for the prefix of the ledger's functions.
const RESERVE = select(`{schema}efeito_reserva($1, $2, $3::jsonb, $4::uuid, $5, $6, $7, $8, $9::bigint, $10::bigint,
  $11::int, $12::bigint, $13::bigint, $14)`, "$1 || ':' || $2 || coalesce('~' || nullif($7, ''), '')");
const COMPLETE = select('{schema}efeito_conclui($1, $2::uuid, $3)', '$1');
const FAIL = select('{schema}efeito_falha($1, $2::uuid, $3, $4, $5, $6, $7::bigint, $8::bigint, $9::int)', '$1');
const APPEND = select(`(select json_build_object('id', id, 'position', posicao::text, 'version', versao::text,
  'added', novo) from {schema}efeito_ambiente($10), {schema}evento_arquivado_acrescenta($1, $2, $3, $4::jsonb,
  $5::timestamptz, $6::bigint, $7::bigint, $8::jsonb, $9::boolean))`, 'i', APPEND_LOCK_MS);
const GROUP = 50;
const RESERVE_MS = 60_000;
// SQLSTATEs that a repetition may cure: connection, conflict, resources, shutdown, timeouts, standby.
const TRANSIENT = /^(08|40|53|57|55P03|25P04|25006)/;

export class Ledger {
  #pool;
  #environment;
  #execution;
  #prefix;
  /** @type {Map<string, {sql: string, name: string}>} */
  #qualified = new Map();
  #prepare = true;
  /** @type {Map<object, {rows: unknown[][], results: Promise<Promise<any>[]>}>} */
  #waiting = new Map();
  /** @type {Promise<unknown>} */
  #appended = Promise.resolve(); // appends go one after the other: in their order, and on one connection
  #mark = ''; // the last position seen in the server's log; it reveals a restored snapshot

  /**
   * @param {import('pg').Pool} pool
   * @param {{environment?: string, execution?: string, schema?: string}} [options] schema is that of Reprise's
   *   tables, if the pool's search_path does not lead there.
   */
  constructor(pool, { environment, execution, schema, ...unknown } = {}) {
    refuseUnknown(unknown);
    if (typeof pool?.totalCount !== 'number') {
      throw new TypeError('the ledger takes a pg.Pool, not a client: a reservation must not share your transaction');
    }
    this.#pool = pool;
    this.#environment = environment;
    this.#execution = execution;
    this.#prefix = text('schema', schema ?? '') ? `"${schema?.replaceAll('"', '""')}".` : '';
  }

  /**
   * Reserves the effect, calls, and records the outcome. If it returns, the effect needs nothing more from the caller.
   * If it throws, process the event again.
   * @param {Effect} effect
   * @param {(attempt: Attempt) => unknown} call Makes at most one request, and throws unless the provider acted.
   * @returns {Promise<Outcome>}
   */
  async once(effect, call) {
    const {
      eventId, kind, content, part = '', onFailure, timeoutMs = 10_000, dedupWindowMs, maxAttempts, leaseMs = 300_000,
      quarantineMs, ...unknown
    } = effect;
    refuseUnknown(unknown);
    if (typeof call !== 'function') throw new TypeError('once needs a function that makes the call');
    const age = stopwatch();
    const policy = STORED_POLICIES.get(onFailure ?? '') ?? onFailure;
    const row = await this.#reserve([
      text('eventId', eventId), text('kind', kind), exactJSON(content), randomUUID(), this.#environment, policy,
      text('part', part), this.#execution, timeoutMs, dedupWindowMs, maxAttempts, leaseMs, quarantineMs, this.#mark,
    ]);
    const key = row.chave;
    if (row.situacao === 'em-andamento') throw new Pending(key, row.motivo ?? row.situacao);
    if (row.situacao !== 'minha') {
      const { situacao: status, motivo: reason, desfecho: result, resultado: answer } = row;
      const names = { state: english(status), ending: english(result), why: english(reason) };
      return { ...names, status, key, reason, result, answer };
    }

    /** @param {{answer?: unknown, error?: unknown}} ended */
    const record = async (ended) => 'error' in ended
      ? this.#query(FAIL, [key, row.dono, ...describe(ended.error), timeoutMs, maxAttempts], leaseMs - age())
      : { situacao: await this.#query(COMPLETE, [key, row.dono, anyJSON(ended.answer)], leaseMs - age()) };
    const abort = new AbortController();
    /** @type {NodeJS.Timeout | undefined} */
    let timer;
    // The timer starts before the check of the age: a freeze between the two must not move the deadline.
    const deadline = new Promise((resolve) => {
      timer = setTimeout(() => {
        const error = new Ambiguous('sem-resposta');
        resolve({ error });
        abort.abort(error);
      }, timeoutMs);
    });
    const running = (async () => {
      if (age() >= row.inicio_ms) throw new NotSent('reservation too old for a call');
      const answer = await call({
        key, signal: abort.signal, number: row.tentativa, overlaps: row.anterior_viva, refusedBefore: row.reaberto,
      });
      // fetch does not throw at a status such as 500.
      if (answer instanceof Response && !answer.ok) throw new Ambiguous(`resposta-${answer.status}`);
      return answer;
    })().then((answer) => ({ answer }), (error) => ({ error }));
    const ended = await Promise.race([running, deadline]);
    clearTimeout(timer);

    const { situacao: status, motivo: reason } = await record(ended);
    if (abort.signal.aborted) {
      // A late answer changes nothing, but the reviewer sees it.
      running.then(record).catch((error) => process.emitWarning(`late answer for ${key} not recorded: ${error}`));
    }
    if (status === 'em-andamento' || status === 'resposta-tardia') {
      throw new Pending(key, reason ?? status, ended.error);
    }
    return { state: english(status), why: english(reason), status, key, reason, ...ended };
  }

  /**
   * Archives an event, unless it is there. Use the returned id for its effects.
   * @param {Event} event
   * @returns {Promise<{id: string, position: string, version: string, added: boolean}>}
   */
  async append({ id, type, key, payload, occurredAt, version, position, metadata, history = false, ...unknown }) {
    refuseUnknown(unknown);
    if (occurredAt !== undefined && !(occurredAt instanceof Date || occurredAt instanceof Temporal.Instant)) {
      throw new TypeError('occurredAt must be a Date or a Temporal.Instant');
    }
    return this.#query(APPEND, [
      text('id', id), text('type', type), text('key', key), exactJSON(payload), occurredAt?.toJSON(), version,
      position, exactJSON(metadata), history, this.#environment,
    ], STATEMENT_MS);
  }

  /** @param {unknown[]} values */
  async #reserve(values) {
    try {
      const row = await this.#query(RESERVE, values, RESERVE_MS);
      this.#mark = row.marca;
      return row;
    } catch (/** @type {any} */ error) {
      // Only this process may have noticed the restore: store it for all others.
      if (error.code === 'RP002') {
        await this.#pool.query(`select ${this.#prefix}efeito_interrompe()`).catch(process.emitWarning);
      }
      throw error;
    }
  }

  /**
   * Requests of one turn of the event loop share a statement and its commit.
   * @param {typeof RESERVE} statement @param {unknown[]} values @param {number} patienceMs
   * @returns {Promise<any>}
   */
  async #query(statement, values, patienceMs) {
    let group = this.#waiting.get(statement);
    if (!group || group.rows.length === GROUP) {
      /** @type {unknown[][]} */
      const rows = [];
      const age = stopwatch();
      const results = Promise.all([nextTurn(), statement === APPEND && this.#appended]).then(() => {
        if (this.#waiting.get(statement)?.rows === rows) this.#waiting.delete(statement);
        return this.#runGroup(statement, rows, () => patienceMs - age());
      });
      if (statement === APPEND) this.#appended = results.then((each) => Promise.allSettled(each));
      group = { rows, results };
      this.#waiting.set(statement, group);
    }
    const i = group.rows.push(values) - 1;
    return (await group.results)[i];
  }

  /**
   * Returns the result of each request. If their statement fails, each runs alone: another one may be at fault.
   * @param {typeof RESERVE} statement @param {unknown[][]} rows @param {() => number} timeLeft
   */
  #runGroup(statement, rows, timeLeft) {
    const together = this.#run(statement, rows, timeLeft());
    /** @type {Promise<unknown>} */
    let before = Promise.resolve();
    return rows.map((values, i) => {
      const turn = before;
      const result = together.then((all) => all[i], async (error) => {
        const ofAll = error.code === 'RP002' || (statement === APPEND && error.code === LOCK_TIMEOUT);
        if (rows.length === 1 || ofAll) throw error;
        await turn;
        return (await this.#run(statement, [values], timeLeft()))[0];
      });
      if (statement === APPEND) before = result.catch(ignore);
      return result;
    });
  }

  /** Returns a statement for this ledger's schema, with the name under which it is prepared. @param {string} template */
  #qualify(template) {
    let form = this.#qualified.get(template);
    if (!form) {
      const sql = template.split('{schema}').join(this.#prefix);
      form = { sql, name: `reprise-${createHash('sha256').update(sql).digest('hex').slice(0, 16)}` };
      this.#qualified.set(template, form);
    }
    return form;
  }

  /**
   * Runs a statement in a transaction of its own, and repeats it while the database is away.
   * @param {typeof RESERVE} statement @param {unknown[][]} rows @param {number} patienceMs
   */
  async #run(statement, rows, patienceMs) {
    const age = stopwatch();
    const [template, values] = rows.length === 1 ? [statement[0], rows[0]] : [statement[1], [rows]];
    const form = this.#qualify(template);
    let reserved = statement !== RESERVE; // until a reservation may exist, failing at once loses nothing
    for (let pause = 50; ; pause = Math.min(2 * pause, 2000)) {
      const name = this.#prepare ? form.name : undefined;
      let client;
      let broken = false;
      try {
        client = await this.#pool.connect();
        client.on('error', ignore); // the query fails too; without a listener the process would end
        if (await inTransaction(client)) {
          throw new InTransaction('a connection of the pool is in a transaction: end it before you release the client');
        }
        reserved = true;
        const query = { name, text: form.sql, values, query_timeout: STATEMENT_MS };
        const results = [];
        for (const row of (await client.query(query)).rows) results[Number(row.i) - 1] = JSON.parse(row.to_json);
        return results;
      } catch (/** @type {any} */ error) {
        if (name && (error.code === '26000' || error.code === '42P05')) { // a pooler that keeps no prepared statements
          this.#prepare = false;
          continue;
        }
        if (error.code === '42883' || error.code === '3F000') {
          error.message += ': run "reprise migrate", and check the search_path or the option schema';
        }
        const locked = error.code === LOCK_TIMEOUT;
        broken = error.severity ? TRANSIENT.test(error.code) && !locked : !(error instanceof InTransaction);
        const again = locked || (broken && reserved && statement !== APPEND);
        if (!again || this.#pool.ending || age() >= patienceMs) throw error;
        if (locked) pause = 10; // it has waited, and must be in line when the lock is free
      } finally {
        client?.release(broken);
        client?.off('error', ignore);
      }
      await sleep(pause);
    }
  }
}

/**
 * Returns two statements that evaluate an expression: once, and for each row of a matrix. Their results are text,
 * which an application's type parsers leave alone.
 * @param {string} expression @param {string} order @param {number} lockMs
 */
function select(expression, order, lockMs = LOCK_MS) {
  const [value, key] = [expression, order].map((part) => part.replace(/\$(\d+)/g, 'm[i][$1]'));
  const limit = `set_config('lock_timeout', '${lockMs}', true)`;
  // The offset hides the values from the planner, which would plan anew for each of them. It also sets the limit first.
  const many = `select i, to_json(${value})::text
    from (select $1::text[] as m, ${limit} offset 0) given, generate_subscripts(m, 1) i order by ${key}`;
  return [`select 1 as i, to_json(${expression})::text from (select ${limit} offset 0) given`, many];
}

function ignore() {}

/** A reason of the caller's own, or of a provider, stays as it is. @param {any} stored @returns {any} */
function english(stored) {
  return ENGLISH.get(stored) ?? stored;
}

/** @param {import('pg').PoolClient} client */
async function inTransaction(client) {
  const status = client.getTransactionStatus?.();
  if (status) return status !== 'I';
  // Older versions of pg do not know. The two times are equal in the first statement of a transaction.
  return (await client.query('select where statement_timestamp() <> transaction_timestamp()')).rowCount !== 0;
}

// The monotonic clock stops while a host sleeps, and the other one can be set back.
function stopwatch() {
  const [wall, steady] = [Date.now(), performance.now()];
  return () => Math.max(Date.now() - wall, performance.now() - steady);
}

/** A misspelt option must not leave a default in force. @param {object} options */
function refuseUnknown(options) {
  for (const name in options) throw new TypeError(`unknown option ${name}`);
}

/** Broken surrogates would all be sent as one character, and so share a key. @param {string} name @param {unknown} v */
function text(name, v) {
  if (typeof v !== 'string' || /\p{Surrogate}/u.test(v)) throw new TypeError(`${name} must be a well-formed string`);
  return v;
}

/** Refuses what JSON.stringify would silently drop, or turn into null or {}. @param {unknown} content */
function exactJSON(content) {
  return JSON.stringify(content, /** @this {any} */ function check(name, v) {
    const given = this[name]; // before its toJSON
    if (given instanceof Date ? v === null : isLost(v) || (v === undefined && Array.isArray(this))) {
      throw new TypeError(`${name || 'the value'} is ${inspect(given, { depth: -1 })}, which JSON cannot hold`);
    }
    return v;
  });
}

/** @param {unknown} v */
function isLost(v) {
  if (typeof v === 'number') return !Number.isFinite(v);
  if (typeof v !== 'object' || v === null) return typeof v === 'function' || typeof v === 'symbol';
  if (v instanceof Map || v instanceof Set || v instanceof Promise || v instanceof Error) return true;
  // An instance without members of its own keeps its data elsewhere, as URLSearchParams does.
  const plain = Array.isArray(v) || !Object.getPrototypeOf(Object.getPrototypeOf(v) ?? Object.prototype);
  return !plain && !types.isBoxedPrimitive(v) && Object.keys(v).length === 0;
}

/** The form of an answer must not lose a known outcome. @param {unknown} answer */
function anyJSON(answer) {
  try {
    return JSON.stringify(answer, (_, v) => (typeof v === 'bigint' ? String(v) : v));
  } catch (error) {
    return JSON.stringify({ ilegivel: typeof answer, erro: String(error) });
  }
}

/** Returns kind, reason, detail, answer and wait of a failure. @param {unknown} error */
function describe(error) {
  const failure = error instanceof Failure ? error : new Ambiguous('', { cause: error });
  const kind = error instanceof NotSent ? 'nao-enviado' : error instanceof Refused ? 'recusado' : 'falha-ambigua';
  const detail = failure.cause instanceof Error ? withCauses(failure.cause) : anyJSON(failure.cause);
  const wait = Math.ceil(Number(failure.retryAfterMs));
  // The database acts on this one reason, so it must get its own word for it.
  const reason = failure.message === 'still-in-progress' ? 'anterior-em-curso' : failure.message;
  const words = [reason, detail].map((s) => s?.replaceAll('\0', '\uFFFD'));
  return [kind, ...words, anyJSON(failure.answer), Number.isSafeInteger(wait) ? wait : null];
}

/** "fetch failed" alone tells a reviewer nothing. @param {unknown} error @returns {string} */
function withCauses(error, depth = 0) {
  if (!(error instanceof Error)) return typeof error === 'string' ? error : (anyJSON(error) ?? '');
  const causes = depth === 5 ? [] : error instanceof AggregateError ? error.errors : [error.cause];
  return [String(error), ...causes.map((cause) => withCauses(cause, depth + 1))].filter(Boolean).join(': ');
}
