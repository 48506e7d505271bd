export const always = {
  "no mail is in the outbox twice": (now) => {
    const mails = now.stored("outbox/").map(({ value }) => value);
    return new Set(mails).size === mails.length;
  },
};
export const sometimes = { "mails are queued": (now) => now.said("queued").length >= 5 };
