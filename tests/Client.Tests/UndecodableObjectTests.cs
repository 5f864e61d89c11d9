using System.Text;
using System.Text.Json.Serialization;
using Keelson.Client.Caches;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Client.Tests;

/// <summary>Goal: an object that its class cannot hold is reported, and blocks no list, watch or informer.</summary>
public sealed partial class UndecodableObjectTests
{
    [TestCase("3000000000", "spec.depth: ")]
    [TestCase("-1", "spec: above the water")]
    [CancelAfter(60_000)]
    public async Task BadObject_IsReported_UntilItIsCorrectedOrDeleted(string bad, string error, CancellationToken stop)
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        CustomResourceDefinition lax = Buoy.Describe();
        lax.Spec.Versions![0].Schema!.OpenAPIV3Schema!.Properties!["spec"].Properties!["depth"] =
            new() { Type = "integer" };
        await client.InstallAsync(lax, stop);
        await WriteAsync(client, "a", bad);
        await WriteAsync(client, "b", "1");
        ObjectList<Buoy> list = await client.ListAsync<Buoy>(cancellation: stop);
        Assert.That(list.Items.Single().Metadata.Name, Is.EqualTo("b"));
        Assert.That(list.Undecodable.Single().Error, Does.StartWith(error));
        Assert.That(
            await client.WatchAsync<Buoy>(cancellation: stop).Take(2)
                .Select(static item => $"{item.Type} {item.Undecodable?.Key.Name}").ToArrayAsync(stop),
            Is.EquivalentTo(["Bookmark a", "Added "]));

        using var log = new RecordingLoggers();
        await using var caches = new SharedInformers(client, TimeProvider.System, log.CreateLogger(""));
        SharedInformer<Buoy> buoys = caches.For<Buoy>();
        string State() => string.Join(' ', buoys.Lister.List()
            .Select(static buoy => buoy.Metadata.Name + buoy.Spec.Depth)
            .Order().Concat(buoys.Undecodable.Select(static item => $"!{item.Key.Name}")));
        caches.Start();
        await caches.WaitForSyncAsync(stop);
        Assert.That(State(), Is.EqualTo("b1 !a"));
        Assert.That(log.Values, Has.Some.Contains(error));

        await WriteAsync(client, "b", bad);
        await buoys.WaitForVersionAsync(await WriteAsync(client, "a", "2"), stop);
        Assert.That(State(), Is.EqualTo("a2 b1 !b"));
        await client.DeleteAsync<Buoy>("", "b", cancellation: stop);
        await buoys.WaitForVersionAsync(await WriteAsync(client, "a", "3"), stop);
        Assert.That(State(), Is.EqualTo("a3"));
    }

    private static async Task<long> WriteAsync(ApiClient client, string name, string depth)
    {
        var request = new ApiRequest(ApiVerb.Patch, PartialObjectMetadata.Describe(Buoy.Definition))
        {
            Name = name,
            PatchType = PatchType.Apply,
            FieldManager = "m",
            Patch = Encoding.UTF8.GetBytes(
                $"apiVersion: sea.test/v1\nkind: Buoy\nmetadata:\n name: {name}\nspec:\n depth: {depth}"),
        };
        var stored = (KubernetesObject)await client.Connection.SendAsync(request, default);
        return long.Parse(stored.Metadata.ResourceVersion, null);
    }

    [CustomKind<BuoyJson>("sea.test/v1", IsClusterScoped = true)]
    private sealed class Buoy : CustomResource<Buoy, Mooring, Mooring>;

    private sealed record Mooring(int Depth)
    {
        public int Depth { get; } = Depth >= 0 ? Depth : throw new ArgumentException("above the water");
    }

    [JsonSerializable(typeof(Mooring))]
    private sealed partial class BuoyJson : JsonSerializerContext;
}
