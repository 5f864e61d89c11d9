namespace Keelson.ApiServer.Serializers;

/// <summary>Properties of a response that limit its possible formats.</summary>
/// <param name="IsStream">A stream of events.</param>
internal readonly record struct ResponseShape(bool IsStream)
{
    /// <summary>Whether the response is a list; null if that is not known yet.</summary>
    public bool? IsList { get; init; }

    /// <summary>The kind has no columns.</summary>
    public bool HasNoTable { get; init; }

    /// <summary>The kind is a custom one: only its metadata has a form in protobuf.</summary>
    public bool HasNoProtobuf { get; init; }
}
