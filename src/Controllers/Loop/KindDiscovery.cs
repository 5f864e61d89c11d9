using System.Threading.Channels;
using Keelson.Base;
using Keelson.Client.Caches;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.ApiextensionsV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Controllers.Loop;

/// <summary>
/// Polls API discovery periodically and soon after a CRD changes, and starts and stops the caches of the kinds.
/// </summary>
/// <param name="client">As a user who may read the discovery documents.</param>
/// <param name="kinds">To keep up to date.</param>
internal sealed class KindDiscovery(
    ApiClient client, SharedInformers informers, KnownKinds kinds, TimeProvider time, ILogger logger)
{
    /// <summary>Upstream's (kubernetes, cmd/kube-controller-manager/app/core.go).</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>A kind whose objects cannot be read must not stop the collection of all others for ever.</summary>
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan DebounceDelay = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);

    /// <summary>
    /// Without this, a new kind would have no garbage collection, and keep namespaces from going, for half a minute.
    /// </summary>
    public void FollowDefinitions()
    {
        if (kinds.IsFollowed && kinds.All.FirstOrDefault(IsOfDefinitions) is { } definitions)
        {
            informers.ForMetadata(definitions).AddHandler(new ChangeHandler<PartialObjectMetadata>(_ => Wake()));
        }
    }

    /// <summary>Returns once discovery has listed the server's kinds.</summary>
    public async Task DiscoverAsync(CancellationToken cancellation)
    {
        while (!await TryDiscoverAsync(cancellation))
        {
            await Task.Delay(RetryDelays.AfterFailure, time, cancellation);
        }
    }

    /// <summary>Polls until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await using ITimer timer = time.CreateTimer(_ => Wake(), null, Interval - DebounceDelay, Interval);
        try
        {
            while (await _due.Reader.WaitToReadAsync(cancellation))
            {
                // CRDs are usually installed by the dozen, so wait for the rest.
                await Task.Delay(DebounceDelay, time, cancellation);
                _due.Reader.TryRead(out _);
                if (await TryDiscoverAsync(cancellation) && !kinds.AreCached)
                {
                    await SyncAsync(cancellation);
                }
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Cancellation is the normal way to stop.
        }
    }

    private static bool IsOfDefinitions(KindDescription kind) =>
        (kind.Group, kind.Name) == (CustomResourceDefinition.Definition.Group, nameof(CustomResourceDefinition));

    private void Wake() => _due.Writer.TryWrite(true);

    private async Task<bool> TryDiscoverAsync(CancellationToken cancellation)
    {
        try
        {
            IReadOnlyList<KindDescription> found = await client.DiscoverAsync(cancellation);
            IReadOnlyList<KindDescription> stale = await FindStaleAsync(kinds.MissingFrom(found), cancellation);
            foreach (KindDescription kind in kinds.Change(found, stale))
            {
                await informers.EndMetadataAsync(kind);
            }

            return true;
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or ApiException)
        {
            logger.DiscoveryFailed(exception.Message);
            return false;
        }
    }

    /// <summary>
    /// The objects of an aggregated API that is down still exist. If their cache ended, an owner that shall orphan them
    /// would go without doing so, and they would be collected later. A cache that never synced knows nothing, and would
    /// only be waited for (kubernetes, pkg/controller/garbagecollector/garbagecollector.go: Sync).
    /// </summary>
    private async Task<IReadOnlyList<KindDescription>> FindStaleAsync(
        IReadOnlyList<KindDescription> missing, CancellationToken cancellation)
    {
        if (missing.Count == 0)
        {
            return [];
        }

        ObjectList<KubernetesObject> groups = await client.Connection.ListAsync(
            new ListRequest(APIGroupDiscovery.Definition) { Path = "/apis" }, cancellation);
        return
        [
            .. missing.Where(kind => groups.Items.Cast<APIGroupDiscovery>().Any(group => MayHave(group, kind))
                && informers.ForMetadata(kind).HasSynced),
        ];
    }

    /// <summary>The API may also have returned since the kind was missed.</summary>
    private static bool MayHave(APIGroupDiscovery group, KindDescription kind) =>
        group.Metadata.Name == kind.Group
        && group.Versions?.Find(version => version.Version == kind.Version) is { } served
        && (served.Freshness == "Stale"
            || served.Resources?.Exists(discovery => discovery.Resource == kind.Plural) == true);

    /// <summary>Waits a limited time for the caches of new kinds to sync.</summary>
    public async Task SyncAsync(CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(SyncTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, limit.Token);
        informers.Start();
        try
        {
            await informers.WaitForSyncAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            // The informer says in its log why it cannot read the objects, and goes on trying.
        }

        if (!cancellation.IsCancellationRequested)
        {
            kinds.MarkCached();
        }
    }
}
