namespace Keelson.Network.Routes;

/// <summary>An address that the machine has apart from the pod network, with the name and MTU of its link.</summary>
internal sealed record MachineAddress(string Link, int Mtu, IPAddress Address, int PrefixLength)
{
    public IPNetwork Network => new(Address, PrefixLength);
}
