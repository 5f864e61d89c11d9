namespace Keelson.Controllers.Quotas;

/// <summary>The cached objects of a kind in the namespace of a quota.</summary>
/// <param name="Kind">Counts for at least one resource of the quota.</param>
/// <param name="IsCurrent">The objects show all that happened up to the last change of the quota.</param>
/// <param name="Objects">Whole, or their metadata.</param>
internal sealed record CountedKind(KindDescription Kind, bool IsCurrent, IReadOnlyList<KubernetesObject> Objects);
