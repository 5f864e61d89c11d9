using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>Writes large ConfigMaps in a namespace of their own.</summary>
internal sealed class StoreFiller(ApiClient api)
{
    private const string NamespaceName = "ballast";
    private const int ObjectBytes = 900_000;

    /// <summary>Creates objects until the store says that it is full.</summary>
    public async Task FillAsync()
    {
        await CreateNamespaceAsync();
        await Polling.UntilAsync("the quota refuses an object", async cancellation =>
        {
            try
            {
                await api.CreateAsync(Large($"{Guid.NewGuid()}"), cancellation);
                return false;
            }
            catch (ApiException exception) when (exception.Message.Contains("space exceeded", StringComparison.Ordinal))
            {
                return true;
            }
        });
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

    private static ConfigMap Large(string name) => new()
    {
        Metadata = { Namespace = NamespaceName, Name = name },
        Data = new() { ["text"] = $"{Guid.NewGuid()}".PadRight(ObjectBytes, 'x') },
    };
}
