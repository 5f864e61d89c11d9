namespace Keelson.Store.CatchUp;

/// <summary>The trees of a state other than the tree of keys; the values are on the wire.</summary>
internal enum AuxiliaryTree : byte
{
    Leases = 1,
    LeaseKeys = 2,
    LeaseDeadlines = 3,
    Settings = 4,
}
