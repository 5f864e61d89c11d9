namespace Keelson.Simulation.Model;

/// <summary>etcdserverpb.RangeRequest.SortTarget; invalid values are sent too.</summary>
public enum RangeTarget
{
    Key = 0,
    Version = 1,
    Create = 2,
    Mod = 3,
    Value = 4,
}
