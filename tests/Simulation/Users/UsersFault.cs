namespace Keelson.Simulation.Users;

/// <summary>Planted faults that the simulation of users must find: each leaves out one check.</summary>
public enum UsersFault
{
    None = 0,

    /// <summary>A member does not authorize writes.</summary>
    AsksNobody,

    /// <summary>Writes are applied even if the permission that authorized them has been revoked since.</summary>
    ForgetsConditions,
}
