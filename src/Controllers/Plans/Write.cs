namespace Keelson.Controllers.Plans;

/// <summary>A request to the API server.</summary>
/// <param name="Target">The object as it shall be; of one to patch or to delete, only its identity counts.</param>
internal abstract record Write(KubernetesObject Target)
{
    /// <summary>The event when the write has succeeded.</summary>
    public PlannedEvent? Done { get; init; }

    /// <summary>The event when the server has refused it.</summary>
    public PlannedEvent? Refused { get; init; }

    /// <summary>
    /// Writes of different groups do not depend on each other: one that fails takes only the rest of its own group
    /// along. A write without a group depends on all writes before it, and all after it depend on it.
    /// </summary>
    public string? Group { get; init; }

    /// <summary>The write only asks the server something.</summary>
    public bool IsReadOnly => this is Confirm or ConfirmAbsence or ConfirmKinds or ConfirmNone;

    /// <summary>The same write in a group with the others to its target, which has to exist.</summary>
    public Write Apart() => this with { Group = Target.Metadata.Uid };

    public sealed record Create(KubernetesObject Target) : Write(Target);

    /// <summary>Fails if the object has changed since the version that the target names.</summary>
    public sealed record Update(KubernetesObject Target) : Write(Target);

    /// <inheritdoc cref="Update"/>
    public sealed record UpdateStatus(KubernetesObject Target) : Write(Target);

    /// <summary>Writes the finalizers in the spec of a namespace, which an update leaves alone.</summary>
    public sealed record UpdateFinalizers(KubernetesObject Target) : Write(Target);

    /// <summary>Writes the decision about a request for a certificate, which its status may not change.</summary>
    public sealed record UpdateApproval(KubernetesObject Target) : Write(Target);

    /// <summary>Sets the replicas of any scalable object, regardless of its other fields.</summary>
    public sealed record Scale(KubernetesObject Target, int Replicas) : Write(Target);

    /// <summary>Changes part of an object, regardless of its other fields.</summary>
    public sealed record Patch(KubernetesObject Target, string Json) : Write(Target)
    {
        /// <summary>"status", or empty for the object itself.</summary>
        public string Subresource { get; init; } = "";

        public PatchType Type { get; init; } = PatchType.StrategicMerge;
    }

    /// <summary>Fails if the object has been replaced by another of the same name.</summary>
    public sealed record Delete(KubernetesObject Target) : Write(Target)
    {
        /// <summary>Null for the object's default.</summary>
        public long? GracePeriodSeconds { get; init; }

        /// <summary>What happens to its dependents; null for the kind's default.</summary>
        public string? Propagation { get; init; }

        /// <summary>Also fails if the object has changed.</summary>
        public bool IsOfThisVersion { get; init; }

        /// <summary>
        /// For an object that has changed: whether it shall go all the same, as the server has it now. Without this,
        /// one that changes all the time would never go.
        /// </summary>
        public Func<KubernetesObject, bool>? IsStillDue { get; init; }
    }

    /// <summary>
    /// Writes nothing, but asks the server itself whether the target still exists and is not being deleted. If not, the
    /// rest of the plan is void: caches may be behind.
    /// </summary>
    public sealed record Confirm(KubernetesObject Target) : Write(Target);

    /// <summary>
    /// The opposite of <see cref="Confirm"/>: the rest of the plan is void if the target exists. Another object of its
    /// name does not count if the target has a uid.
    /// </summary>
    public sealed record ConfirmAbsence(KubernetesObject Target) : Write(Target);

    /// <summary>Deletes all objects of the target's kind in its namespace.</summary>
    public sealed record DeleteCollection(KubernetesObject Target) : Write(Target);

    /// <summary>
    /// Asks the server whether there are objects of the target's kind in its namespace, and ends the plan if so.
    /// </summary>
    public sealed record ConfirmNone(KubernetesObject Target) : Write(Target)
    {
        /// <summary>Only such objects count, and all are read to find them; null if any does.</summary>
        public Func<KubernetesObject, bool>? Where { get; init; }
    }

    /// <summary>
    /// Asks the server for all its kinds, and ends the plan if it has one that the plan does not know: kinds may have
    /// come since the controllers last asked.
    /// </summary>
    public sealed record ConfirmKinds(KubernetesObject Target, Func<KindDescription, bool> IsKnown) : Write(Target);
}
