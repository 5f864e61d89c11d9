using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Reads and checks the parameters of /v2/keys (etcd 3.5, v2http/client.go: parseKeyRequest).</summary>
internal static class V2RequestReader
{
    /// <summary>A longer path would not fit into one setting together with its node.</summary>
    private const int PathLengthMax = 8 << 10;

    /// <param name="path">The path of the node, decoded, as it came.</param>
    public static (V2Request? Request, V2Error? Error) Read(V2Method method, string path, FormFields form)
    {
        if (form.Error is { } failure)
        {
            return Refuse(V2ErrorCode.InvalidForm, failure);
        }

        if (path.Length > PathLengthMax)
        {
            return Refuse(V2ErrorCode.InvalidForm, "the key is too long");
        }

        V2Request request = new(method, V2NodePath.Clean(path)) { Value = form.ValueOf("value") };
        V2Error? error = ReadIndexes(form, ref request) ?? ReadFlags(form, ref request)
            ?? ReadPrevious(form, ref request) ?? ReadLifetime(form, ref request);
        return error is null ? (request, null) : (null, error);
    }

    private static V2Error? ReadIndexes(FormFields form, ref V2Request request)
    {
        if (!form.TryReadNumber("prevIndex", out ulong previous))
        {
            return Invalid(V2ErrorCode.InvalidIndex, "prevIndex");
        }

        if (!form.TryReadNumber("waitIndex", out ulong wait))
        {
            return Invalid(V2ErrorCode.InvalidIndex, "waitIndex");
        }

        request = request with { PreviousIndex = previous, WaitIndex = wait };
        return null;
    }

    private static V2Error? ReadFlags(FormFields form, ref V2Request request)
    {
        Span<bool> values = stackalloc bool[6];
        ReadOnlySpan<string> names = ["recursive", "sorted", "wait", "dir", "quorum", "stream"];
        for (int flag = 0; flag < names.Length; flag++)
        {
            if (!form.TryReadBoolean(names[flag], out values[flag]))
            {
                return Invalid(V2ErrorCode.InvalidField, names[flag]);
            }
        }

        // Nodes are sorted whether or not the client asks for it.
        request = request with
        {
            IsRecursive = values[0],
            IsWait = values[2],
            IsDirectory = values[3],
            IsQuorum = values[4],
            IsStream = values[5],
        };
        return request.IsWait && request.Method != V2Method.Get
            ? new V2Error(V2ErrorCode.InvalidField, "\"wait\" can only be used with GET requests")
            : null;
    }

    private static V2Error? ReadPrevious(FormFields form, ref V2Request request)
    {
        byte[] value = form.ValueOf("prevValue");
        if (form.Contains("prevValue") && value.Length == 0)
        {
            return new V2Error(V2ErrorCode.PreviousValueRequired, "\"prevValue\" cannot be empty");
        }

        if (!form.TryReadBoolean("noValueOnSuccess", out bool hidesValue))
        {
            return Invalid(V2ErrorCode.InvalidField, "noValueOnSuccess");
        }

        request = request with { PreviousValue = value, HidesValue = hidesValue };
        return null;
    }

    private static V2Error? ReadLifetime(FormFields form, ref V2Request request)
    {
        ulong ttl = 0;
        bool hasTtl = form.ValueOf("ttl").Length > 0;
        if (hasTtl && !form.TryReadNumber("ttl", out ttl))
        {
            return Invalid(V2ErrorCode.InvalidTtl, "ttl");
        }

        if (!form.TryReadBoolean("prevExist", out bool exists))
        {
            return new V2Error(V2ErrorCode.InvalidField, "invalid value for prevExist");
        }

        if (!form.TryReadBoolean("refresh", out bool isRefresh))
        {
            return new V2Error(V2ErrorCode.InvalidField, "invalid value for refresh");
        }

        request = request with
        {
            TtlSeconds = hasTtl ? ttl : null,
            PreviousExists = form.Contains("prevExist") ? exists : null,
            IsRefresh = isRefresh,
        };
        return !isRefresh ? null
            : !request.Value.IsEmpty ? new V2Error(V2ErrorCode.ValueOnRefresh, "A value was provided on a refresh")
            : !hasTtl ? new V2Error(V2ErrorCode.TtlRequiredOnRefresh, "No TTL value set")
            : null;
    }

    private static V2Error Invalid(V2ErrorCode code, string name) => new(code, $"invalid value for \"{name}\"");

    private static (V2Request? Request, V2Error? Error) Refuse(V2ErrorCode code, string cause) =>
        (null, new V2Error(code, cause));
}
