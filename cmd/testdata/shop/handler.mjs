// The handler shares the consumer's rules.
import { serve } from './serve.mjs';
import { comissao, aviso } from './regras.mjs';

serve(({ key, payload }) => {
  const valor = comissao(payload);
  return { state: { valor_centavos: valor }, effects: [{ kind: 'notificar-vendedor', content: aviso(key, valor) }] };
});
