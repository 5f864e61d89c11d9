using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Client.Elections;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli.ControlPlane;

/// <summary>A program's connection to a remote API server.</summary>
internal sealed class ClusterSession(ApiClient client, ClientOptions access) : IAsyncDisposable
{
    public ApiClient Client { get; } = client;

    /// <summary>What the client was made from.</summary>
    public ClientOptions Access { get; } = access;

    public ILogger Logger => Access.Logger;

    public SharedInformers Informers { get; } = OwnPrograms.CreateCaches(client, access.Logger);

    /// <summary>Works whenever this process holds the lease, until it is cancelled.</summary>
    /// <param name="lease">In kube-system.</param>
    /// <param name="prepare">Gets the client for the leader's writes, and returns the work.</param>
    /// <param name="cancellation">Ends the wait or the work.</param>
    public Task LeadAsync(
        string lease, Func<ApiClient, Func<CancellationToken, Task>> prepare, CancellationToken cancellation)
    {
        var elector = new LeaderElector(Client, Elections.For(lease), TimeProvider.System, Logger);
        return elector.LeadAsync(prepare(Client.Of(elector)), cancellation);
    }

    public ValueTask DisposeAsync() => Informers.DisposeAsync();
}
