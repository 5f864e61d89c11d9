using System.Diagnostics;
using Keelson.Bench.Load.Driving;
using Keelson.Chaos.Servers;
using Keelson.Etcd.Client;

namespace Keelson.Chaos.Overload;

/// <summary>
/// The clients with light load, which must still be served: a paced client, a lock user and an observer for each
/// member.
/// </summary>
internal sealed class LightClients : IDisposable
{
    private static readonly TimeSpan FastLatency = TimeSpan.FromMilliseconds(100);
    private const int FastCalls = 10;

    private readonly EtcdChannel[] _channels;
    private readonly PacedClient[] _paced;
    private readonly LockUser[] _lockUsers;
    private readonly MemberObserver[] _observers;

    public LightClients(IReadOnlyList<Member> members)
    {
        _channels =
        [
            .. members.Select(static member => new EtcdChannel(
                new EtcdChannelOptions { Endpoints = [new Uri($"http://{member.Plan.Client}")] })),
        ];
        _paced = [.. _channels.Select(static (channel, number) => new PacedClient(channel, number))];
        _lockUsers = [.. _channels.Select(static (channel, number) => new LockUser(channel, number))];
        _observers = [.. members.Select(static member => new MemberObserver(member))];
    }

    /// <summary>Of the paced clients' calls.</summary>
    public Histogram Latencies { get; } = new();

    /// <summary>How often the lock was acquired.</summary>
    public int Acquisitions => _lockUsers.Sum(static user => user.Acquisitions);

    /// <summary>The peak of the member that used the most.</summary>
    public long AnonymousBytesMax => _observers.Max(static observer => observer.AnonymousBytesMax);

    /// <summary>Number of terms seen; each new one is a leader change.</summary>
    public int Terms => _paced.SelectMany(static client => client.Terms).Distinct().Count();

    public IEnumerable<string> Faults =>
    [
        .. _paced.SelectMany(static client => client.Faults),
        .. _lockUsers.SelectMany(static user => user.Faults),
        .. _observers.SelectMany(static observer => observer.Faults),
    ];

    public async Task RunAsync(TimeSpan time, CancellationToken stopping)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        ended.CancelAfter(time);
        await Task.WhenAll(
        [
            .. _paced.Select(client => client.RunAsync(ended.Token)),
            .. _lockUsers.Select(user => user.RunAsync(ended.Token)),
            .. _observers.Select(observer => observer.RunAsync(ended.Token)),
        ]);
        foreach (PacedClient client in _paced)
        {
            Latencies.Add(client.Latencies);
        }
    }

    /// <summary>How long it takes until several calls in a row are quick.</summary>
    public async Task<TimeSpan> UntilFastAsync()
    {
        long began = Stopwatch.GetTimestamp();
        for (int quick = 0; quick < FastCalls;)
        {
            quick = await _paced[quick % _paced.Length].WriteAndReadAsync() < FastLatency ? quick + 1 : 0;
        }

        return Stopwatch.GetElapsedTime(began);
    }

    public void Dispose()
    {
        Array.ForEach(_channels, static channel => channel.Dispose());
        Array.ForEach(_observers, static observer => observer.Dispose());
    }
}
