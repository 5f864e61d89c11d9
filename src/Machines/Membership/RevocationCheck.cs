using System.Net;
using System.Net.Sockets;
using Keelson.Base;
using Keelson.Base.Net;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Membership;

/// <summary>
/// Has other machines confirm that they refuse a removed machine. One that is down need not, since it learns of the
/// removal from the store when it starts.
/// </summary>
/// <param name="ask">Asks the machine at HOST:PORT. Returns false if that runs an earlier release.</param>
internal sealed class RevocationCheck(
    Func<string, CancellationToken, Task<bool>> ask, TextWriter output, TimeProvider time)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Longer than an election, and than the store lists an API server that has died.</summary>
    private static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(20);

    public TimeSpan Patience { get; init; } = DefaultPatience;

    /// <summary>Whether the cluster takes a machine for running that cannot be reached from here.</summary>
    public Func<string, Task<bool>> IsListed { get; init; } = static _ => Task.FromResult(false);

    public static string DescribeEarlier(string server) => $"{server} runs an earlier release: finish the upgrade";

    /// <returns>For each machine that runs and has not confirmed, why not, and what to do.</returns>
    public async Task<string[]> RunAsync(IEnumerable<string> servers)
    {
        (string? Obstacle, string? Note)[] results = await Task.WhenAll(servers.Select(CheckAsync));
        foreach (string note in results.Select(static result => result.Note).OfType<string>())
        {
            await output.WriteLineAsync(note);
        }

        return [.. results.Select(static result => result.Obstacle).OfType<string>()];
    }

    private async Task<(string? Obstacle, string? Note)> CheckAsync(string server)
    {
        for (long started = time.GetTimestamp(); ; await Task.Delay(RetryDelays.UntilOthersAct, time))
        {
            (bool refuses, QueryFailure? error) =
                await TimedQuery.RunAsync(RequestTimeout, time, end => ask(server, end));
            if (error is null)
            {
                return (refuses ? null : DescribeEarlier(server), null);
            }

            if (!await RunsAsync(server))
            {
                return (null, $"{server} is down ({error}). It enforces the removal as soon as it reaches the store.");
            }

            if (time.GetElapsedTime(started) >= Patience)
            {
                return ($"{server} runs, but has not confirmed the removal ({error}): stop that machine, or do what "
                    + "`keelson status` says about it", null);
            }
        }
    }

    private async Task<bool> RunsAsync(string server)
    {
        var url = new Uri($"tcp://{server}");
        using var timeout = new CancellationTokenSource(ConnectTimeout, time);
        try
        {
            using Socket open = await TcpDialer.ConnectAsync(new DnsEndPoint(url.IdnHost, url.Port), timeout.Token);
            return true;
        }
        catch (SocketException refusal) when (refusal.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return false;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            return await IsListed(server);
        }
    }
}
