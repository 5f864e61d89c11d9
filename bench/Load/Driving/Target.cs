using System.Net;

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

    public IPEndPoint EndPoint => EndPoints[0];

    public IEnumerable<int> Processes => Members.Select(member => member.Process);
}
