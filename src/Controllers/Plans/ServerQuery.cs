using Keelson.Client.Machines;
using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.AutoscalingV1;

namespace Keelson.Controllers.Plans;

/// <summary>A read that must go to the API server, and the plan that follows from its result.</summary>
internal abstract record ServerQuery
{
    /// <summary>The scale of a workload of any kind; null if the server has none under that name.</summary>
    public sealed record ScaleOf(KindDescription Kind, ObjectKey Key, Func<Scale?, Plan> Then) : ServerQuery;

    /// <summary>The objects of a kind in a namespace, with every write that the caches may still lack.</summary>
    public sealed record ObjectsOf(
        KindDescription Kind, string Namespace, Func<IReadOnlyList<KubernetesObject>, Plan> Then) : ServerQuery;

    /// <summary>An object as it is now. If there is none, the query is refused.</summary>
    public sealed record Current(KindDescription Kind, ObjectKey Key, Func<KubernetesObject, Plan> Then) : ServerQuery;

    /// <summary>Whether a user may do something.</summary>
    public sealed record Access(SubjectAccessReviewSpec Review, Func<bool, Plan> Then) : ServerQuery;

    /// <summary>See <see cref="MachineRegister.ListAsync"/>. A server that keeps no records has none.</summary>
    public sealed record Machines(Func<IReadOnlyList<KnownMachine>, Plan> Then) : ServerQuery;

    /// <summary>The features of the version that is served now; null if the server names no version.</summary>
    public sealed record Features(Func<FeatureSet?, Plan> Then) : ServerQuery;
}
