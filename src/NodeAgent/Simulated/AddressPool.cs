using System.Net;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Simulated;

/// <summary>
/// Addresses for the pods of a simulated node, allocated round-robin so that one is not soon used again.
/// </summary>
internal sealed class AddressPool(IPNetwork network)
{
    private readonly HashSet<int> _used = [];
    private int _last;

    /// <summary>The network, the gateway and the broadcast address are no pod's.</summary>
    private int Count { get; } = (1 << Math.Min(16, 32 - network.PrefixLength)) - 3;

    /// <summary>Null if all are in use.</summary>
    public string? Take()
    {
        for (int tries = 0; tries < Count; tries++)
        {
            _last = (_last + 1) % Count;
            if (_used.Add(_last))
            {
                return AddressOf(_last);
            }
        }

        return null;
    }

    public void Return(string address) => _used.Remove(IndexOf(address));

    private string AddressOf(int index)
    {
        byte[] bytes = network.BaseAddress.GetAddressBytes();
        int host = index + 2;
        bytes[^1] += (byte)(host & 0xFF);
        bytes[^2] += (byte)(host >> 8);
        return new IPAddress(bytes).ToString();
    }

    private int IndexOf(string address)
    {
        byte[] bytes = IPText.Parse(address).GetAddressBytes();
        byte[] first = network.BaseAddress.GetAddressBytes();
        return ((bytes[^2] - first[^2]) << 8) + (bytes[^1] - first[^1]) - 2;
    }
}
