namespace Keelson.Controllers.GarbageCollection;

/// <summary>Whether an owner keeps its dependents alive.</summary>
internal enum OwnerPresence
{
    /// <summary>It exists, or cannot own the object and is ignored.</summary>
    Present,

    /// <summary>Its kind is not known. It may well exist, and the kind may come later.</summary>
    Unknown,

    /// <summary>It exists, but will be removed only after its dependents.</summary>
    WaitsForDependents,

    /// <summary>The caches do not have it. It may be too new for them.</summary>
    Missing,

    /// <summary>It was deleted, and its kind too. Its uid will never return.</summary>
    Gone,
}
