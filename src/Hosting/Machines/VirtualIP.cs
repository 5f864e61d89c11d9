using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;

namespace Keelson.Hosting.Machines;

/// <summary>The address that one of the masters holds for the API.</summary>
internal static class VirtualIP
{
    public const string Flag = "--api-virtual-ip";

    /// <summary>HOST:PORT at which others reach the cluster: its virtual IP if it has one.</summary>
    /// <param name="server">This master's own.</param>
    /// <param name="flags">The cluster's.</param>
    public static string Choose(string server, IReadOnlyList<string> flags) => FlagLine.Find(flags, Flag) is { } text
        ? $"{new IPEndPoint(IPText.Parse(IPText.Expand(text)), new Uri($"https://{server}").Port)}"
        : server;
}
