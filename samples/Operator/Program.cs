// An operator with a kind of its own: every Greeting gets a config map with its text, and keeps it.
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Objects.CoreV1;
using Keelson.Samples.Operator;
using Microsoft.Extensions.Logging.Abstractions;

var client = ApiClient.FromKubeconfig(args.FirstOrDefault());
await client.InstallAsync(Greeting.Describe());

await using var caches = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
using var queue = new Workqueue<ObjectKey>(TimeProvider.System);
caches.For<Greeting>().AddHandler(new ChangeHandler<Greeting>(changed => queue.Add(ObjectKey.Of(changed))));
caches.For<ConfigMap>().AddHandler(new ChangeHandler<ConfigMap>(changed => queue.Add(ObjectKey.Of(changed))));
caches.Start();
await caches.WaitForSyncAsync(CancellationToken.None);
await new Workers<ObjectKey>(queue, GreetAsync, NullLogger.Instance).RunAsync(count: 2, CancellationToken.None);

async Task GreetAsync(ObjectKey key, CancellationToken cancellation)
{
    if (caches.For<Greeting>().Lister.Find(key.Namespace, key.Name)?.Clone() is { } greeting)
    {
        var text = $"{greeting.Spec.Word}, {greeting.Spec.Whom}";
        var map = new ConfigMap { Metadata = greeting.MetadataOfDependent(), Data = new() { ["text"] = text } };
        await client.ApplyAsync(map, "greeter", force: true, cancellation);
        greeting.Status = new(Said: text);
        await client.UpdateStatusAsync(greeting, cancellation);
    }
}
