using System.Collections.Concurrent;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Controllers;
using Keelson.Hosting.Clients;
using Keelson.Hosting.ControlPlane;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Hosting.Tests.ControlPlane;

/// <summary>Goal: all controllers work term after term, on one cache for each kind.</summary>
[Category("Long")]
internal sealed class ControllerTermTests : HostFixture
{
    [Test]
    public async Task Terms_OneAfterAnother_CacheNoKindTwice()
    {
        await using ControlPlaneHost plane = await StartAsync(Options with { HasControllers = false });
        var lists = new ListRecorder(plane.Admin.Connection);
        await using SharedInformers informers =
            ComponentClients.CreateInformers(new(lists), Clock, NullLogger.Instance);
        var options = new ControllerHostOptions
        {
            ClientOf = _ => plane.Admin,
            Informers = informers,
            RootCertificates = "roots",
            Time = Clock,
        };
        foreach (string name in (string[])["first", "second"])
        {
            await plane.Admin.CreateAsync(new Namespace { Metadata = new() { Name = name } });
            using var end = new CancellationTokenSource();
            Task term = ControllerTerm.RunAsync(options, source: null, end.Token);
            await AdvanceUntilAsync(
                TimeSpan.FromMilliseconds(100),
                async () => term.IsFaulted || await plane.Admin.FindAsync<ServiceAccount>(name, "default") is not null);
            await end.CancelAsync();
            await AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), () => term.IsCompleted);
            await term;
        }

        Assert.That(informers.For<ServiceAccount>().HasSynced, Is.True);
        Assert.That(
            lists.Requests.Where(static request => request is { Namespace: "", Options.FieldSelector: "" })
                .Select(static request => (request.Kind.Plural, request.Kind.IsMetadataOnly)).Distinct()
                .Select(static cache => cache.Plural),
            Is.Unique);
    }

    private sealed class ListRecorder(IApiConnection connection) : IApiConnection
    {
        public ConcurrentQueue<ListRequest> Requests { get; } = [];

        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
            connection.SendAsync(request, cancellation);

        public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
        {
            Requests.Enqueue(request);
            return connection.ListAsync(request, cancellation);
        }

        public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, CancellationToken cancellation) => connection.WatchAsync(request, cancellation);
    }
}
