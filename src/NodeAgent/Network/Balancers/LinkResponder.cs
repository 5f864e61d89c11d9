using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>
/// Answers ARP or NDP on one link for the addresses whose claims it holds. They are not assigned to the machine: the
/// service rules handle their packets, and none of the node's own ports is open on them. No state outlives the process,
/// so a node whose agent has died does not contradict its successor.
/// </summary>
internal sealed class LinkResponder : IAsyncDisposable
{
    /// <summary>Enough for the part of any request that is read.</summary>
    public const int FrameBytes = 128;

    private readonly Lock _lock = new();
    private readonly SteadyClock _clock;
    private readonly ITimer _timer;
    private readonly Link _link;
    private readonly byte[] _mac;
    private readonly ILogger _logger;
    private readonly Socket _frames;

    /// <summary>Joins the multicast groups, so that the NIC and switches deliver neighbour solicitations.</summary>
    private readonly Socket? _member;

    private readonly HashSet<IPAddress> _groups = [];
    private readonly Dictionary<IPAddress, AddressClaim> _claims = [];
    private readonly HashSet<IPAddress> _held = [];
    private readonly Task _answering;
    private HashSet<string> _ownMacs = [];
    private DateTimeOffset _wakeAt = DateTimeOffset.MaxValue;

    /// <exception cref="SocketException">The kernel refused.</exception>
    public LinkResponder(Link link, IPFamily family, TimeProvider time, ILogger logger)
    {
        (_link, _mac, _logger) = (link, Convert.FromHexString(link.Mac), logger);
        _frames = FrameSockets.Open(link.Index, family);
        _member = family == IPFamily.IPv6
            ? new Socket(AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp)
            : null;
        _frames.Blocking = false;
        _clock = new SteadyClock(time);
        _timer = time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _answering = RespondAsync();
    }

    /// <summary>After its link was down, for example.</summary>
    public bool HasFailed => _answering.IsCompleted;

    /// <summary>Called when the responder takes or releases an address.</summary>
    public Action? Changed { get; init; }

    public bool Holds(IPAddress address)
    {
        lock (_lock)
        {
            return _held.Contains(address);
        }
    }

    /// <param name="wanted">The addresses that the node may hold.</param>
    /// <param name="ownMacs">
    /// The hardware addresses of all links: two links in one network must not take an address from each other.
    /// </param>
    /// <exception cref="SocketException">The kernel refused a group.</exception>
    public void Set(Dictionary<IPAddress, Candidacy> wanted, HashSet<string> ownMacs)
    {
        lock (_lock)
        {
            _ownMacs = ownMacs;
            foreach (IPAddress gone in _claims.Keys.Except(wanted.Keys).ToArray())
            {
                _claims.Remove(gone);
                Apply(gone, _held.Contains(gone) ? ClaimMessage.Release : ClaimMessage.None);
            }

            foreach ((IPAddress address, Candidacy candidacy) in wanted)
            {
                _claims.TryAdd(address, new AddressClaim());
                Apply(address, _claims[address].Set(candidacy, _clock.Now));
            }
        }

        SetGroups(_member is null ? [] : [.. wanted.Keys.Select(NeighbourFrames.GroupOf)]);
    }

    /// <summary>Releases the node's addresses, so that other nodes take them at once.</summary>
    public async ValueTask DisposeAsync()
    {
        _groups.Clear();
        Set([], []);
        await _timer.DisposeAsync();
        _frames.Dispose();
        _member?.Dispose();
        await _answering;
    }

    private void Tick()
    {
        lock (_lock)
        {
            _wakeAt = DateTimeOffset.MaxValue;
            // A node that hears nothing must not conclude that the holder is gone.
            foreach ((IPAddress address, AddressClaim claim) in HasFailed ? [] : _claims)
            {
                Apply(address, claim.Tick(_clock.Now));
            }
        }
    }

    private void Receive(ReadOnlySpan<byte> frame)
    {
        lock (_lock)
        {
            if (NeighbourFrames.ReadClaim(frame) is var (message, address))
            {
                if (_claims.TryGetValue(address, out AddressClaim? claim)
                    && !_ownMacs.Contains(Convert.ToHexString(frame[6..12])))
                {
                    bool winsTie = frame[6..12].SequenceCompareTo(_mac) < 0;
                    Apply(address, claim.Receive(message, winsTie, _clock.Now));
                }
            }
            else if (NeighbourFrames.Respond(frame, _mac, _held) is { } response)
            {
                Send(response);
            }
        }
    }

    /// <summary>Sends a claim's message, and follows its new state.</summary>
    private void Apply(IPAddress address, ClaimMessage message)
    {
        if (message != ClaimMessage.None)
        {
            Send(NeighbourFrames.Write(message, address, _mac));
        }

        AddressClaim? claim = _claims.GetValueOrDefault(address);
        if (claim is { IsHeld: true } && _held.Add(address))
        {
            _logger.AddressTaken($"{address}", _link.Name);
            Changed?.Invoke();
        }
        else if (claim is not { IsHeld: true } && _held.Remove(address))
        {
            _logger.AddressReleased($"{address}", _link.Name);
            Changed?.Invoke();
        }

        if (claim?.DueAt < _wakeAt)
        {
            _wakeAt = claim.DueAt;
            double delay = Math.Max(1, Math.Ceiling((_wakeAt - _clock.Now).TotalMilliseconds));
            _timer.Change(TimeSpan.FromMilliseconds(delay), Timeout.InfiniteTimeSpan);
        }
    }

    private void SetGroups(HashSet<IPAddress> wanted)
    {
        foreach (IPAddress group in _groups.Except(wanted).Concat(wanted.Except(_groups)).ToArray())
        {
            _member!.SetSocketOption(
                SocketOptionLevel.IPv6,
                wanted.Contains(group) ? SocketOptionName.AddMembership : SocketOptionName.DropMembership,
                new IPv6MulticastOption(group, _link.Index));
            _groups.SymmetricExceptWith([group]);
        }
    }

    private async Task RespondAsync()
    {
        byte[] frame = new byte[FrameBytes];
        try
        {
            while (true)
            {
                int length = await _frames.ReceiveAsync(frame.AsMemory());
                Receive(frame.AsSpan(0, length));
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The socket was closed, or its link has gone; see HasFailed.
        }
    }

    /// <summary>Errors are ignored: any frame may be lost, and is repeated or asked for again.</summary>
    private void Send(byte[] frame) => _frames.Send(frame, SocketFlags.None, out _);
}
