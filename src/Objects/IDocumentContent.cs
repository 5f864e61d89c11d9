namespace Keelson.Objects;

/// <summary>The body of a request, which a server in the same process takes without its JSON.</summary>
internal interface IDocumentContent
{
    /// <summary>Belongs to the client: the server works on a copy.</summary>
    ApiDocument Document { get; }
}
