using System.Text;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Lists what a namespace may have had: the objects that it had at a revision and still has, and then the others that
/// the change log knows. Only keys are read. No object is missed while others write, and one that is deleted meanwhile
/// comes twice.
/// </summary>
/// <param name="start">The revision at which the first page was read.</param>
internal sealed class PastNames(ObjectStorage storage, string space, Revision start, CancellationToken cancellation)
{
    private const int PageKeys = 500;

    /// <summary>This character follows the slash, so a name with it is after all keys below that name.</summary>
    private const char AfterSlash = '0';

    /// <summary>The resources that have records in any namespace, with one read for each.</summary>
    public async ValueTask<ApiResult<List<string>>> ListRecordedResourcesAsync()
    {
        List<string> resources = [];
        while (true)
        {
            string from = resources.Count == 0 ? "" : resources[^1] + AfterSlash;
            ApiResult<List<string>> read = await ReadAsync(ChangeKey.Records, from, 1, static (_, rest) =>
                rest.Split('/') is [var resource, _, _, _] ? resource : null);
            if (read.Value is not [var next])
            {
                return read.IsOK ? resources : read;
            }

            resources.Add(next);
        }
    }

    /// <summary>The next names after a position; none at the end.</summary>
    /// <param name="kind">Null if the kind is not served.</param>
    /// <param name="first">Records before this revision are not looked at.</param>
    public async ValueTask<ApiResult<List<PastPosition>>> ListAsync(
        PastPosition after, ServedKind? kind, Revision first)
    {
        if (!after.IsInRecords && kind is not null)
        {
            ApiResult<List<string>> present = await ReadAsync(
                ObjectKeys.PrefixOf(kind.Description, space),
                after.Name + '\0',
                PageKeys,
                (key, name) => key.CreateRevision <= start ? name : null);
            if (present.Value is not [])
            {
                return present.IsOK ? present.Value.ConvertAll(name => after with { Name = name }) : present.Error;
            }
        }

        ApiResult<List<string>> recorded = await ReadAsync(
            ChangeKey.RecordsOf(after.Resource, space),
            after.IsInRecords ? after.Name + AfterSlash : "",
            PageKeys,
            (key, rest) => key.CreateRevision >= first && rest.Split('/') is [{ Length: > 0 } name, _] ? name : null);
        return recorded.IsOK
            ? recorded.Value.ConvertAll(name => after with { IsInRecords = true, Name = name })
            : recorded.Error;
    }

    /// <summary>Whether a name has come before, among the objects that exist.</summary>
    public async ValueTask<ApiResult<bool>> IsRepeatedAsync(PastPosition position, ServedKind? kind)
    {
        if (!position.IsInRecords || kind is null)
        {
            return false;
        }

        var key = KeyBounds.Single(ObjectKeys.Of(kind.Description, space, position.Name));
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(key) { KeysOnly = true }, cancellation);
        using RangeReply? found = read.Value;
        return found is null ? read.Error! : found.Values.Any(stored => stored.CreateRevision <= start);
    }

    /// <summary>Reads on until a page has names.</summary>
    /// <param name="nameOf">Gets a key, and its text after the prefix. Null skips the key.</param>
    private async ValueTask<ApiResult<List<string>>> ReadAsync(
        string prefix, string from, int limit, Func<StoredValue, string, string?> nameOf)
    {
        byte[] head = Encoding.UTF8.GetBytes(prefix);
        KeyBounds keys = KeyBounds.Prefix(head) with { Key = Encoding.UTF8.GetBytes(prefix + from) };
        while (true)
        {
            ApiResult<RangeReply> read =
                await storage.ReadAsync(new RangeCommand(keys) { KeysOnly = true, Limit = limit }, cancellation);
            using RangeReply? page = read.Value;
            if (page is null)
            {
                return read.Error!;
            }

            List<string> names =
            [
                .. page.Values.Where(static key => System.Text.Unicode.Utf8.IsValid(key.Key.Span))
                    .Select(key => nameOf(key, Encoding.UTF8.GetString(key.Key.Span[head.Length..])))
                    .OfType<string>().Distinct(),
            ];
            if (names.Count > 0 || !page.More)
            {
                return names;
            }

            keys = keys with { Key = (byte[])[.. page.Values[^1].Key.Span, 0] };
        }
    }
}
