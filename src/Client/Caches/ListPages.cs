using System.Runtime.CompilerServices;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Caches;

/// <summary>Reads a list page by page (client-go, tools/pager/pager.go).</summary>
internal static class ListPages
{
    /// <summary>Objects on a page.</summary>
    public const int DefaultSize = 500;

    /// <param name="request">What to list, from which version on.</param>
    /// <param name="size">Objects on a page; 0 for one list.</param>
    /// <param name="cancellation">Gives the requests up.</param>
    /// <returns>The list, and whether the server paginated it.</returns>
    public static async Task<(ObjectList<KubernetesObject> List, bool IsPaged)> ReadAsync(
        IApiConnection connection, ListRequest request, int size, CancellationToken cancellation)
    {
        ObjectList<KubernetesObject> page = await connection.ListAsync(Limited(request, size), cancellation);
        if (page.Metadata.Continue.Length == 0)
        {
            return (page, false);
        }

        ListMeta first = page.Metadata;
        List<KubernetesObject> items = [.. page.Items];
        List<UndecodableObject> undecodable = [.. page.Undecodable];
        while (page.Metadata.Continue.Length > 0)
        {
            try
            {
                page = await connection.ListAsync(Next(request, size, page.Metadata.Continue), cancellation);
            }
            catch (ApiException exception) when (exception.IsExpired)
            {
                // The continue token has expired. Fall back to a list without pages, which cannot expire.
                return (await connection.ListAsync(Limited(request, 0), cancellation), true);
            }

            items.AddRange(page.Items);
            undecodable.AddRange(page.Undecodable);
        }

        return (new ObjectList<KubernetesObject>(first, items) { Undecodable = undecodable }, true);
    }

    /// <summary>Holds one page at a time, for callers that keep only a part of what they read.</summary>
    /// <param name="space">Empty for all namespaces.</param>
    /// <param name="selector">A field selector; empty for all.</param>
    /// <param name="cancellation">Gives the requests up.</param>
    public static async IAsyncEnumerable<T> EnumerateAsync<T>(
        this ApiClient client, string space, string selector, [EnumeratorCancellation] CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        string next = "";
        do
        {
            var options = new ListOptions { FieldSelector = selector, Limit = DefaultSize, Continue = next };
            ObjectList<T> page = await client.ListAsync<T>(space, options, cancellation);
            foreach (T item in page.Items)
            {
                yield return item;
            }

            next = page.Metadata.Continue;
        }
        while (next.Length > 0);
    }

    private static ListRequest Limited(ListRequest request, int size)
    {
        ListOptions options = request.Options.Clone();
        options.Limit = size;
        return request with { Options = options };
    }

    /// <summary>The token already has the version, and the server refuses a request that also names one.</summary>
    private static ListRequest Next(ListRequest request, int size, string token)
    {
        ListRequest next = Limited(request, size);
        next.Options.Continue = token;
        next.Options.ResourceVersion = "";
        next.Options.ResourceVersionMatch = "";
        return next;
    }
}
