using Keelson.Chaos.Faults;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>Writes large ConfigMaps in a namespace of their own.</summary>
internal sealed class StoreFiller(ApiClient api)
{
    private const string NamespaceName = "ballast";
    private const int ObjectBytes = 900_000;

    /// <summary>Creates objects until the store says that it is full. A slow machine may take long for that.</summary>
    /// <exception cref="TimeoutException">One got no response, or the store took twice its quota.</exception>
    public async Task FillAsync(long quotaBytes)
    {
        await CreateNamespaceAsync();
        for (int count = 0; await TryCreateAsync(count); count++)
        {
            if ((long)count * ObjectBytes > 2 * quotaBytes)
            {
                throw new TimeoutException($"a quota of {quotaBytes} bytes admits {count} objects of {ObjectBytes}");
            }
        }
    }

    /// <summary>Replaces one object, which fills the log and the history. Returns whether that was accepted.</summary>
    public async Task<bool> RewriteAsync() =>
        await Polling.TryAsync(cancellation => api.ApplyAsync(Large("same"), "chaos", true, cancellation)) is not null;

    public Task CreateNamespaceAsync() =>
        WorkloadUser.ApplyAsync(api, new Namespace { Metadata = { Name = NamespaceName } });

    /// <summary>Deleting a namespace needs controllers, their lease, and several updates.</summary>
    public Task RemoveAsync() => Polling.UntilAsync("the large objects are deleted", async cancellation =>
    {
        Namespace? found = await api.FindAsync<Namespace>("", NamespaceName, cancellation);
        if (found is { Metadata.DeletionTimestamp: null })
        {
            await api.DeleteAsync(found, null, cancellation);
        }

        return found is null;
    });

    /// <summary>False if the store is full.</summary>
    private async Task<bool> TryCreateAsync(int number)
    {
        bool isCreated = true;
        await Polling.UntilAsync($"large object {number} is created or refused", async cancellation =>
        {
            try
            {
                await api.CreateAsync(Large($"{Guid.NewGuid()}"), cancellation);
            }
            catch (ApiException exception) when (exception.Message.Contains("space exceeded", StringComparison.Ordinal))
            {
                isCreated = false;
            }

            return true;
        });
        return isCreated;
    }

    private static ConfigMap Large(string name) => new()
    {
        Metadata = { Namespace = NamespaceName, Name = name },
        Data = new() { ["text"] = $"{Guid.NewGuid()}".PadRight(ObjectBytes, 'x') },
    };
}
