using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Machines.Keys;

/// <summary>
/// Writes Secrets again, a page at a time. The server encrypts one with its present key even if unchanged.
/// </summary>
internal sealed class SecretRewrite(ApiClient client, RotationWait wait)
{
    /// <summary>A Secret may have a megabyte.</summary>
    private const int PageSize = ListPages.DefaultSize / 10;

    /// <summary>Only finds out whether every Secret could be written.</summary>
    public bool IsDryRun { get; init; }

    /// <param name="selector">A field selector; empty for all.</param>
    /// <param name="change">Changes a Secret, and says whether to write it.</param>
    public async Task RunAsync(string selector, Func<Secret, bool> change)
    {
        var page = new ListOptions { FieldSelector = selector, Limit = PageSize };
        do
        {
            await wait.DoAsync(async () =>
            {
                ObjectList<Secret> list = await ListAsync(page);
                foreach (Secret secret in list.Items)
                {
                    await WriteAsync(secret, change);
                }

                page.Continue = list.Metadata.Continue;
            });
        }
        while (page.Continue.Length > 0);
    }

    private async Task<ObjectList<Secret>> ListAsync(ListOptions page)
    {
        try
        {
            return await client.ListAsync<Secret>("", page, wait.Stop);
        }
        catch (ApiException exception) when (exception.IsExpired)
        {
            // The error's token goes on at the present revision, and what was written since needs no rewrite.
            page.Continue = exception.Status.Metadata.Continue;
            throw;
        }
    }

    private async Task WriteAsync(Secret? secret, Func<Secret, bool> change)
    {
        while (secret is not null && change(secret))
        {
            try
            {
                var update = new ApiRequest(ApiVerb.Update, Secret.Definition)
                {
                    Namespace = secret.Metadata.Namespace,
                    Name = secret.Metadata.Name,
                    Body = secret,
                    IsDryRun = IsDryRun,
                };
                await client.Connection.SendAsync(update, wait.Stop);
                return;
            }
            catch (ApiException exception) when (exception.IsConflict || exception.IsNotFound)
            {
                secret = await client.FindAsync<Secret>(secret.Metadata.Namespace, secret.Metadata.Name, wait.Stop);
            }
        }
    }
}
