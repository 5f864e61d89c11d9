using Keelson.Objects.ApidiscoveryV2;

namespace Keelson.Client.Connections;

/// <summary>The Accept header of a request: JSON, of whole objects or only their metadata.</summary>
internal static class AcceptHeader
{
    private const string Json = "application/json";

    public static string Of(KindDescription kind) =>
        kind.IsMetadataOnly ? $"{Json};as=PartialObjectMetadata;g=meta.k8s.io;v=v1" : Json;

    public static string OfList(KindDescription kind) => kind switch
    {
        { IsMetadataOnly: true } => $"{Json};as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
        // Without this the server responds with the names of the groups only.
        _ when kind == APIGroupDiscovery.Definition => $"{Json};as={kind.Name}List;g={kind.Group};v={kind.Version}",
        _ => Json,
    };
}
