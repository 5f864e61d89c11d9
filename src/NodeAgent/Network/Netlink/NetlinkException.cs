namespace Keelson.NodeAgent.Network.Netlink;

/// <summary>The kernel refused a request; <see cref="Exception.HResult"/> is the number of errno(3).</summary>
internal sealed class NetlinkException(string message, int number) : IOException(message, number)
{
    /// <summary>ENOENT, ESRCH, ENODEV, EADDRNOTAVAIL: each table has its own way to say it.</summary>
    public bool IsMissing => HResult is 2 or 3 or 19 or 99;

    /// <summary>EPERM.</summary>
    public bool IsForbidden => HResult == 1;
}
