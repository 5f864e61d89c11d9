using System.Collections.Concurrent;
using Keelson.Client.Connections;

namespace Keelson.Client.Failover;

/// <summary>Probes all servers at once, and takes the first that is ready.</summary>
/// <param name="current">The server in use. It takes part with the connections that it has.</param>
/// <param name="connect">Makes connections to another one.</param>
internal sealed class ServerSearch(ServerLink current, Func<ServerAccess, ServerLink> connect)
{
    private readonly TaskCompletionSource<ServerLink?> _found = new();
    private readonly ConcurrentDictionary<Uri, string> _errors = new();

    /// <summary>What is wrong with each, when none was found.</summary>
    public string Errors => string.Join(
        "; ", _errors.Select(static pair => $"{pair.Key.Authority}: {pair.Value}").Order(StringComparer.Ordinal));

    /// <returns>Null if none is ready in time.</returns>
    public async Task<ServerLink?> RunAsync(ServerCandidates candidates, TimeSpan limit, TimeProvider time)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        CancellationToken deadline = timeout.Token;
        Task all = Task.WhenAll(candidates.Find(deadline).Select(
            async entry => await Task.WhenAll((await entry).Select(access => ProbeAsync(access, deadline)))));
        await Task.WhenAny(_found.Task, all);
        _found.TrySetResult(null);
        timeout.Cancel();
        return await _found.Task;
    }

    private async Task ProbeAsync(ServerAccess candidate, CancellationToken timeout)
    {
        ServerLink link = candidate.Server == current.Server ? current : connect(candidate);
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
