namespace Keelson.Network;

/// <summary>A version of the Internet Protocol.</summary>
internal enum IPFamily
{
    IPv4,
    IPv6,
}
