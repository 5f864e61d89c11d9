using System.CommandLine;
using Keelson.Cli.Tools;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.Cli;

/// <summary>Runs an API server over an external store until a signal arrives.</summary>
internal static class RemoteStoreRunner
{
    /// <summary>
    /// A member without a leader refuses these calls instead of letting them wait, and the client tries the next member
    /// (etcd 3.5, client/v3: WithRequireLeader).
    /// </summary>
    private static readonly EtcdCallOptions StoreCalls = new()
    {
        Metadata = [new("hasleader", "true")],
        Timeout = TimeSpan.FromSeconds(30),
    };

    /// <param name="store">Where it is.</param>
    /// <param name="flags">The values.</param>
    /// <param name="level">Of the log.</param>
    /// <param name="signals">End it.</param>
    /// <param name="start">
    /// Called once the store answers, with the log of each part by its name; returns what is stopped at the end.
    /// </param>
    public static async Task RunAsync(
        RemoteStoreFlags store,
        ParseResult flags,
        string level,
        StopSignals signals,
        Func<IKeyValueStore, Func<string, ILogger>, Task<IAsyncDisposable>> start)
    {
        using var heap = new HeapTrimmer();
        await using var output = LogTargets.Open(["stderr"], null, TimeProvider.System);
        using var logger = new JsonLineLogger(output, level, "ApiServer", TimeProvider.System);
        using var channel = new EtcdChannel(store.Read(flags));
        if (!await new StoreWait(channel, store.ReadServers(flags), store.Name).RunAsync(signals.Received))
        {
            return;
        }

        Task<IAsyncDisposable> starting = start(new EtcdClient(channel, StoreCalls), logger.For);
        // Before the server has started there is nothing to stop in order; an unresponsive store would only delay the
        // exit.
        if (await Task.WhenAny(starting, signals.Received) == starting)
        {
            await using IAsyncDisposable server = await starting;
            logger.LogWarnings(Systemd.NotifyReady());
            await signals.Received;
        }
    }
}
