using System.Diagnostics;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;

namespace Keelson.ApiServer.Representations;

/// <summary>A response that is written as JSON and converted when it is complete; not for watches.</summary>
internal abstract class BufferedRepresentation(Representation json) : Representation
{
    private readonly PooledBuffer _content = new();

    public override long BufferedBytes => _content.Length;

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        json.WriteObject(_content, value);
        Finish(output);
    }

    public override void BeginList(PooledBuffer output, ServedKind kind) => json.BeginList(_content, kind);

    public override void WriteItem(PooledBuffer output, in StoredObject value) => json.WriteItem(_content, value);

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        json.EndList(_content, facts);
        Finish(output);
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value) =>
        throw new UnreachableException();

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents) =>
        throw new UnreachableException();

    public override void WriteError(PooledBuffer output, StatusError error) => throw new UnreachableException();

    /// <param name="output">The destination.</param>
    /// <param name="whole">The response in JSON.</param>
    protected abstract void Write(PooledBuffer output, ReadOnlyMemory<byte> whole);

    private void Finish(PooledBuffer output)
    {
        Write(output, _content.WrittenMemory);
        _content.Release();
    }
}
