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
        string period = call.Query("gracePeriodSeconds");
        string policy = call.Query("propagationPolicy");
        string orphans = call.Query("orphanDependents");
        return new DeleteOptions
        {
            GracePeriodSeconds = period.Length == 0 ? null
                : long.TryParse(period, CultureInfo.InvariantCulture, out long seconds) ? seconds
                : throw new FormatException($"gracePeriodSeconds is not an integer: \"{period}\""),
            PropagationPolicy = policy.Length == 0 ? null : policy,
            OrphanDependents = orphans.Length == 0 ? null : call.IsTrue("orphanDependents"),
            DryRun = [.. call.Http.Request.Query["dryRun"].OfType<string>().Where(value => value.Length > 0)],
        };
    }

    private static DeleteOptions Decode(ReadOnlySpan<byte> body)
    {
        if (ObjectProtobuf.IsProtobuf(body))
        {
            return DeleteOptions.ReadMessage(new ProtoObjectReader(ObjectProtobuf.Open(body, out _)));
        }

        return (DeleteOptions)ObjectJson.Read(DeleteOptions.Definition, body);
    }
}
