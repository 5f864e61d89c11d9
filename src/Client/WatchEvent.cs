namespace Keelson.Client;

/// <summary>A change of an object.</summary>
/// <param name="Type">What happened.</param>
/// <param name="Object">The object after the change; its last state if it was deleted.</param>
public readonly record struct WatchEvent<T>(WatchEventType Type, T Object)
    where T : KubernetesObject
{
    private const string InitialEventsEnd = "k8s.io/initial-events-end";

    /// <summary>
    /// Set if the object cannot be decoded. <see cref="Object"/> then has only its names and version, and the type is
    /// Bookmark unless the object was deleted.
    /// </summary>
    public UndecodableObject? Undecodable { get; init; }

    /// <summary>The bookmark that follows the objects that existed when the watch began.</summary>
    public bool EndsInitialEvents =>
        Type == WatchEventType.Bookmark && Object.Metadata.Annotations?.GetValueOrDefault(InitialEventsEnd) == "true";
}
