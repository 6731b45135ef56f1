"""Records one effect for every fiftieth event, by the client or by two plain statements."""
import os
import sys

import psycopg
from psycopg.types.json import Jsonb
from reprise_ledger import Effect, Ledger

URL = os.environ["REPRISE_DATABASE_URL"]
NUMBERS = range(int(os.environ["EVENTS"]) // 50)


def by_client() -> None:
    ledger = Ledger(URL)
    for number in NUMBERS:
        ledger.once(Effect(f"python-client-{number}", "push", {"to": f"{number}@example.com"}), lambda _: {"id": 1})


def by_statements() -> None:
    with psycopg.connect(URL, autocommit=True) as connection:
        for number in NUMBERS:
            event = f"python-plain-{number}"
            connection.execute(
                """insert into efeito_aplicado (chave, evento_id, tipo_efeito, estado, execucao_id, conteudo)
                values (%s, %s, 'push', 'reservado', 'ao-vivo', %s) on conflict do nothing""",
                (f"{event}:push", event, Jsonb({"to": f"{number}@example.com"})))
            connection.execute("update efeito_aplicado set estado = 'concluido', resultado = %s where chave = %s",
                               (Jsonb({"id": 1}), f"{event}:push"))


if sys.argv[1] == "client":
    by_client()
else:
    by_statements()
