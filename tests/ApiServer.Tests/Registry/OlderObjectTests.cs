using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: an object that was stored under laxer rules stays writable, but gets no new errors.</summary>
internal sealed class OlderObjectTests
{
    [Test]
    public async Task Update_StoredObjectIsInvalid_MayKeepItsErrorsOnly()
    {
        const string Path = "/api/v1/namespaces/default/configmaps/old";
        static string Map(string data) =>
            $$"""
            {"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"old","namespace":"default"},"data":{{data}}}
            """;
        await using TestApiServer server = await TestApiServer.StartAsync();
        var put = new PutCommand(
            ObjectKeys.Of(ConfigMap.Definition, "default", "old"), Encoding.UTF8.GetBytes(Map("""{"a b":"1"}""")));
        await server.Store.TxnAsync(new TxnCommand { Success = [new TxnOperation.Put(put)] }, CancellationToken.None);

        Assert.That((await server.SendAsync(HttpMethod.Put, Path, Map("""{"a b":"2"}"""))).Code, Is.EqualTo(200));
        Assert.That((await server.SendAsync(HttpMethod.Put, Path, Map("""{"c d":"2"}"""))).Code, Is.EqualTo(422));
        Assert.That((await server.SendAsync(HttpMethod.Delete, Path)).Code, Is.EqualTo(200));
    }
}
