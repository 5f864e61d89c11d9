using System.Collections.Concurrent;
using System.Net;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Client.Failover;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Network;
using Keelson.Rpc.Server;
using Keelson.Rpc.Tunnels;

namespace Keelson.NodeAgent.Tunnels;

/// <summary>
/// Keeps a tunnel from this node to each master (docs/decisions/0046-reach-nodes-through-their-tunnels.md). Each
/// address of an API server has a loop that dials it when <see cref="MasterEntrance"/> says so.
/// </summary>
/// <param name="access">The node's credentials, and the servers that it knows.</param>
/// <param name="connect">Serves the streams that masters open.</param>
internal sealed class MasterTunnels(ClientOptions access, string node, TunnelConnector connect)
{
    /// <summary>How often names are resolved again while a master is missing.</summary>
    private static readonly TimeSpan ResolvePeriod = TimeSpan.FromSeconds(5);

    /// <summary>Two machines with one name would otherwise take a tunnel from each other without a pause.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50);

    /// <summary>The master's ping through a replaced tunnel may overtake its response to the new one.</summary>
    private static readonly TimeSpan VouchedAgeMax = TimeSpan.FromSeconds(1);

    /// <summary>How long a node that stops waits for a master to take note of that.</summary>
    private static readonly TimeSpan LeaveMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly MasterDialer _dialer =
        new(node, connect, access.Time) { EarliestGeneration = access.Servers.EarliestGeneration };
    private readonly Dictionary<MasterTunnel, Task> _tunnels = [];
    private readonly Dictionary<Uri, DialLoop> _loops = [];

    /// <summary>The addresses at which the last attempt met no master.</summary>
    private readonly ConcurrentDictionary<IPEndPoint, bool> _unreached = [];

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasReported;

    /// <summary>Learns at which addresses this node's pods reach the masters.</summary>
    public ApiDetour Detour { get; init; } = new([]);

    /// <summary>The tunnels that are not suspect.</summary>
    public MasterTunnel[] Working
    {
        get
        {
            lock (_lock)
            {
                return [.. _tunnels.Keys.Where(static tunnel => !tunnel.IsSuspect && !tunnel.Session.HasEnded)];
            }
        }
    }

    private TimeProvider Time => access.Time;

    private Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>Runs until it is cancelled, and then closes all tunnels.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var loops = new ServerLoops(Time, access.Logger, stop);
        await Task.WhenAll(loops.RunAsync(FollowAddressesAsync), loops.RunAsync(CheckAsync));
        Task[] closing;
        lock (_lock)
        {
            closing = [.. _tunnels.Values];
        }

        await Task.WhenAll(closing);
    }

    private async Task FollowAddressesAsync(CancellationToken stop)
    {
        var followed = new SemaphoreSlim(0);
        void Follow() => followed.Release();

        access.Servers.Followed += Follow;
        try
        {
            for (bool hasChanged = true; ; hasChanged = await followed.WaitAsync(ResolvePeriod, stop))
            {
                MasterTunnel[] working = Working;
                if (hasChanged || working.Length < Math.Max(1, access.Servers.Running.Count))
                {
                    await ReplaceLoopsAsync(await ResolveAsync(stop), hasChanged, stop);
                }
            }
        }
        finally
        {
            access.Servers.Followed -= Follow;
            await ReplaceLoopsAsync([], forgetsFailures: false, stop);
        }
    }

    private async Task<ServerAccess[]> ResolveAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(ResolvePeriod);
        var candidates = new ServerCandidates(access.ReadAccess(), access.Servers);
        return [.. (await Task.WhenAll(candidates.Find(limit.Token))).SelectMany(static found => found)];
    }

    private async Task ReplaceLoopsAsync(ServerAccess[] servers, bool forgetsFailures, CancellationToken stop)
    {
        foreach (Uri gone in _loops.Keys.Except(servers.Select(static server => server.Server)).ToArray())
        {
            _loops.Remove(gone, out DialLoop? ended);
            await ended!.Ending.CancelAsync();
            await ended.Running;
            ended.Ending.Dispose();
        }

        foreach (ServerAccess server in servers.Where(server => !_loops.ContainsKey(server.Server)))
        {
            var ending = new CancellationTokenSource();
            var entrance = new MasterEntrance(server);
            Task loop = new ServerLoops(Time, access.Logger, ending.Token)
                .RunAsync(cancellation => DialAsync(entrance, cancellation, stop));
            _loops[server.Server] = new DialLoop(entrance, ending, loop);
        }

        if (forgetsFailures)
        {
            _loops.Values.ToList().ForEach(static loop => loop.Entrance.ForgetFailures());
            Signal();
        }
    }

    /// <param name="cancellation">Ends the dialling of this address.</param>
    /// <param name="stop">Ends the tunnels that it has made.</param>
    private async Task DialAsync(MasterEntrance entrance, CancellationToken cancellation, CancellationToken stop)
    {
        long since = Time.GetTimestamp();
        // Nodes that have lost their master together do not all come back together.
        double spread = 1 - (Random.Shared.NextDouble() / 2);
        while (true)
        {
            Task changed = Changed;
            MasterTunnel[] working = Working;
            TimeSpan? pause = entrance.FindPause(working, access.Servers.Running) * spread;
            TimeSpan? left = pause - Time.GetElapsedTime(since);
            if (left is null || left > TimeSpan.Zero)
            {
                await WaitAsync(changed, left ?? Timeout.InfiniteTimeSpan, cancellation);
                continue;
            }

            TunnelAttempt attempt = await _dialer.DialAsync(
                entrance.Access, working.Select(static tunnel => tunnel.Master), cancellation);
            entrance.Record(attempt);
            Conclude(entrance, attempt, working, stop);
            since = Time.GetTimestamp();
            await Task.Delay(PauseMin, Time, cancellation);
        }
    }

    /// <param name="before">The tunnels that worked when the attempt began.</param>
    private void Conclude(MasterEntrance entrance, TunnelAttempt attempt, MasterTunnel[] before, CancellationToken stop)
    {
        foreach (MasterTunnel known in before.Where(tunnel => tunnel.Master.Equals(entrance.Address)))
        {
            known.IsNear = attempt.Master is not null;
        }

        if (entrance.Address is { } address && attempt is { Master: null, IsRefused: false })
        {
            _unreached[address] = true;
        }
        else if (entrance.Address is { } reached)
        {
            _unreached.TryRemove(reached, out _);
        }

        if (attempt is { Tunnel: { } tunnel, Connection: { } connection })
        {
            tunnel.IsNear = tunnel.Master.Equals(entrance.Address) ? true : null;
            lock (_lock)
            {
                if (_tunnels.Keys.Any(static other => other.IsSuspect))
                {
                    // The node's other connections have taken the same way.
                    access.Servers.ReportLostPath();
                }

                if (_tunnels.Keys.Where(other => other.Master.Equals(tunnel.Master))
                    .MaxBy(static other => other.MadeAt) is { } earlier)
                {
                    _ = tunnel.Session.VouchForAsync(earlier.Session, VouchedAgeMax);
                }

                _tunnels[tunnel] = Task.Run(() => ServeAsync(tunnel, connection, stop), CancellationToken.None);
            }
        }

        Report(entrance, attempt);
        Signal();
    }

    private async Task ServeAsync(MasterTunnel tunnel, Stream connection, CancellationToken stop)
    {
        Task<string> running = tunnel.Session.RunAsync(CancellationToken.None);
        await running.WaitAsync(stop).IgnoreCancellation();
        if (!running.IsCompleted)
        {
            tunnel.Session.Leave();
            await running.WaitAtMost(LeaveMax, Time);
            tunnel.Session.Dispose();
        }

        string reason = await running;
        await connection.DisposeAsync();
        lock (_lock)
        {
            _tunnels.Remove(tunnel);
        }

        if (!stop.IsCancellationRequested && !Working.Any(other => other.Master.Equals(tunnel.Master)))
        {
            access.Logger.TunnelEnded($"{tunnel.Master}", reason);
        }

        Signal();
    }

    /// <summary>Only the first failure is logged: the addresses take turns, each with a reason of its own.</summary>
    private void Report(MasterEntrance entrance, TunnelAttempt attempt)
    {
        if (attempt.Tunnel is not null)
        {
            _hasReported = false;
        }
        else if (attempt.Master is null && Working.Length == 0 && (attempt.IsRefused || entrance.Fruitless > 2)
            && !Interlocked.Exchange(ref _hasReported, true))
        {
            access.Logger.TunnelMissing($"{entrance.Access.Server.Authority}: {attempt.Failure}");
        }
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        while (true)
        {
            Task changed = Changed;
            MasterTunnel[] all;
            lock (_lock)
            {
                all = [.. _tunnels.Keys];
            }

            MasterTunnel[] before = Working;
            // One address for several masters is a load balancer's. One tunnel watches the way for all of them.
            bool isBalanced =
                access.Servers.Running.Count > 1 && all.DistinctBy(static one => one.Address).Count() == 1;
            bool hasDoubts = all.Any(static tunnel => tunnel.IsSuspect);
            TimeSpan[] pauses =
                [.. all.Select((tunnel, index) => tunnel.Check(isBalanced && (index == 0 || hasDoubts)))];
            MasterTunnel[] working = Working;
            if (!before.SequenceEqual(working))
            {
                Signal();
            }

            FollowWays([.. working.Where(static tunnel => tunnel.Address is not null)]);
            await WaitAsync(changed, pauses.DefaultIfEmpty(Timeout.InfiniteTimeSpan).Min(), stop);
        }
    }

    /// <summary>Without evidence, as while no tunnel works, pods keep the way that they have.</summary>
    private void FollowWays(MasterTunnel[] direct)
    {
        bool lacksOne = direct.Length > 0 && access.Servers.Running.Any(
            master => _unreached.ContainsKey(master) && !direct.Any(tunnel => tunnel.Master.Equals(master)));
        if (lacksOne || direct.Any(static tunnel => tunnel.IsNear == false))
        {
            Detour.Set(direct.Select(static tunnel => tunnel.Address!));
            Detour.CrossesNat = direct.Any(
                tunnel => tunnel.IsNear == false && access.Servers.Public.Contains(tunnel.Address));
        }
        else if (direct.Length > 0 && direct.All(static tunnel => tunnel.IsNear == true))
        {
            Detour.Set([]);
            Detour.CrossesNat = false;
        }
    }

    private async Task WaitAsync(Task changed, TimeSpan limit, CancellationToken cancellation)
    {
        // The time may run out, and a cancellation is thrown below.
        await changed.WaitAsync(limit, Time, cancellation).IgnoreFailure();
        cancellation.ThrowIfCancellationRequested();
    }

    private void Signal() =>
        Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

    private sealed record DialLoop(MasterEntrance Entrance, CancellationTokenSource Ending, Task Running);
}
