import math
import os

from serve import serve


def result(event):
    value, share = event["payload"].get("valorCentavos"), event["payload"].get("percentual")
    if type(value) is not int or type(share) not in (int, float):
        raise ValueError("payload de pedido.pago invalido")
    cents = math.floor(value * share / 100 + 0.5)
    return {
        "state": {"valor_centavos": cents},
        "effects": [{"kind": "notificar-vendedor", "content": {"pedidoId": event["key"], "valorCentavos": cents}}],
    }


serve(result, version=os.environ.get("GIT_COMMIT"))
