using System.Diagnostics;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Serializers;

/// <summary>A response that is written as JSON and converted, one object at a time; not for watches.</summary>
internal abstract class ConvertingSerializer(Serializer json) : Serializer
{
    private readonly PooledBuffer _json = new();

    public override ReadOnlySpan<byte> Terminator => [];

    protected bool HasItems { get; private set; }

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        json.WriteObject(_json, value);
        ConvertObject(output, _json.WrittenMemory);
        _json.Release();
    }

    public override void BeginList(PooledBuffer output, ServedKind kind)
    {
        HasItems = false;
        json.BeginList(_json, kind);
        ConvertHead(output, _json.Written);
    }

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        _json.Clear();
        json.WriteItem(_json, value);
        ConvertItem(output, _json.WrittenMemory);
        HasItems = true;
    }

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        _json.Clear();
        json.EndList(_json, facts);
        ConvertTail(output, _json.Written);
        _json.Release();
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value) =>
        throw new UnreachableException();

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents) =>
        throw new UnreachableException();

    public override void WriteError(PooledBuffer output, StatusError error) => throw new UnreachableException();

    protected abstract void ConvertObject(PooledBuffer output, ReadOnlyMemory<byte> value);

    /// <summary>Converts a list up to and including the bracket that opens its items.</summary>
    protected abstract void ConvertHead(PooledBuffer output, ReadOnlySpan<byte> head);

    protected abstract void ConvertItem(PooledBuffer output, ReadOnlyMemory<byte> item);

    /// <summary>Converts a list from the bracket that closes its items.</summary>
    protected abstract void ConvertTail(PooledBuffer output, ReadOnlySpan<byte> tail);
}
