namespace Keelson.Scheduler.Configuration;

/// <summary>How the use of a resource becomes a score, by upstream's names.</summary>
internal enum ScoringType
{
    LeastAllocated,

    /// <summary>Bin packing.</summary>
    MostAllocated,

    RequestedToCapacityRatio,
}
