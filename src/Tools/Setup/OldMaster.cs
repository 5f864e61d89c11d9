using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Tools.Setup;

/// <summary>A master or arbiter of the cluster that a restore replaces.</summary>
/// <param name="Url">Its peer URL.</param>
internal sealed record OldMaster(string Url, MachineResponse Response)
{
    public MachineReport? Report => Response.Report;

    public string Address => new Uri(Url).IdnHost;

    public MachineRole Role => Report?.Role ?? MachineRole.Master;

    public bool IsHeld => Report?.HeldBy is not null;

    /// <summary>Whether it has a leader, so that its cluster takes writes.</summary>
    public bool Works => Report is { HeldBy: null, VoteObstacle: null };

    /// <summary>Whether it counts this machine among its cluster's members.</summary>
    public bool KnowsUs => (Report?.Peers ?? []).Any(
        static url => Uri.TryCreate(url, UriKind.Absolute, out Uri? peer) && AddressChoice.IsOwn(peer.IdnHost));

    public bool WaitsFor(string hold) => Report?.HeldBy?.Split(',').Contains(hold) == true;

    public override string ToString() => Report is null ? Address : Finding.Printable(Report.Name);
}
