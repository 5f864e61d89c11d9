using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Representations;

/// <summary>JSON with indentation, for the query parameter "pretty".</summary>
internal sealed class IndentedRepresentation(Representation json) : BufferedRepresentation(json)
{
    public override string ContentType => MediaRange.Json;

    protected override void Write(PooledBuffer output, ReadOnlyMemory<byte> whole) =>
        JsonIndenting.Write(output, whole.Span);
}
