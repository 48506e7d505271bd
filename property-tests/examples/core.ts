import { kernel } from "../../core/index.js";

const alarm: kernel.Machine<null, { set: number }, "set", never, kernel.TimerEffect> = {
  name: "alarm",
  create: () => ({ set: 0 }),
  step(state, _stimulus, _now, out) {
    state.set++;
    out.effects.push({ kind: "arm-timer", timer: "ring", delay: kernel.MINUTE });
  },
};
console.log(kernel.stepInPlace(alarm, alarm.create(null), "set", 0).effects);
