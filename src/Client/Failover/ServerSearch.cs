using System.Collections.Concurrent;
using Keelson.Client.Connections;

namespace Keelson.Client.Failover;

/// <summary>Probes all servers at once, and takes the first that is ready.</summary>
/// <param name="current">The server in use. It takes part with the connections that it has.</param>
/// <param name="connect">Makes connections to another one.</param>
internal sealed class ServerSearch(ServerLink current, Func<ServerAccess, ServerLink> connect)
{
    /// <summary>Connections that work keep their watches, so they get time to show that.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<ServerLink?> _found = new();
    private readonly ConcurrentDictionary<Uri, string> _errors = new();

    /// <summary>
    /// Whether the server in use also takes part with new connections. A NAT or a load balancer may have forgotten the
    /// present ones, which then stay silent.
    /// </summary>
    public bool Reconnects { get; init; }

    /// <summary>What is wrong with each, when none was found.</summary>
    public string Errors => string.Join(
        "; ", _errors.Select(static pair => $"{pair.Key.Authority}: {pair.Value}").Order(StringComparer.Ordinal));

    /// <returns>Null if none is ready in time.</returns>
    public async Task<ServerLink?> RunAsync(ServerCandidates candidates, TimeSpan limit, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        CancellationToken deadline = timeout.Token;
        Task all = Task.WhenAll(candidates.Find(deadline).Select(
            async entry => await Task.WhenAll((await entry).Select(access => ProbeAsync(access, time, deadline)))));
        await Task.WhenAny(_found.Task, all);
        _found.TrySetResult(null);
        timeout.Cancel();
        return await _found.Task;
    }

    private async Task ProbeAsync(ServerAccess candidate, TimeProvider time, CancellationToken timeout)
    {
        if (candidate.Server != current.Server)
        {
            await ProbeAsync(connect(candidate), timeout);
            return;
        }

        Task present = ProbeAsync(current, timeout);
        if (Reconnects && await Task.WhenAny(present, Task.Delay(HeadStart, time, timeout)) != present
            && !timeout.IsCancellationRequested)
        {
            await ProbeAsync(connect(candidate), timeout);
        }

        await present;
    }

    private async Task ProbeAsync(ServerLink link, CancellationToken timeout)
    {
        string? error = await link.ProbeAsync(timeout);
        if (error is not null)
        {
            _errors[link.Server] = error;
        }

        if ((error is not null || !_found.TrySetResult(link)) && link != current)
        {
            link.Dispose();
        }
    }
}
