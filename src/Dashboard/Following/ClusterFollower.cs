using System.Text.Json;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.History;
using Keelson.Dashboard.Rows;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Dashboard.Following;

/// <summary>Keeps the view current: the objects, the change log, and whether the API server responds.</summary>
internal sealed class ClusterFollower(HttpConnection server, ClusterView view, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var client = new ApiClient(server);
        Task FollowAsync<T>(Func<T, ObjectRow> rowOf, string selector = "")
            where T : KubernetesObject, IDescribedKind =>
            new KindFollower<T>(client, view, rowOf, time) { FieldSelector = selector }.RunAsync(stop);

        try
        {
            await Task.WhenAll(
                FollowAsync<Node>(NodeRows.Of),
                FollowAsync<Pod>(PodRows.Of),
                FollowAsync<Deployment>(WorkloadRows.Of),
                FollowAsync<StatefulSet>(WorkloadRows.Of),
                FollowAsync<ReplicaSet>(WorkloadRows.Of),
                FollowAsync<ReplicationController>(WorkloadRows.Of),
                FollowAsync<DaemonSet>(WorkloadRows.Of),
                FollowAsync<Job>(WorkloadRows.Of),
                FollowAsync<CronJob>(WorkloadRows.Of),
                FollowAsync<Service>(ServiceRows.Of),
                FollowAsync<EndpointSlice>(ServiceRows.Of),
                FollowAsync<PersistentVolumeClaim>(ClaimRows.Of),
                FollowAsync<StorageClass>(ClaimRows.Of),
                FollowAsync<Event>(EventRows.Of, "type=Warning"),
                FollowChangeLogAsync(stop),
                KeepCheckingAsync(stop));
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // A request that is cut off fails in many ways.
        }
    }

    /// <exception cref="HttpRequestException">The server does not respond.</exception>
    /// <exception cref="ApiException">The API server refuses the user.</exception>
    public async Task CheckAsync(CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            using HttpResponseMessage response = await server.OpenAsync("/version", either.Token);
            using var body = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(either.Token));
            string version = body.RootElement.GetProperty("gitVersion").ToString();
            view.Change(state => state with { Version = version, Error = null });
        }
        catch (OperationCanceledException exception) when (!stop.IsCancellationRequested)
        {
            throw new HttpRequestException($"timed out after {CheckTimeout.TotalSeconds} s", exception);
        }
        catch (Exception exception) when (exception
            is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new HttpRequestException("its /version is not that of Kubernetes", exception);
        }
    }

    private async Task KeepCheckingAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(CheckInterval, time, stop);
            try
            {
                await CheckAsync(stop);
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                view.Change(state => state with { Error = exception.Message });
            }
        }
    }

    /// <summary>Only counts: the page asks for the changes that it shows.</summary>
    private async Task FollowChangeLogAsync(CancellationToken stop)
    {
        while (true)
        {
            TimeSpan delay = RetryDelays.AfterFailure;
            try
            {
                using HttpResponseMessage response =
                    await server.OpenAsync($"{ChangeList.PathOf(view.State.Namespace)}?watch=true", stop);
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(stop));
                do
                {
                    view.Change(static state => state with { History = state.History + 1 });
                }
                while (await lines.ReadLineAsync(stop) is not null);
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                // The page gets the same error when it lists.
                if (exception is ApiException { Code: 403 or 404 })
                {
                    delay = RetryDelays.WithoutEvent;
                }
            }

            await Task.Delay(delay, time, stop);
        }
    }
}
