"""What only this client does. "go test ./scripts/clients" runs it, with a database."""

import asyncio
import itertools
import os
import threading
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any
from unittest.mock import AsyncMock, Mock, patch

import psycopg
from psycopg.rows import dict_row

from reprise_ledger import Ambiguous, Attempt, Effect, InTransaction, Ledger, NotSent, Pending, Refused

URL = os.environ["DATABASE_URL"]
ledger = Ledger(URL, environment="staging")
database = psycopg.connect(URL, autocommit=True, row_factory=dict_row)


def effect(timeout: float = 120) -> Effect:
    return Effect(str(uuid.uuid4()), "mail", {"n": 1}, timeout=timeout)


def rows(table: str, e: Effect) -> list[dict[str, Any]]:
    return database.execute(f"select * from {table} where chave = %s", [f"{e.event_id}:mail"]).fetchall()


class TestLedger(unittest.TestCase):
    def test_nothing_is_reserved_in_a_transaction(self) -> None:
        with psycopg.connect(URL, row_factory=dict_row) as connection:
            shared, e = Ledger(connection, environment="staging"), effect()
            connection.execute("select")
            self.assertRaises(InTransaction, shared.once, e, Mock())
            connection.commit()
            outcome = shared.once(e, lambda _: rows("efeito_aplicado", e)[0]["estado"])
            self.assertEqual((outcome.answer, rows("efeito_aplicado", e)[0]["estado"]), ("reservado", "concluido"))

    def test_a_response_with_a_failing_status_is_ambiguous(self) -> None:
        e = effect()
        ledger.once(e, lambda _: Mock(status_code=500))
        self.assertEqual(rows("efeito_aplicado", e)[0]["estado"], "incerto")

    def test_schema_finds_a_ledger_that_the_search_path_does_not_lead_to(self) -> None:
        schema = database.execute("select current_schema() as name").fetchall()[0]["name"]
        with psycopg.connect(URL, autocommit=True) as connection:
            connection.execute("set search_path = pg_catalog")
            e, call = effect(), Mock(return_value=None)
            self.assertRaises(RuntimeError, Ledger(connection, environment="staging").once, e, call)
            self.assertRaises(RuntimeError, Ledger(connection, schema='no "such" %s one').once, e, call)
            qualified = Ledger(connection, environment="staging", schema=schema)
            qualified.once(e, call)
            qualified.once(e, call)
            self.assertEqual((call.call_count, rows("efeito_aplicado", e)[0]["estado"]), (1, "concluido"))

    def test_an_outcome_is_committed_after_a_call_that_used_the_connection(self) -> None:
        with psycopg.connect(URL) as connection:
            shared = Ledger(connection, environment="staging")
            for sql, state in (("select", "concluido"), ("select 1 / 0", "incerto")):
                e = effect()
                shared.once(e, lambda _: connection.execute(sql))
                self.assertEqual(rows("efeito_aplicado", e)[0]["estado"], state)
            with self.assertWarnsRegex(UserWarning, "commit"):
                shared.once(effect(), lambda _: connection.execute("select pg_current_xact_id()"))
            self.assertEqual(connection.execute("show lock_timeout").fetchall(), [("0",)])

    def test_a_consumer_needs_only_english_words(self) -> None:
        def names(e: Effect, error: Exception | None = None) -> str:
            o = ledger.once(e, Mock(return_value=1, side_effect=error))
            return " ".join(filter(None, [o.state, o.status, o.ending, o.why]))

        sent, refused = effect(), effect()
        self.assertEqual(names(sent), "applied aplicado")
        self.assertEqual(names(sent), "already-done ja-registrado applied")
        self.assertEqual(names(refused, Refused("no-user")), "refused recusado no-user")
        self.assertEqual(ledger.once(refused, Mock()).ending, "refused")
        self.assertEqual(names(effect(), OSError()), "uncertain incerto unknown-error")
        with self.assertRaises(Pending) as pending:
            names(effect(), NotSent("busy"))
        self.assertEqual((pending.exception.why, pending.exception.reason), ("not-sent", "nao-enviado"))
        for e, stored in (
            (replace(effect(), on_failure="review"), "manter"),
            (replace(effect(), on_failure="retry"), "liberar"),
            (replace(effect(), on_failure="look-up"), "consultar"),
        ):
            with suppress(Pending):
                names(e, Ambiguous("still-in-progress"))
            self.assertEqual(rows("efeito_aplicado", e)[0]["ao_falhar"], stored)
            self.assertRegex(rows("efeito_ocorrencia", e)[0]["detalhe"], "^anterior-em-curso")

    def test_the_cursors_of_the_application_do_not_matter(self) -> None:
        with psycopg.connect(URL, cursor_factory=Mock()) as connection:
            self.assertEqual(Ledger(connection, environment="staging").once(effect(), Mock()).status, "aplicado")

    def test_any_retry_after_is_recorded(self) -> None:
        for wait, seconds in (("120", 120), ("Wed, 21 Oct 2026 07:28:00 GMT", 0), (None, 0), (float("inf"), 0)):
            e = replace(effect(), on_failure="liberar")
            self.assertRaises(Pending, ledger.once, e, Mock(side_effect=NotSent("busy", retry_after=wait)))
            self.assertRaises(Pending, ledger.once, e, Mock(side_effect=Ambiguous("busy", retry_after=wait)))
            self.assertEqual(rows("efeito_aplicado", e)[0]["espera"].total_seconds(), seconds)

    def test_a_wait_for_the_archive_ends_on_the_server_and_holds_up_no_outcome(self) -> None:
        waiting = """select from pg_locks where locktype = 'advisory' and not granted
            and database = (select oid from pg_database where datname = current_database())"""
        with psycopg.connect(URL) as importer, ThreadPoolExecutor() as threads:
            importer.execute("select evento_arquivado_acrescenta('pw-0', 'paid', 'PW', '1')")
            with patch("reprise_ledger._APPEND_LOCK_MS", 3_600_000):
                appended = threads.submit(ledger.append, id="pw-1", type="paid", key="PW", payload=1)
                while not database.execute(waiting).rowcount:
                    time.sleep(0.01)
                self.assertEqual(ledger.once(effect(), Mock()).status, "aplicado")
                importer.commit()
                self.assertEqual(appended.result().version, 2)
            importer.execute("select evento_arquivado_acrescenta('pw-2', 'paid', 'PW', '1')")
            with patch("reprise_ledger._APPEND_SECONDS", 1.5), self.assertRaises(psycopg.errors.LockNotAvailable):
                ledger.append(id="pw-3", type="paid", key="PW", payload=1)
            self.assertEqual(database.execute(waiting).rowcount, 0)

    def test_the_deadline_ends_the_wait_and_a_late_answer_is_logged(self) -> None:
        e, called, ended = effect(timeout=0.01), threading.Event(), threading.Event()

        def call(attempt: Attempt) -> str:
            called.set()
            ended.wait()
            self.assertRaises(Ambiguous, lambda: attempt.timeout)
            return "late"

        # The clock stands until the call has begun, however slow the machine is.
        with patch("reprise_ledger._stopwatch", lambda: lambda: int(called.is_set())):
            outcome = ledger.once(e, call)
        self.assertEqual((outcome.status, outcome.reason), ("incerto", "sem-resposta"))
        ended.set()
        while all(row["resposta"] != "late" for row in rows("efeito_ocorrencia", e)):
            time.sleep(0.01)
        self.assertEqual(rows("efeito_aplicado", e)[0]["estado"], "incerto")

    def test_a_host_that_slept_after_reserving_does_not_call(self) -> None:
        e, call = effect(), Mock()
        with patch("time.time", side_effect=itertools.chain([0], itertools.repeat(3600))):
            self.assertRaisesRegex(Pending, "nao-enviado", ledger.once, e, call)
        call.assert_not_called()
        self.assertFalse(rows("efeito_aplicado", e)[0]["pode_ter_saido"])

    def test_bad_input_reserves_nothing(self) -> None:
        e = effect()
        cases: list[tuple[dict[str, Any], str]] = [
            ({"event_id": 17}, "strings"), ({"part": "\ud800"}, "surrogate"), ({"content": float("nan")}, "JSON"),
            ({"content": {1}}, "JSON"), ({"content": {1: "a", "1": "b"}}, "same in JSON"),
            ({"content": "\0"}, "Unicode"), ({"lease": 1}, "lease"),
        ]
        for bad, message in cases:
            self.assertRaisesRegex(Exception, message, ledger.once, replace(e, **bad), Mock())
        self.assertRaisesRegex(TypeError, "synchronous", ledger.once, e, asyncio.sleep)
        self.assertEqual(rows("efeito_aplicado", e), [])

    def test_a_call_that_has_not_ended_is_no_success(self) -> None:
        coroutine = AsyncMock()()
        self.assertEqual(ledger.once(effect(), lambda _: coroutine).status, "incerto")
        coroutine.close()

    def test_every_answer_and_error_is_recorded(self) -> None:
        circle: list[object] = []
        circle.append(circle)
        for odd in (circle, float("nan"), "\0", "\ud800", None, object()):
            self.assertEqual(ledger.once(effect(), lambda _: odd).status, "aplicado")
            self.assertEqual(ledger.once(effect(), Mock(side_effect=OSError(odd))).status, "incerto")

    def test_a_redelivered_event_gets_the_stored_answer(self) -> None:
        e = effect()
        ledger.once(e, lambda _: {"id": 7})
        outcome = ledger.once(e, Mock())
        self.assertEqual((outcome.status, outcome.result, outcome.answer), ("ja-registrado", "aplicado", {"id": 7}))

    def test_an_event_is_archived_once_in_its_own_environment(self) -> None:
        event: dict[str, Any] = {"id": "p-1", "type": "paid", "key": "P", "payload": [1], "metadata": {"tenant": "a"}}
        self.assertRaisesRegex(psycopg.Error, "environment", Ledger(database).append, **event)
        self.assertRaisesRegex(ValueError, "zone", ledger.append, **event, occurred_at=datetime(2026, 10, 14))
        event |= {"occurred_at": datetime(2026, 10, 14, tzinfo=timezone.utc), "version": 3, "history": True}
        first = ledger.append(**event)
        self.assertEqual((first.added, ledger.append(**event)), (True, replace(first, added=False)))
        stored = database.execute(
            """select id, tipo as type, pedido_id as key, payload, ocorrido_em as occurred_at, versao as version,
            metadados_origem as metadata, historico as history from evento_arquivado where posicao = %s""",
            [first.position],
        )
        self.assertEqual(stored.fetchall(), [event])
