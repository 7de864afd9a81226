/** Keeps a keyboard user's place when the district's state removes the focused control. */
import { useLayoutEffect, useRef } from 'preact/hooks';

/**
 * Returns a ref for a control. If it is removed while it or its dialog has the focus, the nearest
 * remaining ancestor takes the focus, unless another component has placed it.
 */
export const useFocusFallback = <E extends HTMLElement>() => {
  const control = useRef<E>(null);
  useLayoutEffect(() => {
    const element = control.current;
    return () => {
      const dialog = element?.nextElementSibling?.closest('dialog');
      if (!element || ![element, dialog].some((one) => one?.contains(document.activeElement)))
        return;
      const ancestors: HTMLElement[] = [];
      for (let one = element.parentElement; one; one = one.parentElement) ancestors.push(one);
      // The control is still in the document until this render has ended.
      queueMicrotask(() => {
        const nearest = ancestors.find(({ isConnected }) => isConnected);
        if (!nearest || document.activeElement !== document.body) return;
        if (!nearest.hasAttribute('tabindex')) nearest.tabIndex = -1;
        nearest.focus({ preventScroll: true });
      });
    };
  }, []);
  return control;
};
