using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Selection;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>Gives a response format only redacted pods and nodes, so that no format can show more.</summary>
internal sealed class RedactingSerializer : Serializer
{
    /// <summary>Every node may impersonate this user.</summary>
    private const string NetworkUser = "system:keelson-network";

    private readonly Serializer _inner;
    private readonly string? _reader;

    private RedactingSerializer(Serializer inner, string? reader) =>
        (_inner, _reader, IsMetadataOnly) = (inner, reader, inner.IsMetadataOnly);

    public override string ContentType => _inner.ContentType;

    public override string StreamContentType => _inner.StreamContentType;

    /// <summary>Redacted JSON is shared too, because it is no mere copy.</summary>
    public override string? SharedFormat => field ??=
        _reader is null && (_inner is ObjectJsonSerializer ? MediaRange.Json : _inner.SharedFormat) is { } format
            ? $"{format};redacted"
            : null;

    public override Func<StoredObject, StoredObject>? SharedView => _reader is null ? RedactForAll : null;

    public override bool IsStreamed => _inner.IsStreamed;

    public override long BufferedBytes => _inner.BufferedBytes;

    public override ReadOnlySpan<byte> Terminator => _inner.Terminator;

    /// <summary>The format itself, unless the request could show a node other nodes or their pods.</summary>
    public static ApiResult<Serializer> Wrap(Serializer form, RequestInfo info, UserInfo user, HttpRequest http)
    {
        if (info is { Group: "", Resource: "nodes", Verb: "list" or "watch" } && user.Name == NetworkUser)
        {
            return new RedactingSerializer(form, null);
        }

        if (info is not { Group: "", Resource: "pods" })
        {
            return form;
        }

        // A node may list and watch a pod of its own by name, which at another revision is another node's pod.
        bool isByName = NodeUser.TryRead(user, out string node) && info is { Verb: "list" or "watch", Name: not "" };
        return !isByName && user.Name != NetworkUser ? form
            : FindHiddenField(http.Parameter("fieldSelector")) is { } field
                ? StatusErrors.Forbidden("", "pods", info.Name, $"User \"{user.Name}\" cannot select pods by {field}")
            : new RedactingSerializer(form, isByName ? node : null);
    }

    public override void PlanBuffering(double progress, long bytesMax) => _inner.PlanBuffering(progress, bytesMax);

    public override void StopBuffering() => _inner.StopBuffering();

    public override void WriteObject(PooledBuffer output, in StoredObject value) =>
        _inner.WriteObject(output, Redact(value, _reader));

    public override void BeginList(PooledBuffer output, ServedKind kind) => _inner.BeginList(output, kind);

    public override void WriteItem(PooledBuffer output, in StoredObject value) =>
        _inner.WriteItem(output, Redact(value, _reader));

    public override void EndList(PooledBuffer output, ListMetadata facts) => _inner.EndList(output, facts);

    public override IReadOnlyList<ListPiece> EndListInPieces(PooledBuffer output, ListMetadata facts) =>
        _inner.EndListInPieces(output, facts);

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value) =>
        _inner.WriteEvent(output, type, Redact(value, _reader));

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents) =>
        _inner.WriteBookmark(output, kind, revision, endsInitialEvents);

    public override void WriteError(PooledBuffer output, StatusError error) => _inner.WriteError(output, error);

    private static StoredObject RedactForAll(StoredObject value) => Redact(value, null);

    private static StoredObject Redact(in StoredObject value, string? reader) =>
        value.Kind.Description.Plural == "nodes" ? RedactedNodes.Of(value) : RedactedPods.Of(value, reader);

    private static string? FindHiddenField(string selector)
    {
        try
        {
            return FieldSelectorText.Parse(selector).Select(static requirement => requirement.Field)
                .FirstOrDefault(static field => !RedactedPods.HasField(field));
        }
        catch (FormatException)
        {
            // The verb's handler refuses the request.
            return null;
        }
    }
}
