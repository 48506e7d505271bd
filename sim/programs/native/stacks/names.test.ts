import { expect, test } from "vitest";
import { functionName } from "./names.js";

test.each([
  ["save.constprop.0", "save"],
  ["_ZL4savePKc.cold", "save"],
  ["_ZN12_GLOBAL__N_13LogD2Ev", "Log::~Log"],
  ["_ZNK2db3LogISt6vectorIiSaIiEELi12EE4nameB5cxx11Ev", "db::Log::name"],
  ["_ZN3LogIL4mode18EE4syncEv", "Log::sync"],
  ["_ZThn8_N2db3LoglsEi", "db::Log::operator<<"],
  ["_ZZN2db4syncEvENKUlvE_clEv", "db::sync"],
  ["_ZN3app4main28_$u7b$$u7b$closure$u7d$$u7d$17h0123456789abcdefE", "app::main"],
  ["_ZN43_$LT$app..Log$u20$as$u20$std..io..Write$GT$5flush17h0123456789abcdefE", "app::Log::flush"],
  ["_RNvXCs15kBYyAo9fc_7mycrateNtB2_7ExampleNtB2_5Trait3foo", "mycrate::Example::foo"],
  ["_RNCNvCsgStHSCytQ6I_7mycrate4main0B3_", "mycrate::main"],
])("%s is %s", (symbol, name) => expect(functionName(symbol)).toBe(name));

test.each(["_Z", "_ZN99a", "_ZN1aIII", "_RNvB_1a", "_RINvC1a1bD"])(
  "the damaged %s stays as it is",
  (symbol) => expect(functionName(symbol)).toBe(symbol),
);
