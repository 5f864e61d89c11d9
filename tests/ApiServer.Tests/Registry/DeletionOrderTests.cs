using System.Reflection;
using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: a small collection is deleted in the order of its names, however long each deletion takes.</summary>
internal sealed class DeletionOrderTests
{
    private const string Secrets = "/api/v1/namespaces/default/secrets";

    [Test]
    public async Task DeleteCollection_WhoseFirstObjectIsSlow_KeepsTheOrder()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-order-");
        try
        {
            await using StoreNode store = await TestApiServer.StartStoreAsync(folder.FullName);
            IKeyValueStore proxy = DispatchProxy.Create<IKeyValueStore, SlowParentStore>();
            ((SlowParentStore)proxy).Store = store.KeyValues!;
            await using TestApiServer server = await TestApiServer.StartAsync(static options => options, proxy);
            string[] names = ["parent", "parent-a", "parent-b"];
            foreach (string name in names)
            {
                await server.SendAsync(HttpMethod.Post, Secrets, $$$"""{"metadata":{"name":"{{{name}}}"} }""");
            }

            await server.SendAsync(HttpMethod.Delete, Secrets);

            Assert.That(((SlowParentStore)proxy).Deleted, Is.EqualTo(names));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Notes which Secrets are deleted, and delays the one named "parent".</summary>
    public class SlowParentStore : DispatchProxy
    {
        public IKeyValueStore Store { get; set; } = null!;

        public System.Collections.Concurrent.ConcurrentQueue<string> Deleted { get; } = new();

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            args is [TxnCommand command, _] && NameIn(command) is { } name
                ? new ValueTask<RpcResult<TxnReply>>(DeleteAsync(command, name))
                : targetMethod!.Invoke(Store, args);

        private static string? NameIn(TxnCommand command) => command.Success.OfType<TxnOperation.DeleteRange>()
            .Select(static deletion => Encoding.UTF8.GetString(deletion.Command.Keys.Key.Span))
            .FirstOrDefault(static key => key.StartsWith("/registry/secrets/", StringComparison.Ordinal))
            ?.Split('/')[^1];

        private async Task<RpcResult<TxnReply>> DeleteAsync(TxnCommand command, string name)
        {
            await Task.Delay(name == "parent" ? 200 : 0);
            Deleted.Enqueue(name);
            return await Store.TxnAsync(command, CancellationToken.None);
        }
    }
}
