using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Elections;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Runtime;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.Clients;

/// <summary>A program's connection to a remote API server.</summary>
internal sealed class ClusterSession(ApiClient client, ClientOptions access) : IAsyncDisposable
{
    public ApiClient Client { get; } = client;

    /// <summary>What the client was made from.</summary>
    public ClientOptions Access { get; } = access;

    public ILogger Logger => Access.Logger;

    public SharedInformers Informers { get; } = ComponentClients.CreateInformers(client, access.Time, access.Logger);

    /// <summary>Runs the work, in a new session whenever it lacked something that may still come.</summary>
    public static async Task RunAsync(
        ApiClient client,
        ClientOptions access,
        TextWriter output,
        Func<ClusterSession, CancellationToken, Task> work,
        CancellationToken stop)
    {
        string logged = "";
        while (true)
        {
            try
            {
                await using var session = new ClusterSession(client, access);
                await work(session, stop);
                return;
            }
            catch (Exception exception) when (FindAwaited(exception) is { } awaited)
            {
                if (logged != exception.Message)
                {
                    logged = exception.Message;
                    await output.WriteLineAsync($"waiting for {awaited}: {logged}", CancellationToken.None);
                }
            }

            await Task.Delay(RetryDelays.UntilOthersAct, access.Time, stop);
        }
    }

    /// <summary>A node may not read the pods of other nodes.</summary>
    public SharedInformer<Pod> PodsOf(string node) =>
        Informers.For<Pod>("", new ListOptions { FieldSelector = $"spec.nodeName={node}" });

    /// <summary>Works whenever this process holds the lease, until it is cancelled.</summary>
    /// <param name="lease">In kube-system.</param>
    /// <param name="prepare">Gets the client for the leader's writes, and returns the work.</param>
    /// <param name="cancellation">Ends the wait or the work.</param>
    public Task LeadAsync(
        string lease, Func<ApiClient, Func<CancellationToken, Task>> prepare, CancellationToken cancellation) =>
        LeadAsync(Elections.For(lease), prepare, cancellation);

    public Task LeadAsync(
        LeaderElectionOptions election,
        Func<ApiClient, Func<CancellationToken, Task>> prepare,
        CancellationToken cancellation)
    {
        var elector = new LeaderElector(Client, election, Access.Time, Logger);
        return elector.LeadAsync(prepare(Client.Of(elector)), cancellation);
    }

    public ValueTask DisposeAsync() => Informers.DisposeAsync();

    /// <summary>Null if waiting does not help.</summary>
    private static string? FindAwaited(Exception exception) => exception switch
    {
        RuntimeException => "the runtime",
        NodeNameKeptException => "this node's name",
        _ => ApiException.IsTransient(exception) ? "an API server" : null,
    };
}
