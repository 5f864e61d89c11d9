using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;
using Keelson.NodeAgent.Network;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Local;

/// <summary>A machine's public address. If that is a DNS name, its address is followed without a restart.</summary>
internal sealed class PublicHost
{
    private const string Key = "public-address";

    private readonly string _host;
    private readonly IPAddress? _fixed;
    private readonly NameCache _names;

    /// <param name="host">An IP address or a DNS name.</param>
    /// <param name="troubles">Learns when the name cannot be resolved; null if another object reports that.</param>
    /// <param name="resolve">Null for the machine's resolver.</param>
    public PublicHost(
        string host,
        TimeProvider time,
        Troubles? troubles,
        Func<string, CancellationToken, Task<IPAddress[]>>? resolve = null)
    {
        (_host, _fixed) = (host, IPText.TryParse(host, out IPAddress? address) ? address : null);
        _names = new NameCache(time)
        {
            Resolve = resolve ?? Base.Net.HostAddresses.ResolveAsync,
            LookedUp = (_, error) => Report(troubles, error),
        };
        // The first lookup runs while the machine starts.
        _ = FindAddress();
    }

    /// <summary>
    /// Null while the name has none. A NAT is mostly one of IPv4, and a machine may resolve its own name to loopback.
    /// </summary>
    public IPAddress? FindAddress() => _fixed ?? _names.Find(_host)
        .Where(static address => !IPAddress.IsLoopback(address))
        .MinBy(static address => address.AddressFamily != AddressFamily.InterNetwork);

    /// <summary>For the Node. Others get the name too, since it may have another address in their network.</summary>
    public IEnumerable<NodeAddress> ToNodeAddresses()
    {
        if (FindAddress() is { } address)
        {
            yield return new NodeAddress { Type = "ExternalIP", Address = $"{address}" };
        }

        if (_fixed is null)
        {
            yield return new NodeAddress { Type = "ExternalDNS", Address = _host };
        }
    }

    private void Report(Troubles? troubles, string? error) => troubles?.Set(Key, error is null ? null : new Trouble(
        "address",
        $"the name {_host} of {FlagNames.PublicAddress} cannot be resolved here: {error}",
        "correct its DNS record or this machine's resolver; the machine tries again by itself"));
}
