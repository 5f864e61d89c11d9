// An operator: every namespace with the label "greeting" gets a config map with that text, and keeps it.
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

var client = ApiClient.FromKubeconfig(args.FirstOrDefault());
await using var caches = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
var namespaces = caches.For<Namespace>();
var maps = caches.For<ConfigMap>();

// Any change to a namespace, or to a config map in it, queues the namespace for reconciliation.
using var queue = new Workqueue<string>(TimeProvider.System);
namespaces.AddHandler(new ChangeHandler<Namespace>(changed => queue.Add(changed.Metadata.Name)));
maps.AddHandler(new ChangeHandler<ConfigMap>(changed => queue.Add(changed.Metadata.Namespace)));

caches.Start();
await caches.WaitForSyncAsync(CancellationToken.None);
await new Workers<string>(queue, GreetAsync, NullLogger.Instance).RunAsync(count: 2, CancellationToken.None);

async Task GreetAsync(string name, CancellationToken cancellation)
{
    var wanted = namespaces.Lister.Find("", name)?.Metadata.Labels?.GetValueOrDefault("greeting");
    var found = maps.Lister.Find(name, "greeting");
    if (wanted is null || found?.Data?.GetValueOrDefault("text") == wanted)
    {
        return;
    }

    var map = found?.Clone() ?? new ConfigMap { Metadata = { Namespace = name, Name = "greeting" } };
    map.Data = new() { ["text"] = wanted };
    await (found is null ? client.CreateAsync(map, cancellation) : client.UpdateAsync(map, cancellation));
    Console.WriteLine($"{name} is greeted with {wanted}");
}
