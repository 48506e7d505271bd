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
  ["https://dl.test/a/payload", "https://dl.test/a/payload"],
  ["https://dl.test/a/os-2.0.0", "https://dl.test/a/os-2.0.0"],
  ["https://dl.test/a/2.0.0-1.7z", "https://dl.test/a/2.0.0-1.7z"],
  ["https://dl.test/assets/12345", "https://dl.test/assets/12345"],
  ["https://dl.test/blobs/sha256:ab12", "https://dl.test/blobs/sha256:ab12"],
  ["https://dl.test/v2.1.0-rc.1?sig=b", "https://dl.test/v2.1.0-rc.1/update.gz?sig=b"],
  ["/payloads/3.0", "/payloads/3.0/update.gz"],
  ["/payloads/3/os.bin", "/payloads/3/os.bin"],
  ["os.bin", "/os.bin"],
])("for the URL %s hosts request %s, also after the release is saved again", (url, requested) => {
  const download = downloadOf({ url, filename: "update.gz" }, "update.gz");
  expect(requestedBy(download)).toBe(requested);
  expect(downloadOf(download, "update.gz")).toEqual(download);
});

test.each([
  ["https://dl.test/stable", "os.bin", "https://dl.test/stable/os.bin"],
  ["https://dl.test/stable?sig=b", "os.bin", "https://dl.test/stable/os.bin?sig=b"],
  ["https://dl.test/a/image.bin", "os.bin", "https://dl.test/a/image.bin"],
  ["https://dl.test/2.0.0", "", "https://dl.test/2.0.0"],
])("for the URL %s with the typed file name '%s' hosts request %s", (url, filename, requested) => {
  expect(requestedBy(downloadOf({ url, filename }, "update.gz"))).toBe(requested);
});
