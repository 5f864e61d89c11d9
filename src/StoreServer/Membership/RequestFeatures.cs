namespace Keelson.StoreServer.Membership;

/// <summary>
/// The request features that a program supports beyond those of the first version. Members publish them as bits, and
/// nothing is proposed that one of them would skip.
/// </summary>
[Flags]
internal enum RequestFeatures : ulong
{
    None = 0,

    /// <summary>Conditional requests.</summary>
    Conditions = 1,

    /// <summary>Conditions about the keys of leases.</summary>
    LeaseConditions = 2,

    /// <summary>Users and roles that are split over several settings.</summary>
    AuthPieces = 4,

    /// <summary>A master's lease that ends with the store's term. An older master would wait far longer.</summary>
    TiedLeases = 8,

    All = Conditions | LeaseConditions | AuthPieces | TiedLeases,
}
