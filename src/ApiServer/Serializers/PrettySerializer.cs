using System.Buffers;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Serializers;

/// <summary>JSON with indentation, for the query parameter "pretty".</summary>
internal sealed class PrettySerializer(Serializer json) : ConvertingSerializer(json)
{
    private const int ItemDepth = 2;

    public override string ContentType => MediaRange.Json;

    protected override void ConvertObject(PooledBuffer output, ReadOnlyMemory<byte> value) =>
        JsonIndenting.Write(output, value.Span);

    protected override void ConvertHead(PooledBuffer output, ReadOnlySpan<byte> head) =>
        JsonIndenting.Write(output, head);

    protected override void ConvertItem(PooledBuffer output, ReadOnlyMemory<byte> item)
    {
        output.Write(HasItems ? ","u8 : []);
        JsonIndenting.Write(output, item.Span, ItemDepth, previous: HasItems ? ',' : '[');
    }

    protected override void ConvertTail(PooledBuffer output, ReadOnlySpan<byte> tail) =>
        JsonIndenting.Write(output, tail, ItemDepth, previous: HasItems ? '}' : '[');
}
