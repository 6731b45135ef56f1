"""Reprise's ledger for a consumer in Python, with psycopg 3. Copy this file into your program.

The database's functions decide; this file keeps the deadline, and repeats statements, never calls.
"""

from __future__ import annotations

import contextvars
import inspect
import json
import math
import threading
import time
import uuid
import warnings
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, wait
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal, cast

import psycopg
from psycopg.conninfo import conninfo_to_dict
from psycopg.rows import tuple_row

# {schema} stands for the prefix of the ledger's functions.
_RESERVE = "{schema}efeito_reserva(%s, %s, %s::jsonb, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s, %s)"
_COMPLETE = "{schema}efeito_conclui(%s, %s, %s)"
_FAIL = "{schema}efeito_falha(%s, %s, %s, %s, %s, %s, %s, %s, %s)"
_APPEND = """(select a from {schema}efeito_ambiente(%s),
    {schema}evento_arquivado_acrescenta(%s, %s, %s, %s::jsonb, %s, %s, %s, %s::jsonb, %s) a)"""
_RESERVE_SECONDS = 60
# The server ends each wait for a lock. An append may wait behind a whole import, so it asks again for a while.
_LOCK_MS, _APPEND_LOCK_MS, _APPEND_SECONDS = 25_000, 1000, 30
# SQLSTATEs that a repetition may cure: connection, conflict, resources, shutdown, timeouts, standby.
_TRANSIENT = ("08", "40", "53", "57", "55P03", "25P04", "25006")
# Without these a silent network would hold a statement for hours.
_TIMEOUTS = {"connect_timeout": 30, "keepalives_idle": 15, "keepalives_interval": 5, "tcp_user_timeout": 30_000}
# The database stores Portuguese words. These are their English names; any other reason stays as it is.
_ENGLISH = {
    "aplicado": "applied", "ja-registrado": "already-done", "recusado": "refused", "incerto": "uncertain",
    "a-revisar": "needs-review", "confirmado": "confirmed", "descartado": "discarded", "em-andamento": "in-progress",
    "resposta-tardia": "late-answer", "sem-resposta": "no-answer", "nao-enviado": "not-sent", "abandonada": "abandoned",
    "aguarda-tentativa": "waits-for-retry", "anterior-em-curso": "still-in-progress", "janela-encerrada": "window-over",
    "conteudo-difere": "content-differs", "erro-desconhecido": "unknown-error", "recusa-apos-duvida": "retry-refused",
    "tentativas-esgotadas": "attempts-used-up", "restaurado": "database-restored", "sem-registro": "in-no-source",
}
_STORED_POLICIES = {"review": "manter", "retry": "liberar", "look-up": "consultar"}
State = Literal["applied", "already-done", "refused", "uncertain", "needs-review"]
Ending = Literal["applied", "refused", "confirmed", "discarded"]


class _Failure(Exception):
    kind = "falha-ambigua"

    def __init__(self, reason: str, *, answer: object = None, retry_after: float | str | None = 0) -> None:
        super().__init__(reason)
        self.answer, self.retry_after = answer, retry_after


class NotSent(_Failure):
    """A call raises it if nothing of the request left."""

    kind = "nao-enviado"


class Refused(_Failure):
    """A call raises it if the provider did not act, and never will for this content."""

    kind = "recusado"


class Ambiguous(_Failure):
    """The provider may have acted. Every other exception of a call means the same."""


class Pending(Exception):
    """The effect is not settled: process the event again later."""

    def __init__(self, key: str, reason: str) -> None:
        super().__init__(key, reason)
        self.key, self.reason, self.why = key, reason, _ENGLISH.get(reason, reason)

    def __str__(self) -> str:
        return f"effect {self.key} is not settled ({self.reason}): process its event again"


class InTransaction(Exception):
    """A rollback would forget the reservation of an effect that was sent."""


@dataclass(frozen=True)
class Effect:
    """One call to the outside world because of one event. Durations are seconds."""

    event_id: str  # in the archive
    kind: str
    content: object  # what the handler of replays returns for this effect, as JSON
    part: str = ""  # tells several effects of one kind and event apart
    # After an ambiguous failure: ask a person, retry because the provider deduplicates, or look the key up.
    on_failure: Literal["review", "retry", "look-up", "manter", "liberar", "consultar"] = "manter"
    timeout: float = 10
    dedup_window: float | None = None  # 24 hours
    max_attempts: int = 5  # that may have left
    lease: float = 300  # after it a reservation counts as abandoned
    quarantine: float | None = None  # how long a request may still act; the lease


@dataclass(frozen=True)
class Attempt:
    key: str  # the provider's idempotency key
    number: int  # attempts that may have left, with this one
    overlaps: bool  # an earlier attempt may still act
    refused_before: bool  # the provider refused this key once
    _left: Callable[[], float]

    @property
    def timeout(self) -> float:
        """The seconds until the deadline: pass them to the request. Raises after the deadline."""
        if (left := self._left()) <= 0:
            raise Ambiguous("sem-resposta")
        return left


@dataclass(frozen=True)
class Outcome:
    status: Literal["aplicado", "ja-registrado", "recusado", "incerto", "a-revisar"]
    key: str
    answer: Any = None  # the call's, or the stored one
    reason: str | None = None
    result: Literal["aplicado", "recusado", "confirmado", "descartado"] | None = None  # of a registered effect
    error: BaseException | None = None  # what the call raised

    @property
    def state(self) -> State:  # the status in English
        return cast(State, _ENGLISH[self.status])

    @property
    def ending(self) -> Ending | None:  # the result in English
        return cast(Ending, _ENGLISH[self.result]) if self.result else None

    @property
    def why(self) -> str | None:  # the reason in English
        return self.reason and _ENGLISH.get(self.reason, self.reason)


@dataclass(frozen=True)
class Archived:
    id: str  # use it for the event's effects
    position: int
    version: int
    added: bool


class _Line:
    """A connection of the ledger's own, for one thread at a time."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.connection: psycopg.Connection[Any] | None = None


class Ledger:
    """Threads may share a ledger. With a URL it keeps connections of its own, and reconnects.

    schema is that of Reprise's tables, if the connection's search_path does not lead there.
    """

    def __init__(
        self, database: str | psycopg.Connection[Any], *, environment: str = "", execution: str = "ao-vivo",
        schema: str = "",
    ) -> None:
        if not isinstance(database, (str, psycopg.Connection)):
            raise TypeError("the ledger takes a URL or a psycopg.Connection")
        self._database, self._environment, self._execution = database, environment, execution
        quoted = schema.replace('"', '""').replace("%", "%%")
        self._prefix = f'"{quoted}".' if schema else ""
        self._owns = isinstance(database, str)
        self._effects = _Line()
        self._appends = _Line() if self._owns else self._effects  # so that no outcome waits behind an append
        self._mark = ""  # the last position seen in the server's log; it reveals a restored snapshot

    def close(self) -> None:
        """Closes the ledger's own connections."""
        for line in (self._effects, self._appends):
            with line.lock:
                if line.connection:
                    line.connection.close()

    def once(self, effect: Effect, call: Callable[[Attempt], object]) -> Outcome:
        """Reserves the effect, calls, and records the outcome.

        If it returns, the effect needs nothing more from the caller. If it raises, process the event again.
        The call runs in another thread, makes at most one request, and raises unless the provider acted.
        """
        if not callable(call) or inspect.iscoroutinefunction(call):
            raise TypeError("once needs a synchronous function that makes the call")
        age, owner = _stopwatch(), uuid.uuid4()
        row = self._reserve(effect, owner)
        key = row["chave"]
        if row["situacao"] == "em-andamento":
            raise Pending(key, row["motivo"] or row["situacao"])
        if row["situacao"] != "minha":
            return Outcome(row["situacao"], key, row["resultado"], row["motivo"], row["desfecho"])

        def record(answer: object, error: BaseException | None) -> Outcome:
            patience = effect.lease - age()
            if error is None:
                status, reason = self._query(_COMPLETE, [key, owner, _any_json(answer)], patience), None
            else:
                values = [key, owner, *_describe(error), _ms(effect.timeout), effect.max_attempts]
                failed = self._query(_FAIL, values, patience)
                status, reason = failed["situacao"], failed["motivo"]
            if status in ("em-andamento", "resposta-tardia"):
                raise Pending(key, reason or status) from error
            return Outcome(status, key, answer, reason, error=error)

        end = age() + effect.timeout
        attempt = Attempt(key, row["tentativa"], row["anterior_viva"], row["reaberto"], lambda: end - age())
        running: Future[tuple[object, BaseException | None]] = Future()

        def run() -> None:
            try:
                if age() >= min(end, row["inicio_ms"] / 1000):
                    raise NotSent("reservation too old for a call")
                answer = call(attempt)
                if inspect.isawaitable(answer) or inspect.isgenerator(answer):
                    raise TypeError("the call returned before it ended: it must not be asynchronous")
                status = getattr(answer, "status_code", 200)  # requests and httpx do not raise at a status such as 500.
                if isinstance(status, int) and not 200 <= status < 300:
                    raise Ambiguous(f"resposta-{status}")
                running.set_result((answer, None))
            except BaseException as error:
                running.set_result((None, error))

        def late(_: object) -> None:  # it changes nothing, but the reviewer sees it
            with suppress(Pending):
                record(*running.result())

        threading.Thread(target=contextvars.copy_context().run, args=[run], daemon=True).start()
        if wait([running], end - age()).done:
            return record(*running.result())
        try:
            return record(None, Ambiguous("sem-resposta"))
        finally:
            if self._owns:  # the caller's connection is the caller's again
                running.add_done_callback(late)

    def append(
        self, *, id: str, type: str, key: str, payload: object, occurred_at: datetime | None = None,
        version: int | None = None, position: int | None = None, metadata: object = None, history: bool = False,
    ) -> Archived:
        """Archives an event, unless it is there. With history, "reprise live" does not process it."""
        if not all(isinstance(name, str) for name in (id, type, key)):
            raise TypeError("id, type and key must be strings")
        if occurred_at is not None and occurred_at.utcoffset() is None:
            raise ValueError("occurred_at needs a time zone")
        body, headers = (_exact_json(value) for value in (payload, metadata))
        values = [self._environment, id, type, key, body, occurred_at, version, position, headers, history]
        row = self._query(_APPEND, values, _APPEND_SECONDS)
        return Archived(row["id"], row["posicao"], row["versao"], row["novo"])

    def _reserve(self, e: Effect, owner: uuid.UUID) -> Any:
        if not all(isinstance(name, str) for name in (e.event_id, e.kind, e.part)):
            raise TypeError("event_id, kind and part must be strings")
        policy = _STORED_POLICIES.get(e.on_failure, e.on_failure)
        values = [
            e.event_id, e.kind, _exact_json(e.content), owner, self._environment, policy, e.part,
            self._execution, _ms(e.timeout), _ms(e.dedup_window), e.max_attempts, _ms(e.lease), _ms(e.quarantine),
            self._mark,
        ]
        try:
            row = self._query(_RESERVE, values, _RESERVE_SECONDS)
        except psycopg.Error as error:
            if error.sqlstate == "RP002":  # only this process may have noticed the restore: store it for all others
                self._query("{schema}efeito_interrompe() is null", [], 0)
            raise
        self._mark = row["marca"]
        return row

    def _query(self, function: str, values: Sequence[object], patience: float) -> Any:
        """Calls a function, and repeats that while the database is away."""
        age, pause = _stopwatch(), 0.05
        reserved = function != _RESERVE  # until a reservation may exist, failing at once loses nothing
        while True:
            try:
                with self._transaction(function) as connection:
                    reserved = True
                    return _select(connection, function, values, self._prefix)
            except psycopg.Error as error:
                transient = isinstance(error, psycopg.OperationalError) and self._owns
                if error.sqlstate:
                    transient = error.sqlstate.startswith(_TRANSIENT)
                if isinstance(error, psycopg.errors.LockNotAvailable):
                    pause = 0.01  # it has waited, and must be in line when the lock is free
                elif function == _APPEND:
                    raise
                if not transient or not reserved or age() > patience:
                    raise
            time.sleep(pause)
            pause = min(2 * pause, 2)

    @contextmanager
    def _transaction(self, function: str) -> Iterator[psycopg.Connection[Any]]:
        line = self._appends if function == _APPEND else self._effects
        with line.lock:
            if isinstance(self._database, str):
                if line.connection is None or line.connection.closed:
                    options: dict[str, Any] = {**_TIMEOUTS, **conninfo_to_dict(self._database)}
                    line.connection = psycopg.connect(autocommit=True, **options)
                yield line.connection
                return
            if function == _RESERVE and _in_transaction(self._database):
                raise InTransaction("the connection is in a transaction: commit first, or give the ledger a URL")
            if function in (_COMPLETE, _FAIL):
                _end_transaction_of_call(self._database)
            with self._database.transaction():
                limit = _value(self._database, "select current_setting('lock_timeout')")
                yield self._database
                _value(self._database, "select set_config('lock_timeout', %s, true)", [limit])  # the caller's again


def _in_transaction(connection: psycopg.Connection[Any]) -> bool:
    return connection.info.transaction_status.name not in ("IDLE", "UNKNOWN")


def _end_transaction_of_call(connection: psycopg.Connection[Any]) -> None:
    """A call that used the caller's connection may have left a transaction open, and the outcome must be committed."""
    if not _in_transaction(connection):
        return
    with suppress(psycopg.ProgrammingError):  # a call that missed its deadline may still be in a block of its own
        if connection.info.transaction_status.name == "INERROR":
            return connection.rollback()
        if _value(connection, "select coalesce(pg_current_xact_id_if_assigned()::text, '')") == "":
            return connection.commit()
    warnings.warn("the call has written in a transaction that is open: commit it, or the outcome is lost", stacklevel=2)


def _select(connection: psycopg.Connection[Any], function: str, values: Sequence[object], prefix: str) -> Any:
    call = function.replace("{schema}", prefix)
    limit = f"select set_config('lock_timeout', '{_APPEND_LOCK_MS if function == _APPEND else _LOCK_MS}', true)"
    try:
        return json.loads(_value(connection, f"select to_json({call})::text from ({limit} offset 0) l", values))
    except (psycopg.errors.UndefinedFunction, psycopg.errors.InvalidSchemaName) as error:
        raise RuntimeError(
            'the ledger has no such function: run "reprise migrate", check search_path or the argument schema'
        ) from error


def _value(connection: psycopg.Connection[Any], sql: str, values: Sequence[object] = ()) -> Any:
    """Reads one text, which no loader or cursor of the application changes. Poolers refuse prepared statements."""
    with psycopg.Cursor(connection, row_factory=tuple_row) as cursor:
        return cursor.execute(sql.encode(), values, prepare=False).fetchall()[0][0]


def _stopwatch() -> Callable[[], float]:
    """The monotonic clock stops while a host sleeps, and the other one can be set back."""
    wall, steady = time.time(), time.monotonic()
    return lambda: max(time.time() - wall, time.monotonic() - steady)


def _ms(seconds: float | None) -> int | None:
    return None if seconds is None else math.ceil(seconds * 1000)


def _exact_json(content: object) -> str:
    """Refuses what JSON would damage: numbers that it lacks, and keys such as 1 and "1" that become one."""

    def distinct(members: list[tuple[str, object]]) -> None:
        if len(dict(members)) < len(members):
            raise ValueError("two keys of a dict are the same in JSON")

    text = json.dumps(content, allow_nan=False)
    json.loads(text, object_pairs_hook=distinct)
    return text


def _any_json(answer: object) -> str | None:
    """The form of an answer must not lose a known outcome."""
    try:
        return None if answer is None else json.dumps(answer, default=str)
    except Exception as error:
        return json.dumps({"ilegivel": type(answer).__name__, "erro": str(error)})


def _describe(error: BaseException) -> list[object]:
    """Returns kind, reason, detail, answer and wait of a failure."""
    failure, cause = (error, error.__cause__) if isinstance(error, _Failure) else (Ambiguous(""), error)
    causes: list[str] = []
    while cause is not None and len(causes) < 5:
        causes.append(f"{type(cause).__name__}: {cause}")
        cause = cause.__cause__
    # The database acts on this one reason, so it must get its own word for it.
    reason = "anterior-em-curso" if str(failure) == "still-in-progress" else str(failure)
    words = [reason, ": ".join(causes)]
    words = [w.encode(errors="replace").decode().replace("\0", "\ufffd") for w in words]
    return [failure.kind, *words, _any_json(failure.answer), _wait_ms(failure.retry_after)]


def _wait_ms(seconds: float | str | None) -> int | None:
    """A header's text counts if it is a number. No other value may lose the outcome."""
    with suppress(TypeError, ValueError, OverflowError):
        if seconds is not None and abs(float(seconds)) < 2**40:
            return _ms(float(seconds))
    return None
