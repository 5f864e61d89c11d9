using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Everyday;

/// <summary>
/// The floor of a member's CPU time: one thread that waits, receives, sends and writes as a member does for lone puts,
/// and computes nothing. It has no second thread to wake, so a slow write would delay its heartbeats.
/// </summary>
internal sealed class BareMember : IDisposable
{
    public const string Command = "bare-member";

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A commit gets a message of its own if its entry came this long after the one before.</summary>
    private static readonly TimeSpan LoneGap = TimeSpan.FromMilliseconds(4);

    private readonly Poller _poller = new();
    private readonly BareLog _log;

    /// <summary>The caller, which is the client or the leader, and then the followers.</summary>
    private readonly BareLink[] _links;

    private readonly long[] _appended;
    private long _responses;
    private long _putAt;
    private bool _isLone;

    /// <summary>Prints its port, and waits for its caller.</summary>
    /// <param name="followers">Their ports; none for a follower.</param>
    private BareMember(string log, int[] followers)
    {
        _log = new BareLog(log);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Console.WriteLine($"port {((IPEndPoint)listener.LocalEndpoint).Port}");
        _links = [new BareLink(listener.AcceptSocket()), .. followers.Select(BareLink.Connect)];
        _appended = new long[_links.Length];
        foreach ((int tag, BareLink link) in _links.Index())
        {
            _poller.Watch(link.Socket, tag);
        }
    }

    /// <summary>Returns when a connection has ended.</summary>
    public static void Run(string log, int[] followers)
    {
        using var member = new BareMember(log, followers);
        try
        {
            member.Serve();
        }
        catch (Exception exception) when (exception is EndOfStreamException or SocketException)
        {
            // The measurement is over.
        }
    }

    public void Dispose()
    {
        Array.ForEach(_links, static link => link.Dispose());
        _poller.Dispose();
        _log.Dispose();
    }

    private void Serve()
    {
        long beatAt = Stopwatch.GetTimestamp();
        while (true)
        {
            TimeSpan left = HeartbeatInterval - Stopwatch.GetElapsedTime(beatAt);
            if (left <= TimeSpan.Zero)
            {
                (beatAt, left) = (Stopwatch.GetTimestamp(), HeartbeatInterval);
                TellFollowers(BareMessage.Heartbeat);
            }

            for (int ready = _poller.Wait(left) - 1; ready >= 0; ready--)
            {
                int tag = _poller.Tag(ready);
                foreach (byte message in _links[tag].Receive())
                {
                    Handle((BareMessage)message, tag);
                }
            }
        }
    }

    private void Handle(BareMessage message, int from)
    {
        switch (message)
        {
            case BareMessage.Put:
                (_isLone, _putAt) = (Stopwatch.GetElapsedTime(_putAt) > LoneGap, Stopwatch.GetTimestamp());
                TellFollowers(BareMessage.Append);
                _log.Append();
                break;
            case BareMessage.Append:
                _log.Append();
                _links[from].Send(BareMessage.Appended);
                break;
            case BareMessage.Appended:
                Count(from);
                break;
            case BareMessage.Heartbeat:
                _links[from].Send(BareMessage.Alive);
                break;
            default:
                break;
        }
    }

    /// <summary>The first follower that has an entry makes a majority.</summary>
    private void Count(int follower)
    {
        if (++_appended[follower] > _responses)
        {
            _responses++;
            _links[0].Send(BareMessage.Response);
            if (_isLone)
            {
                TellFollowers(BareMessage.Committed);
            }
        }
    }

    private void TellFollowers(BareMessage message)
    {
        foreach (BareLink follower in _links.AsSpan(1))
        {
            follower.Send(message);
        }
    }
}
