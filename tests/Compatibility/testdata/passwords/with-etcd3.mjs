// What a user with a password sees through JavaScript's etcd3 client, who may read and write below "mine/".
// Arguments: where the client lies, the server's address and its authority.
import { readFileSync } from "node:fs";

const [path, address, authority] = process.argv.slice(2);
const { Etcd3 } = (await import(path)).default;

const credentials = { rootCertificate: readFileSync(authority) };
// gRPC would send the IP address as the server's name in TLS, which Node.js 26 refuses.
const hosts = `https://${address.replace("127.0.0.1", "localhost")}`;
const connect = auth => new Etcd3({ hosts, credentials, auth });
const show = (title, ...values) => console.log(`${title}:`, ...values);

async function attempt(title, action) {
    try {
        show(title, await action());
    } catch (error) {
        show(title, error.constructor.name, "-", error.message);
    }
}

const stranger = connect();
await attempt("without a password", () => stranger.get("mine/node/a").string());
stranger.close();
const forgetful = connect({ username: "ann", password: "wrong" });
await attempt("with a wrong password", () => forgetful.get("mine/node/a").string());
forgetful.close();

const client = connect({ username: "ann", password: "secret" });
const watcher = await client.watch().prefix("mine/node/").create();
const events = [];
const last = new Promise(resolve => {
    watcher.on("put", pair => {
        events.push(`put ${pair.key} ${pair.value}`);
        if (`${pair.key}` === "mine/node/last") {
            resolve();
        }
    });
    watcher.on("delete", pair => events.push(`delete ${pair.key}`));
});
await client.put("mine/node/a").value("1");
show("get", await client.get("mine/node/a").string());
show("prefix", await client.getAll().prefix("mine/node/").strings());
const taken = await client.if("mine/node/a", "Value", "==", "1").then(client.put("mine/node/a").value("2")).commit();
show("transaction", taken.succeeded);

const lease = client.lease(300);
await lease.put("mine/node/leased").value("1");
const renewed = await lease.keepaliveOnce();
show("lease", renewed.TTL, await client.get("mine/node/leased").string());
await lease.revoke();
show("after revoke", await client.get("mine/node/leased").string());
show("delete", (await client.delete().key("mine/node/a")).deleted);
await client.put("mine/node/last").value("1");
await last;
await watcher.cancel();
show("watch", events);

await attempt("get another's", () => client.get("other").string());
await attempt("get all", () => client.getAll().strings());
await attempt("put another's", () => client.put("other").value("2"));
await attempt("delete another's", () => client.delete().key("other"));
await attempt("transaction with another's", () => client
    .if("mine/node/a", "Version", "==", 0).then(client.put("other").value("2")).commit());
await attempt("watch another's", () => client.watch().key("other").create());
await attempt("add a user", () => client.user("eve").create("eve"));
client.close();
// This client leaves the stream of a refused watch open.
process.exit();
