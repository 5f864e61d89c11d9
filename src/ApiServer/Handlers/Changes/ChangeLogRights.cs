using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Says how far back a user's rights reach. Deleting a namespace ends all access to its content, so a right within a
/// namespace begins with the revision that created it. What came before takes the same right in all namespaces.
/// </summary>
internal sealed class ChangeLogRights(ObjectStorage storage, ApiCall call)
{
    private readonly Dictionary<string, Revision> _creations = [];

    /// <summary>The first revision whose changes the user may know of; an error without the right.</summary>
    /// <param name="scope">Empty for all namespaces and for cluster-scoped objects.</param>
    public ValueTask<ApiResult<Revision>> FindFirstKnownAsync(string scope) =>
        FindFirstAsync(call.Info with { Namespace = scope });

    /// <summary>The first revision whose content the user may read; an error without the right.</summary>
    /// <param name="changed">Without a name, all objects of its resource in its namespace.</param>
    public ValueTask<ApiResult<Revision>> FindFirstReadableAsync(ChangedObject changed) => FindFirstAsync(
        call.Info with
        {
            Verb = changed.Name.Length == 0 ? "list" : "get",
            Group = changed.Group,
            Version = "*",
            Resource = changed.Plural,
            Namespace = changed.Scope,
            Name = changed.Name,
            IsCollection = changed.Name.Length == 0,
            FieldSelector = "",
        });

    private async ValueTask<ApiResult<Revision>> FindFirstAsync(RequestInfo right)
    {
        if (await call.Authorize(call.User, right, call.Cancellation) is { } refusal)
        {
            return refusal;
        }

        string space = right.Namespace;
        if (space.Length == 0
            || await call.Authorize(call.User, right with { Namespace = "" }, call.Cancellation) is null)
        {
            return default(Revision);
        }

        if (!_creations.TryGetValue(space, out Revision created))
        {
            ApiResult<KeyResult> read =
                await storage.ReadAsync(ObjectKeys.Of(Namespace.Definition, "", space), call.Cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            _creations[space] = created = read.Value.Stored?.CreateRevision ?? new Revision(long.MaxValue);
        }

        return created;
    }
}
