import { expect, test } from "vitest";
import { downloadOf, requestedBy } from "./browser/forms/download.js";

test.each([
  ["https://dl.test", "https://dl.test/update.gz"],
  ["https://dl.test/4152.2.0", "https://dl.test/4152.2.0/update.gz"],
  ["https://dl.test/v1.beta/", "https://dl.test/v1.beta/update.gz"],
  ["https://dl.test/a/update.gz", "https://dl.test/a/update.gz"],
  ["https://dl.test/a/my os.bin#top", "https://dl.test/a/my%20os.bin"],
  ["https://dl.test/a/os.bin?sig=a/b+c=&se=1", "https://dl.test/a/os.bin?sig=a/b+c=&se=1"],
  ["https://dl.test/a/os.bin?sig=a/b==", "https://dl.test/a/os.bin?sig=a/b=="],
  ["https://dl.test/a/os.bin?sig=ab/", "https://dl.test/a/os.bin?sig=ab/"],
  ["https://dl.test/download?id=7", "https://dl.test/download?id=7"],
  ["https://dl.test/a/?sig=b", "https://dl.test/a/update.gz?sig=b"],
  ["https://dl.test?sig=b", "https://dl.test/update.gz?sig=b"],
  ["https://dl.test/get?file=", "https://dl.test/get?file=update.gz"],
  ["https://dl.test/get.php?key=1&path=os/", "https://dl.test/get.php?key=1&path=os/update.gz"],
  ["/payloads/3", "/payloads/3/update.gz"],
  ["/payloads/3/os.bin", "/payloads/3/os.bin"],
  ["os.bin", "/os.bin"],
])("for the URL %s hosts request %s, also after the release is saved again", (url, requested) => {
  const download = downloadOf({ url, filename: "update.gz" });
  expect(requestedBy(download)).toBe(requested);
  expect(downloadOf(download)).toEqual(download);
});
