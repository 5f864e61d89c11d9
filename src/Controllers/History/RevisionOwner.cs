using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.History;

/// <summary>A DaemonSet or a StatefulSet, as far as its history is concerned.</summary>
/// <param name="Selector">Selects the set's pods and revisions.</param>
/// <param name="HashLabel">The label in which its revisions have their hashes.</param>
/// <param name="Collisions">How many names for revisions were taken.</param>
internal sealed record RevisionOwner(
    KubernetesObject Object, LabelSelector Selector, PodTemplateSpec Template, string HashLabel, int Collisions);
