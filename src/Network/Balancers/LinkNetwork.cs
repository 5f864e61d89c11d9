namespace Keelson.Network.Balancers;

/// <summary>An address of this machine, with the index of its link and the length of the network around it.</summary>
internal sealed record LinkNetwork(int Link, IPAddress Own, int PrefixLength)
{
    public IPNetwork Network => new(Own, PrefixLength);
}
