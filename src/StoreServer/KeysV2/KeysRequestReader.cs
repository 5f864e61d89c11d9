using Keelson.StoreServer.KeysV2.Nodes;

namespace Keelson.StoreServer.KeysV2;

/// <summary>Reads and checks the parameters of /v2/keys (etcd 3.5, v2http/client.go: parseKeyRequest).</summary>
internal static class KeysRequestReader
{
    /// <summary>A longer path would not fit into one setting together with its node.</summary>
    private const int PathLengthMax = 8 << 10;

    /// <param name="path">The path of the node, decoded, as it came.</param>
    public static (KeysRequest? Request, KeysError? Error) Read(KeysMethod method, string path, FormFields form)
    {
        if (form.Error is { } failure)
        {
            return Refuse(KeysErrorCode.InvalidForm, failure);
        }

        if (path.Length > PathLengthMax)
        {
            return Refuse(KeysErrorCode.InvalidForm, "the key is too long");
        }

        KeysRequest request = new(method, NodePath.Clean(path)) { Value = form.ValueOf("value") };
        KeysError? error = ReadIndexes(form, ref request) ?? ReadFlags(form, ref request)
            ?? ReadPrevious(form, ref request) ?? ReadLifetime(form, ref request);
        return error is null ? (request, null) : (null, error);
    }

    private static KeysError? ReadIndexes(FormFields form, ref KeysRequest request)
    {
        if (!form.TryReadNumber("prevIndex", out ulong previous))
        {
            return Invalid(KeysErrorCode.InvalidIndex, "prevIndex");
        }

        if (!form.TryReadNumber("waitIndex", out ulong wait))
        {
            return Invalid(KeysErrorCode.InvalidIndex, "waitIndex");
        }

        request = request with { PreviousIndex = previous, WaitIndex = wait };
        return null;
    }

    private static KeysError? ReadFlags(FormFields form, ref KeysRequest request)
    {
        Span<bool> values = stackalloc bool[6];
        ReadOnlySpan<string> names = ["recursive", "sorted", "wait", "dir", "quorum", "stream"];
        for (int flag = 0; flag < names.Length; flag++)
        {
            if (!form.TryReadBoolean(names[flag], out values[flag]))
            {
                return Invalid(KeysErrorCode.InvalidField, names[flag]);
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
        return request.IsWait && request.Method != KeysMethod.Get
            ? new KeysError(KeysErrorCode.InvalidField, "\"wait\" can only be used with GET requests")
            : null;
    }

    private static KeysError? ReadPrevious(FormFields form, ref KeysRequest request)
    {
        byte[] value = form.ValueOf("prevValue");
        if (form.Contains("prevValue") && value.Length == 0)
        {
            return new KeysError(KeysErrorCode.PreviousValueRequired, "\"prevValue\" cannot be empty");
        }

        if (!form.TryReadBoolean("noValueOnSuccess", out bool hidesValue))
        {
            return Invalid(KeysErrorCode.InvalidField, "noValueOnSuccess");
        }

        request = request with { PreviousValue = value, HidesValue = hidesValue };
        return null;
    }

    private static KeysError? ReadLifetime(FormFields form, ref KeysRequest request)
    {
        ulong ttl = 0;
        bool hasTtl = form.ValueOf("ttl").Length > 0;
        if (hasTtl && !form.TryReadNumber("ttl", out ttl))
        {
            return Invalid(KeysErrorCode.InvalidTtl, "ttl");
        }

        if (!form.TryReadBoolean("prevExist", out bool exists))
        {
            return new KeysError(KeysErrorCode.InvalidField, "invalid value for prevExist");
        }

        if (!form.TryReadBoolean("refresh", out bool isRefresh))
        {
            return new KeysError(KeysErrorCode.InvalidField, "invalid value for refresh");
        }

        request = request with
        {
            TtlSeconds = hasTtl ? ttl : null,
            PreviousExists = form.Contains("prevExist") ? exists : null,
            IsRefresh = isRefresh,
        };
        return !isRefresh ? null
            : !request.Value.IsEmpty ? new KeysError(KeysErrorCode.ValueOnRefresh, "A value was provided on a refresh")
            : !hasTtl ? new KeysError(KeysErrorCode.TtlRequiredOnRefresh, "No TTL value set")
            : null;
    }

    private static KeysError Invalid(KeysErrorCode code, string name) => new(code, $"invalid value for \"{name}\"");

    private static (KeysRequest? Request, KeysError? Error) Refuse(KeysErrorCode code, string cause) =>
        (null, new KeysError(code, cause));
}
