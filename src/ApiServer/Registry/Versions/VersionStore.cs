using System.Text;
using Keelson.ApiServer.Registry.Services;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Rpc;

namespace Keelson.ApiServer.Registry.Versions;

/// <summary>
/// The cluster's version and validation in the store, and the newest version that each master can serve
/// (docs/formats/keys.md). All methods throw an <see cref="IOException"/> if the store does not respond.
/// </summary>
internal sealed class VersionStore(IKeyValueStore store)
{
    public const string MasterPrefix = "/registry/masterversions/";

    private static readonly byte[] Key = "/registry/clusterversion"u8.ToArray();
    private static readonly byte[] ValidationKey = [.. Key, .. "/validation"u8];
    private static readonly byte[] FirstObject = ObjectKeys.Of(Namespace.Definition, "", "default");

    /// <summary>A cluster without the key has the oldest version.</summary>
    public async Task<StoredVersion> ReadAsync(CancellationToken stop)
    {
        using RangeReply read = Need(await store.RangeAsync(new RangeCommand(KeyBounds.Single(Key)), stop));
        return read.Values is [var stored]
            ? new(Parse(stored.Value), stored.ModRevision, read.Header.Revision)
            : new(KubernetesVersion.Oldest, default, read.Header.Revision);
    }

    /// <summary>The choice of an upgraded cluster, which is lenient until its owner chooses.</summary>
    public async Task<ValidationMode> ReadValidationAsync(CancellationToken stop)
    {
        using RangeReply read = Need(await store.RangeAsync(new RangeCommand(KeyBounds.Single(ValidationKey)), stop));
        return read.Values is [var stored] && stored.Value.Span.SequenceEqual("strict"u8)
            ? ValidationMode.Strict
            : ValidationMode.Lenient;
    }

    public async Task ChooseValidationAsync(ValidationMode mode, CancellationToken stop)
    {
        if (await ReadValidationAsync(stop) != mode)
        {
            byte[] text = Encoding.UTF8.GetBytes(mode == ValidationMode.Strict ? "strict" : "lenient");
            Need(await store.PutAsync(new PutCommand(ValidationKey, text), stop));
        }
    }

    /// <summary>Whether any server has stored objects here.</summary>
    public async Task<bool> IsUsedAsync(CancellationToken stop) => await CreationOfAsync(FirstObject, stop) is not null;

    /// <summary>Whether there were objects before there was a version, which Keelson 0.3 did not store.</summary>
    public async Task<bool> IsUpgradedAsync(CancellationToken stop) =>
        await CreationOfAsync(FirstObject, stop) is { } first && !(await CreationOfAsync(Key, stop) < first);

    /// <summary>Does nothing if the store is used, or another server has chosen a version.</summary>
    public Task ChooseAsync(KubernetesVersion version, CancellationToken stop) => PutAsync(
        version, [TxnCompare.ModRevisionIs(Key, default), TxnCompare.ModRevisionIs(FirstObject, default)], stop);

    /// <summary>Does nothing if the version has changed since it was read.</summary>
    public Task RaiseAsync(StoredVersion read, KubernetesVersion version, CancellationToken stop) =>
        PutAsync(version, [TxnCompare.ModRevisionIs(Key, read.Modified)], stop);

    /// <summary>Records what this program can serve, for the time when the master is down.</summary>
    public async Task ReportAsync(string master, CancellationToken stop)
    {
        if ((await ListAsync(MasterPrefix, stop)).GetValueOrDefault(master) != KubernetesVersion.Newest)
        {
            var put = new PutCommand(Encoding.UTF8.GetBytes(MasterPrefix + master), TextOf(KubernetesVersion.Newest));
            Need(await store.PutAsync(put, stop));
        }
    }

    /// <summary>The masters, by name, and the running API servers, by address, that cannot serve a version.</summary>
    public async Task<string[]> FindOlderAsync(
        KubernetesVersion version, IEnumerable<string> masters, CancellationToken stop)
    {
        Dictionary<string, KubernetesVersion> reported = await ListAsync(MasterPrefix, stop);
        return
        [
            .. masters.Where(name => reported.GetValueOrDefault(name) < version),
            .. from server in await ListAsync(ServerLeases.Prefix, stop) where server.Value < version select server.Key,
        ];
    }

    /// <summary>Returns when the version or the validation changes, or the watch ends.</summary>
    public async Task WaitForChangeAsync(StoredVersion read, CancellationToken stop)
    {
        var watch = new WatchCommand(KeyBounds.Prefix(Key)) { Start = new Revision(read.ReadAt.Value + 1) };
        await foreach (WatchReply reply in store.WatchAsync(watch, stop))
        {
            if (reply.Events.Count > 0 || reply.End is not null)
            {
                return;
            }
        }
    }

    public static byte[] TextOf(KubernetesVersion version) => Encoding.UTF8.GetBytes($"{version}");

    /// <summary>Servers that know nothing of versions leave the value empty.</summary>
    private static KubernetesVersion Parse(ReadOnlyMemory<byte> text) =>
        KubernetesVersion.TryParse(Encoding.UTF8.GetString(text.Span), out KubernetesVersion version)
            ? version
            : KubernetesVersion.Oldest;

    private static T Need<T>(RpcResult<T> result)
        where T : class => result.IsOK ? result.Value : throw new IOException(result.Status.Message);

    private async Task<Revision?> CreationOfAsync(byte[] key, CancellationToken stop)
    {
        using RangeReply read = Need(await store.RangeAsync(new RangeCommand(KeyBounds.Single(key)), stop));
        return read.Values is [var stored] ? stored.CreateRevision : null;
    }

    private async Task<Dictionary<string, KubernetesVersion>> ListAsync(string prefix, CancellationToken stop)
    {
        using RangeReply all =
            Need(await store.RangeAsync(new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix))), stop));
        return all.Values.ToDictionary(
            static entry => ObjectKeys.NameIn(entry.Key.Span), static entry => Parse(entry.Value));
    }

    private async Task PutAsync(KubernetesVersion version, TxnCompare[] conditions, CancellationToken stop)
    {
        var put = new TxnOperation.Put(new PutCommand(Key, TextOf(version)));
        Need(await store.TxnAsync(new() { Compares = conditions, Success = [put] }, stop));
    }
}

/// <param name="Version">The version of the cluster.</param>
/// <param name="Modified">The last change of the version's key; zero if there is no key.</param>
/// <param name="ReadAt">The store's revision.</param>
internal sealed record StoredVersion(KubernetesVersion Version, Revision Modified, Revision ReadAt);
