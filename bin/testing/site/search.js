// TypeDoc's search reads a dash as "not", so `--max-writes` would find the pages without these words.
// It gets an option in the form that write.ts has added to the index. The field still shows what was typed.
document.addEventListener("DOMContentLoaded", () => {
  const { get, set } = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value");
  Object.defineProperty(document.getElementById("tsd-search-input"), "value", {
    set,
    get() {
      const typed = get.call(this);
      return typed.replace(/(?<!\S)--\S+/g, (option) => `option${option.replaceAll("-", "")}`);
    },
  });
});
