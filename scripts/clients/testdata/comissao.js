// comissao.js
export function calcularComissao({ valorCentavos, percentual }) {
if (!Number.isInteger(valorCentavos) || typeof percentual !== 'number') {
throw new Error('payload de pedido.pago invalido');
}
return Math.round((valorCentavos * percentual) / 100);
}
