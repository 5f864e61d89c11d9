using System.Net;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Driving;

/// <summary>The servers under load: where they listen, and whose costs are sampled.</summary>
/// <param name="Name">As in reports.</param>
/// <param name="EndPoints">Connections take them in turns.</param>
/// <param name="Members">All members that the load affects, including those that no client connects to.</param>
internal sealed record Target(
    string Name, IReadOnlyList<IPEndPoint> EndPoints, IReadOnlyList<TargetMember> Members)
{
    public Target(string name, TargetMember member)
        : this(name, [member.EndPoint], [member])
    {
    }

    /// <summary>What the servers printed last: read when a call failed.</summary>
    public Func<string> LastLines { get; init; } = () => "";

    public Credentials? Credentials { get; init; }

    /// <summary>Null for servers that were started for this run.</summary>
    public WriteBudget? Budget { get; init; }

    /// <summary>Returns a member's metrics, or an empty text.</summary>
    public Func<IPEndPoint, string> Scrape { get; init; } =
        static member => CounterSample.Scrape(new Uri($"http://{member}"), tls: null);

    public IPEndPoint EndPoint => EndPoints[0];

    public IEnumerable<int> Processes => Members.Select(member => member.Process).Where(static id => id > 0);
}
