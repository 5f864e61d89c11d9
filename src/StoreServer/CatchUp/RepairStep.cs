namespace Keelson.StoreServer.CatchUp;

/// <summary>What a <see cref="MemberRepair"/> needs its member to do.</summary>
internal enum RepairStep
{
    Wait,

    /// <summary>Stop the engine, and call <see cref="MemberRepair.Stopped"/>.</summary>
    Stop,

    /// <summary>Try to open the damaged store again, since no state has come. The repair goes on.</summary>
    Reopen,

    /// <summary>Open the store, which has another member's state now.</summary>
    Finish,
}
