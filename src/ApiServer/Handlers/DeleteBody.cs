using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads the options of a deletion from its body, or from the query if there is no body.</summary>
internal static class DeleteBody
{
    public static async ValueTask<ApiResult<DeleteOptions>> ReadAsync(ApiCall call)
    {
        ApiResult<PooledBuffer> body = await call.ReadBodyAsync();
        if (!body.IsOK)
        {
            return body.Error;
        }

        try
        {
            DeleteOptions options = body.Value.Length > 0 ? Decode(body.Value.Written) : Read(call);
            if (body.Value.Length > 0)
            {
                AuditNotes.Of(call.Http)?.RecordRequest(options);
            }

            return RequestOptions.Check(options) is { } error ? error : options;
        }
        catch (Exception exception) when (exception is ObjectFormatException or FormatException)
        {
            return StatusErrors.BadRequest($"the deletion's options cannot be read: {exception.Message}");
        }
        finally
        {
            body.Value.Release();
        }
    }

    /// <exception cref="FormatException">A parameter's value is invalid.</exception>
    private static DeleteOptions Read(ApiCall call)
    {
        string? Optional(string name) => call.Http.Request.HasParameter(name) ? call.Query(name) : null;
        string? Filled(string name) => call.Query(name) is { Length: > 0 } value ? value : null;
        string? period = Optional("gracePeriodSeconds");
        // For a collection, resourceVersion says how fresh its list must be.
        (string? uid, string? version) = (Filled("uid"), call.Info.IsCollection ? null : Filled("resourceVersion"));
        return new DeleteOptions
        {
            GracePeriodSeconds = period is null ? null
                : long.TryParse(period, CultureInfo.InvariantCulture, out long seconds) ? seconds
                : throw new FormatException($"gracePeriodSeconds is not an integer: \"{period}\""),
            Preconditions = (uid ?? version) is null ? null : new() { Uid = uid, ResourceVersion = version },
            PropagationPolicy = Optional("propagationPolicy"),
            OrphanDependents = Optional("orphanDependents") is null ? null : call.IsTrue("orphanDependents"),
            DryRun = [.. call.ReadDryRun().Where(value => value.Length > 0)],
        };
    }

    private static DeleteOptions Decode(ReadOnlySpan<byte> body)
    {
        if (ObjectProtobuf.IsProtobuf(body))
        {
            ReadOnlySpan<byte> message = ObjectProtobuf.Open(body, out TypeMeta type);
            CheckKind(type);
            return DeleteOptions.ReadMessage(new ProtoObjectReader(message));
        }

        CheckKind(TypeMeta.Read(body));
        return (DeleteOptions)ObjectJson.Read(DeleteOptions.Definition, body);
    }

    /// <summary>Any other object would pass as options without preconditions.</summary>
    private static void CheckKind(TypeMeta type)
    {
        if (type.Kind is not ("" or nameof(DeleteOptions)))
        {
            throw new FormatException($"expected the kind {nameof(DeleteOptions)}, found {type.Kind}");
        }
    }
}
