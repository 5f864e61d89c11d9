using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.GarbageCollection;

/// <summary>An owner that an object refers to, and what is known of it.</summary>
/// <param name="Reference">In the object.</param>
/// <param name="Presence">Whether the owner keeps the object alive.</param>
/// <param name="Identity">
/// The owner's kind, name and uid, to ask the server about it; null if its kind is not known.
/// </param>
internal sealed record OwnerState(OwnerReference Reference, OwnerPresence Presence, KubernetesObject? Identity);
