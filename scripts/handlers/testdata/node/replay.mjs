import { calcularComissao } from './comissao.js';
import { serve } from './serve.mjs';

serve((event) => {
  const valorCentavos = calcularComissao(event.payload);
  return {
    state: { valor_centavos: valorCentavos },
    effects: [{ kind: 'notificar-vendedor', content: { pedidoId: event.key, valorCentavos } }],
  };
}, { version: process.env.GIT_COMMIT });
