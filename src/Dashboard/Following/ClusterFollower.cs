using System.Text.Json;
using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.History;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Dashboard.Following;

/// <summary>Keeps the record current: the objects, the diagnosis, the change log, and whether reads work.</summary>
internal sealed class ClusterFollower(HttpConnection server, ClusterRecord record, ClusterView view, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(8);

    /// <summary>A diagnosis takes up to about 45 s when its checks fail.</summary>
    private static readonly TimeSpan DiagnosisTimeout = TimeSpan.FromSeconds(90);

    private static readonly TimeSpan ShowInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var client = new ApiClient(server);
        Task FollowAsync<T>(Func<T, ObjectRow> rowOf, string selector = "")
            where T : KubernetesObject, IDescribedKind =>
            new KindFollower<T>(client, record, rowOf, time) { FieldSelector = selector }.RunAsync(stop);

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
                record.Facts.Namespace.Length > 0
                    ? Task.CompletedTask
                    : FollowAsync<Namespace>(static space => ObjectRow.Of(space, new(Health.Idle, space.Status.Phase))),
                FollowChangeLogAsync(stop),
                FollowDiagnosisAsync(stop),
                KeepShowingAsync(stop),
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
            record.Change(facts => facts with { Version = version });
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            string text = $"timed out after {CheckTimeout.TotalSeconds} s";
            throw new HttpRequestException(HttpRequestError.ConnectionError, text, new TimeoutException(text));
        }
        catch (Exception exception) when (exception
            is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new HttpRequestException("its /version is not that of Kubernetes", exception);
        }
    }

    /// <summary>This read goes to the store, so it also notices a server that responds but cannot read.</summary>
    private async Task<bool> IsNamespaceMissingAsync(CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(CheckTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        string space = record.Facts.Namespace;
        try
        {
            string name = Uri.EscapeDataString(space.Length > 0 ? space : "default");
            using HttpResponseMessage response = await server.OpenAsync($"/api/v1/namespaces/{name}", either.Token);
            return false;
        }
        catch (ApiException refusal) when (refusal.Code is 403 or 404)
        {
            return refusal.Code == 404 && space.Length > 0;
        }
    }

    private async Task KeepShowingAsync(CancellationToken stop)
    {
        while (true)
        {
            if (record.IsDue)
            {
                Judgement judgement = record.Judge();
                view.Show(judgement.Summary, judgement.Rows);
            }

            await Task.Delay(ShowInterval, time, stop);
        }
    }

    /// <summary>A diagnosis makes work for every machine, so it is asked for only while a page is open.</summary>
    private async Task FollowDiagnosisAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(view.IsWatched ? await DiagnoseAsync(stop) : ShowInterval, time, stop);
        }
    }

    /// <returns>How long to wait before the next.</returns>
    private async Task<TimeSpan> DiagnoseAsync(CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(DiagnosisTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            using HttpResponseMessage response = await server.OpenAsync("/keelson/status", either.Token);
            StatusReport? report = JsonSerializer.Deserialize(
                await response.Content.ReadAsByteArrayAsync(either.Token), ViewJson.Default.StatusReport);
            var diagnosis = new Diagnosis(
                report?.Findings is { Count: > 0 } findings ? findings : throw new JsonException(), time.GetUtcNow());
            record.Change(facts => facts with { Diagnosis = diagnosis });
            return CheckInterval;
        }
        catch (Exception exception) when (!stop.IsCancellationRequested)
        {
            var failure = ReadFailure.Of(exception);
            record.Change(facts => facts with { Diagnosis = new Diagnosis([], null) { Failure = failure } });
            return failure.IsLasting ? RetryDelays.WithoutEvent : CheckInterval;
        }
    }

    /// <summary>A namespace that is gone can still be chosen, to find out who deleted it.</summary>
    private async Task RecallNamespacesAsync(CancellationToken stop)
    {
        var query = new Dictionary<string, string> { ["resource"] = "namespaces" };
        ChangeList list = await new ChangeReads(server).SearchAsync("", query, static _ => true, int.MaxValue, stop);
        record.AddNamespaces(list.Items.Select(static change => change.Name));
    }

    private async Task KeepCheckingAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await CheckAsync(stop);
                bool isMissing = await IsNamespaceMissingAsync(stop);
                record.Change(facts =>
                    facts with { Failure = null, ReadAt = time.GetUtcNow(), IsNamespaceMissing = isMissing });
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                record.Change(facts => facts with { Failure = ReadFailure.Of(exception) });
            }

            await Task.Delay(CheckInterval, time, stop);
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
                    await server.OpenAsync($"{ChangeList.PathOf(record.Facts.Namespace)}?watch=true", stop);
                using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(stop));
                if (record.Facts.Namespace.Length == 0)
                {
                    await RecallNamespacesAsync(stop);
                }

                do
                {
                    record.Change(static facts => facts with { History = facts.History + 1, HasHistory = true });
                }
                while (await lines.ReadLineAsync(stop) is not null);
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                // The page gets the same error when it lists.
                if (exception is ApiException { Code: 403 or 404 })
                {
                    record.Change(static facts => facts with { HasHistory = false });
                    delay = RetryDelays.WithoutEvent;
                }
            }

            await Task.Delay(delay, time, stop);
        }
    }
}
