using System.Net;
using System.Net.Sockets;
using Keelson.Network;
using Keelson.Network.Balancers;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Balancers;

/// <summary>
/// One machine's part in keeping an address at one of several, by the claims of load balancers. The machine's own
/// servers answer at it, so the holder has it on <c>lo</c>.
/// </summary>
internal sealed class VirtualAddress
{
    private const int Ranks = 4;

    /// <summary>How often the address is renewed, and the machine's fitness is read.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(0.5);

    /// <summary>The kernel answers ARP for it. So it must go by itself before a dead process is replaced.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(2);

    private readonly IPAddress _address;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private LinkResponder? _responder;
    private bool _isAssigned;
    private string? _failure;

    public VirtualAddress(IPAddress address, TimeProvider time, ILogger logger)
    {
        (_address, _time, _logger) = (address, time, logger);
        _clock = new SteadyClock(time);
        _signal = new WakeSignal(time, _clock);
    }

    /// <param name="isFit">Whether this machine may hold the address now.</param>
    public async Task RunAsync(Func<bool> isFit, CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                await TrySyncAsync(isFit());
                await _signal.WaitAsync(_clock.Now + Period, cancellation);
            }
        }
        finally
        {
            await TrySyncAsync(isFit: false);
        }
    }

    private async Task TrySyncAsync(bool isFit)
    {
        try
        {
            await SyncAsync(isFit);
            _failure = null;
            _logger.Recovered(nameof(BalancerLogMessages.VirtualAddressNotHeld));
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            if (Interlocked.Exchange(ref _failure, exception.Message) != exception.Message)
            {
                _logger.VirtualAddressNotHeld($"{_address}", exception.Message);
            }
        }
    }

    private async Task SyncAsync(bool isFit)
    {
        if (_responder is { } responder && (!isFit || responder.HasFailed))
        {
            _responder = null;
            // First: the successor asks at once, and this kernel must not answer.
            Assign(false);
            await responder.DisposeAsync();
        }

        _responder ??= isFit ? Open() : null;
        Assign(_responder?.Holds(_address) == true);
    }

    private void Assign(bool isHeld)
    {
        if (isHeld)
        {
            LocalAddresses.Lease(_address, Lifetime);
        }
        else if (_isAssigned)
        {
            LocalAddresses.Remove(_address);
        }

        _isAssigned = isHeld;
    }

    private LinkResponder Open()
    {
        (Dictionary<int, Link> links, LinkNetwork[] networks) = BalancerAnnouncer.ReadMachine();
        LinkNetwork own = Array.Find(networks, each => each.Network.Contains(_address))
            ?? throw new IOException("no link of this machine is in its network");
        var responder = new LinkResponder(links[own.Link], _address.Family, _time, _logger) { Changed = _signal.Set };
        // Nobody has the first rank, which would take the address from a working holder and break its connections.
        var place = new Candidacy(1 + (own.Own.GetAddressBytes()[^1] % Ranks), NodeFitness.Ready);
        responder.Set(new() { [_address] = place }, [.. links.Values.Select(static link => link.Mac)]);
        return responder;
    }
}
