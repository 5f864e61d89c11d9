using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Keelson.Client.Caches;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.World;

/// <summary>
/// Stores objects unchecked and feeds watches, at a fixed cost for each request. For a <see cref="VirtualThread"/>.
/// </summary>
internal sealed class MemoryServer : IApiConnection
{
    private readonly Dictionary<(string Plural, ObjectKey Key), KubernetesObject> _objects = [];
    private readonly List<(ListRequest Request, Channel<WatchEvent<KubernetesObject>> Events)> _watches = [];
    private long _version = 1;

    public int Requests { get; private set; }

    /// <summary>The error for a request; null to serve it.</summary>
    public Func<ApiRequest, Exception?> Fail { get; set; } = static _ => null;

    /// <summary>The watches of this kind get no events.</summary>
    public KindDescription? Stalled { get; set; }

    /// <summary>Runs all controllers during a test.</summary>
    public async Task ControlAsync(TimeProvider time, Func<Task> test)
    {
        var client = new ApiClient(this);
        await using var informers = new SharedInformers(client, time, NullLogger.Instance) { DetectsChanges = false };
        await using var host = new ControllerHost(new ControllerHostOptions
        {
            ClientOf = _ => client,
            Informers = informers,
            RootCertificates = TestCluster.RootCertificates,
            ClusterCidr = System.Net.IPNetwork.Parse("10.0.0.0/10"),
            Time = time,
        });
        using var stop = new CancellationTokenSource();
        Task running = host.RunAsync(stop.Token);
        await test();
        stop.Cancel();
        await running;
    }

    public IEnumerable<T> All<T>() => _objects.Values.OfType<T>();

    public T Put<T>(T value)
        where T : KubernetesObject
    {
        var copy = (T)value.Clone();
        ObjectMeta meta = copy.Metadata;
        meta.ResourceVersion = $"{++_version}";
        if (meta.Name.Length == 0)
        {
            meta.Name = $"{meta.GenerateName}{_version}";
        }

        if (meta.Uid.Length == 0)
        {
            meta.Uid = $"uid-{_version}";
        }

        _objects[(copy.Kind.Plural, ObjectKey.Of(copy))] = copy;
        Publish(WatchEventType.Modified, copy);
        return copy;
    }

    public T Remove<T>(T value)
        where T : KubernetesObject
    {
        var last = (T)value.Clone();
        last.Metadata.ResourceVersion = $"{++_version}";
        _objects.Remove((last.Kind.Plural, ObjectKey.Of(last)));
        Publish(WatchEventType.Deleted, last);
        return last;
    }

    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        await Task.Yield();
        if (request.Kind == Event.Definition)
        {
            return request.Body ?? new Event();
        }

        // Virtual time stands still while controllers write, so an endless loop has to be ended here.
        if (++Requests > 100_000)
        {
            throw new HttpRequestException("too many requests");
        }

        KubernetesObject Stored() =>
            _objects.GetValueOrDefault((request.Kind.Plural, new ObjectKey(request.Namespace, request.Name)))
            ?? throw new ApiException(new Status { Reason = "NotFound", Code = 404 });
        return Fail(request) is { } error ? throw error : request.Verb switch
        {
            ApiVerb.Get => Stored(),
            ApiVerb.Delete => Remove(Stored()),
            ApiVerb.Patch => Put(Patch((Node)Stored().Clone(), JsonNode.Parse(request.Patch.Span)!)),
            _ => Put((KubernetesObject)request.Body!),
        };
    }

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        Task.FromResult(new ObjectList<KubernetesObject>(
            new ListMeta { ResourceVersion = $"{_version}" },
            request.Path == "/apis" ? [.. Discover()] : [.. _objects.Values.SelectMany(item => View(request, item))]));

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var events = Channel.CreateUnbounded<WatchEvent<KubernetesObject>>();
        _watches.Add((request, events));
        while (true)
        {
            yield return await events.Reader.ReadAsync(cancellation);
        }
    }

    private static IEnumerable<KubernetesObject> View(ListRequest request, KubernetesObject value)
    {
        if (request.Kind.Plural != value.Kind.Plural)
        {
            return [];
        }

        var shown = request.Kind.IsMetadataOnly ? (KubernetesObject)ObjectJson.Read(request.Kind, "{}"u8) : value;
        shown.Metadata = value.Metadata;
        return [shown];
    }

    /// <summary>Only the patches of a node's range and annotations are supported.</summary>
    private static Node Patch(Node node, JsonNode patch)
    {
        node.Spec.PodCIDR = (string?)patch["spec"]?["podCIDR"] ?? node.Spec.PodCIDR;
        foreach ((string key, JsonNode? value) in patch["metadata"]?["annotations"]?.AsObject() ?? [])
        {
            (node.Metadata.Annotations ??= [])[key] = $"{value}";
        }

        return node;
    }

    private IEnumerable<APIGroupDiscovery> Discover() => _objects.Values.Select(static value => value.Kind).Distinct()
        .Select(static kind => Samples.Read<APIGroupDiscovery>(kind.Group, $$"""
            'versions':[{'version':'{{kind.Version}}','resources':[{'resource':'{{kind.Plural}}',
            'scope':'{{(kind.IsNamespaced ? "Namespaced" : "Cluster")}}','responseKind':{'kind':'{{kind.Name}}'} }]}]
            """));

    private void Publish(WatchEventType type, KubernetesObject value)
    {
        foreach ((ListRequest request, var events) in value.Kind == Stalled ? [] : _watches)
        {
            foreach (KubernetesObject shown in View(request, value))
            {
                events.Writer.TryWrite(new(type, shown));
            }
        }
    }
}
