namespace Keelson.Machines.Installation;

/// <summary>What systemd is doing with a unit.</summary>
/// <param name="State">Its ActiveState. A unit whose start is queued still has the state in which it has ended.</param>
internal sealed record UnitActivity(string State, bool IsQueued, int Restarts)
{
    /// <summary>One failure may be a master that was not ready yet.</summary>
    private const int RestartsMax = 3;

    public bool IsActive => State == "active";

    /// <summary>As when a machine has left its cluster, and its program has exited with success.</summary>
    public bool HasEnded => State == "inactive" && !IsQueued;

    /// <summary>Whether systemd has given the unit up, or has started it again several times.</summary>
    public bool KeepsFailing => (State == "failed" && !IsQueued) || Restarts >= RestartsMax;
}
