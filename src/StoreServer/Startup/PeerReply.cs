using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>Another process's report, and where it responded.</summary>
/// <param name="IsNamed">
/// Whether this member's flags or directory lead there. Otherwise it is known only because it has called.
/// </param>
internal sealed record PeerReply(EndpointUrl Url, MemberReport Report, bool IsNamed = true)
{
    /// <summary>The URLs by which the process is known: this one, and those in its own record.</summary>
    public IEnumerable<string> Urls => Report.Members.Where(member => member.ID == Report.Self.Value)
        .SelectMany(static member => member.PeerURLs).Append($"{Url}");
}
