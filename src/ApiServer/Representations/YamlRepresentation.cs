using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Representations;

/// <summary>Objects in YAML.</summary>
internal sealed class YamlRepresentation(Representation json) : BufferedRepresentation(json)
{
    public override string ContentType => MediaRange.Yaml;

    protected override void Write(PooledBuffer output, ReadOnlyMemory<byte> whole) => YamlWriter.Write(output, whole);
}
