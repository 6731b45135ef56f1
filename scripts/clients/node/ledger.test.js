// What only this client does. "go test ./scripts/clients" runs it, with a database.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { Ambiguous, InTransaction, Ledger, NotSent, Refused } from './ledger.js';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1, idleTimeoutMillis: 0 });
after(() => pool.end());
const ledger = new Ledger(pool, { environment: 'staging' });
const effect = (more) => ({ eventId: randomUUID(), kind: 'mail', content: { n: 1 }, timeoutMs: 120_000, ...more });
const rows = async (table, e) =>
  (await pool.query(`select * from ${table} where chave = $1`, [`${e.eventId}:mail`])).rows;

test('nothing is reserved in a transaction', async (t) => {
  const [e, call] = [effect(), t.mock.fn()];
  assert.throws(() => new Ledger(new pg.Client()), /pg.Pool/);
  await pool.query('begin');
  await assert.rejects(ledger.once(e, call), InTransaction);
  t.mock.method(pg.Client.prototype, 'getTransactionStatus', () => undefined); // as in older versions
  await assert.rejects(ledger.once(e, call), InTransaction);
  await pool.query('commit');
  assert.equal((await ledger.once(e, call)).status, 'aplicado');
  assert.equal(call.mock.callCount(), 1);
});

const throwing = (error) => () => Promise.reject(error);
const names = ({ state, status, ending, why }) => [state, status, ending, why].filter(Boolean).join(' ');

test('a consumer needs only English words', async () => {
  const [sent, refused, lost] = [effect(), effect(), effect({ onFailure: 'review' })];
  assert.equal(names(await ledger.once(sent, () => 1)), 'applied aplicado');
  assert.equal(names(await ledger.once(sent, () => 1)), 'already-done ja-registrado applied');
  assert.equal(names(await ledger.once(refused, throwing(new Refused('no-user')))), 'refused recusado no-user');
  assert.equal((await ledger.once(refused, () => 1)).ending, 'refused');
  assert.equal(names(await ledger.once(lost, throwing(new Error('?')))), 'uncertain incerto unknown-error');
  await assert.rejects(ledger.once(effect(), throwing(new NotSent('busy'))), { why: 'not-sent', reason: 'nao-enviado' });
  for (const [onFailure, stored] of [['review', 'manter'], ['retry', 'liberar'], ['look-up', 'consultar']]) {
    const e = effect({ onFailure });
    await ledger.once(e, throwing(new Ambiguous('still-in-progress'))).catch(() => {});
    assert.equal((await rows('efeito_aplicado', e))[0].ao_falhar, stored);
    assert.match((await rows('efeito_ocorrencia', e))[0].detalhe, /^anterior-em-curso/);
  }
});

const stateAfter = async (status) =>
  (await ledger.once(effect({ onFailure: 'review' }), () => new Response('', { status }))).state;

test('a Response that is not ok is ambiguous', async () => {
  assert.deepEqual([await stateAfter(500), await stateAfter(201)], ['uncertain', 'applied']);
});

test('the deadline aborts the call, and a late answer is logged', async () => {
  const e = effect({ timeoutMs: 1 });
  let signal, answer;
  const outcome = await ledger.once(e, (attempt) => {
    signal = attempt.signal;
    return new Promise((resolve) => (answer = resolve));
  });
  assert.deepEqual([outcome.status, outcome.reason, signal.aborted], ['incerto', 'sem-resposta', true]);
  answer('late');
  while (!(await rows('efeito_ocorrencia', e)).some((row) => row.resposta === 'late')) await sleep(10);
  assert.equal((await rows('efeito_aplicado', e))[0].estado, 'incerto');
});

test('a host that slept after reserving does not call', async (t) => {
  const [e, call, later] = [effect(), t.mock.fn(), Date.now() + 3_600_000];
  const outcome = ledger.once(e, call);
  t.mock.method(Date, 'now', () => later);
  await assert.rejects(outcome, { name: 'Pending', reason: 'nao-enviado' });
  assert.equal(call.mock.callCount(), 0);
  assert.equal((await rows('efeito_aplicado', e))[0].pode_ter_saido, false);
});

test('bad input reserves nothing', async (t) => {
  const [e, call] = [effect(), t.mock.fn()];
  for (const [bad, message] of [
    [{ eventId: undefined }, /eventId/], [{ part: '\ud800' }, /part/], [{ content: undefined }, /needs its content/],
    [{ content: { cents: NaN } }, /cents is NaN/], [{ content: new Map() }, /cannot hold/], [{ timeout: 5 }, /timeout/],
    [{ content: '\0' }, /Unicode/], [{ leaseMs: 1000 }, /lease/],
  ]) await assert.rejects(ledger.once({ ...e, ...bad }, call), message);
  await assert.rejects(ledger.once(e), /function/);
  assert.deepEqual(await rows('efeito_aplicado', e), []);
});

test('every answer and error is recorded', async () => {
  const circle = {};
  circle.self = circle;
  for (const odd of [circle, 1n, '\0', '\ud800', undefined, Object.create(null), new Error('\0')]) {
    assert.equal((await ledger.once(effect(), () => odd)).status, 'aplicado');
    assert.equal((await ledger.once(effect(), () => Promise.reject(odd))).status, 'incerto');
  }
});

test('a redelivered event gets the stored answer', async () => {
  const e = effect();
  await ledger.once(e, () => ({ id: 7 }));
  const { status, result, answer } = await ledger.once(e, assert.fail);
  assert.deepEqual([status, result, answer], ['ja-registrado', 'aplicado', { id: 7 }]);
});

test('a pooler may forget prepared statements', async () => {
  await ledger.once(effect(), () => {});
  assert.equal((await ledger.once(effect(), () => pool.query('deallocate all'))).status, 'aplicado');
});

test('effects that share a statement keep their own outcomes', async () => {
  for (const more of [[], [effect({ kind: 'No' })]]) {
    const effects = Array.from({ length: 60 }, () => effect());
    const calls = [];
    const outcomes = await Promise.allSettled([...more, effects[0], ...effects].map(async (e) => {
      const { key } = await ledger.once(e, (attempt) => calls.push(attempt.key));
      assert.equal(key, `${e.eventId}:mail`);
    }));
    assert.deepEqual(new Set(calls), new Set(effects.map((e) => `${e.eventId}:mail`)));
    assert.equal(calls.length, effects.length);
    assert.equal(outcomes.filter(({ reason }) => reason && reason.name !== 'Pending').length, more.length);
  }
});

test('concurrent effects share their statements', async (t) => {
  const { mock } = t.mock.method(pg.Client.prototype, 'query');
  const outcomes = await Promise.all([Date, assert.fail, Date, assert.fail].map((call) => ledger.once(effect(), call)));
  assert.deepEqual(outcomes.map((o) => o.status), ['aplicado', 'incerto', 'aplicado', 'incerto']);
  await Promise.all(['s-1', 's-2'].map((id) => ledger.append({ id, type: 'paid', key: 'S', payload: 1 })));
  assert.equal(mock.callCount(), 4);
});

test('an event is archived once, in its own environment', async () => {
  const event = { id: 'n-1', type: 'paid', key: 'N', payload: [1], occurredAt: new Date(5), metadata: { tenant: 'a' } };
  await assert.rejects(new Ledger(pool).append(event), { code: 'RP010' });
  await assert.rejects(ledger.append({ ...event, occurredAt: '2026-10-14 12:00' }), /Date/);
  const [first, again, next] = await Promise.all([event, event, { ...event, id: 'n-0' }].map((e) => ledger.append(e)));
  assert.deepEqual([first.added, first.version, again, next.version], [true, '1', { ...first, added: false }, '2']);
  await assert.rejects(ledger.append({ ...event, payload: 2 }), { code: '23505' });
  const stored = await pool.query(`select id, tipo as type, pedido_id as key, payload, ocorrido_em as "occurredAt",
    metadados_origem as metadata from evento_arquivado where posicao = $1`, [first.position]);
  assert.deepEqual(stored.rows, [event]);
});

test('content that JSON would damage is refused', async () => {
  class Money {
    #cents = 1;
    get cents() { return this.#cents; }
  }
  const e = effect();
  for (const lost of [new Date(NaN), new URLSearchParams('a=1'), new Money(), new Error('x'), /x/, Date, [undefined]]) {
    await assert.rejects(ledger.once({ ...e, content: { lost } }, assert.fail), /cannot hold/);
    await assert.rejects(ledger.append({ id: 'x', type: 'paid', key: 'X', payload: { lost } }), /cannot hold/);
  }
  assert.deepEqual(await rows('efeito_aplicado', e), []);
  const content = [new Date(0), new URL('https://example.com'), {}, [], Object.create(null), { absent: undefined }];
  await ledger.once({ ...e, content }, () => {});
  assert.deepEqual((await rows('efeito_aplicado', e))[0].conteudo, JSON.parse(JSON.stringify(content)));
});

test('appends keep their order beside one that fails', async () => {
  const wide = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 10 });
  const many = new Ledger(wide, { environment: 'staging' });
  const ended = await Promise.allSettled(Array.from({ length: 120 }, (_, i) =>
    many.append({ id: `o-${i}`, type: i % 20 === 19 ? '' : 'paid', key: 'O', payload: i })));
  await wide.end();
  assert.deepEqual(ended.flatMap(({ value }) => value ? Number(value.version) : []), Array.from({ length: 114 }, (_, i) => i + 1));
});

test('a wait for the archive ends on the server, and holds up no outcome', async (t) => {
  const importer = new pg.Client(process.env.DATABASE_URL);
  await importer.connect();
  t.after(() => importer.end());
  const event = { id: 'w-1', type: 'paid', key: 'W', payload: 1 };
  const waiting = async () => (await importer.query(`select from pg_locks
    where locktype = 'advisory' and not granted and database = (select oid from pg_database where datname = current_database())`)).rowCount;
  await importer.query(`begin; select evento_arquivado_acrescenta('w-0', 'paid', 'W', '1')`);
  const appended = assert.rejects(ledger.append(event), { code: '55P03' });
  while (await waiting() === 0) await sleep(10);
  assert.equal((await ledger.once(effect(), () => {})).status, 'aplicado'); // through the pool's only connection
  const clock = t.mock.method(Date, 'now', () => performance.timeOrigin + 3_600_000);
  await appended;
  clock.mock.restore();
  assert.equal(await waiting(), 0);
  const later = ledger.append(event);
  await importer.query('select pg_sleep(1.5); commit');
  assert.equal((await later).version, '2');
});

test('the option schema finds a ledger that the search_path does not lead to', async (t) => {
  const { schema } = (await pool.query('select current_schema() as schema')).rows[0];
  const elsewhere = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1, idleTimeoutMillis: 0 });
  t.after(() => elsewhere.end());
  await elsewhere.query('set search_path = pg_catalog');
  const [e, call] = [effect(), t.mock.fn()];
  await assert.rejects(new Ledger(elsewhere, { environment: 'staging' }).once(e, call), /option schema/);
  await assert.rejects(new Ledger(elsewhere, { schema: 'no "such" $& one' }).once(e, call), { code: '3F000' });
  const qualified = new Ledger(elsewhere, { environment: 'staging', schema });
  await Promise.all([qualified.once(e, call), qualified.once(effect(), call)]);
  await qualified.once(e, call);
  assert.equal((await qualified.once(effect(), throwing(new Refused('no')))).status, 'recusado');
  assert.equal((await qualified.append({ id: randomUUID(), type: 't', key: 'k', payload: {} })).added, true);
  assert.equal(call.mock.callCount(), 2);
});
