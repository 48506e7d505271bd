import aws4 from "aws4";

const DEFAULT_LOGIN = { accessKeyId: "minioadmin", secretAccessKey: "minioadmin" };

async function send({ host, port }, method, path, body) {
  const request = { host: `${host}:${port}`, service: "s3", method, path, body };
  const { headers } = aws4.sign(request, DEFAULT_LOGIN);
  const reply = await fetch(`http://${host}:${port}${path}`, { method, headers, body });
  const text = await reply.text();
  if (reply.status === 404) return null;
  if (!reply.ok) throw new Error(text);
  return text;
}

export async function write({ key, value, ...server }) {
  if ((await send(server, "PUT", `/orrery/${key}`, value)) !== null) return;
  await send(server, "PUT", "/orrery");
  throw new Error("The bucket was missing");
}

export const read = ({ key, ...server }) => send(server, "GET", `/orrery/${key}`);
