namespace Keelson.Simulation.Model;

/// <summary>etcdserverpb.RangeRequest.SortOrder; invalid values are sent too.</summary>
public enum RangeOrder
{
    None = 0,
    Ascend = 1,
    Descend = 2,
}
