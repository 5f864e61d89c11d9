namespace Keelson.StoreServer.CatchUp;

/// <summary>What a <see cref="MemberEngine"/> is doing. <see cref="MemberStages"/> has the transitions.</summary>
internal enum MemberStage
{
    /// <summary>The store is opened at the member's start.</summary>
    Opening,

    /// <summary>The engine runs, and knows of no damage.</summary>
    Serving,

    /// <summary>The engine stops, a received snapshot replaces its state, and it is opened again.</summary>
    Installing,

    /// <summary>The engine has found damage, and runs on until another member can send a state.</summary>
    Damaged,

    /// <summary>The store is closed while another member's state is fetched.</summary>
    Fetching,

    /// <summary>The store is opened after a fetch, successful or not, or has its index rebuilt first.</summary>
    Reopening,

    /// <summary>The engine runs with damage, because there is no other member and no rebuild would help.</summary>
    BeyondRepair,

    /// <summary>The owner was told of a failure, and must close the member. No further work begins.</summary>
    Failed,

    Closed,
}
