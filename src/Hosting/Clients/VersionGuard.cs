using System.Text.Json;
using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Objects;

namespace Keelson.Hosting.Clients;

/// <summary>
/// Keeps controllers and schedulers out of a Keelson cluster that is newer than this program: their updates would drop
/// the fields that they do not know. With kube-apiserver, the administrator answers for the skew of versions.
/// </summary>
internal static class VersionGuard
{
    /// <summary>Runs the work, but only as long as this program knows the cluster's version.</summary>
    /// <param name="session">
    /// The session's client must come from <see cref="ApiClient.Connect(ClientOptions)"/>.
    /// </param>
    /// <exception cref="IOException">The cluster is newer, or has become so.</exception>
    public static async Task RunAsync(
        ClusterSession session, Func<CancellationToken, Task> work, CancellationToken stop)
    {
        IApiConnection connection = session.Client.Connection;
        var servers = (FailoverConnection)((connection as ManagerConnection)?.Inner ?? connection);
        await CheckAsync(servers, stop);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] both = [work(linked.Token), FollowAsync(servers, session.Access.Time, linked.Token)];
        Task first = await Task.WhenAny(both);
        await linked.CancelAsync();
        // The other task fails only because it was cancelled.
        await Task.WhenAll(both).IgnoreFailure();
        await first;
    }

    /// <summary>Null unless the page /version is that of a Keelson which serves a newer version.</summary>
    public static string? FindRefusal(byte[] page)
    {
        string named;
        try
        {
            using var document = JsonDocument.Parse(page);
            named = document.RootElement.GetProperty("gitVersion").ToString();
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException
            or InvalidOperationException)
        {
            return null;
        }

        bool isNewer = named.Contains("+keelson", StringComparison.Ordinal)
            && named.Split('.') is ["v1", var minor, ..]
            && KubernetesVersion.TryParse($"1.{minor}", out KubernetesVersion version)
            && version > KubernetesVersion.Newest;
        return isNewer
            ? $"the cluster is at Kubernetes {named}, and this program knows up to {KubernetesVersion.Newest}: "
                + "install the release that the masters have"
            : null;
    }

    private static async Task FollowAsync(FailoverConnection servers, TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(RetryDelays.AfterLastingFailure, time, stop);
            try
            {
                await CheckAsync(servers, stop);
            }
            catch (Exception exception) when (ApiException.IsTransient(exception))
            {
                // The work has the same outage, and logs it.
            }
        }
    }

    private static async Task CheckAsync(FailoverConnection servers, CancellationToken stop)
    {
        try
        {
            if (FindRefusal(await servers.ReadPageAsync("/version", stop)) is { } refusal)
            {
                throw new IOException(refusal);
            }
        }
        catch (ApiException exception) when (!ApiException.IsTransient(exception))
        {
            // Keelson shows its version to every user. The work reports credentials that are refused.
        }
    }
}
