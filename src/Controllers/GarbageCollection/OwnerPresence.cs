namespace Keelson.Controllers.GarbageCollection;

/// <summary>Whether an owner keeps its dependents alive.</summary>
internal enum OwnerPresence
{
    /// <summary>The owner exists, or cannot own the object and is ignored.</summary>
    Present,

    /// <summary>The owner's kind is not known. It may well exist, and the kind may come later.</summary>
    Unknown,

    /// <summary>The owner exists, but will be removed only after its dependents.</summary>
    WaitsForDependents,

    /// <summary>The caches do not have it. It may be too new for them.</summary>
    Missing,

    /// <summary>The owner was deleted, and its kind too. Its uid will never return.</summary>
    Gone,
}
