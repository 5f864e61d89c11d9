using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Network.Netlink;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>
/// Answers ARP or NDP for some addresses of one family on one link. The addresses are not assigned to the machine: the
/// service rules handle their packets, and none of the node's own ports is open on them. No state outlives the process,
/// so a node whose agent has died does not contradict its successor.
/// </summary>
internal sealed class LinkResponder : IAsyncDisposable
{
    /// <summary>Enough for the part of any request that is read.</summary>
    public const int FrameBytes = 128;

    /// <summary>A frame may be lost, and the predecessor may answer for a moment longer.</summary>
    private const int Announcements = 3;

    private readonly Link _link;
    private readonly byte[] _mac;
    private readonly ILogger _logger;
    private readonly Socket _frames;

    /// <summary>Joins the multicast groups, so that the NIC and switches deliver neighbour solicitations.</summary>
    private readonly Socket? _member;

    private readonly HashSet<IPAddress> _groups = [];
    private readonly Dictionary<IPAddress, int> _announcementsLeft = [];
    private readonly Task _answering;
    private volatile HashSet<IPAddress> _addresses = [];

    /// <exception cref="SocketException">The kernel refused.</exception>
    public LinkResponder(Link link, IPFamily family, ILogger logger)
    {
        (_link, _mac, _logger) = (link, Convert.FromHexString(link.Mac), logger);
        _frames = FrameSockets.Open(link.Index, family);
        _member = family == IPFamily.IPv6
            ? new Socket(AddressFamily.InterNetworkV6, SocketType.Dgram, ProtocolType.Udp)
            : null;
        _answering = AnswerAsync();
    }

    /// <summary>After its link was down, for example.</summary>
    public bool HasFailed => _answering.IsCompleted;

    /// <exception cref="SocketException">The kernel refused a group.</exception>
    public void Set(HashSet<IPAddress> addresses)
    {
        foreach (IPAddress gone in _addresses.Except(addresses))
        {
            _announcementsLeft.Remove(gone);
            _logger.AddressReleased($"{gone}", _link.Name);
        }

        foreach (IPAddress added in addresses.Except(_addresses))
        {
            _announcementsLeft[added] = Announcements;
            _logger.AddressTaken($"{added}", _link.Name);
        }

        _addresses = addresses;
        SetGroups(_member is null ? [] : [.. addresses.Select(NeighbourFrames.GroupOf)]);
    }

    /// <summary>Tells the neighbours of the addresses that are new here.</summary>
    /// <param name="repeats">Also of those that they have been told of.</param>
    /// <returns>Whether some are to be repeated.</returns>
    public async Task<bool> AnnounceAsync(bool repeats)
    {
        foreach ((IPAddress address, int left) in _announcementsLeft.ToArray())
        {
            if (repeats || left == Announcements)
            {
                await SendAsync(NeighbourFrames.Announce(address, _mac));
                _announcementsLeft.Remove(address);
                if (left > 1)
                {
                    _announcementsLeft[address] = left - 1;
                }
            }
        }

        return _announcementsLeft.Count > 0;
    }

    public async ValueTask DisposeAsync()
    {
        _frames.Dispose();
        _member?.Dispose();
        await _answering;
        _groups.Clear();
        Set([]);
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

    private async Task AnswerAsync()
    {
        byte[] frame = new byte[FrameBytes];
        try
        {
            while (true)
            {
                int length = await _frames.ReceiveAsync(frame.AsMemory());
                if (NeighbourFrames.Answer(frame.AsSpan(0, length), _mac, _addresses) is { } answer)
                {
                    await SendAsync(answer);
                }
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // It was closed, or its link has gone; see HasFailed.
        }
    }

    private async Task SendAsync(byte[] frame)
    {
        try
        {
            await _frames.SendAsync(frame.AsMemory());
        }
        catch (SocketException)
        {
            // Like any frame, it may be lost. Neighbours ask again.
        }
    }
}
