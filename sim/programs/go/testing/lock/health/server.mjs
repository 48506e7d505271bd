import grpc from "@grpc/grpc-js";

const SERVING = Buffer.of(8, 1);
const raw = (bytes) => bytes;
const check = ({ request }, reply) =>
  request.length > 200_000 ? reply(null, SERVING) : reply({ code: 5, details: "no such service" });

const server = new grpc.Server();
server.register("/grpc.health.v1.Health/Check", check, raw, raw, "unary");
server.bindAsync("0.0.0.0:50051", grpc.ServerCredentials.createInsecure(), () => {});
