namespace Keelson.Controllers.GarbageCollection;

/// <summary>Whether an owner keeps its dependents alive.</summary>
internal enum OwnerPresence
{
    /// <summary>It exists, or nobody can know.</summary>
    Present,

    /// <summary>It exists, but will be removed only after its dependents.</summary>
    WaitsForDependents,

    /// <summary>The caches do not have it. It may be too new for them.</summary>
    Missing,

    /// <summary>It was there and was deleted. Its uid will never return.</summary>
    Gone,
}
