namespace Keelson.StoreServer.Startup;

/// <summary>What a member does next.</summary>
internal enum StartStep
{
    /// <summary>It runs as who its directory says it is.</summary>
    Resume,

    /// <summary>It keeps its ID and its log, and fetches a state.</summary>
    Repair,

    /// <summary>It begins a generation.</summary>
    Found,

    /// <summary>It becomes a member that has never run.</summary>
    Join,

    /// <summary>It gives up its ID, and asks a leader for a new one.</summary>
    Replace,

    /// <summary>It changes nothing, and asks again.</summary>
    Wait,

    /// <summary>It ends, and says what a person can do.</summary>
    Stop,
}
